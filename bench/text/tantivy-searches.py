"""Indexes texts with tantivy, and prints the processor time of a search in microseconds. `text.ts` writes its input.

    pip install tantivy
"""

import json
import sys
import time

import tantivy

ROUNDS = 9

work = json.load(sys.stdin)
builder = tantivy.SchemaBuilder()
builder.add_text_field("text", index_option="freq")
schema = builder.build()
index = tantivy.Index(schema)
writer = index.writer(num_threads=1)
for text in work["texts"]:
    writer.add_document(tantivy.Document(text=text))
writer.commit()
writer.wait_merging_threads()
index.reload()
searcher = index.searcher()

figures = []
for texts in work["queries"]:
    queries = [index.parse_query(text, ["text"]) for text in texts]
    rounds = []
    for _ in range(ROUNDS):
        before = time.process_time()
        for query in queries:
            # Without a count, tantivy may skip blocks.
            searcher.search(query, work["topK"], count=False)
        rounds.append((time.process_time() - before) * 1e6 / len(queries))
    figures.append(sorted(rounds)[ROUNDS // 2])
print(json.dumps(figures))
