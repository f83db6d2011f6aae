from concurrent.futures import ThreadPoolExecutor

import pytest
from langchain_core.embeddings import Embeddings
from langchain_tests.integration_tests import VectorStoreIntegrationTests

from vearchctl_stores import Space, VearchctlError
from vearchctl_stores.langchain import VearchctlStore


class TestStandardSuite(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, space):
        return VearchctlStore(space, self.get_embeddings())


class Directions(Embeddings):
    def embed_query(self, text):
        return {"east": [1, 0], "also east": [1, 0.05], "north east": [1, 1], "west": [-1, 0]}.get(text, [1, 0.01])

    def embed_documents(self, texts):
        return [self.embed_query(text) for text in texts]


@pytest.fixture
def store(space):
    metadatas = [{"n": 1, "by": {"name": "ann"}, "tags": ["x", "y"]}, {"n": 2, "tags": ["y"]}, {"n": 2**70}, {}]
    return VearchctlStore.from_texts(["east", "also east", "north east", "west"], Directions(), metadatas, ids=list("abcd"), space=space)


def ids(documents):
    return "".join(document.id for document in documents)


@pytest.mark.parametrize("filter, expected", [
    ({"by.name": "ann"}, "a"), ({"n": {"$gte": 2, "$lt": 2**70}}, "b"), ({"n": 2**70}, "c"), ({"n": None}, "d"), ({"tags": "y"}, "ab"),
    ({"tags": {"$all": ["x", "y"]}}, "a"), ({"$or": [{"n": 1}, {"n": {"$in": [2]}}]}, "ab"), ({"$not": {"n": 1}}, "bcd")])
def test_filters(store, filter, expected):
    assert ids(store.similarity_search("east", 10, filter=filter)) == expected


def test_scores_and_thresholds(store):
    assert [round(score, 2) for _, score in store.similarity_search_with_score("east")] == [1, 1, 0.71, -1]
    retriever = store.as_retriever(search_type="similarity_score_threshold", search_kwargs={"score_threshold": 0.9})
    assert ids(retriever.invoke("east")) == "ab"


def test_mmr_and_words(store):
    assert ids(store.max_marginal_relevance_search("any", k=2, fetch_k=3, lambda_mult=0.2)) == "ac"
    assert ids(store.similarity_search("north", k=1, hybrid=True)) == "c"


def test_mmr_with_words(store):
    assert ids(store.max_marginal_relevance_search("north", k=1, hybrid=True)) == "c"


async def test_relevance_with_words_is_a_share_of_the_best_score(store):
    retriever = store.as_retriever(search_type="similarity_score_threshold", search_kwargs={"score_threshold": 0.6, "hybrid": True})
    assert ids(retriever.invoke("west")) == ids(await retriever.ainvoke("west")) == "d"


@pytest.mark.parametrize("fields", [["text"], ["metadata"], ["n"]])
def test_fields_must_make_a_document(store, fields):
    assert store.similarity_search("east", fields=["text", "metadata"]) == store.similarity_search("east")
    for search in (store.similarity_search, store.max_marginal_relevance_search, store.similarity_search_with_relevance_scores):
        with pytest.raises(ValueError, match="must include text and metadata"):
            search("east", fields=fields)


def test_a_string_is_no_list_of_ids(store):
    for call in (store.delete, store.get_by_ids, lambda ids: store.add_texts(["east", "west"], ids=ids)):
        with pytest.raises(TypeError):
            call("ab")


def test_zero_is_an_id(store):
    assert store.add_texts(["east", "west"], ids=range(2)) == ["0", "1"]


def test_an_alias_stands_for_its_space(store, space):
    name = f"{space.name}_alias"
    space.send("POST", f"/alias/{name}{space.path}")
    aliased = VearchctlStore(Space(space.db, name, space.url), Directions())
    aliased.add_texts(["west"], ids=["e"])
    aliased.delete(["a"])
    assert ids(aliased.similarity_search("east", 1)) == "b"
    assert ids(store.get_by_ids(["a", "e"])) == "e"
    with pytest.raises(VearchctlError, match="is an alias"):
        aliased.space.drop()
    space.drop()
    with pytest.raises(VearchctlError, match="alias of a space that does not exist"):
        aliased.add_texts(["west"])


def test_several_clients_may_write_first(space):
    def write(id):
        VearchctlStore(Space(space.db, space.name, space.url), Directions()).add_texts(["east"], ids=[id])

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(write, "abcdefgh"))
    assert len(space.get(list("abcdefgh"))) == 8


def test_a_space_that_another_client_has_dropped_is_made_again(store, space):
    Space(space.db, space.name, space.url).drop()
    assert store.similarity_search("east") == []
    store.add_texts(["west"], ids=["e"])
    assert ids(store.similarity_search("east")) == "e"


def test_delete_by_filter(store):
    store.delete(filter={"tags": "y"})
    assert ids(store.get_by_ids(list("abcd"))) == "cd"


def test_nothing_is_ignored(store):
    for filter in ({"by": {"name": "ann"}}, {"$or": []}, {"$nor": [{"n": 1}]}, {"n": {}}):
        with pytest.raises(ValueError):
            store.delete(filter=filter)
    with pytest.raises(VearchctlError, match="unknown key"):
        store.similarity_search("east", filtre={"n": 1})
