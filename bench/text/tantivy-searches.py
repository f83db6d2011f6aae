"""Searches texts with tantivy, in turns with `text.ts`.

The first line of the input has the texts. Each further line has queries, and is answered with the processor time of one
in microseconds.

    pip install tantivy
"""

import json
import sys
import time

import tantivy

work = json.loads(sys.stdin.readline())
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

for line in sys.stdin:
    queries = [index.parse_query(text, ["text"]) for text in json.loads(line)]
    before = time.process_time()
    for query in queries:
        # Without a count, tantivy may skip blocks.
        searcher.search(query, work["topK"], count=False)
    print((time.process_time() - before) * 1e6 / len(queries), flush=True)
