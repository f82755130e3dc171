package conclave.admin;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.Verdict.Kind;
import conclave.admin.Verdict.Level;
import conclave.admin.member.QueriedServer;
import conclave.report.json.Json;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  private static QueriedServer server(String role, long zxid, String... metrics) {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "data_dir_total_bytes",
                "10000000000",
                "data_dir_free_bytes",
                "1000000000",
                "max_tree_bytes",
                "100",
                "tree_bytes",
                "80",
                "max_memory_bytes",
                "100",
                "certificate_expiry_timestamp_seconds",
                "3000000"));
    for (String metric : metrics) {
      all.put(metric.split("=")[0], metric.split("=")[1]);
    }
    return Statuses.telling(reporting(role, zxid, ""), all);
  }

  private static QueriedServer reporting(String role, long zxid, String ensm) {
    return Statuses.parse(role + ":1", "Mode: %s\nZxid: 0x%x".formatted(role, zxid), ensm);
  }

  private static Verdict of(QueriedServer... servers) {
    return new Diagnosis(EnsembleReport.of(List.of(servers)), NOW).verdict();
  }

  @Test
  void aSingleHealthyServerHasNoSpare() {
    assertThat(of(server("standalone", 1)).text())
        .isEqualTo("Verdict: ok; there is no spare server, so one failure stops writes.\n");
  }

  @Test
  void sharedLimitsAreReportedOnceAndLimitsOfClientsForEachMember() {
    String id = "Ensemble id: none\n";
    Verdict verdict =
        of(
            reporting("follower", 1, id + "Size near limit: 81\nFilling: soon\nClients refused: a"),
            reporting("leader", 1, id + "Size near limit: 82\nTree refuses: /q"));

    assertThat(verdict.findings())
        .contains(
            new Verdict.Finding(Level.CRITICAL, Kind.REFUSAL, null, "/q"),
            new Verdict.Finding(Level.WARNING, Kind.FORECAST, null, "soon"),
            new Verdict.Finding(Level.WARNING, Kind.REFUSAL, "follower:1", "a"))
        .filteredOn(each -> each.kind() == Kind.LIMIT)
        .extracting(Verdict.Finding::text)
        .containsExactly("82");
  }

  @Test
  void twoLeadersAreAFinding() {
    assertThat(of(server("leader", 1), server("leader", 1), server("follower", 1)).text())
        .contains("Verdict: warning", "several servers lead");
  }

  @Test
  void valuesAtTheThresholdsAreFine() {
    assertThat(of(server("leader", 10_001), server("follower", 1), server("follower", 1)).text())
        .isEqualTo("Verdict: ok; 1 voter may fail.\n");
  }

  @ParameterizedTest
  @CsvSource({
    "data_dir_free_bytes=999999999, WARNING, DISK",
    "data_dir_free_bytes=0, CRITICAL, DISK",
    "audit_queue_full=1, CRITICAL, MEMBER",
    "tree_bytes=81, WARNING, MEMORY",
    "memory_bytes=100, CRITICAL, MEMORY",
    "etcd_history_too_short=1, WARNING, MEMORY",
    "etcd_space_alarm=1, CRITICAL, MEMORY",
    "digest_mismatches_count=1, CRITICAL, DIVERGENCE",
    "due_certificate_expiry_timestamp_seconds=2000000, WARNING, CERTIFICATE",
    "due_certificate_expiry_timestamp_seconds=999999, CRITICAL, CERTIFICATE"
  })
  void eachMetricBeyondItsThresholdIsAFinding(String metric, Level level, Kind kind) {
    Verdict verdict = of(server("standalone", 1, metric));
    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.findings()).extracting(Verdict.Finding::kind).containsExactly(kind);
  }

  @ParameterizedTest
  @CsvSource({"Disk hangs: long, CRITICAL, DISK", "Cut off: alone, WARNING, MEMBER"})
  void aStalledVoterIsAFindingWithoutMntrAndCountsAsFailed(String ensm, Level level, Kind kind) {
    QueriedServer stalled = reporting("follower", 1, ensm);
    Verdict verdict = of(server("leader", 1), server("follower", 1), stalled);
    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.findings()).extracting(Verdict.Finding::kind).contains(kind);
    assertThat(verdict.mayFail()).isZero();
  }

  @Test
  void voterThatTheLeaderDoesNotHearIsNotUp() {
    QueriedServer leader =
        server("leader", 1, "quorum_size=3", "synced_followers=2", "silent_voters=1");
    assertThat(of(leader).text())
        .startsWith("Verdict: warning; no voter may fail.")
        .contains("only 2 of 3 voters");
  }

  /** ZooKeeper and older leaders count such a follower. */
  @Test
  void followerWhoseDiskHangsIsNotUp() {
    EnsembleReport report =
        EnsembleReport.of(
            List.of(
                server("leader", 1, "quorum_size=3", "synced_followers=2"),
                reporting("follower", 1, "Disk hangs: long")));
    assertThat(report.sentence()).endsWith("2 of 3 voters are up; if one more fails, writes stop.");
  }

  @Test
  void leaderThatIsCutOffIsNoLeader() {
    QueriedServer former =
        Statuses.telling(
            reporting("leader", 1, "Cut off: alone"),
            Map.of("quorum_size", "3", "synced_followers", "2"));
    assertThat(of(former).level()).isEqualTo(Level.CRITICAL);
    assertThat(Json.line(EnsembleReport.of(List.of(former, server("leader", 1L << 32))).json()))
        .containsOnlyOnce("\"role\":\"leader\"")
        .contains("it is cut off");
  }

  @Test
  void hungDiskNeedsARepairAndNoRecovery() {
    QueriedServer hung = Statuses.parse("a:1", "not currently serving", "Disk hangs: long");
    assertThat(NextStep.of(List.of(hung, Statuses.down("b:1"))))
        .startsWith("Repair the disk of a:1")
        .doesNotContain("recover");
  }

  @Test
  void syncLimitForASilentLeaderIsNoted() {
    QueriedServer upgraded = reporting("follower", 1, "Leader timeout: syncLimit");
    Verdict verdict = of(server("leader", 1), server("follower", 1), upgraded);
    assertThat(verdict.level()).isEqualTo(Level.OK);
    assertThat(verdict.text()).contains("syncLimit", "two holders");
  }

  @Test
  void theWorstFindingComesFirstAndDecides() {
    assertThat(
            of(
                    server("leader", 20_001),
                    Statuses.down("c:1"),
                    server("follower", 1, "tree_bytes=105"))
                .text())
        .isEqualTo(
            """
            Verdict: critical; no voter may fail.
              critical  follower:1: uses 105 % of maxTreeBytes
              warning   only 2 of 3 voters are known to be up
              warning   c:1: unreachable: connection refused
              warning   follower:1: 20000 transactions behind the leader
            """);
  }

  @Test
  void aServerThatWithholdsItsStateIsNoOutage() {
    assertThat(of(Statuses.parse("a:1", "")).level()).isEqualTo(Level.WARNING);
    assertThat(of(Statuses.parse("a:1", "not currently serving")).level())
        .isEqualTo(Level.CRITICAL);
  }

  @Test
  void missingMetricsAreNamed() {
    assertThat(of(Statuses.parse("a:1", "Mode: standalone")).text())
        .startsWith("Verdict: ok")
        .contains("aren't checked at a:1");
  }

  @ParameterizedTest
  @CsvSource({
    "-1, 3600000, OK, purgeInterval=0)",
    "604800, 3600000, OK, 7 days",
    "36000, 3600000, WARNING, 10 hours",
    "600, 60000, OK, 10 minutes"
  })
  void serverThatNeverPurgesSaysHowLongItsDiskLasts(
      long seconds, long uptimeMs, Level level, String end) {
    Verdict verdict =
        of(
            server(
                "standalone",
                1,
                "purge_interval_hours=0",
                "disk_full_in_seconds=" + seconds,
                "uptime=" + uptimeMs));
    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.text()).endsWith(end + "\n");
  }

  @Test
  void spaceAlarmNamesItsRemedy() {
    assertThat(of(server("standalone", 1, "etcd_space_alarm=1")).text())
        .contains("etcdctl alarm disarm");
  }

  @ParameterizedTest
  @CsvSource({"0, only as many new servers", "1, conclave recover"})
  void growingStandaloneServerNeedsNoRecovery(int epoch, String advice) {
    QueriedServer first =
        reporting("read-only", 5, "Server id: 1\nLast zxid: 0x5\nCurrent epoch: " + epoch);
    assertThat(NextStep.of(List.of(first, Statuses.down("b:1")))).contains(advice);
  }

  @Test
  void theAdviceOfASupervisorReplacesTheUsualOne() {
    QueriedServer pod = reporting("read-only", 5, "Next step: Start the pods.");
    assertThat(NextStep.of(List.of(Statuses.down("b:1"), pod))).isEqualTo("Start the pods.");
  }
}
