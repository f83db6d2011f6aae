"""The REST calls that both stores need. A space has the fields `text`, `metadata` (JSON) and `embedding` (cosine)."""

import base64
import json
import struct
import time
from urllib.parse import quote

import requests

DB_EXISTS, SPACE_EXISTS, DB_IS_MISSING, SPACE_IS_MISSING = 201, 220, 200, 221
ALIAS_IS_MISSING, NOT_ALLOWED = 240, 3
MISSING = (DB_IS_MISSING, SPACE_IS_MISSING)
MISSING_BY_MESSAGE = {"err:[db_not_exist]": DB_IS_MISSING, "err:[space_not_exist]": SPACE_IS_MISSING}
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


def listed(ids):
    """A string would be taken as the list of its characters."""
    if isinstance(ids, str):
        raise TypeError(f"ids are a list, such as [{ids!r}]")
    return list(ids)


def batches_of(ids):
    ids = listed(ids)
    return [ids[at:at + IDS_AT_ONCE] for at in range(0, len(ids), IDS_AT_ONCE)]


def lacks_space(written):
    """A router that has not yet heard that the space was dropped says so for each document."""
    return written is None or all(item.get("msg", "").startswith("space_not_exist") for item in written["document_ids"])


class Space:
    """`name` may be an alias. If the space is missing, a read finds nothing, and a write creates it and its database."""

    def __init__(self, db, name, url="http://localhost:9001", auth=None, *,
                 replicas=1, partitions=1, analyzer="standard", timeout=60):
        self.db, self.name, self.url, self.timeout = db, name, url.rstrip("/"), timeout
        self.settings = {"replica_num": replicas, "partition_num": partitions}
        self.analyzer = analyzer
        self.path = f"/dbs/{quote(db, safe='')}/spaces/{quote(name, safe='')}"
        self.session = requests.Session()
        self.session.auth = auth

    def send(self, method, path, body=None, harmless=()):
        """Returns the `data` of the answer; None for a `harmless` code."""
        ends = time.monotonic() + self.timeout
        while True:
            try:
                return self.send_once(method, path, body, harmless)
            except VearchctlError as error:
                # Another client is creating the space.
                if "is being created" not in str(error) or time.monotonic() > ends:
                    raise
            time.sleep(0.1)

    def send_once(self, method, path, body, harmless):
        response = self.session.request(
            method, self.url + path, data=None if body is None else json.dumps(body, allow_nan=False),
            params={"timeout": int(self.timeout * 1000)}, timeout=self.timeout + 5)
        try:
            answer = response.json()
            code, data = answer["code"], answer.get("data")
        except (ValueError, KeyError, TypeError):
            raise VearchctlError(f"status {response.status_code}: {response.text[:200]}") from None
        # The routes for documents report a missing database or space with the code of a wrong parameter.
        code = next((own for end, own in MISSING_BY_MESSAGE.items() if str(answer.get("msg")).endswith(end)), code)
        if code in harmless:
            return None
        if code != 0:
            raise VearchctlError(answer.get("msg"), code)
        if isinstance(data, dict) and data.get("failed_partitions"):
            raise VearchctlError(f"partitions did not answer: {data['failed_partitions']}")
        return data

    def ask(self, verb, harmless=(), **body):
        return self.send("POST", f"/document/{verb}", {"db_name": self.db, "space_name": self.name, **body}, harmless)

    def is_alias(self):
        """False also if the account may not read aliases."""
        alias = self.send("GET", f"/alias/{quote(self.name, safe='')}", harmless=(ALIAS_IS_MISSING, NOT_ALLOWED))
        return alias is not None and alias.get("db_name") == self.db

    def exists(self):
        return self.send("GET", self.path, harmless=MISSING) is not None or self.is_alias()

    def create(self, dimension, more_fields=(), indexes=()):
        if self.is_alias():
            raise VearchctlError(f"{self.name} is an alias of a space that does not exist", SPACE_IS_MISSING)
        db_path = self.path.rsplit("/", 2)[0]
        self.send("POST", db_path, harmless=(DB_EXISTS,))
        self.send("POST", f"{db_path}/spaces", {"name": self.name, **self.settings, "fields": [
            {"name": "text", "type": "string", "index": {"type": "FTS", "params": {"analyzer": self.analyzer}}},
            {"name": "metadata", "type": "json", "index": {"type": "INVERTED"}},
            {"name": "embedding", "type": "vector", "dimension": dimension,
             "index": {"type": "HNSW", "params": {"metric_type": "Cosine"}}},
            *more_fields], "indexes": indexes}, harmless=(SPACE_EXISTS,))

    def drop(self):
        try:
            self.send("DELETE", self.path)
        except VearchctlError as error:
            if error.code not in MISSING:
                raise
            if self.is_alias():
                raise VearchctlError(f"{self.name} is an alias; drop the space by its own name") from None

    def upsert(self, documents, more_fields=(), indexes=()):
        for at in range(0, len(documents), DOCUMENTS_AT_ONCE):
            batch = [{**one, "embedding": encoded(one["embedding"])} for one in documents[at:at + DOCUMENTS_AT_ONCE]]
            # Only the first batch creates the space: a later one would hide that the earlier ones were dropped with it.
            written = self.ask("upsert", MISSING if at == 0 else (), documents=batch)
            if at == 0 and lacks_space(written):
                self.create(len(documents[0]["embedding"]), more_fields, indexes)
                written = self.ask("upsert", documents=batch)
            refused = [item for item in written["document_ids"] if item.get("code")]
            if refused:
                raise VearchctlError(f"{len(refused)} documents were not written, such as {refused[0]}")

    def get(self, ids):
        answers = [self.ask("query", MISSING, document_ids=batch, load_balance="leader") for batch in batches_of(ids)]
        return [document for answer in answers if answer for document in answer["documents"]]

    def scroll(self, filters=None, **more):
        page = self.ask("scroll", MISSING, filters=filters, **more)
        while page is not None:
            yield from page["documents"]
            if page["cursor"] is None:
                return
            page = self.ask("scroll", filters=filters, cursor=page["cursor"], **more)

    def search(self, limit, vector=None, text=None, filters=None, **more):
        """By a vector, a text or both. `more` are further keys of the request. It sees all earlier writes."""
        if limit < 1:
            return []
        vectors = [] if vector is None else [{"field": "embedding", "feature": encoded(vector)}]
        texts = [] if text is None else [{"field": "text", "text": text}]
        answer = self.ask("search", MISSING, **{"load_balance": "leader", **more}, vectors=vectors, texts=texts, filters=filters, limit=limit)
        return answer["documents"][0] if answer and answer["documents"] else []

    def delete(self, ids=(), filters=None):
        for batch in batches_of(ids):
            self.ask("delete", MISSING, document_ids=batch)
        while filters is not None and (self.ask("delete", MISSING, filters=filters, all=True) or {}).get("more"):
            pass
