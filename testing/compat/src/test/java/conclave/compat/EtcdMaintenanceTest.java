package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.compat.EtcdHosts.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What probes and maintenance scripts see of etcd 3.5 and of {@code conclave etcd}. */
class EtcdMaintenanceTest extends EtcdFlagsFixture {
  private static final String HEALTHY = "200 {'health':'true','reason':''}";

  private void found(Program chosen, String flags) throws Exception {
    program = chosen;
    start(1, url("http", 1), flags);
    succeed(1, "kv/range", "{'key':'YQ=='}");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "CONCLAVE"})
  @Tag("slow")
  void sizeFallsAfterDeletionCompactionAndDefragmentation(Program chosen) throws Exception {
    found(chosen, "--quota-backend-bytes=4000000");
    String put = "{'key':'%d','value':'" + "A".repeat(100_000) + "'}";
    for (int key = 1000; call(1, "kv/put", put.formatted(key)).startsWith("200"); key++) {
      assertThat(key).isLessThan(2000);
    }
    assertThat(Long.parseLong(status(1, "dbSize"))).isGreaterThan(3_000_000);
    await("the alarm", () -> call(1, "maintenance/status", "{}").contains("alarm:NOSPACE"));
    String health = get(client(1) + "/health");

    String deleted = succeed(1, "kv/deleterange", "{'key':'AA==','range_end':'AA=='}");
    String etcdctl = "--command-timeout=60s --endpoints=" + client(1);
    hosts.run("etcdctl", etcdctl + " compact --physical " + number(deleted, "revision"));
    hosts.run("etcdctl", etcdctl + " defrag");
    assertThat(Long.parseLong(status(1, "dbSize"))).isLessThan(100_000);

    hosts.run("etcdctl", etcdctl + " alarm disarm");
    write(1);
    assertThat(health).isEqualTo("503 {'health':'false','reason':'ALARM NOSPACE'}");
    assertThat(get(client(1) + "/health")).isEqualTo(HEALTHY);
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "CONCLAVE"})
  @Tag("slow")
  void emptyStoreHasASize(Program chosen) throws Exception {
    found(chosen, "");

    assertThat(status(1, "dbSize")).isNotEqualTo("0");
    assertThat(status(1, "dbSizeInUse")).isNotEqualTo("0");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "CONCLAVE"})
  @Tag("slow")
  void peerPortHasTheVersion(Program chosen) throws Exception {
    found(chosen, "");
    await("a version", () -> get(client(1) + "/version").contains("'etcdcluster':'3.5.0'"));

    assertThat(get(url("http", 1) + "/version")).isEqualTo(get(client(1) + "/version"));
    assertThat(get(url("http", 1) + "/health")).doesNotStartWith("200");
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "CONCLAVE"})
  @Tag("slow")
  void learnerIsHealthyButNotReady(Program chosen) throws Exception {
    found(chosen, "");
    String added =
        succeed(1, "cluster/member/add", "{'isLearner':true," + peerUrls(url("http", 2)) + "}");
    initialCluster += ",m2=" + url("http", 2);
    start(2, url("http", 2), EXISTING);
    await("a learner", () -> get(client(2) + "/readyz?exclude=non_learner").equals("200 ok"));

    // etcd 3.5.16 lacks this check, and 3.5.30 has it.
    if (chosen != Program.ETCD || !get(client(2) + "/readyz/non_learner").startsWith("404")) {
      assertThat(get(client(2) + "/readyz"))
          .startsWith("503")
          .contains("[-]non_learner failed: not supported for learner");
    }
    assertThat(get(client(2) + "/livez")).isEqualTo("200 ok");
    assertThat(get(client(2) + "/health")).isEqualTo(HEALTHY);
    if (chosen == Program.CONCLAVE) {
      hosts.run("conclave", "health " + client(2));
    }

    succeed(1, "cluster/member/promote", "{'ID':'" + number(added, "ID") + "'}");
    await("a voter", () -> get(client(2) + "/readyz").equals("200 ok"));
    kill(1);
    await(
        "no leader",
        () ->
            get(client(2) + "/health").equals("503 {'health':'false','reason':'RAFT NO LEADER'}"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ETCD", "CONCLAVE"})
  @Tag("slow")
  void startsWithALifetimeForTokensAndCheckpoints(Program chosen) throws Exception {
    found(chosen, "--auth-token-ttl=300 --experimental-enable-lease-checkpoint");

    if (chosen == Program.CONCLAVE) {
      assertThat(processes.get(1).log())
          .contains("renews all leases")
          .doesNotContain("auth-token-ttl");
    }
  }
}
