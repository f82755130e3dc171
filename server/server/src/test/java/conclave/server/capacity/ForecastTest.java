package conclave.server.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForecastTest {
  private static final long MOST = 1_000_000_000;
  private static final long MINUTE = 60;
  private static final long HOUR = 3_600;
  private static final long STEP = 3;

  /** Returns the predicted seconds by the second of the prediction, for a share of the limit. */
  private static TreeMap<Long, Long> warnings(long seconds, LongToDoubleFunction share) {
    Forecast forecast = new Forecast();
    TreeMap<Long, Long> all = new TreeMap<>();
    for (long now = 0; now < seconds; now += STEP) {
      long used = (long) (MOST * share.applyAsDouble(now));
      Forecast.Result result = forecast.add(1000 * now, used, MOST);
      if (result != null) {
        all.put(now, result.secondsLeft());
      }
    }
    return all;
  }

  private static double ramp(long now, long from, long seconds) {
    return Math.clamp((double) (now - from) / seconds, 0, 1);
  }

  @ParameterizedTest
  @CsvSource({"120, 40", "180, 100", "300, 140", "1800, 800", "14400, 9000", "86400, 57600"})
  void aQueueIsAnnouncedUntilItIsFull(long fillSeconds, long leadSeconds) {
    for (long from = 6 * HOUR; from < 6 * HOUR + 15; from += 4) {
      long began = from;
      long full = from + fillSeconds;
      var all = warnings(full, now -> 0.05 + 0.95 * ramp(now, began, fillSeconds));

      assertThat(full - all.firstKey()).isGreaterThanOrEqualTo(leadSeconds);
      assertThat(all.firstEntry().getValue())
          .isCloseTo(full - all.firstKey(), withinPercentage(15));
      assertThat((long) all.size()).isEqualTo((all.lastKey() - all.firstKey()) / STEP + 1);
      assertThat(full - all.lastKey()).isLessThanOrEqualTo(STEP);
    }
  }

  @Test
  void aQueueThatGrowsFromTheStartIsAnnouncedNinetySecondsAhead() {
    assertThat(warnings(180, now -> now / 180.0).firstKey()).isLessThanOrEqualTo(90);
  }

  @Test
  void aLeakBelowASawToothIsAnnounced() {
    var all = warnings(3 * HOUR, now -> 0.8 * ramp(now, 0, 5 * HOUR) + 0.1 * (now % 200) / 200);

    assertThat(all.firstKey()).isLessThan(2 * HOUR);
  }

  @Test
  void steadyUseWithNoiseRaisesNothing() {
    Random random = new Random(1);

    assertThat(warnings(48 * HOUR, _ -> 0.75 + 0.04 * random.nextDouble())).isEmpty();
  }

  @Test
  void aRestoreOrASnapshotTransferRaisesNothing() {
    assertThat(warnings(16 * HOUR, now -> now / 1e8 + (now < 7 * HOUR ? 0 : 0.75))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0.75, 30", "0.4, 120", "0.6, 300", "0.7, 600", "0.3, 1800", "0.1, 7200"})
  void anInitialLoadRaisesNothing(double share, long seconds) {
    for (long from : new long[] {0, 7, 7 * HOUR + 100}) {
      assertThat(warnings(16 * HOUR, now -> share * ramp(now, from, seconds))).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"0.5, 20", "0.3, 300", "0.3, 1800", "0.15, 3600", "0.2, 86400"})
  void aSawToothRaisesNothing(double height, long period) {
    assertThat(warnings(72 * HOUR, now -> 0.1 + height * (now % period) / period)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"120", "1800", "14400", "86400"})
  void aHighToothIsNormalOnceItHasBeenDrained(long period) {
    var all = warnings(4 * period, now -> 0.78 * (now % period) / period);

    assertThat(all.headMap(period)).isNotEmpty();
    assertThat(all.tailMap(period + period / 2)).isEmpty();
  }

  @Test
  void aLeakIsAnnouncedAgainAfterAGradualCleanup() {
    var all =
        warnings(
            18 * MINUTE,
            now -> ramp(now, 0, 180) - ramp(now, 300, 120) + ramp(now, 15 * MINUTE, 180));

    assertThat(all.ceilingKey(5 * MINUTE)).isBetween(15 * MINUTE, 15 * MINUTE + 90);
  }

  @Test
  void theWarningEndsWhenTheGrowthDoes() {
    assertThat(warnings(8 * HOUR, now -> 0.7 * ramp(now, 0, 120)).lastKey()).isLessThan(150);
  }
}
