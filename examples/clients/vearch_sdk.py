"""A first search with Vearch's Python SDK (pip install pyvearch requests pandas), for a cluster on port 9001."""
from vearch.config import Config
from vearch.core.vearch import Vearch
from vearch.filter import Condition, FieldValue, Filter
from vearch.schema.field import Field
from vearch.schema.index import HNSWIndex, Index
from vearch.schema.space import SpaceSchema
from vearch.utils import DataType, MetricType, VectorInfo

DB_EXISTS, SPACE_EXISTS = 201, 220


def checked(result):
    """The SDK returns a refusal and does not raise it."""
    if result.code not in (0, DB_EXISTS, SPACE_EXISTS):
        raise RuntimeError(f"{result.code} {result.msg}")
    return result


client = Vearch(Config(host="http://localhost:9001", token="secret"))
checked(client.create_database("sdk"))
fields = [
    Field("title", DataType.STRING),
    Field("price", DataType.FLOAT, index=Index("price", "INVERTED")),
    Field("picture", DataType.VECTOR, dimension=2,
          index=HNSWIndex("picture", MetricType.L2, nlinks=32, efConstruction=100)),
]
checked(client.create_space("sdk", SpaceSchema("items", fields, partition_num=1, replica_num=1)))

written = checked(client.upsert("sdk", "items", [
    {"_id": "lamp", "title": "a lamp", "price": 30, "picture": [0, 1]},
    {"_id": "chair", "title": "a chair", "price": 80, "picture": [2, 1]},
]))
if any(one.get("code") for one in written.document_ids):
    raise RuntimeError(f"not all were written: {written.document_ids}")
cheap = Filter("AND", [Condition("<", FieldValue("price", 50))])
print(checked(client.search("sdk", "items", [VectorInfo("picture", [0, 2])], filter=cheap, limit=5)).documents)
print(checked(client.query("sdk", "items", document_ids=["chair"])).documents)
