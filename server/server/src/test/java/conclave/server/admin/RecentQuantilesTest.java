package conclave.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Quantiles reflect the last minutes, no matter how long the server has run. */
class RecentQuantilesTest {
  private static final String KEY = Summary.FSYNCTIME.key();

  private final ServerMetrics metrics = new ServerMetrics(true);
  private final Recorder recorder = metrics.newRecorder();
  private long nowMs;
  private final RecentQuantiles recent = new RecentQuantiles(metrics, () -> nowMs);

  private double medianAfter(int minutes, int count, long value) {
    for (int minute = 0; minute < minutes; minute++) {
      nowMs += 60_000;
      for (int i = 0; i < count; i++) {
        recorder.record(Summary.FSYNCTIME, value);
      }
      recent.update();
    }
    return recent.of(KEY, 0.5);
  }

  @Test
  void quantilesFollowATemporarilySlowDisk() {
    assertThat(medianAfter(0, 0, 0)).isNaN();
    assertThat(medianAfter(1000, 10, 1)).isEqualTo(1);
    assertThat(medianAfter(8, 10, 50)).isEqualTo(50);
    assertThat(medianAfter(12, 10, 2)).isEqualTo(2);
    assertThat(medianAfter(12, 0, 0)).isNaN();
  }

  @Test
  void resettingTheStatisticsRestartsTheWindow() {
    medianAfter(20, 10, 1);
    metrics.reset();
    assertThat(medianAfter(1, 1, 7)).isEqualTo(7);
  }
}
