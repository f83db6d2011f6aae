"""Makes the real embeddings that `npm run bench -- engine` searches.

    pip install numpy onnxruntime 'tokenizers>=1' huggingface_hub safetensors
    python bench/engine/embeddings.py FOLDER tokens
    apt-cache dumpavail | sed -n 's/^Description\\(-en\\)\\?: //p' | python bench/engine/embeddings.py FOLDER sentences

`tokens` writes tokens-768: 40,000 rows of the table of token embeddings of a BERT, which needs no computation.
`sentences` writes sentences-384: the embeddings of at most 60,000 different lines of the standard input, and those lines
as sentences.txt, the queries first.
Both have 1,000 further vectors as queries. data-set.ts describes the files.
"""

import json
import sys
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download

QUERIES = 1_000
BATCH_TEXTS = 64


def tokens(folder):
    from safetensors import safe_open

    path = hf_hub_download("google-bert/bert-base-multilingual-cased", "model.safetensors")
    with safe_open(path, "numpy") as weights:
        table = weights.get_tensor("bert.embeddings.word_embeddings.weight")
    return table[np.random.default_rng(1).permutation(len(table))[: 40_000 + QUERIES]]


def sentences(folder):
    import onnxruntime
    from tokenizers import Tokenizer

    model = "Xenova/all-MiniLM-L6-v2"
    tokenizer = Tokenizer.from_pretrained(model).compile()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(hf_hub_download(model, "onnx/model.onnx"), options)

    # Lines that differ only in case or spacing have equal tokens, and would have equal vectors.
    different = sorted({tuple(tokenizer.encode(line, padding=None).ids) for line in sys.stdin if line.strip()})
    texts = [different[at] for at in np.random.default_rng(1).permutation(len(different))[: 60_000 + QUERIES]]
    (folder / "sentences.txt").write_text("\n".join(tokenizer.decode(list(text)) for text in texts))
    vectors = np.empty((len(texts), 384), np.float32)
    # The texts of a batch have one length, so that no time goes into padding.
    for length in sorted({len(text) for text in texts}):
        rows = [row for row, text in enumerate(texts) if len(text) == length]
        print(f"{len(rows)} texts of {length} tokens", file=sys.stderr)
        for first in range(0, len(rows), BATCH_TEXTS):
            batch = rows[first : first + BATCH_TEXTS]
            ids = np.array([texts[row] for row in batch], np.int64)
            inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
            vectors[batch] = session.run(None, inputs)[0].mean(axis=1)
    return vectors


def write(folder, kind, vectors):
    vectors = (vectors / np.linalg.norm(vectors, axis=1, keepdims=True)).astype("<f4")
    queries, base = vectors[:QUERIES], vectors[QUERIES:]
    prefix = folder / f"{kind}-{base.shape[1]}"
    base.tofile(f"{prefix}.base.f32")
    queries.tofile(f"{prefix}.query.f32")
    Path(f"{prefix}.json").write_text(json.dumps({"n": len(base), "dim": base.shape[1], "metric": "cosine"}))


if __name__ == "__main__":
    kinds = {"tokens": tokens, "sentences": sentences}
    if len(sys.argv) != 3 or sys.argv[2] not in kinds:
        sys.exit(__doc__)
    folder = Path(sys.argv[1])
    folder.mkdir(parents=True, exist_ok=True)
    write(folder, sys.argv[2], kinds[sys.argv[2]](folder))
