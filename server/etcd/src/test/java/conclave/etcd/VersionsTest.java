package conclave.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.snapshot.EtcdSnapshotWriter;
import conclave.etcd.wire.SnapshotResponse;
import conclave.etcd.wire.StatusResponse;
import conclave.harness.Http;
import conclave.keyspace.Keyspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The versions that the port reports. Fields are read by their numbers in etcd 3.7. */
class VersionsTest {
  private static List<ByteString> field(Message reply, int number) throws IOException {
    return UnknownFieldSet.parseFrom(reply.toByteString())
        .getField(number)
        .getLengthDelimitedList();
  }

  @Test
  void onlyTheStatusReportsEtcd37() throws Exception {
    try (TestServer server = TestServer.conclave(new MemoryKeyspace(), EtcdOptions.DEFAULT);
        ApiClient client = new ApiClient(server.port())) {
      StatusResponse status =
          StatusResponse.parseFrom(client.call("Maintenance/Status", new byte[0]));
      assertThat(status.getVersion()).isEqualTo("3.7.0");
      assertThat(field(status, 11)).containsExactly(copyFromUtf8("3.5.0"));
      assertThat(field(status, 13))
          .as("present, and not enabled")
          .containsExactly(ByteString.EMPTY);

      Http http = Http.at(server.port());
      assertThat(http.post("/v3/maintenance/status", "{}").body())
          .contains("\"storageVersion\":\"3.5.0\"", "\"downgradeInfo\":{}");
      assertThat(http.get("/version").body())
          .isEqualTo("{\"etcdserver\":\"3.5.27\",\"etcdcluster\":\"3.5.0\"}");
      assertThat(http.get("/metrics").body()).contains("server_version=\"3.5.27\"");
    }
  }

  @Test
  void eachPartOfASnapshotNamesItsFormat() throws Exception {
    List<SnapshotResponse> parts = new ArrayList<>();
    new EtcdSnapshotWriter(Keyspace.EMPTY).forEachRemaining(parts::add);
    assertThat(parts).hasSizeGreaterThan(1);
    for (SnapshotResponse part : parts) {
      assertThat(field(part, 4)).containsExactly(copyFromUtf8("3.5.0"));
      // This entry would make it a file of etcd 3.6 or later.
      assertThat(part.getBlob().toStringUtf8()).doesNotContain("storageVersion");
    }
  }
}
