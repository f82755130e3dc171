package conclave.server.http;

import conclave.server.admin.MetricSink;
import conclave.server.admin.Monitor;
import conclave.server.admin.NamespaceMetric;
import conclave.server.admin.RecentQuantiles;
import conclave.server.admin.ServerView;
import conclave.server.admin.SummaryValues;
import conclave.state.Subtrees;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code /metrics} in Prometheus's text format, with the names of ZooKeeper's provider. */
public final class PrometheusSite implements Site {
  static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final ServerView view;
  private final RecentQuantiles quantiles;
  private final TenantSeries tenants = new TenantSeries();
  private final @Nullable PoolAllocations allocations;

  /**
   * @param allocations null to leave out the JVM and the process ({@code exportJvmInfo=false})
   */
  public PrometheusSite(ServerView view, @Nullable PoolAllocations allocations) {
    this.view = view;
    this.quantiles = new RecentQuantiles(view.metrics(), () -> System.nanoTime() / 1_000_000);
    this.allocations = allocations;
  }

  @Override
  public Page show(RequestHead request) {
    if (!request.isRead()) {
      return Page.WRONG_METHOD;
    }
    return request.path().equals("/metrics")
        ? new Page(200, CONTENT_TYPE, metrics())
        : Page.NOT_FOUND;
  }

  private String metrics() {
    PrometheusText text = new PrometheusText();
    quantiles.update();
    Monitor.request(view, new Sink(text, quantiles));
    tenants.write(view.tenants(), text);
    writeSubtrees(view.largestSubtrees(), text);
    if (servesNoObservers(view.member())) {
      // As in ZooKeeper, followers have this metric here, though not in mntr.
      text.gauge("synced_observers", 0);
    }
    if (allocations != null) {
      JvmMetrics.write(text);
      allocations.write(text);
    }
    return text.toString();
  }

  private static void writeSubtrees(List<Subtrees.Size> sizes, PrometheusText text) {
    text.family("subtree_znodes", "gauge");
    sizes.forEach(size -> text.sample("subtree_znodes", size.znodes(), "subtree", size.path()));
    text.family("subtree_bytes", "gauge");
    sizes.forEach(size -> text.sample("subtree_bytes", size.bytes(), "subtree", size.path()));
  }

  private static boolean servesNoObservers(ServerView.@Nullable MemberView member) {
    return member != null
        && !member.self().observer()
        && member.leader() == null
        && member.hostedObservers() == null;
  }

  private record Sink(PrometheusText text, RecentQuantiles quantiles) implements MetricSink {

    /** Text values can't be metrics. */
    @Override
    public void word(String key, Object value) {}

    @Override
    public void gauge(String key, Number value) {
      text.gauge(key, value.doubleValue());
    }

    @Override
    public void counter(String key, long value) {
      text.counter(key, value);
    }

    @Override
    public void summary(String key, SummaryValues values, boolean percentiles) {
      text.family(key, "summary");
      text.sample(key, quantiles.of(key, 0.5), "quantile", "0.5");
      if (percentiles) {
        text.sample(key, quantiles.of(key, 0.9), "quantile", "0.9");
        text.sample(key, quantiles.of(key, 0.99), "quantile", "0.99");
      }
      text.sample(key + "_count", values.count());
      text.sample(key + "_sum", values.sum());
    }

    @Override
    public void gauges(String key, Map<String, Long> byNamespace) {
      text.family(key, "gauge");
      byNamespace.forEach((name, value) -> text.sample(key, value, "key", name));
    }

    @Override
    public void counters(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
      text.family(metric.key(), "counter");
      byNamespace.forEach((name, values) -> text.sample(metric.key(), values.count(), "key", name));
    }

    @Override
    public void summaries(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
      text.family(metric.key(), "summary");
      byNamespace.forEach(
          (name, values) -> {
            text.sample(metric.key() + "_count", values.count(), "key", name);
            text.sample(metric.key() + "_sum", values.sum(), "key", name);
          });
    }
  }
}
