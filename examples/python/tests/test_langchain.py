import pytest
from langchain_core.embeddings import Embeddings
from langchain_tests.integration_tests import VectorStoreIntegrationTests

from vearchctl_stores import VearchctlError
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


def test_delete_by_filter(store):
    store.delete(filter={"tags": "y"})
    assert ids(store.get_by_ids(list("abcd"))) == "cd"


def test_nothing_is_ignored(store):
    for filter in ({"by": {"name": "ann"}}, {"$or": []}, {"$nor": [{"n": 1}]}, {"n": {}}):
        with pytest.raises(ValueError):
            store.delete(filter=filter)
    with pytest.raises(VearchctlError, match="unknown key"):
        store.similarity_search("east", filtre={"n": 1})
