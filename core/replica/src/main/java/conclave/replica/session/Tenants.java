package conclave.replica.session;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The tenants of one event loop. The event loop changes them; any thread may read. */
public final class Tenants {
  /** Tenants without connections that are remembered. */
  static final int MOST_IDLE = 1000;

  private final Map<String, Tenant> byName = new ConcurrentHashMap<>();

  /** Tenants without connections, the one that has been idle for the longest first. */
  private final Set<Tenant> idle = new LinkedHashSet<>();

  private final Consumer<String> onForgotten;

  /**
   * @param onForgotten gets the names of tenants that are no longer remembered
   */
  Tenants(Consumer<String> onForgotten) {
    this.onForgotten = onForgotten;
  }

  Tenant connected(String name) {
    Tenant tenant = byName.computeIfAbsent(name, Tenant::new);
    idle.remove(tenant);
    tenant.connected(1);
    return tenant;
  }

  void disconnected(Tenant tenant) {
    tenant.connected(-1);
    if (tenant.isIdle()) {
      idle.add(tenant);
      if (idle.size() > MOST_IDLE) {
        Tenant oldest = idle.iterator().next();
        idle.remove(oldest);
        byName.remove(oldest.name());
        onForgotten.accept(oldest.name());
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
