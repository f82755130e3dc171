package conclave.server.admin;

import conclave.http.Metric;
import conclave.state.QuotaUse;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Lists the metrics of a server in the order of {@code mntr}. */
public final class Monitor {
  private final ServerView view;
  private final ServerMetrics metrics;
  private final Predicate<Metric> isWanted;
  private final MetricSink sink;
  private final Readings now;

  private Monitor(ServerView view, Predicate<Metric> isWanted, MetricSink sink) {
    this.view = view;
    this.metrics = view.metrics();
    this.isWanted = isWanted;
    this.sink = sink;
    this.now = Readings.of(view);
  }

  /** Passes all current metrics to {@code sink}. */
  public static void request(ServerView view, MetricSink sink) {
    Monitor monitor = new Monitor(view, metric -> true, sink);
    monitor.withoutNamespaces();
    monitor.namespaces();
  }

  /** Reads only the wanted gauges, counters and summaries, and none by namespace. */
  static void request(ServerView view, Predicate<Metric> isWanted, MetricSink sink) {
    new Monitor(view, isWanted, sink).withoutNamespaces();
  }

  private void withoutNamespaces() {
    ServerView.MemberView member = now.member();
    sink.word(TextMetric.VERSION, view.version());
    sink.word(TextMetric.SERVER_STATE, view.mode());
    if (member != null) {
      sink.word(TextMetric.PEER_STATE, member.state());
    }
    Set<Gauge> rest = EnumSet.allOf(Gauge.class);
    takeGauges(rest, Gauge.ENSEMBLE_CONFLICTS);
    if (member != null && member.self().observer()) {
      sink.word(TextMetric.OBSERVER_MASTER_ID, member.leaderId());
    }
    takeGauges(rest, Gauge.RECENT_P99_FSYNCTIME);
    countersAsGauges(Counter.PACKETS_RECEIVED, Counter.PACKETS_SENT);
    takeGauges(rest, Gauge.MAX_TREE_BYTES);
    countersAsGauges(
        Counter.AUTH_FAILED_COUNT,
        Counter.NON_MTLS_REMOTE_CONN_COUNT,
        Counter.NON_MTLS_LOCAL_CONN_COUNT);
    rest.forEach(this::gauge);
    for (Counter counter : Counter.values()) {
      if (!counter.isGauge() && isWanted.test(counter)) {
        sink.counter(counter, metrics.read(counter));
      }
    }
    for (Summary summary : Summary.values()) {
      if (!summary.isGauge() && isWanted.test(summary)) {
        sink.summary(summary, metrics.read(summary), summary.hasPercentiles());
      }
    }
  }

  /** Passes on the remaining gauges up to {@code last}, and removes them. */
  private void takeGauges(Set<Gauge> rest, Gauge last) {
    rest.stream().filter(each -> each.compareTo(last) <= 0).forEach(this::gauge);
    rest.removeIf(each -> each.compareTo(last) <= 0);
  }

  private void gauge(Gauge gauge) {
    Number value = isWanted.test(gauge) ? gauge.read(now) : null;
    if (value != null) {
      sink.gauge(gauge, value);
    }
  }

  private void countersAsGauges(Counter... counters) {
    Stream.of(counters).filter(isWanted).forEach(each -> sink.gauge(each, metrics.read(each)));
  }

  /**
   * A deletion removes its namespace at once. This finds the rest: a read that was counted after
   * the deletion, and znodes that a leader's snapshot lacks.
   */
  private void removeDeletedNamespaces() {
    Stream.of(NamespaceMetric.values())
        .flatMap(metrics::namespaces)
        .distinct()
        .filter(name -> view.lacksZnode("/" + name))
        .forEach(metrics::removeNamespace);
  }

  private void namespaces() {
    removeDeletedNamespaces();
    NamespaceMetric quota = NamespaceMetric.QUOTA_EXCEEDED_ERROR_PER_NAMESPACE;
    sink.counters(quota, metrics.read(quota));
    for (NamespaceMetric metric :
        List.of(NamespaceMetric.READ_PER_NAMESPACE, NamespaceMetric.WRITE_PER_NAMESPACE)) {
      sink.summaries(metric, metrics.read(metric));
    }
    SortedMap<String, QuotaUse> quotas = view.quotas();
    quotas(Gauge.QUOTA_COUNT_LIMIT_PER_NAMESPACE, quotas, QuotaUse::countLimit);
    quotas(Gauge.QUOTA_BYTES_LIMIT_PER_NAMESPACE, quotas, QuotaUse::bytesLimit);
    quotas(Gauge.QUOTA_COUNT_USAGE_PER_NAMESPACE, quotas, QuotaUse::count);
    quotas(Gauge.QUOTA_BYTES_USAGE_PER_NAMESPACE, quotas, QuotaUse::bytes);
  }

  private void quotas(
      Gauge gauge, SortedMap<String, QuotaUse> quotas, ToLongFunction<QuotaUse> figure) {
    SortedMap<String, Long> values = new TreeMap<>();
    quotas.forEach((name, use) -> values.put(name, figure.applyAsLong(use)));
    sink.gauges(gauge, values);
  }
}
