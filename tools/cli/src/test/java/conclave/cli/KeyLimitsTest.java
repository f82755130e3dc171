package conclave.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.harness.Await;
import conclave.harness.Http;
import conclave.harness.RawClient;
import conclave.protocol.Request;
import conclave.testkit.TestEnsemble;
import conclave.testkit.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What operators see when keys or their history approach the storage limit. */
@Tag("full")
@Timeout(300)
class KeyLimitsTest {
  private static final String WORDS = "4lw.commands.whitelist=*";
  private static final String VALUE = Base64.getEncoder().encodeToString(new byte[100_000]);

  @RegisterExtension final Captured captured = new Captured();

  @Test
  void theReportedLimitIsTheOneAtWhichPutsAreRefused() throws Exception {
    try (TestServer server = TestServer.start(WORDS, "maxMemoryBytes=20000000")) {
      Http etcd = Http.at(server.etcdEndpoint());
      int keys = 0;
      while (put(etcd, keys)) {
        keys++;
      }
      assertThat(call(etcd, "maintenance/status", "{}")).contains("NOSPACE");
      double used = metric(etcd, "etcd_mvcc_db_total_size_in_use_in_bytes");
      assertThat(used / metric(etcd, "etcd_server_quota_backend_bytes")).isBetween(0.95, 1.0);
      String quota =
          call(etcd, "maintenance/status", "{}").split("dbSizeQuota\\D+")[1].split("\\D")[0];
      assertThat(used / Long.parseLong(quota)).isBetween(0.95, 1.0);
      assertThat(status(server.connectString()))
          .containsPattern("uses 9\\d % of etcdQuotaBackendBytes");

      try (RawClient client = RawClient.connect(server.port())) {
        client.call(new Request.SetData("/", new byte[1_040_000], -1));
      }
      assertThat(status(server.connectString()))
          .as("beside the keys")
          .contains("% of maxTreeBytes");
    }
  }

  @Test
  void aFollowerWarnsOnlyOfWatchersThatALackOfMemoryHasCancelled() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(2, WORDS, "etcdQuotaBackendBytes=1000000")) {
      long beganMs = System.currentTimeMillis();
      ensemble.etcdEndpoints();
      Http etcd = Http.at(ensemble.etcdEndpoint(ensemble.followers().get(0)));
      String hosts = ensemble.connectString();
      Await.until("a put", () -> put(etcd, 0));
      Await.until("another put", () -> put(etcd, 0));
      call(etcd, "kv/compaction", "{'revision':3}");
      watchUntilCancelled(etcd, 2);
      assertThat(status(hosts))
          .as("after a client's compaction")
          .doesNotContain("lost their place");

      Await.until(
          "a compaction for lack of memory",
          () -> put(etcd, 0) && metric(etcd, "etcd_debugging_mvcc_compact_revision") > 4);
      assertThat(status(hosts)).as("without a watcher").doesNotContain("lost their place");

      watchUntilCancelled(etcd, 4);
      assertThat(status(hosts)).contains("Verdict: warning").containsOnlyOnce("lost their place");
      assertThat(metric(etcd, "etcd_history_too_short")).isOne();
      Await.until("the history ages", () -> metric(etcd, "etcd_history_age_seconds") > 0);
      assertThat(metric(etcd, "etcd_history_age_seconds"))
          .isLessThanOrEqualTo((System.currentTimeMillis() - beganMs) / 1e3);
    }
  }

  private static void watchUntilCancelled(Http etcd, int revision) throws IOException {
    String json =
        "{\"create_request\":{\"key\":\"0000\",\"start_revision\":%d}}".formatted(revision);
    try (BufferedReader replies =
        new BufferedReader(
            new InputStreamReader(etcd.stream("POST", "/v3/watch", json).body(), UTF_8))) {
      assertThat(replies.readLine()).contains("created");
      assertThat(replies.readLine()).contains("compact_revision");
    }
  }

  private String status(String hosts) {
    captured.reset();
    Main.execute("status", "--timeout", "20s", hosts);
    return captured.out();
  }

  private static boolean put(Http etcd, int key) throws IOException {
    return call(etcd, "kv/put", "{'key':'%04d','value':'%s'}".formatted(key, VALUE))
        .contains("revision");
  }

  private static String call(Http etcd, String path, String json) throws IOException {
    return etcd.post("/v3/" + path, json.replace('\'', '"')).body();
  }

  private static double metric(Http etcd, String name) throws IOException {
    return etcd.get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }
}
