package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildServer;
import conclave.harness.Etcdctl;
import conclave.harness.Http;
import conclave.harness.MemberPorts;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.server.ConclaveServer;
import conclave.storage.RealDisk;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The metrics and the member commands of etcd's port. */
@Timeout(300)
class EtcdOperatorsTest {
  /** The series in etcd's alert rules and dashboard (contrib/mixin), with their types in etcd. */
  private static final String MIXIN =
      """
      etcd_disk_backend_commit_duration_seconds_bucket histogram
      etcd_disk_wal_fsync_duration_seconds_bucket histogram
      etcd_mvcc_db_total_size_in_bytes gauge
      etcd_mvcc_db_total_size_in_use_in_bytes gauge
      etcd_network_client_grpc_received_bytes_total counter
      etcd_network_client_grpc_sent_bytes_total counter
      etcd_network_peer_received_bytes_total counter
      etcd_network_peer_round_trip_time_seconds_bucket histogram
      etcd_network_peer_sent_bytes_total counter
      etcd_network_peer_sent_failures_total counter
      etcd_server_has_leader gauge
      etcd_server_leader_changes_seen_total counter
      etcd_server_proposals_failed_total counter
      etcd_server_quota_backend_bytes gauge
      grpc_server_handled_total counter
      grpc_server_handling_seconds_bucket histogram
      grpc_server_started_total counter
      process_resident_memory_bytes gauge
      """;

  private static final String KEY = "{\"key\":\"YQ==\"}";
  private static final String ROOT = "--user=root:secret";

  private String send(String method, String url, String body) throws Exception {
    return Http.at(url).send(method, "", body).body();
  }

  /** The sum of the samples that begin with a text. */
  private double sum(String endpoint, String prefix) throws Exception {
    return send("GET", endpoint + "/metrics", "")
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  void endpointSurvivesARestart() throws Exception {
    try (TestServer server = TestServer.start()) {
      String endpoint = server.etcdEndpoint();
      send("POST", endpoint + "/v3/kv/put", KEY);
      server.restart();
      assertThat(send("POST", endpoint + "/v3/kv/range", KEY)).contains("\"count\":\"1\"");
      assertThat(send("POST", endpoint + "/v3/cluster/member/list", "")).contains("peerURLs");
    }
  }

  @Test
  @Tag("full")
  void metricsOfEtcdsAlertsExistAndShowFaults() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3)) {
      long first = ensemble.leader();
      String leader = ensemble.etcdEndpoint(first);
      Await.until("a put", () -> send("POST", leader + "/v3/kv/put", KEY).contains("revision"));
      for (String line : MIXIN.lines().toList()) {
        String name = line.split(" ")[0];
        assertThat(send("GET", leader + "/metrics", ""))
            .contains("# TYPE " + line.replace("_bucket", "") + "\n", "\n" + name);
        if (!name.contains("fail")) {
          Await.until(name + " is positive", () -> sum(leader, name) > 0);
        }
      }
      assertThat(send("GET", leader + "/metrics", ""))
          .contains(
              "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1\n",
              "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"8.192\"}");

      ensemble.stopMember(first);
      String next = ensemble.etcdEndpoint(ensemble.leader());
      Await.until("another term", () -> sum(next, "etcd_server_leader_changes_seen_total") >= 2);
      String lost = "etcd_network_peer_sent_failures_total{To=\"" + first + "\"}";
      Await.until("a lost member", () -> sum(next, lost) >= 2);

      ensemble.stopMember(ensemble.followers().get(0));
      send("POST", next + "/v3/kv/put", KEY);
      assertThat(sum(next, "etcd_server_proposals_failed_total")).isOne();
      assertThat(sum(next, "etcd_server_proposals_pending")).isZero();
      assertThat(sum(next, "grpc_server_handled_total{grpc_code=\"Unavailable\"")).isOne();
    }
  }

  /** The expected values are those of etcd 3.5 after the same calls. */
  @Test
  @Tag("full")
  void operationsAreCountedAsInEtcd() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3)) {
      String leader = ensemble.etcdEndpoint(ensemble.leader());
      String follower = ensemble.etcdEndpoint(ensemble.followers().get(0));
      Await.until("a put", () -> send("POST", leader + "/v3/kv/put", KEY).contains("revision"));
      String txn = "{\"compare\":[%s],\"failure\":[{\"request_put\":%s},{\"request_range\":%s}]}";
      send("POST", leader + "/v3/kv/txn", txn.formatted(KEY, KEY, KEY));
      send("POST", leader + "/v3/kv/range", KEY);
      send("POST", leader + "/v3/kv/deleterange", KEY);
      assertThat(sum(leader, "etcd_mvcc_range_total")).isEqualTo(3);
      assertThat(sum(leader, "etcd_mvcc_txn_total")).isOne();
      send("POST", leader + "/v3/kv/compaction", "{\"revision\":4}");

      for (String member : List.of(leader, follower)) {
        Await.until(
            "a compaction", () -> sum(member, "etcd_debugging_mvcc_db_compaction_keys_total") == 2);
        assertThat(sum(member, "etcd_mvcc_put_total")).isEqualTo(2);
        assertThat(sum(member, "etcd_mvcc_delete_total")).isOne();
      }
      assertThat(sum(follower, "etcd_mvcc_range_total")).isZero();
    }
  }

  private static Etcdctl etcdctl(String endpoint) {
    return new Etcdctl(URI.create(endpoint).getPort());
  }

  private static void enableUsers(Etcdctl etcdctl) throws Exception {
    Await.until("root", () -> etcdctl.run("user", "add", "root:secret").contains("created"));
    etcdctl.run("user", "add", "alice:secret");
    assertThat(etcdctl.run("auth", "enable")).contains("Enabled");
  }

  @Test
  @Tag("full")
  void refusalsSayWhatToDo() throws Exception {
    try (TestServer server = TestServer.start()) {
      Etcdctl etcdctl = etcdctl(server.etcdEndpoint());
      assertThat(etcdctl.run("member", "remove", "1")).contains("etcdctl auth enable");
      enableUsers(etcdctl);
      assertThat(etcdctl.run("--user=alice:secret", "member", "remove", "1"))
          .contains("permission denied");
      assertThat(etcdctl.run(ROOT, "member", "remove", "1")).contains("reconfigEnabled=true");
    }
  }

  private static String peerUrl(MemberPorts ports) {
    return "--peer-urls=http://127.0.0.1:%d?electionPort=%d&clientPort=%d"
        .formatted(ports.quorum(), ports.election(), ports.client());
  }

  @Test
  @Tag("full")
  void learnerIsAddedUpdatedAndPromotedAndTheLeaderRemoved(@TempDir Path home) throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.start(3, "reconfigEnabled=true")) {
      long leader = ensemble.leader();
      long follower = ensemble.followers().get(0);
      long other = ensemble.followers().get(1);
      ensemble.etcdEndpoints();
      Etcdctl etcdctl = etcdctl(ensemble.etcdEndpoint(follower));
      enableUsers(etcdctl);
      MemberPorts ports = MemberPorts.free();

      assertThat(
              etcdctl.run(ROOT, "member", "add", "new", "--learner", peerUrl(MemberPorts.free())))
          .containsPattern("Member +4 added");
      assertThat(etcdctl.run(ROOT, "member", "update", "4", peerUrl(ports))).contains("updated");
      assertThat(etcdctl.run(ROOT, "member", "promote", "4")).contains("in sync with leader");

      try (ConclaveServer joined = join(ensemble, home, ports)) {
        Await.until(
            "promoted",
            60_000,
            () -> !etcdctl.run(ROOT, "member", "promote", "4").contains("in sync"));
        Await.until(
            "a voter",
            60_000,
            () ->
                joined.role().role() == RoleView.Kind.FOLLOWING
                    && joined.role().serving() == Serving.ALL);
        // On a slow machine, the election outlasts the call.
        assertThat(etcdctl.run(ROOT, "member", "remove", "" + leader))
            .containsPattern("removed|timed out");
        Await.until(
            "three members", 60_000, () -> etcdctl.run("member", "list").lines().count() == 3);
        ensemble.stopMember(leader);
      }
      Await.until(
          "the last quorum is kept",
          60_000,
          () ->
              etcdctl
                  .run(ROOT, "member", "remove", "" + other)
                  .contains("not enough started members"));
    }
  }

  private static ConclaveServer join(TestEnsemble ensemble, Path home, MemberPorts ports)
      throws Exception {
    Files.writeString(home.resolve("myid"), "4");
    List<String> lines =
        new ArrayList<>(
            List.of(
                "dataDir=" + home,
                "tickTime=500",
                "initLimit=20",
                "syncLimit=10",
                "reconfigEnabled=true",
                "admin.enableServer=false",
                "etcdClientPort=0",
                "server.4=" + ports.peerAddress() + ":observer;127.0.0.1:" + ports.client()));
    String conf = new ChildServer(home, ensemble.server(1).clientPort()).word("conf");
    conf.lines().filter(line -> line.matches("server\\.[123]=.*")).forEach(lines::add);
    return TestServer.start(
        Files.write(home.resolve("zoo.cfg"), lines), (code, what, cause) -> {}, new RealDisk());
  }
}
