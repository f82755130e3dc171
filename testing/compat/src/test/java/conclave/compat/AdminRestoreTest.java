package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The AdminServer's restore command, where ZooKeeper and Conclave agree. */
@Timeout(300)
final class AdminRestoreTest extends OneServer {
  private static final int PORT = FreePorts.next();
  private static final Http ADMIN = Http.at(PORT);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int NO_NODE = -101;

  AdminRestoreTest() {
    super(
        ServerSpec.standard()
            .property("zookeeper.DigestAuthenticationProvider.superDigest", ServerSpec.SUPER_DIGEST)
            .with("admin.enableServer", "true")
            .with("admin.serverAddress", "127.0.0.1")
            .with("admin.serverPort", Integer.toString(PORT)));
  }

  @Test
  void downloadedSnapshotIsRestored() throws Exception {
    byte[] snapshot;
    try (Wire wire = Wire.session(server)) {
      wire.ok(Requests.create(root + "/then", new byte[] {1}, 0));
      HttpResponse<byte[]> sent =
          ADMIN.authorization("digest super:secret").download("/commands/snapshot");
      assertThat(sent.statusCode()).isEqualTo(200);
      snapshot = sent.body();
      wire.ok(Requests.create(root + "/later", new byte[0], 0));
    }
    assertThat(restore("nosuchscheme ann:secret", snapshot).statusCode()).isEqualTo(401);

    HttpResponse<String> done = restore("digest super:secret", snapshot);

    assertThat(done.statusCode()).as(done.body()).isEqualTo(200);
    JsonNode answer = JSON.readTree(done.body());
    List<String> names = new ArrayList<>();
    answer.fieldNames().forEachRemaining(names::add);
    assertThat(names).containsExactly("last_zxid", "command", "error");
    assertThat(answer.get("last_zxid").isIntegralNumber()).isTrue();
    assertThat(answer.get("command").asText()).isEqualTo("restore");
    assertThat(answer.get("error").isNull()).isTrue();
    try (Wire wire = Wire.session(server)) {
      assertThat(wire.call(Requests.exists(root + "/then", false)).err()).isZero();
      assertThat(wire.call(Requests.exists(root + "/later", false)).err()).isEqualTo(NO_NODE);
    }
    assertThat(restore("digest super:secret", snapshot).statusCode()).isEqualTo(429);
    assertThat(server.word("mntr"))
        .contains("zk_restore_rate_limited_count\t1\n", "zk_restore_error_count\t0\n")
        .contains("zk_cnt_restore_time\t1\n");
  }

  private static HttpResponse<String> restore(String authorization, byte[] body) throws Exception {
    return ADMIN.authorization(authorization).post("/commands/restore", body);
  }
}
