"""Runs after the LangChain program of docs/clients.md: each option of its class works or raises."""


def raises(kind, call):
    try:
        call()
    except kind:
        return
    raise AssertionError(f"no {kind}")


def found(**options):
    return sorted(document.page_content for document in store.similarity_search("a lamp", **{"k": 2000, **options}))


ids = store.add_documents([Document("a sofa", id="sofa", metadata={"source": "home"}), Document("a bed")], batch_size=1)
assert ids[0] == "sofa" and len(ids) == 2, ids
assert found(filter={"source": "home"}) == ["a sofa"]
assert found(filter={"source": "nowhere"}) == []
assert found(filters={"operator": "AND", "conditions": [{"field": "source", "operator": "IN", "value": ["home"]}]}) == ["a sofa"]
assert found(k=1) == ["a lamp"] and "a lamp" not in found(offset=1, is_brute_search=1)

raises(RuntimeError, lambda: found(filter={"owner": "ann"}))
raises(RuntimeError, lambda: found(filter={"source": {"$ne": "home"}}))
raises(RuntimeError, lambda: found(filter={"source": None}))
raises(TypeError, lambda: found(sort=["source"]))
raises(ValueError, lambda: found(k=0))
raises(NotImplementedError, lambda: store.as_retriever(search_type="mmr").invoke("a lamp"))
raises(TypeError, lambda: store.add_texts(["a"], namespace="other"))
raises(TypeError, lambda: store.add_texts(["a"], [{"text": "b"}]))
raises(ValueError, lambda: store.add_texts(["a", "b"], [{"source": "home"}]))
raises(ValueError, lambda: store.add_texts(["a", "b"], ids=["a"]))
raises(TypeError, lambda: store.delete(["sofa"], namespace="other"))
raises(ValueError, lambda: store.delete(["sofa"], filter={"source": "shop"}))
raises(ValueError, lambda: store.delete(filter={}))

many = store.add_texts(["many"] * 1700, [{"source": "many"}] * 1700)
store.delete(many[:600])
assert len(found(filter={"source": "many"})) == 1100
store.delete(filter={"source": "many"})
assert found() == ["a bed", "a chair", "a lamp", "a sofa"]
print("all options work or raise")
