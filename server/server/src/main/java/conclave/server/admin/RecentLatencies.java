package conclave.server.admin;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The 99th percentiles of the last ten seconds, or since the previous request for them if that is
 * longer ago. Thread-safe.
 */
final class RecentLatencies {
  private static final long WINDOW_MS = 10_000;

  private static final Map<Gauge, List<Summary>> SOURCES =
      new EnumMap<>(
          Map.of(
              Gauge.RECENT_P99_LATENCY, List.of(Summary.READLATENCY, Summary.UPDATELATENCY),
              Gauge.RECENT_P99_ETCD_LATENCY, List.of(Summary.ETCD_LATENCY),
              Gauge.RECENT_P99_FSYNCTIME, List.of(Summary.SYNC_PROCESSOR_QUEUE_FLUSH_TIME_MS)));

  private final RecentQuantiles quantiles;
  private long uptimeMs;

  RecentLatencies(ServerMetrics metrics) {
    List<Summary> all = SOURCES.values().stream().flatMap(List::stream).toList();
    this.quantiles = new RecentQuantiles(metrics, () -> uptimeMs, all, WINDOW_MS);
  }

  /** Returns the gauges that have recent values. */
  synchronized Map<Gauge, Long> read(long nowUptimeMs) {
    uptimeMs = nowUptimeMs;
    quantiles.update();
    Map<Gauge, Long> values = new EnumMap<>(Gauge.class);
    SOURCES.forEach(
        (gauge, summaries) -> {
          double ms = quantiles.of(summaries.stream().map(Summary::key).toList(), 0.99);
          if (!Double.isNaN(ms)) {
            values.put(gauge, (long) ms);
          }
        });
    return values;
  }
}
