package conclave.console.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.EnsembleReport;
import conclave.admin.member.QueriedServer;
import conclave.protocol.HostPort;
import conclave.protocol.status.Figure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private final Timeline timeline = new Timeline();

  private void add(long timeMs, String role, long epoch, long packets) {
    timeline.add(timeMs, report(role, epoch, Map.of("packets_received", Long.toString(packets))));
  }

  private static EnsembleReport report(String role, long epoch, Map<String, String> metrics) {
    String srvr = "Mode: %s\nZxid: 0x%x".formatted(role, epoch << 32);
    return EnsembleReport.of(
        List.of(QueriedServer.of(new HostPort("a", 1), srvr, "").with(Figure.among(metrics))));
  }

  @Test
  void aRestartLeavesAGapInsteadOfANegativeRate() {
    add(0, "leader", 1, 100);
    add(2_000, "leader", 1, 300);
    add(4_000, "leader", 1, 10);
    assertThat(timeline.points())
        .extracting(Timeline.Point::requestsPerS)
        .containsExactly(null, 100.0, null);
  }

  @Test
  void etcdsCallsCountTowardsTheRequestsAndHaveFiguresOfTheirOwn() {
    for (int second = 0; second <= 2; second += 2) {
      Map<String, String> metrics =
          Map.of(
              "packets_received",
              "" + 10 * second,
              "cnt_etcd_latency",
              "" + 300 * second,
              "etcd_keys",
              "1",
              "tree_bytes",
              "500",
              "recent_p99_etcd_latency",
              "7");
      timeline.add(1_000L * second, report("standalone", 0, metrics));
    }
    Timeline.Point last = timeline.points().get(1);
    assertThat(last.requestsPerS()).isEqualTo(310);
    assertThat(last.members())
        .containsExactly(
            new MemberPoint(
                "a:1",
                Map.of(
                    Series.ZNODE_REQUESTS,
                    10.0,
                    Series.KEY_CALLS,
                    300.0,
                    Series.KEY_P99,
                    7L,
                    Series.DATA,
                    500L,
                    Series.TREE,
                    500L)));
  }

  @Test
  void aReelectionAndALossOfTheLeaderAreRecordedOnce() {
    add(1, "leader", 1, 0);
    add(2, "leader", 2, 0);
    add(3, "read-only", 2, 0);
    add(4, "read-only", 2, 0);
    assertThat(timeline.elections())
        .extracting(Timeline.Election::timeMs)
        .containsExactly(3L, 2L, 1L);
  }

  @Test
  void aShortPeakStaysForADayInFewPoints() {
    long dayMs = 86_400_000;
    for (long ms = 0; ms < 180_000; ms += 20_000) {
      String failures = ms < 80_000 ? "0" : "2000";
      timeline.add(ms, report("leader", 1, Map.of("failed_requests", failures, "tree_bytes", "1")));
    }
    add(dayMs, "leader", 1, 0);
    assertThat(timeline.points()).hasSize(4);
    assertThat(timeline.points().get(1).members().get(0).values())
        .containsEntry(Series.FAILURES, 100.0);
    add(3 * dayMs, "leader", 1, 0);
    assertThat(timeline.points()).hasSize(1);
  }
}
