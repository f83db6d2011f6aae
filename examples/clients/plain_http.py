"""A first search over HTTP with the standard library, for a cluster without authentication on port 9001."""
import json
from urllib.request import Request, urlopen
from urllib.error import HTTPError

URL = "http://localhost:9001"
DB_EXISTS, SPACE_EXISTS = 201, 220


def ask(path, body=None):
    request = Request(URL + path, data=json.dumps(body or {}).encode(), method="POST")
    try:
        answer = json.load(urlopen(request))
    except HTTPError as error:
        answer = json.load(error)
    if answer["code"] not in (0, DB_EXISTS, SPACE_EXISTS):
        raise RuntimeError(f"{path}: {answer['code']} {answer['msg']}")
    data = answer.get("data") or {}
    # Single documents and partitions can fail in an answer with the code 0.
    failed = data.get("failed_partitions") or [one for one in data.get("document_ids", []) if one.get("code")]
    if failed:
        raise RuntimeError(f"{path}: {failed}")
    return data


names = {"db_name": "python", "space_name": "items"}
index = {"name": "picture", "type": "HNSW", "params": {"metric_type": "L2"}}
ask("/dbs/python")
ask("/dbs/python/spaces", {"name": "items", "replica_num": 1, "fields": [
    {"name": "title", "type": "string"},
    {"name": "picture", "type": "vector", "dimension": 2, "index": index}]})
ask("/document/upsert", {**names, "documents": [{"_id": "lamp", "title": "a lamp", "picture": [0, 1]}]})
print(ask("/document/search", {**names, "vectors": [{"field": "picture", "feature": [0, 2]}]})["documents"])
