"""Search over the texts of two tenants, by meaning and by words. The texts are pages of this manual.

    npx vearchctl node start all --ps 3
    pip install ./examples/python numpy onnxruntime 'tokenizers>=1' huggingface_hub
    python examples/tenants.py [URL]
"""

import sys
import threading
import time
from collections import Counter
from pathlib import Path

import numpy
import onnxruntime
from huggingface_hub import hf_hub_download
from tokenizers import Tokenizer

from vearchctl_stores.space import Space, condition, joined

MODEL = "Xenova/all-MiniLM-L6-v2"
PAGES = {"ann": ["storage.md", "reliability.md", "console.md"], "bob": ["files.md", "metadata.md", "architecture.md"]}
CHUNKS_OF_PAGE = 25

tokenizer = Tokenizer.from_pretrained(MODEL).compile()
model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx"))


def embed(text):
    ids = numpy.array([tokenizer.encode(text, padding=None).ids])
    inputs = {"input_ids": ids, "attention_mask": numpy.ones_like(ids), "token_type_ids": numpy.zeros_like(ids)}
    return model.run(None, inputs)[0][0].mean(axis=0).tolist()


def chunks(tenant, source, text):
    paragraphs = [one for one in text.split("\n\n") if len(one) > 80 and one[0] not in "|`#"][:CHUNKS_OF_PAGE]
    return [{"_id": f"{tenant}/{source}/{at}", "text": paragraph, "embedding": embed(paragraph),
             "metadata": {"tenant": tenant, "source": {"name": source, "chunk": at}}} for at, paragraph in enumerate(paragraphs)]


def of_tenant(tenant, *more):
    return joined("AND", [condition("metadata.tenant", "=", tenant), *more])


def search(tenant, question):
    """The best two chunks of each of three sources."""
    return space.search(3, embed(question), question, of_tenant(tenant), group_by={"field": "metadata.source.name", "size": 2})


space = Space("example", "chunks", *sys.argv[1:], replicas=3, partitions=2, analyzer="english")
space.drop()
manual = Path(__file__).parent.parent / "docs"
written = [chunk for tenant, pages in PAGES.items() for page in pages for chunk in chunks(tenant, page, (manual / page).read_text())]
space.upsert(written)
print(f"wrote {len(written)} chunks")

for tenant, pages in PAGES.items():
    for question in ["when are segments merged?", "importing spreadsheets", "what happens if a disk is damaged?"]:
        hits = search(tenant, question)
        assert Counter(hit["_group"] for hit in hits) == {page: 2 for page in pages}
        assert all(hit["metadata"]["tenant"] == tenant for hit in hits)
        print(f"{tenant}: {question} -> {hits[0]['_id']}")

# A field is added while another client writes and searches.
rounds, errors, is_loading = [], [], True


def load():
    own = Space(space.db, space.name, space.url)
    try:
        while is_loading:
            own.upsert(written[:20])
            rounds.append(len(own.search(5, written[0]["embedding"])))
    except Exception as error:
        errors.append(error)


loader = threading.Thread(target=load, daemon=True)  # ends with the program if a call below fails
loader.start()
time.sleep(0.3)
space.send("POST", f"{space.path}/fields", {"fields": [{"name": "is_public", "type": "bool", "index": {"type": "BITMAP"}}]})
public = space.ask("update", filters=of_tenant("bob"), set={"is_public": True})["total"]
time.sleep(0.3)
is_loading = False
loader.join()
assert not errors and set(rounds) == {5}, errors
print(f"added a field during {len(rounds)} writes and searches, and set it in {public} chunks")

# A source is replaced: the new chunks first, so that searches always find some.
new = chunks("ann", "console.md", "The page was rewritten. It now explains how a lighthouse keeper polishes the lens of the lamp every morning.")
space.upsert(new)
space.delete(filters=of_tenant("ann", condition("metadata.source.name", "=", "console.md"), condition("metadata.source.chunk", ">=", len(new))))
assert [hit["_id"] for hit in search("ann", "the page") if hit["_group"] == "console.md"] == [new[0]["_id"]]
assert space.search(1, embed("who cleans a beacon?"), filters=of_tenant("ann"))[0]["_id"] == new[0]["_id"]
print("replaced console.md")

stored = list(space.scroll())
assert sum(document["is_public"] for document in stored) == public
for tenant in PAGES:
    counted = space.ask("count", filters=of_tenant(tenant), facets=[{"field": "metadata.source.name"}], load_balance="leader")
    sources = {one["value"]: one["count"] for one in counted["facets"][0]["values"]}
    scanned = Counter(one["metadata"]["source"]["name"] for one in stored if one["metadata"]["tenant"] == tenant)
    assert (sources, counted["total"]) == (scanned, scanned.total())
    print(f"{tenant} has {counted['total']} chunks: {sources}")
print("counts and facets agree with a scan")
