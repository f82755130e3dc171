package conclave.server.admin;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Quantiles of roughly the last ten minutes, like those of ZooKeeper's Prometheus provider. On a
 * server that has run for weeks, quantiles since the start hardly change, so alerts on them would
 * neither fire nor end. Not thread-safe.
 */
public final class RecentQuantiles {
  private static final long WINDOW_MS = 600_000;
  private static final int STEPS = 10;

  /** The histogram of each summary from the start to a moment. */
  private record Sample(long atMs, Map<String, long[]> buckets) {}

  private final ServerMetrics metrics;
  private final LongSupplier monotonicMs;
  private final List<Summary> summaries;
  private final long windowMs;
  private final Deque<Sample> samples = new ArrayDeque<>();
  private Sample now;

  public RecentQuantiles(ServerMetrics metrics, LongSupplier monotonicMs) {
    this(metrics, monotonicMs, List.of(Summary.values()), WINDOW_MS);
  }

  RecentQuantiles(
      ServerMetrics metrics, LongSupplier monotonicMs, List<Summary> summaries, long windowMs) {
    this.summaries = summaries;
    this.windowMs = windowMs;
    this.metrics = metrics;
    this.monotonicMs = monotonicMs;
    this.now = new Sample(monotonicMs.getAsLong(), Map.of());
    samples.add(now);
  }

  /** Includes all measurements up to now. */
  public void update() {
    Map<String, long[]> buckets = new HashMap<>();
    for (Summary summary : summaries) {
      long[] counts = metrics.buckets(summary);
      if (Buckets.sum(counts) > 0) {
        buckets.put(summary.key(), counts);
      }
    }
    now = new Sample(monotonicMs.getAsLong(), buckets);
    if (now.atMs() - samples.getLast().atMs() >= windowMs / STEPS) {
      samples.add(now);
    }
    // Keeps the oldest sample until the next one is old enough to start the window.
    while (samples.size() > 1 && now.atMs() - second().atMs() >= windowMs) {
      samples.remove();
    }
  }

  private Sample second() {
    return samples.stream().skip(1).findFirst().orElseThrow();
  }

  /**
   * A quantile of the summary with this key; NaN without a recent value.
   *
   * @param fraction 0.5 for the median
   */
  public double of(String key, double fraction) {
    return of(List.of(key), fraction);
  }

  /** As {@link #of(String, double)}, for the values of several summaries together. */
  double of(List<String> keys, double fraction) {
    long[] recent = new long[Buckets.COUNT];
    for (String key : keys) {
      long[] counts = now.buckets().getOrDefault(key, new long[Buckets.COUNT]);
      long[] before = samples.element().buckets().get(key);
      // Fewer values than before mean that the statistics were reset.
      long[] own =
          before == null || Buckets.sum(before) > Buckets.sum(counts)
              ? counts
              : Buckets.minus(counts, before);
      Arrays.setAll(recent, i -> recent[i] + own[i]);
    }
    return Buckets.sum(recent) == 0 ? Double.NaN : Buckets.quantile(recent, fraction);
  }
}
