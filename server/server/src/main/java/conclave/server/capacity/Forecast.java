package conclave.server.capacity;

import conclave.server.activity.Limit;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Predicts when a growing amount reaches its limit. Not thread-safe.
 *
 * <p>It compares the peaks of successive quarters of a window. All four must have risen at a
 * similar rate, so a single step or noise predicts nothing. A short window looks only a short time
 * ahead, because an initial load looks like a leak until it ends. Growth up to a level from which
 * the amount has recently been drained is normal.
 */
final class Forecast {
  private static final int QUARTERS = 4;

  /** Smaller changes, as a share of the limit, are neither a drain nor a new peak. */
  private static final double NOISE = 0.05;

  /** A daily job must find the peak of its previous run. */
  private static final long USUAL_PEAK_MS = Duration.ofHours(25).toMillis();

  /** The time until the limit is reached, and the time of the growth that predicts it. */
  record Result(long secondsLeft, long windowMs) {}

  private final List<Window> windows =
      List.of(
          new Window(Duration.ofMinutes(1), Duration.ofSeconds(150)),
          new Window(Duration.ofMinutes(15), Duration.ofMinutes(20)),
          new Window(Duration.ofHours(1), Duration.ofHours(4)),
          new Window(Duration.ofHours(6), Duration.ofDays(1)));

  // Since the last drain. Without a rise, the next fall only continues that drain.
  private long low = Long.MAX_VALUE;
  private long high;
  private long rise;

  private long usualPeak;
  private long usualPeakMs;

  /**
   * Takes a reading. Returns null unless the limit will be reached soon.
   *
   * @param nowMs monotonic time
   */
  @Nullable Result add(long nowMs, long used, long most) {
    long noise = (long) (NOISE * most);
    trackDrains(nowMs, used, most, noise);
    Result first = null;
    for (Window window : windows) {
      window.add(nowMs, used, usualPeak);
      first = first == null && used < most ? window.predict(most - used, noise) : first;
    }
    return first;
  }

  private void trackDrains(long nowMs, long used, long most, long noise) {
    usualPeak = nowMs - usualPeakMs > USUAL_PEAK_MS ? 0 : usualPeak;
    if (used < high - noise) {
      if (rise > noise && high >= usualPeak - noise) {
        // A peak near the limit was an incident, which may recur after the cleanup.
        usualPeak = high >= Limit.NEAR * most ? 0 : high;
        usualPeakMs = nowMs;
      }
      low = used;
      high = used;
      rise = 0;
    }
    low = Math.min(low, used);
    high = Math.max(high, used);
    rise = Math.max(rise, used - low);
  }

  private static final class Window {
    private final long quarterMs;
    private final long horizonMs;

    /** For each quarter, the oldest first. The first is the base, and the last is incomplete. */
    private final long[] peaks = new long[QUARTERS + 2];

    private final long[] usualPeaks = new long[QUARTERS + 2];
    private long quarter;
    private int knownQuarters;

    Window(Duration length, Duration horizon) {
      this.quarterMs = length.toMillis() / QUARTERS;
      this.horizonMs = horizon.toMillis();
    }

    void add(long nowMs, long used, long usualPeak) {
      int last = peaks.length - 1;
      long now = Math.floorDiv(nowMs, quarterMs);
      if (now != quarter || knownQuarters == 0) {
        knownQuarters = now == quarter + 1 ? Math.min(peaks.length, knownQuarters + 1) : 1;
        quarter = now;
        System.arraycopy(peaks, 1, peaks, 0, last);
        System.arraycopy(usualPeaks, 1, usualPeaks, 0, last);
        peaks[last] = 0;
      }
      peaks[last] = Math.max(peaks[last], used);
      usualPeaks[last] = usualPeak;
    }

    @Nullable Result predict(long free, long noise) {
      double meanRise = (double) (peaks[QUARTERS] - peaks[0]) / QUARTERS;
      if (knownQuarters < peaks.length
          || meanRise <= 0
          || peaks[QUARTERS] <= usualPeaks[0] + noise) {
        return null;
      }
      for (int i = 0; i < QUARTERS; i++) {
        if (peaks[i + 1] - peaks[i] < meanRise * 2 / 3) {
          return null;
        }
      }
      double leftMs = free / meanRise * quarterMs;
      return leftMs > horizonMs ? null : new Result((long) leftMs / 1000, QUARTERS * quarterMs);
    }
  }
}
