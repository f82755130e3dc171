package conclave.server.http;

import conclave.http.PrometheusText;
import conclave.replica.admission.TenantUsage;
import conclave.server.activity.Names;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Metrics by tenant with a bounded number of series: the tenants that cause the most load have one
 * each, all others share one. No counter ever decreases when a tenant gets or loses its series,
 * because Prometheus would take that for a restart.
 */
final class TenantSeries {
  private static final String OTHER = "other";

  /** Tenants with a series of their own. */
  static final int MOST = 20;

  /** A tenant loses its series only to one that causes this many times its load. */
  private static final int ADVANTAGE = 2;

  /** Tenants with less load than this count as equally idle. */
  private static final long NEGLIGIBLE_BYTES = 1000;

  private Map<String, TenantUsage> before = Map.of();

  /** Recent load by tenant; each request for the metrics halves what came earlier. */
  private final Map<String, Long> load = new HashMap<>();

  /** What was counted for each series. */
  private final Map<String, TenantUsage> series = new TreeMap<>();

  TenantSeries() {
    series.put(OTHER, TenantUsage.NONE);
  }

  synchronized void write(Map<String, TenantUsage> now, PrometheusText text) {
    update(now);
    family(text, TenantMetric.TENANT_OPERATIONS, TenantUsage::operations);
    family(text, TenantMetric.TENANT_RECEIVED_BYTES, TenantUsage::receivedBytes);
    family(text, TenantMetric.TENANT_SENT_BYTES, TenantUsage::sentBytes);
    family(text, TenantMetric.TENANT_WAITED_MS, TenantUsage::waitedMs);
    family(text, TenantMetric.TENANT_QUOTA_MS, TenantUsage::quotaMs);
    family(text, TenantMetric.TENANT_CONNECTIONS, TenantUsage::connections);
    family(text, TenantMetric.TENANT_SESSIONS, TenantUsage::sessions);
    family(text, TenantMetric.TENANT_WATCHES, TenantUsage::watches);
    family(text, TenantMetric.TENANT_EPHEMERALS, TenantUsage::ephemerals);
  }

  private void family(
      PrometheusText text, TenantMetric metric, ToLongFunction<TenantUsage> figure) {
    text.family(metric);
    series.forEach((tenant, use) -> text.sample(metric, figure.applyAsLong(use), "tenant", tenant));
  }

  private void update(Map<String, TenantUsage> now) {
    Map<String, TenantUsage> recent = new HashMap<>();
    now.forEach((name, use) ->
        recent.merge(
            Names.ofTenant(name),
            use.since(before.getOrDefault(name, TenantUsage.NONE)),
            TenantUsage::plus));
    before = now;
    load.keySet().retainAll(recent.keySet());
    recent.forEach((name, use) -> load.merge(name, use.cost(), (old, add) -> old / 2 + add));
    choose();
    series.replaceAll((name, use) -> withoutGauges(use));
    recent.forEach((name, use) ->
        series.merge(series.containsKey(name) ? name : OTHER, use, TenantUsage::plus));
  }

  private static TenantUsage withoutGauges(TenantUsage use) {
    return new TenantUsage(
        use.operations(),
        use.receivedBytes(),
        use.sentBytes(),
        use.waitedMs(),
        use.quotaMs(),
        use.refusals(),
        0,
        0,
        0,
        0);
  }

  /** Gives the tenants with the most load a series. */
  private void choose() {
    Set<String> named = new HashSet<>(series.keySet());
    named.remove(OTHER);
    Comparator<String> byLoad =
        Comparator.comparingLong(name ->
            (NEGLIGIBLE_BYTES + load.getOrDefault(name, 0L))
                * (named.contains(name) ? ADVANTAGE : 1));
    Set<String> candidates = new HashSet<>(load.keySet());
    candidates.addAll(named);
    List<String> chosen =
        candidates.stream()
            .sorted(byLoad.reversed().thenComparing(Comparator.naturalOrder()))
            .limit(MOST)
            .toList();
    named.stream().filter(name -> !chosen.contains(name)).forEach(series::remove);
    chosen.forEach(name -> series.putIfAbsent(name, TenantUsage.NONE));
  }
}
