// A first search with Vearch's Java SDK, for a cluster on port 9001. Compile it with the SDK's source,
// fastjson 1.2.83, and Jackson 2.15.2 (databind, core and annotations).
import com.jd.vearch.model.*;
import com.jd.vearch.operation.*;
import java.util.List;
import java.util.Map;

public class First {
  public static void main(String[] args) throws Exception {
    String url = "http://localhost:9001";
    new DatabaseOperation(url, "root", "secret").createDatabase("java");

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
    new SpaceOperation(url, "root", "secret", "java").createSpace(space);

    RagDataOperation<String> data = new RagDataOperation<>(url, "root", "secret", "java");
    data.upsertDocuments("items", List.of(Map.of("_id", "lamp", "picture", List.of(0, 1))));

    FeatureVectors vector = new FeatureVectors();
    vector.setField("picture");
    vector.setFeature(List.of(0f, 2f));
    System.out.println(data.searchDocumentByFeatures("items", vector, new SearchParam()));
  }
}
