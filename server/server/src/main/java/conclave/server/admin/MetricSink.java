package conclave.server.admin;

import java.util.Map;

/** Receives all metrics of a server, with their names in {@code mntr} without {@code zk_}. */
public interface MetricSink {

  /** A text value. */
  void word(String key, Object value);

  /** A current value. */
  void gauge(String key, Number value);

  /** A value that only grows. */
  void counter(String key, long value);

  /**
   * The summary of a measurement.
   *
   * @param percentiles whether to show its distribution
   */
  void summary(String key, SummaryValues values, boolean percentiles);

  /** Current values by namespace, which is the first segment of a path. */
  void gauges(String key, Map<String, Long> byNamespace);

  /** Counters by namespace. */
  void counters(NamespaceMetric metric, Map<String, SummaryValues> byNamespace);

  /** Summaries by namespace. */
  void summaries(NamespaceMetric metric, Map<String, SummaryValues> byNamespace);
}
