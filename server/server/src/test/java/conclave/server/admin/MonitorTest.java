package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.config.FourLetterWordNames;
import conclave.state.QuotaUse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitorTest {

  private final FakeServer server = new FakeServer();
  private final Recorder recorder = server.metrics.newRecorder();

  private Map<String, String> mntr() {
    Map<String, String> values = new LinkedHashMap<>();
    FourLetterWordsTest.text(new FourLetterWords(FourLetterWordNames.ALL).answer("mntr", server))
        .lines()
        .map(line -> line.split("\t", -1))
        .forEach(parts -> assertThat(values.put(parts[0], parts[1])).as(parts[0]).isNull());
    return values;
  }

  /**
   * The expected list comes from a standalone ZooKeeper 3.9.5 server, without the prefix. Conclave
   * adds its memory limits.
   */
  @Test
  void namesMatchAStandaloneZooKeeperServer() throws IOException {
    List<String> names =
        new ArrayList<>(
            List.of(
                "slow_requests",
                "failed_requests",
                "applied_epoch",
                "applied_counter",
                "data_dir_free_bytes",
                "data_dir_total_bytes",
                "unsynced_write_age_ms",
                "dropped_log_lines",
                "audit_queue_full",
                "purge_interval_hours",
                "high_sequence_counter",
                "tenant_count",
                "memory_bytes",
                "max_memory_bytes",
                "unread_bytes",
                "max_unread_bytes",
                "request_bytes",
                "max_request_bytes",
                "tree_bytes",
                "max_tree_bytes"));
    Stream.of("avg", "min", "max", "cnt", "sum", "p50", "p95", "p99", "p999")
        .forEach(figure -> names.add(figure + "_etcd_latency"));
    try (InputStream in = getClass().getResourceAsStream("mntr-standalone-3.9.5.txt")) {
      new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .forEach(names::add);
    }

    assertThat(mntr().keySet())
        .containsExactlyInAnyOrderElementsOf(names.stream().map(name -> "zk_" + name).toList());
  }

  @Test
  void gaugesShowTheServersState() {
    assertThat(mntr())
        .containsEntry("zk_version", "3.9.5-test, built on 2026-01-01 00:00 UTC")
        .containsEntry("zk_server_state", "standalone")
        .containsEntry("zk_znode_count", "11")
        .containsEntry("zk_watch_count", "8")
        .containsEntry("zk_ephemerals_count", "4")
        .containsEntry("zk_approximate_data_size", "381")
        .containsEntry("zk_outstanding_requests", "7")
        .containsEntry("zk_unread_bytes", "5000")
        .containsEntry("zk_request_bytes", "6000")
        .containsEntry("zk_connection_drop_probability", "0.0")
        .containsEntry("zk_avg_latency", "0.0")
        .containsEntry("zk_last_client_response_size", "-1");
    assertThat(Long.parseLong(mntr().get("zk_open_file_descriptor_count"))).isPositive();
  }

  @Test
  void keysOfEtcdsClientsAreShown() {
    server.keys = new ServerView.KeyView(3, 2, 4, 17, 500, 1_000, true, 0, false);
    assertThat(mntr())
        .containsEntry("zk_etcd_keys", "3")
        .containsEntry("zk_etcd_leases", "2")
        .containsEntry("zk_etcd_watchers", "4")
        .containsEntry("zk_etcd_revision", "17")
        .containsEntry("zk_etcd_used_bytes", "500")
        .containsEntry("zk_etcd_quota_bytes", "1000")
        .containsEntry("zk_etcd_space_alarm", "1");
  }

  @Test
  void metricsOfAllThreadsAreSummed() {
    Recorder other = server.metrics.newRecorder();
    recorder.count(Counter.CONNECTION_REQUEST_COUNT);
    other.count(Counter.CONNECTION_REQUEST_COUNT, 2);
    recorder.record(Summary.FSYNCTIME, 4);
    other.record(Summary.FSYNCTIME, 1);
    other.record(Summary.FSYNCTIME, 10);
    recorder.responseSize(16);
    recorder.responseSize(111);

    assertThat(mntr())
        .containsEntry("zk_connection_request_count", "3")
        .containsEntry("zk_avg_fsynctime", "5.0")
        .containsEntry("zk_min_fsynctime", "1")
        .containsEntry("zk_max_fsynctime", "10")
        .containsEntry("zk_cnt_fsynctime", "3")
        .containsEntry("zk_sum_fsynctime", "15")
        .containsEntry("zk_response_bytes", "127")
        .containsEntry("zk_last_client_response_size", "111")
        .containsEntry("zk_min_client_response_size", "16");
  }

  @Test
  void percentilesAreComputed() {
    for (int ms = 1; ms <= 100; ms++) {
      recorder.readLatency(ms);
    }
    recorder.updateLatency(1_000_000);

    assertThat(mntr())
        .containsEntry("zk_p50_readlatency", "50")
        .containsEntry("zk_p95_readlatency", "95")
        .containsEntry("zk_p99_readlatency", "99")
        .containsEntry("zk_p999_readlatency", "100")
        .containsEntry("zk_p50_updatelatency", "1000000")
        .containsEntry("zk_max_latency", "1000000")
        .containsEntry("zk_min_latency", "1");
  }

  @Test
  void namespaceIsTheFirstSegmentOfAPath() {
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/app/a", 10);
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/app", 20);
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/apple/b", 5);
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/", 5);
    recorder.namespace(NamespaceMetric.WRITE_PER_NAMESPACE, "/app", 7);
    recorder.namespace(NamespaceMetric.QUOTA_EXCEEDED_ERROR_PER_NAMESPACE, "/app", 1);

    assertThat(mntr())
        .containsEntry("zk_cnt_app_read_per_namespace", "2")
        .containsEntry("zk_sum_app_read_per_namespace", "30")
        .containsEntry("zk_cnt_apple_read_per_namespace", "1")
        .containsEntry("zk_sum_app_write_per_namespace", "7")
        .containsEntry("zk_app_quota_exceeded_error_per_namespace", "1")
        .doesNotContainKey("zk_cnt__read_per_namespace");
  }

  @Test
  void quotasAreShownByNamespace() {
    server.quotas = Map.of("app", new QuotaUse(10, -1, 3, 100, false));

    assertThat(mntr())
        .containsEntry("zk_app_quota_count_limit_per_namespace", "10")
        .containsEntry("zk_app_quota_bytes_limit_per_namespace", "-1")
        .containsEntry("zk_app_quota_count_usage_per_namespace", "3")
        .containsEntry("zk_app_quota_bytes_usage_per_namespace", "100");
  }

  @Test
  void numberOfNamespacesIsLimited() {
    for (int i = 0; i < NamespaceCells.MAX_NAMESPACES + 10; i++) {
      recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/n" + i, 1);
    }

    assertThat(server.metrics.read(NamespaceMetric.READ_PER_NAMESPACE))
        .hasSize(NamespaceCells.MAX_NAMESPACES);
  }

  @Test
  void srstKeepsTheSameMetricsAsZooKeeper() {
    recorder.count(Counter.AUTH_FAILED_COUNT);
    recorder.count(Counter.CONNECTION_REJECTED);
    recorder.readLatency(5);
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/app", 10);

    server.metrics.reset();

    assertThat(mntr())
        .containsEntry("zk_auth_failed_count", "1")
        .containsEntry("zk_connection_rejected", "0")
        .containsEntry("zk_max_latency", "0")
        .containsEntry("zk_cnt_readlatency", "0")
        .doesNotContainKey("zk_cnt_app_read_per_namespace");

    recorder.count(Counter.CONNECTION_REJECTED);
    recorder.namespace(NamespaceMetric.READ_PER_NAMESPACE, "/app", 10);

    assertThat(mntr())
        .containsEntry("zk_auth_failed_count", "1")
        .containsEntry("zk_connection_rejected", "1")
        .containsEntry("zk_cnt_readlatency", "0")
        .containsEntry("zk_cnt_app_read_per_namespace", "1");
  }
}
