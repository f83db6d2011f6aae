"""A vector store for LangChain. Scores are cosines."""

import asyncio
import uuid

from langchain_core.documents import Document
from langchain_core.vectorstores import VectorStore

from .space import Space, condition, joined, listed

OPERATORS = {"$eq": "=", "$ne": "!=", "$lt": "<", "$lte": "<=", "$gt": ">", "$gte": ">=", "$in": "IN", "$nin": "NOT IN",
             "$all": "HAS ALL", "$prefix": "PREFIX", "$contains": "CONTAINS"}
GROUPS = {"$and": "AND", "$or": "OR", "$not": "NONE"}
# The score of a hit that is the first both by its vector and by its words.
BEST_HYBRID_SCORE = 2 / 61


def filter_of(filter):
    """`{"source": "a.md", "author.age": {"$gte": 18}}`, with `$and`, `$or` and `$not`. A filter of the REST interface is passed on."""
    if not filter or set(filter) == {"operator", "conditions"}:
        return filter or None
    return joined("AND", (part for key, wanted in filter.items() for part in parts_of(key, wanted)))


def parts_of(key, wanted):
    if key in GROUPS:
        filters = [filter_of(one) for one in (wanted if isinstance(wanted, list) else [wanted])]
        if not filters or None in filters:
            raise ValueError(f"{key} takes filters that are not empty")
        yield joined(GROUPS[key], filters)
        return
    if key.startswith("$") or wanted == {}:
        raise ValueError(f"{key} is no condition; groups are {', '.join(GROUPS)}")
    for operator, value in (wanted if isinstance(wanted, dict) else {"$eq": wanted}).items():
        if operator not in OPERATORS:
            raise ValueError(f"{operator} is not one of {', '.join(OPERATORS)}; write a nested key as {key}.{operator}")
        if value is None and operator in ("$eq", "$ne"):
            yield condition(f"metadata.{key}", "IS NULL" if operator == "$eq" else "IS NOT NULL")
        else:
            yield condition(f"metadata.{key}", OPERATORS[operator], value)


def document_of(stored):
    return Document(id=stored["_id"], page_content=stored["text"], metadata=stored["metadata"] or {})


def mmr_of(k, fetch_k, lambda_mult):
    return {"diversity": 1 - lambda_mult, "candidates": max(k, fetch_k)}


class VearchctlStore(VectorStore):
    """Further keyword arguments of a search are keys of the REST request, such as `index_params` or `group_by`."""

    def __init__(self, space: Space, embedding):
        self.space, self.embedding = space, embedding

    @property
    def embeddings(self):
        return self.embedding

    @classmethod
    def from_texts(cls, texts, embedding, metadatas=None, *, space, ids=None):
        store = cls(space, embedding)
        store.add_texts(texts, metadatas, ids=ids)
        return store

    def add_texts(self, texts, metadatas=None, *, ids=None, batch_size=1000):
        texts = list(texts)
        ids = [str(uuid.uuid4() if id in (None, "") else id) for id in listed(ids or [None] * len(texts))]
        rows = list(zip(ids, texts, metadatas or [{}] * len(texts), strict=True))
        for at in range(0, len(rows), batch_size):
            vectors = self.embedding.embed_documents(texts[at:at + batch_size])
            self.space.upsert([{"_id": id, "text": text, "metadata": metadata, "embedding": vector}
                               for (id, text, metadata), vector in zip(rows[at:at + batch_size], vectors, strict=True)])
        return ids

    def get_by_ids(self, ids, /):
        return [document_of(stored) for stored in self.space.get(ids)]

    def delete(self, ids=None, *, filter=None):
        if (ids is None) == (not filter):
            raise ValueError("delete takes either ids or a filter")
        self.space.delete(ids or (), filter_of(filter))
        return True

    def similarity_search_with_score_by_vector(self, embedding, k=4, filter=None, **more):
        if more.get("fields") and not {"text", "metadata"} <= set(more["fields"]):
            raise ValueError("fields must include text and metadata, because a Document has both")
        return [(document_of(hit), hit["_score"]) for hit in self.space.search(k, embedding, filters=filter_of(filter), **more)]

    def similarity_search_with_score(self, query, k=4, filter=None, *, hybrid=False, **more):
        """With `hybrid`, words count too, and scores come from ranks."""
        vector = self.embedding.embed_query(query)
        return self.similarity_search_with_score_by_vector(vector, k, filter, text=query if hybrid else None, **more)

    def similarity_search(self, query, k=4, **more):
        return [document for document, _ in self.similarity_search_with_score(query, k, **more)]

    def similarity_search_by_vector(self, embedding, k=4, **more):
        return [document for document, _ in self.similarity_search_with_score_by_vector(embedding, k, **more)]

    def max_marginal_relevance_search_by_vector(self, embedding, k=4, fetch_k=20, lambda_mult=0.5, **more):
        return self.similarity_search_by_vector(embedding, k, mmr=mmr_of(k, fetch_k, lambda_mult), **more)

    def max_marginal_relevance_search(self, query, k=4, fetch_k=20, lambda_mult=0.5, **more):
        return self.similarity_search(query, k, mmr=mmr_of(k, fetch_k, lambda_mult), **more)

    def _similarity_search_with_relevance_scores(self, query, k=4, *, hybrid=False, **more):
        relevance = (lambda score: min(1, score / BEST_HYBRID_SCORE)) if hybrid else self._select_relevance_score_fn()
        return [(document, relevance(score)) for document, score in self.similarity_search_with_score(query, k, hybrid=hybrid, **more)]

    async def _asimilarity_search_with_relevance_scores(self, query, k=4, **more):
        return await asyncio.to_thread(self._similarity_search_with_relevance_scores, query, k, **more)

    def _select_relevance_score_fn(self):
        return lambda cosine: (1 + cosine) / 2
