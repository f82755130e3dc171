package conclave.server.admin;

import conclave.http.Metric;
import java.util.Map;

/** Receives all metrics of a server. */
public interface MetricSink {

  /** A text value. */
  void word(TextMetric metric, Object value);

  /** A current value. */
  void gauge(Metric metric, Number value);

  /** A value that only grows. */
  void counter(Counter metric, long value);

  /**
   * The summary of a measurement.
   *
   * @param percentiles whether to show its distribution
   */
  void summary(Summary metric, SummaryValues values, boolean percentiles);

  /** Current values by namespace, which is the first segment of a path. */
  void gauges(Gauge metric, Map<String, Long> byNamespace);

  /** Counters by namespace. */
  void counters(NamespaceMetric metric, Map<String, SummaryValues> byNamespace);

  /** Summaries by namespace. */
  void summaries(NamespaceMetric metric, Map<String, SummaryValues> byNamespace);
}
