package conclave.server.http;

import conclave.http.Exchange;
import conclave.http.Metric;
import conclave.http.Page;
import conclave.http.PageThread;
import conclave.http.PrometheusText;
import conclave.http.Routes;
import conclave.server.admin.Counter;
import conclave.server.admin.DaemonThreads;
import conclave.server.admin.Gauge;
import conclave.server.admin.Listed;
import conclave.server.admin.MetricSink;
import conclave.server.admin.Monitor;
import conclave.server.admin.NamespaceMetric;
import conclave.server.admin.RecentQuantiles;
import conclave.server.admin.Report;
import conclave.server.admin.ServerView;
import conclave.server.admin.Summary;
import conclave.server.admin.SummaryValues;
import conclave.server.admin.Text;
import conclave.server.admin.TextMetric;
import conclave.state.Subtrees;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code /metrics} in Prometheus's text format, with the names of ZooKeeper's provider. */
public final class PrometheusSite implements AutoCloseable {
  static final String PATH = "/metrics";

  private final PageThread thread = new PageThread(DaemonThreads.named("conclave-metrics"));
  private final ServerView view;
  private final RecentQuantiles quantiles;
  private final TenantSeries tenants = new TenantSeries();
  private final boolean showsJvm;
  private @Nullable PoolAllocations allocations;
  private boolean isClosed;

  /**
   * @param showsJvm whether the metrics include the JVM and the process ({@code exportJvmInfo})
   */
  public PrometheusSite(ServerView view, boolean showsJvm) {
    this.view = view;
    this.quantiles = new RecentQuantiles(view.metrics(), () -> System.nanoTime() / 1_000_000);
    this.showsJvm = showsJvm;
  }

  /** Starts to count the JVM's allocations. Otherwise the first request does. */
  public void countAllocations() {
    allocations();
  }

  private synchronized @Nullable PoolAllocations allocations() {
    if (allocations == null && showsJvm && !isClosed) {
      allocations = new PoolAllocations();
    }
    return allocations;
  }

  public Routes routes() {
    return new Routes(Page.NOT_FOUND, Page.WRONG_METHOD)
        .add(Routes.READ, PATH::equals, this::serve);
  }

  void serve(Exchange exchange) {
    Report report =
        new Report(Listed.METRICS.memoryBytes(view), retention -> Text.of(metrics()).pieces());
    new ReportResponse(exchange, PrometheusText.CONTENT_TYPE, why -> Page.plain(503, why + ".\n"))
        .start(report, view, thread);
  }

  /** Ends the thread. Close the port first. */
  @Override
  public synchronized void close() {
    isClosed = true;
    thread.close();
    if (allocations != null) {
      allocations.close();
    }
  }

  private String metrics() {
    PrometheusText text = PrometheusText.ofDoubles();
    quantiles.update();
    Monitor.request(view, new Sink(text, quantiles));
    tenants.write(view.tenants(), text);
    LimitSeries.write(view.limits(), text);
    writeSubtrees(view.largestSubtrees(), text);
    if (servesNoObservers(view.member())) {
      // As in ZooKeeper, followers have this metric here, though not in mntr.
      text.single(Gauge.SYNCED_OBSERVERS, 0);
    }
    PoolAllocations counted = allocations();
    if (counted != null) {
      JvmMetrics.write(text);
      counted.write(text);
    }
    return text.toString();
  }

  private static void writeSubtrees(List<Subtrees.Size> sizes, PrometheusText text) {
    text.family(Gauge.SUBTREE_ZNODES);
    sizes.forEach(size -> text.sample(Gauge.SUBTREE_ZNODES, size.znodes(), "subtree", size.path()));
    text.family(Gauge.SUBTREE_BYTES);
    sizes.forEach(size -> text.sample(Gauge.SUBTREE_BYTES, size.bytes(), "subtree", size.path()));
  }

  private static boolean servesNoObservers(ServerView.@Nullable MemberView member) {
    return member != null
        && !member.self().observer()
        && member.leader() == null
        && member.hostedObservers() == null;
  }

  private record Sink(PrometheusText text, RecentQuantiles quantiles) implements MetricSink {

    /** Prometheus has no text values. */
    @Override
    public void word(TextMetric metric, Object value) {}

    @Override
    public void gauge(Metric metric, Number value) {
      text.single(metric, value);
    }

    @Override
    public void counter(Counter metric, long value) {
      text.single(metric, value);
    }

    @Override
    public void summary(Summary metric, SummaryValues values, boolean percentiles) {
      text.family(metric);
      text.sample(metric, quantiles.of(metric.key(), 0.5), "quantile", "0.5");
      if (percentiles) {
        text.sample(metric, quantiles.of(metric.key(), 0.9), "quantile", "0.9");
        text.sample(metric, quantiles.of(metric.key(), 0.99), "quantile", "0.99");
      }
      text.countAndSum(metric, values.count(), values.sum());
    }

    @Override
    public void gauges(Gauge metric, Map<String, Long> byNamespace) {
      text.family(metric);
      byNamespace.forEach((name, value) -> text.sample(metric, value, "key", name));
    }

    @Override
    public void counters(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
      text.family(metric);
      byNamespace.forEach((name, values) -> text.sample(metric, values.count(), "key", name));
    }

    @Override
    public void summaries(NamespaceMetric metric, Map<String, SummaryValues> byNamespace) {
      text.family(metric);
      byNamespace.forEach(
          (name, values) -> text.countAndSum(metric, values.count(), values.sum(), "key", name));
    }
  }
}
