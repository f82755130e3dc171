package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Times are milliseconds here, with a session timeout of 10 s. */
class ProbeHistoryTest {
  private static final long TIMEOUT = 10_000;
  private static final long PING_INTERVAL = TIMEOUT / 4;

  @ParameterizedTest
  @CsvSource({"1, 5400", "200, 5200", "400, 4100", "750, 3750", "900, 3600"})
  void slowCommitsLeaveMostOfTheCertainty(long latency, long leastCertainty) {
    ProbeHistory history = new ProbeHistory(0, PING_INTERVAL);
    long proven = 0;
    for (long sent = 0; sent < 10 * TIMEOUT; sent += TIMEOUT / 11) {
      assertThat(proven + TIMEOUT - (sent + latency)).isGreaterThanOrEqualTo(leastCertainty);
      proven = history.committed(sent, sent + latency);
    }
  }

  /** The follower reports a session when a PING arrives, in the order of its other packets. */
  @Test
  void noProbeProvesMoreThanTheLeaderKnows() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      ProbeHistory history = new ProbeHistory(0, PING_INTERVAL);
      long nextPing = random.nextLong(PING_INTERVAL);
      TreeMap<Long, Long> sentByArrival = new TreeMap<>(Map.of(0L, 0L));
      long reported = 0;
      long now = 0;
      for (int probe = 0; probe < 50; probe++) {
        long sent = now + random.nextLong(1_500);
        long ordered = sent + random.nextLong(1_000);
        now = ordered + random.nextLong(1_000);

        assertThat(history.committed(sent, now)).as("seed %d", seed).isLessThanOrEqualTo(reported);
        // Only the PINGs before this commit are certain to be answered before the next probe.
        for (; nextPing <= ordered; nextPing += PING_INTERVAL) {
          reported = sentByArrival.floorEntry(nextPing).getValue();
        }
        sentByArrival.put(now, sent);
      }
    }
  }
}
