"""The REST calls that both stores need. A space has the fields `text`, `metadata` (JSON) and `embedding` (cosine)."""

import base64
import json
import struct
from urllib.parse import quote

import requests

DB_EXISTS, SPACE_EXISTS, DB_IS_MISSING, SPACE_IS_MISSING = 201, 220, 200, 221
DOCUMENTS_AT_ONCE = 200
IDS_AT_ONCE = 400


class VearchctlError(RuntimeError):
    def __init__(self, message, code=None):
        super().__init__(message)
        self.code = code


def joined(operator, conditions):
    """A filter; None if there is no condition."""
    conditions = [condition for condition in conditions if condition is not None]
    return {"operator": operator, "conditions": conditions} if conditions else None


def condition(field, operator, value=None):
    return {"field": field, "operator": operator, "value": value}


def encoded(vector):
    return base64.b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode()


class Space:
    """The first write creates the database and the space. Until then, reads find nothing."""

    def __init__(self, db, name, url="http://localhost:9001", auth=None, *,
                 replicas=1, partitions=1, analyzer="standard", timeout=60):
        self.db, self.name, self.url, self.timeout = db, name, url.rstrip("/"), timeout
        self.settings = {"replica_num": replicas, "partition_num": partitions}
        self.analyzer = analyzer
        self.path = f"/dbs/{quote(db, safe='')}/spaces/{quote(name, safe='')}"
        self.session = requests.Session()
        self.session.auth = auth
        self.is_known = False

    def send(self, method, path, body=None, harmless=()):
        """Returns the `data` of the answer; None for a `harmless` code."""
        response = self.session.request(
            method, self.url + path, data=None if body is None else json.dumps(body, allow_nan=False),
            params={"timeout": int(self.timeout * 1000)}, timeout=self.timeout + 5)
        try:
            answer = response.json()
            code, data = answer["code"], answer.get("data")
        except (ValueError, KeyError, TypeError):
            raise VearchctlError(f"status {response.status_code}: {response.text[:200]}") from None
        if code in harmless:
            return None
        if code != 0:
            raise VearchctlError(answer.get("msg"), code)
        if isinstance(data, dict) and data.get("failed_partitions"):
            raise VearchctlError(f"partitions did not answer: {data['failed_partitions']}")
        return data

    def ask(self, verb, **body):
        return self.send("POST", f"/document/{verb}", {"db_name": self.db, "space_name": self.name, **body})

    def exists(self):
        self.is_known = self.is_known or self.send("GET", self.path, harmless=(DB_IS_MISSING, SPACE_IS_MISSING)) is not None
        return self.is_known

    def create(self, dimension, more_fields=()):
        db_path = self.path.rsplit("/", 2)[0]
        self.send("POST", db_path, harmless=(DB_EXISTS,))
        self.send("POST", f"{db_path}/spaces", {"name": self.name, **self.settings, "fields": [
            {"name": "text", "type": "string", "index": {"type": "FTS", "params": {"analyzer": self.analyzer}}},
            {"name": "metadata", "type": "json", "index": {"type": "INVERTED"}},
            {"name": "embedding", "type": "vector", "dimension": dimension,
             "index": {"type": "HNSW", "params": {"metric_type": "Cosine"}}},
            *more_fields]}, harmless=(SPACE_EXISTS,))

    def drop(self):
        self.send("DELETE", self.path, harmless=(DB_IS_MISSING, SPACE_IS_MISSING))
        self.is_known = False

    def upsert(self, documents, more_fields=()):
        if documents and not self.exists():
            self.create(len(documents[0]["embedding"]), more_fields)
        for at in range(0, len(documents), DOCUMENTS_AT_ONCE):
            batch = [{**one, "embedding": encoded(one["embedding"])} for one in documents[at:at + DOCUMENTS_AT_ONCE]]
            refused = [item for item in self.ask("upsert", documents=batch)["document_ids"] if item.get("code")]
            if refused:
                raise VearchctlError(f"{len(refused)} documents were not written, such as {refused[0]}")

    def get(self, ids):
        ids = list(ids) if self.exists() else []
        return [document for at in range(0, len(ids), IDS_AT_ONCE)
                for document in self.ask("query", document_ids=ids[at:at + IDS_AT_ONCE], load_balance="leader")["documents"]]

    def scroll(self, filters=None, **more):
        cursor = None
        while self.exists():
            page = self.ask("scroll", filters=filters, cursor=cursor, **more)
            yield from page["documents"]
            if (cursor := page["cursor"]) is None:
                return

    def search(self, limit, vector=None, text=None, filters=None, **more):
        """By a vector, a text or both. `more` are further keys of the request. It sees all earlier writes."""
        if limit < 1 or not self.exists():
            return []
        vectors = [] if vector is None else [{"field": "embedding", "feature": encoded(vector)}]
        texts = [] if text is None else [{"field": "text", "text": text}]
        lists = self.ask("search", **{"load_balance": "leader", **more}, vectors=vectors, texts=texts, filters=filters, limit=limit)["documents"]
        return lists[0] if lists else []

    def delete(self, ids=(), filters=None):
        if not self.exists():
            return
        ids = list(ids)
        for at in range(0, len(ids), IDS_AT_ONCE):
            self.ask("delete", document_ids=ids[at:at + IDS_AT_ONCE])
        while filters is not None and self.ask("delete", filters=filters, all=True).get("more"):
            pass
