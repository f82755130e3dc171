package conclave.server.http;

import conclave.http.PrometheusText;
import conclave.server.activity.Names;
import conclave.server.capacity.Disclosure;
import conclave.server.capacity.LimitKey;
import conclave.server.capacity.LimitKey.Owner;
import conclave.server.capacity.LimitReport;
import conclave.server.capacity.LimitUse;
import conclave.server.capacity.Place;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Writes the metrics of each tenant's and quota's limits. They have no name that an ACL hides. */
final class LimitSeries {
  /** Further limits have no series. They are the least urgent ones. */
  static final int MOST = 20_000;

  private static final Set<Owner> TENANTS = Set.of(Owner.TENANT, Owner.CLIENT_QUOTA);
  private static final Set<Owner> QUOTAS = Set.of(Owner.QUOTA);

  private final PrometheusText text;
  private final Disclosure reader;

  /** By their labels. Of the limits whose names look alike, the most urgent one is shown. */
  private final Map<LimitKey, LimitUse> shown = new LinkedHashMap<>();

  private LimitSeries(PrometheusText text, LimitReport report) {
    this.text = text;
    this.reader = report.withoutLogin();
    report.uses().stream().limit(MOST).forEach(use -> shown.putIfAbsent(labels(use.key()), use));
  }

  /** As in the other series of tenants, any reader sees the names of tenants and logins. */
  private LimitKey labels(LimitKey key) {
    String name = key.name().startsWith("/") ? reader.nameOf(key) : key.name();
    return new LimitKey(key.owner(), Names.ofTenant(name), key.limit());
  }

  static void write(LimitReport report, PrometheusText text) {
    LimitSeries series = new LimitSeries(text, report);
    series.family(LimitMetric.TENANT_USE, TENANTS, LimitUse::used);
    series.family(LimitMetric.TENANT_LIMIT, TENANTS, LimitUse::most);
    series.family(LimitMetric.TENANT_REFUSALS, TENANTS, LimitSeries::refusalsOfTenant);
    series.family(LimitMetric.QUOTA_USE, QUOTAS, LimitUse::used);
    series.family(LimitMetric.QUOTA_LIMIT, QUOTAS, LimitUse::most);
    series.family(LimitMetric.QUOTA_REFUSALS, QUOTAS, LimitUse::refusals);
    series.family(
        LimitMetric.TREE_REFUSING,
        Set.of(Owner.BRANCH, Owner.KEYS),
        use -> use.isRefusing() ? 1 : -1);
    series.forecasts();
    text.family(LimitMetric.QUOTA_NOT_ENFORCED);
    report.ignoredQuotas().stream()
        .limit(MOST)
        .map(key -> series.labels(key).name())
        .distinct()
        .forEach(path -> text.sample(LimitMetric.QUOTA_NOT_ENFORCED, 1, "path", path));
  }

  private static long refusalsOfTenant(LimitUse use) {
    boolean counts =
        use.key().isOfMember() ? use.key().limit().equals(LimitKey.CLIENTS) : use.most() >= 0;
    return counts ? use.refusals() : -1;
  }

  /** A negative figure has no sample. */
  private void family(LimitMetric metric, Set<Owner> owners, ToLongFunction<LimitUse> figure) {
    text.family(metric);
    shown.forEach((key, use) -> {
      long value = owners.contains(key.owner()) ? figure.applyAsLong(use) : -1;
      if (value >= 0) {
        String label = TENANTS.contains(key.owner()) ? "tenant" : "path";
        text.sample(metric, value, label, key.name(), "limit", key.limit());
      }
    });
  }

  private void forecasts() {
    text.family(LimitMetric.FULL_IN_SECONDS);
    shown.forEach((key, use) -> {
      LimitUse.Filling filling = use.filling();
      if (filling != null) {
        Place growing = filling.growing();
        String path = growing == null ? "" : reader.shown(growing);
        String[] labels = {"tenant", key.name(), "limit", key.limit(), "path", path};
        text.sample(LimitMetric.FULL_IN_SECONDS, filling.secondsLeft(), labels);
      }
    });
  }
}
