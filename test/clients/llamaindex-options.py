"""Runs after the LlamaIndex program of docs/clients.md: each option of its class works or raises."""
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores.types import FilterOperator, VectorStoreQuery, VectorStoreQueryMode

assert [hit.text for hit in notes.as_retriever(similarity_top_k=2, filters=of_ann).retrieve("a chair")] == ["a lamp"]

indexed = {"nullable": True, "index": {"type": "INVERTED"}}
fields = store.send("GET", "/dbs/llamaindex/spaces/notes")["schema"]["fields"]
store.send("POST", "/dbs/llamaindex/spaces", {"name": "more", "replica_num": 1, "fields": [
    *fields, {"name": "year", "type": "integer", **indexed}, {"name": "tags", "type": "string_array", **indexed}]})
store = VearchStore(db="llamaindex", space="more")


def node(id, document, **metadata):
    source = {NodeRelationship.SOURCE: RelatedNodeInfo(node_id=document)}
    return TextNode(id_=id, text=id, embedding=[1.0] * 8, metadata=metadata, relationships=source)


def ask(**options):
    return store.query(VectorStoreQuery(**{"query_embedding": [1.0] * 8, "similarity_top_k": 10, **options}))


def found(**options):
    return "".join(sorted(ask(**options).ids))


def where(*parts, condition="and"):
    filters = [MetadataFilter(key=p[0], operator=p[1], value=p[2]) if isinstance(p, tuple) else p for p in parts]
    return MetadataFilters(filters=filters, condition=condition)


def raises(kind, call):
    try:
        call()
    except kind:
        return
    raise AssertionError(f"no {kind}")


store.add([node("a", "one", tenant="ann", year=1, tags=["x", "y"], page=7), node("b", "one", tenant="bob", year=2, tags=["y"]),
           node("c", "two", tenant="ann", year=3, tags=[]), node("d", "two", tenant="ann")])
store.add([node("d", "two")])
[first] = ask(node_ids=["a"]).nodes
assert (first.text, first.ref_doc_id, first.metadata["page"]) == ("a", "one", 7), first

cases = [
    ("tenant", "==", "ann", "ac"), ("tenant", "==", "eve", ""), ("tenant", "!=", "ann", "b"), ("tenant", "in", ["bob", "eve"], "b"),
    ("tenant", "nin", ["bob"], "ac"), ("tenant", "in", [], ""), ("year", "==", 2, "b"), ("year", "!=", 2, "ac"), ("year", "<", 2, "a"), ("year", "<=", 2, "ab"),
    ("year", ">", 2, "c"), ("year", ">=", 2, "bc"), ("year", "in", [1, 3], "ac"), ("year", "nin", [1, 3], "b"),
    ("tags", "contains", "x", "a"), ("tags", "any", ["x", "y"], "ab"), ("tags", "all", ["x", "y"], "a")]
for *part, wanted in cases:
    assert found(filters=where(tuple(part))) == wanted, part
for operator in {each.value for each in FilterOperator} - {case[1] for case in cases}:
    raises(NotImplementedError, lambda: found(filters=where(("tenant", operator, "ann"))))
ann = ("tenant", "==", "ann")
assert found(filters=where(ann, ("year", ">", 1))) == "c"
assert found(filters=where(ann, where(("year", "==", 1), ("year", "==", 2), condition="or"))) == "a"
assert found(filters=where(ann, ("year", "==", 2), condition="or"), doc_ids=["one"], node_ids=["b", "c"]) == "b"
assert (found(doc_ids=["two"]), found(doc_ids=[]), found(node_ids=[]), found(similarity_top_k=0)) == ("cd", "", "abcd", "")

raises(NotImplementedError, lambda: found(filters=where(ann, condition="not")))
for part in [("page", "==", 7), ("tenant", "==", None), ("tags", "all", []), where()]:
    raises(RuntimeError, lambda: found(filters=where(part)))
raises(ValueError, lambda: found(filters=where(("document", "==", "one"))))
for mode in set(VectorStoreQueryMode) - {VectorStoreQueryMode.DEFAULT}:
    raises(NotImplementedError, lambda: found(mode=mode))
for option in ["alpha", "mmr_threshold", "sparse_top_k", "hybrid_top_k", "output_fields", "embedding_field"]:
    raises(NotImplementedError, lambda: found(**{option: 1}))
raises(TypeError, lambda: store.query(VectorStoreQuery(query_embedding=[1.0] * 8), where={"tenant": "ann"}))
raises(TypeError, lambda: store.add([node("e", "two")], namespace="other"))
raises(TypeError, lambda: store.delete("one", namespace="other"))
raises(ValueError, lambda: VearchStore(db="llamaindex", space="more", namespace="other"))

store.delete("one")
assert found() == "cd"
print("all options work or raise")
