"""Qdrant's engine, faiss or SymphonyQG as a contender. contender.ts describes what it reads and writes.

    pip install numpy qdrant-edge-py faiss-cpu rabitqlib

`prepare` makes the arguments of a search, which is not timed, so that little of the time is Python's.
"""

import json
import os
import sys
import time

# Threads of OpenMP that wait by spinning would count as processor time.
os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = "1"

import numpy as np

setup = json.loads(sys.argv[1])
directory, top_k = setup["directory"], setup["topK"]
with open(setup["prefix"] + ".json") as file:
    shape = json.load(file)
dimension, is_l2 = shape["dim"], shape["metric"] == "l2"
queries = np.fromfile(setup["prefix"] + ".query.f32", "<f4").reshape(-1, dimension)
index_file = os.path.join(directory, "index")


class Qdrant:
    """One segment with an HNSW graph on 8-bit codes. The best 20 are scored again with the full vectors."""

    def __init__(self):
        import qdrant_edge

        self.q = qdrant_edge

    def load(self, base):
        q = self.q
        config = q.EdgeConfig(
            vectors=q.EdgeVectorParams(dimension, q.Distance.Euclid if is_l2 else q.Distance.Dot),
            hnsw_config=q.HnswIndexConfig(setup["links"], setup["efConstruction"], full_scan_threshold=10_000),
            quantization_config=q.ScalarQuantizationConfig(q.ScalarType.Int8, always_ram=True),
            optimizers=q.EdgeOptimizersConfig(default_segment_number=1, indexing_threshold=1),
            max_search_threads=1,
        )
        self.shard = q.EdgeShard.create(directory, config)
        ranks = {field: np.fromfile(path, "<i4").tolist() for field, path in setup["rankPaths"].items()}
        for field in ranks:
            self.shard.update(q.UpdateOperation.create_field_index(field, q.PayloadSchemaType.Integer))
        for first in range(0, len(base), 1_000):
            rows = range(first, min(first + 1_000, len(base)))
            points = [q.Point(row, base[row].tolist(), {field: ranks[field][row] for field in ranks}) for row in rows]
            self.shard.update(q.UpdateOperation.upsert_points(points))
        while self.shard.optimize():
            pass
        self.shard.flush()

    def open(self):
        self.shard = self.q.EdgeShard.load(directory)

    def prepare(self, query, effort, within):
        q = self.q
        condition = within and q.FieldCondition(within["field"], range=q.RangeFloat(gte=within["from"], lt=within["to"]))
        params = q.SearchParams(effort, quantization=q.QuantizationSearchParams(rescore=True, oversampling=2))
        return q.SearchRequest(
            q.Query.Nearest(query.tolist()),
            top_k,
            filter=condition and q.Filter(must=[condition]),
            params=params,
            with_vector=False,
            with_payload=False,
        )

    def search(self, request):
        return [point.id for point in self.shard.search(request)]


class Faiss:
    """An HNSW graph on 8-bit codes. The best 20 are scored again with the full vectors."""

    def __init__(self):
        import faiss

        self.faiss = faiss

    def load(self, base):
        metric = self.faiss.METRIC_L2 if is_l2 else self.faiss.METRIC_INNER_PRODUCT
        self.index = self.faiss.index_factory(dimension, f"HNSW{setup['links']},SQ8,RFlat", metric)
        self.graph().efConstruction = setup["efConstruction"]
        self.index.k_factor = 2
        self.index.train(base)
        self.index.add(base)
        self.faiss.write_index(self.index, index_file)

    def open(self):
        self.index = self.faiss.read_index(index_file)

    def graph(self):
        return self.faiss.downcast_index(self.index.base_index).hnsw

    def prepare(self, query, effort, _):
        self.graph().efSearch = effort
        return query[None]

    def search(self, query):
        return self.index.search(query, top_k)[1][0].tolist()


class SymphonyQg:
    """A graph that stores the 1-bit codes of its neighbours with each node. It takes no further vectors."""

    def __init__(self):
        from rabitqlib import SymqgIndex

        self.kind = SymqgIndex

    def load(self, base):
        # The lowest level of an HNSW graph has twice its links; this one needs a multiple of 32.
        degree = -(-setup["links"] // 16) * 32
        self.index = self.kind(dimension, max_degree=degree, seed=1)
        self.index.add(base)
        self.index.save(index_file)

    def open(self):
        self.index = self.kind.load(index_file)

    def prepare(self, query, effort, _):
        return query[None], top_k, effort

    def search(self, request):
        return self.index.search(*request)[0][0].tolist()


def answer(**fields):
    print(json.dumps(fields), flush=True)


engine = {"qdrant": Qdrant, "faiss": Faiss, "symphonyqg": SymphonyQg}[setup["name"]]()
started = time.process_time()
if os.path.exists(directory):
    engine.open()
else:
    os.makedirs(directory)
    engine.load(np.fromfile(setup["prefix"] + ".base.f32", "<f4", setup["documents"] * dimension).reshape(-1, dimension))
answer(loadSeconds=time.process_time() - started)
for line in sys.stdin:
    run = json.loads(line)
    requests = [engine.prepare(queries[each["query"]], run["effort"], each["range"]) for each in run["searches"]]
    started = time.process_time()
    rows = [engine.search(request) for request in requests]
    answer(micros=(time.process_time() - started) * 1e6, rows=rows)
