// A first search with Vearch's Java SDK, for a cluster on port 9001. Compile it with the SDK's source,
// fastjson 1.2.83, and Jackson 2.15.2 (databind, core and annotations).
import com.alibaba.fastjson.JSON;
import com.alibaba.fastjson.JSONObject;
import com.jd.vearch.model.*;
import com.jd.vearch.operation.*;
import java.util.List;
import java.util.Map;

public class First {
  static final int DB_EXISTS = 201, SPACE_EXISTS = 220;

  public static void main(String[] args) throws Exception {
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
    System.out.println(checked(data.searchDocumentByFeatures("items", vector, new SearchParam())));
  }

  /** The data of an answer. The SDK returns a refusal with the HTTP status 200 like a success. */
  static JSONObject checked(String text) {
    JSONObject answer = JSON.parseObject(text);
    if (!List.of(0, DB_EXISTS, SPACE_EXISTS).contains(answer.getInteger("code"))) throw new IllegalStateException(text);
    return answer.getJSONObject("data");
  }
}
