package conclave.server.admin;

import conclave.http.Metric;
import java.util.Map;
import java.util.function.BiConsumer;

/** Converts metrics to the name-value pairs of {@code mntr}; a summary has several. */
public final class MonitorLines implements MetricSink {

  private final BiConsumer<String, Object> line;

  MonitorLines(BiConsumer<String, Object> line) {
    this.line = line;
  }

  /** Passes all names and values to {@code line}. */
  public static void request(ServerView view, BiConsumer<String, Object> line) {
    Monitor.request(view, new MonitorLines(line));
  }

  /** The answer to {@code mntr}: name and value, separated by a tab. */
  static String text(ServerView view) {
    StringBuilder out = new StringBuilder(32 * 1024);
    request(
        view,
        (key, value) -> out.append("zk_").append(key).append('\t').append(value).append('\n'));
    return out.toString();
  }

  @Override
  public void word(TextMetric metric, Object value) {
    line.accept(metric.key(), value);
  }

  @Override
  public void gauge(Metric metric, Number value) {
    line.accept(metric.key(), value);
  }

  @Override
  public void counter(Counter metric, long value) {
    line.accept(metric.key(), value);
  }

  @Override
  public void summary(Summary metric, SummaryValues values, boolean percentiles) {
    summary(metric.key(), values, percentiles);
  }

  private void summary(String key, SummaryValues values, boolean percentiles) {
    line.accept("avg_" + key, values.average());
    line.accept("min_" + key, values.min());
    line.accept("max_" + key, values.max());
    line.accept("cnt_" + key, values.count());
    line.accept("sum_" + key, values.sum());
    if (percentiles) {
      line.accept("p50_" + key, values.p50());
      line.accept("p95_" + key, values.p95());
      line.accept("p99_" + key, values.p99());
      line.accept("p999_" + key, values.p999());
    }
  }

  @Override
  public void gauges(Gauge metric, Map<String, Long> byNamespace) {
    byNamespace.forEach((name, value) -> line.accept(name + "_" + metric.key(), value));
  }

  @Override
  public void counters(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
    byNamespace.forEach((name, values) -> line.accept(name + "_" + metric.key(), values.count()));
  }

  @Override
  public void summaries(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
    byNamespace.forEach((name, values) -> summary(name + "_" + metric.key(), values, false));
  }
}
