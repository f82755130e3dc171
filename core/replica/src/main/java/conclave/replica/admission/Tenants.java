package conclave.replica.admission;

import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** The tenants of one event loop. The event loop changes them; any thread may read. */
public final class Tenants {
  /** Tenants without connections that are remembered. */
  public static final int MOST_IDLE = 1000;

  private final Map<String, Tenant> byName = new ConcurrentHashMap<>();

  /** Tenants without connections, the one that has been idle for the longest first. */
  private final Set<Tenant> idle = new LinkedHashSet<>();

  private final ConcurrentMap<String, TenantRates> rates;
  private TenantRules rules = TenantRules.NONE;

  /**
   * @param rates of all tenants with a limited rate; all event loops share them
   */
  Tenants(ConcurrentMap<String, TenantRates> rates) {
    this.rates = rates;
  }

  /** Another object after each change of the quotas. */
  public TenantRules rules() {
    return rules;
  }

  @SuppressWarnings("ReferenceEquality") // The object is replaced when its maps change.
  public void updateQuotas(ClientQuotas quotas) {
    if (rules.quotas() != quotas) {
      rules = new TenantRules(quotas);
    }
  }

  /** Returns a new connection's tenant, or that of one whose identities or quotas have changed. */
  public Tenant connected(String name, long nowNanos) {
    Tenant tenant = byName.computeIfAbsent(name, Tenant::new);
    idle.remove(tenant);
    tenant.connected(1);
    ClientQuota quota = rules.quotaOf(name);
    tenant.limit(
        quota,
        quota.hasRates() ? rates.computeIfAbsent(name, absent -> new TenantRates(nowNanos)) : null);
    return tenant;
  }

  public void disconnected(Tenant tenant) {
    tenant.connected(-1);
    if (tenant.isIdle()) {
      idle.add(tenant);
      if (idle.size() > MOST_IDLE) {
        Tenant oldest = idle.iterator().next();
        idle.remove(oldest);
        byName.remove(oldest.name());
        rates.remove(oldest.name());
      }
    }
  }

  /** What one tenant uses; any thread. */
  public TenantUsage usage(String name) {
    Tenant tenant = byName.get(name);
    return tenant == null ? TenantUsage.NONE : tenant.usage();
  }

  /** Adds the use of each tenant to {@code all}; any thread. */
  public void addTo(Map<String, TenantUsage> all) {
    byName.forEach((name, tenant) -> all.merge(name, tenant.usage(), TenantUsage::plus));
  }
}
