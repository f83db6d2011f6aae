// A first search with Vearch's Java SDK, for a cluster on port 9001. It needs Java 25, and on the
// class path the SDK, fastjson 2.0.67 and Jackson 2.23 (databind, core and annotations): java -cp … First.java
import com.alibaba.fastjson.JSON;
import com.alibaba.fastjson.JSONObject;
import com.jd.vearch.model.*;
import com.jd.vearch.operation.*;

final int DB_EXISTS = 201, SPACE_EXISTS = 220;

void main() throws Exception {
  String url = "http://localhost:9001";
  // createDatabase would throw if the database exists, and drops the message of every error.
  checked(new DatabaseOperation(url, "root", "secret").sendPostRequest("/dbs/java", ""));

  RetrievalParam params = new RetrievalParam();
  params.setMetricType("L2");
  Index index = new Index();
  index.setName("picture");
  index.setType("HNSW");
  index.setRetrievalParam(params);
  Field picture = new Field();
  picture.setName("picture");
  picture.setType("vector");
  picture.setDimension(2);
  picture.setIndex(index);
  Space space = new Space() {
    @Override
    public int getReplicaNum() {
      return 1;
    }
  };
  space.setName("items");
  space.setPartitionNum(1);
  space.setFields(List.of(picture));
  checked(new SpaceOperation(url, "root", "secret", "java").createSpace(space));

  RagDataOperation<String> data = new RagDataOperation<>(url, "root", "secret", "java");
  String written = data.upsertDocuments("items", List.of(Map.of("_id", "lamp", "picture", List.of(0, 1))));
  if (checked(written).getIntValue("total") != 1) throw new IllegalStateException(written);

  FeatureVectors vector = new FeatureVectors();
  vector.setField("picture");
  vector.setFeature(List.of(0f, 2f));
  IO.println(checked(data.searchDocumentByFeatures("items", vector, new SearchParam())));
}

/** The data of an answer. The SDK returns a refusal with the HTTP status 200 like a success. */
JSONObject checked(String text) {
  JSONObject answer = JSON.parseObject(text);
  if (!List.of(0, DB_EXISTS, SPACE_EXISTS).contains(answer.getInteger("code"))) throw new IllegalStateException(text);
  return answer.getJSONObject("data");
}
