"""A vector store for LlamaIndex, with the modes `default`, `mmr`, `hybrid` and `text_search`."""

import json

from llama_index.core.vector_stores.types import BasePydanticVectorStore, MetadataFilters, VectorStoreQueryResult
from llama_index.core.vector_stores.utils import metadata_dict_to_node, node_to_metadata_dict

from .space import Space, condition, joined

NODE_FIELDS = [{"name": "node", "type": "json"}, {"name": "document", "type": "string"}]
# An index that stands in the field would limit the id of a document to 1,024 bytes.
NODE_INDEXES = [{"name": "document", "type": "INVERTED", "field_name": "document"}]
GROUPS = {"and": "AND", "or": "OR", "not": "NONE"}
OPERATORS = {"==": "=", "!=": "!=", "<": "<", "<=": "<=", ">": ">", ">=": ">=", "contains": "=", "text_match": "CONTAINS",
             "is_empty": "IS EMPTY", "in": "IN", "any": "IN", "nin": "NOT IN", "all": "HAS ALL"}


def filter_of(part):
    if part is None:
        return None
    if isinstance(part, MetadataFilters):
        return joined(GROUPS[part.condition.value if part.condition else "and"], map(filter_of, part.filters))
    if part.operator.value not in OPERATORS:
        raise NotImplementedError(f"the operator {part.operator.value}")
    operator = OPERATORS[part.operator.value]
    needs_list = operator in ("IN", "NOT IN", "HAS ALL") and not isinstance(part.value, list)
    return condition(f"metadata.{part.key}", operator, [part.value] if needs_list else part.value)


def selection(node_ids=None, filters=None, doc_ids=None):
    among = [condition(field, "IN", ids) for field, ids in (("_id", node_ids), ("document", doc_ids)) if ids is not None]
    return joined("AND", [filter_of(filters), *among])


def node_of(stored):
    return metadata_dict_to_node(stored["node"], stored["text"])


class VearchctlStore(BasePydanticVectorStore):
    model_config = {"extra": "forbid", "arbitrary_types_allowed": True}
    stores_text: bool = True
    flat_metadata: bool = False
    space: Space

    @property
    def client(self):
        return self.space

    def add(self, nodes):
        def own(node):
            stored = node_to_metadata_dict(node, remove_text=True, flat_metadata=False)
            return {key: stored[key] for key in ("_node_content", "_node_type")}

        nodes = list(nodes)
        self.space.upsert([{
            "_id": node.node_id, "document": node.ref_doc_id or "", "text": node.get_content(), "node": own(node),
            "metadata": json.loads(own(node)["_node_content"])["metadata"], "embedding": node.get_embedding(),
        } for node in nodes], NODE_FIELDS, NODE_INDEXES)
        return [node.node_id for node in nodes]

    def get_nodes(self, node_ids=None, filters=None):
        return [node_of(stored) for stored in self.space.scroll(selection(node_ids, filters))]

    def delete(self, ref_doc_id):
        self.space.delete(filters=selection(doc_ids=[ref_doc_id]))

    def delete_nodes(self, node_ids=None, filters=None):
        self.space.delete(filters=selection(node_ids, filters))

    def clear(self):
        self.space.drop()

    def query(self, query, mmr_threshold=None):
        mode, more = query.mode.value if hasattr(query.mode, "value") else query.mode, {}
        if mode not in ("default", "mmr", "hybrid", "text_search"):
            raise NotImplementedError(f"the mode {mode}")
        for option in ("sparse_top_k", "output_fields", "embedding_field"):
            if getattr(query, option) is not None:
                raise NotImplementedError(option)
        vector = None if mode == "text_search" else query.query_embedding
        text = query.query_str if mode in ("hybrid", "text_search") else None
        if mode == "mmr":
            relevance = next((one for one in (query.mmr_threshold, mmr_threshold) if one is not None), 0.5)
            more["mmr"] = {"diversity": 1 - relevance}
        if mode == "hybrid" and query.alpha is not None:
            vector, text = vector if query.alpha > 0 else None, text if query.alpha < 1 else None
            if 0 < query.alpha < 1:
                more["ranker"] = {"type": "RRFRanker", "params": [query.alpha, 1 - query.alpha]}
        limit = query.hybrid_top_k if mode == "hybrid" and query.hybrid_top_k else query.similarity_top_k
        # A retriever passes an empty list of node ids for all nodes.
        hits = self.space.search(limit, vector, text, selection(query.node_ids or None, query.filters, query.doc_ids), **more)
        return VectorStoreQueryResult(nodes=[node_of(hit) for hit in hits], similarities=[hit["_score"] for hit in hits],
                                      ids=[hit["_id"] for hit in hits])
