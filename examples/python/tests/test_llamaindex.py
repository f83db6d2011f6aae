import pytest
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores.types import MetadataFilter, MetadataFilters, VectorStoreQuery

from vearchctl_stores.llamaindex import VearchctlStore


def node(id, document, embedding, **metadata):
    source = {NodeRelationship.SOURCE: RelatedNodeInfo(node_id=document)}
    return TextNode(id_=id, text=f"word{id}", embedding=embedding, metadata=metadata, relationships=source)


@pytest.fixture
def store(space):
    store = VearchctlStore(space=space)
    store.add([node("a", "one", [1, 0], tenant="ann", year=1, tags=["x", "y"], place={"page": 7}),
               node("b", "one", [1, 0.05], tenant="bob", year=2, tags=["y"]), node("c", "two", [1, 1], tenant="ann", year=3)])
    return store


def ask(store, **options):
    return store.query(VectorStoreQuery(**{"query_embedding": [1, 0.01], "similarity_top_k": 10, **options}))


def where(*parts, condition="and"):
    return MetadataFilters(filters=[MetadataFilter(key=key, operator=operator, value=value) for key, operator, value in parts], condition=condition)


@pytest.mark.parametrize("options, expected", [
    ({"filters": where(("tenant", "==", "ann"), ("year", ">", 1))}, "c"), ({"filters": where(("tenant", "==", "ann"), condition="not")}, "b"),
    ({"filters": where(("year", "in", [1]), ("year", "nin", [1, 2]), condition="or")}, "ac"), ({"filters": where(("tags", "all", ["x", "y"]))}, "a"),
    ({"filters": where(("tags", "contains", "y"))}, "ab"), ({"filters": where(("tags", "is_empty", None))}, "c"),
    ({"filters": where(("tenant", "text_match", "o"))}, "b"), ({"filters": where(("place.page", "==", 7))}, "a"),
    ({"doc_ids": ["one"], "node_ids": ["b", "c"]}, "b"), ({"doc_ids": []}, ""), ({"node_ids": []}, "abc"),
    ({"mode": "mmr", "mmr_threshold": 0.2, "similarity_top_k": 2}, "ac"), ({"mode": "text_search", "query_str": "wordb"}, "b"),
    ({"mode": "hybrid", "query_str": "wordc", "alpha": 0.3}, "cab")])
def test_queries(store, options, expected):
    assert "".join(ask(store, **options).ids) == expected


def test_nodes_come_back_whole(store):
    found = ask(store)
    assert (found.nodes[0].text, found.nodes[0].ref_doc_id, found.nodes[0].metadata["place"]) == ("worda", "one", {"page": 7})
    assert [round(score, 2) for score in found.similarities] == [1, 1, 0.71]


def test_add_takes_a_generator(store):
    assert store.add(node(id, "three", [0, 1]) for id in "de") == ["d", "e"]
    assert ask(store, doc_ids=["three"]).ids == ["d", "e"]


@pytest.mark.parametrize("length", [1025, 65535])
def test_the_id_of_a_document_may_be_long(store, length):
    one, other = ("x" * (length - 1) + end for end in "12")
    store.add([node("d", one, [0, 1]), node("e", other, [0, 1])])
    assert [found.ref_doc_id for found in ask(store, doc_ids=[one]).nodes] == [one]
    store.delete(one)
    assert [node.node_id for node in store.get_nodes()] == ["a", "b", "c", "e"]


def test_deletes(store):
    store.delete_nodes(["a", "b"], where(("tenant", "==", "ann")))
    assert [node.node_id for node in store.get_nodes()] == ["b", "c"]
    store.delete("two")
    assert ask(store).ids == ["b"]
    store.clear()
    assert ask(store).ids == []


def test_nothing_is_ignored(store):
    for options in ({"mode": "svm"}, {"sparse_top_k": 1}, {"filters": where(("tenant", "text_match_insensitive", "A"))}):
        with pytest.raises(NotImplementedError):
            ask(store, **options)
