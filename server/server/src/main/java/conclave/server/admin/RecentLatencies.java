package conclave.server.admin;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The 99th percentiles of the last ten seconds, or since the previous request for them if that is
 * longer ago. Thread-safe.
 */
final class RecentLatencies {
  private static final long WINDOW_MS = 10_000;

  private static final List<Summary> MEASURED =
      List.of(
          Summary.READLATENCY,
          Summary.UPDATELATENCY,
          Summary.ETCD_LATENCY,
          Summary.SYNC_PROCESSOR_QUEUE_FLUSH_TIME_MS);

  private final RecentQuantiles quantiles;
  private long uptimeMs;

  RecentLatencies(ServerMetrics metrics) {

    this.quantiles = new RecentQuantiles(metrics, () -> uptimeMs, MEASURED, WINDOW_MS);
  }

  /** Returns the percentile of these summaries together; null without recent values. */
  synchronized @Nullable Long p99(long nowUptimeMs, Summary... summaries) {
    uptimeMs = nowUptimeMs;
    quantiles.update();
    double ms = quantiles.of(Stream.of(summaries).map(Summary::key).toList(), 0.99);
    return Double.isNaN(ms) ? null : (long) ms;
  }
}
