package conclave.server.admin;

import conclave.protocol.tenant.TenantSpec;
import conclave.replica.admission.TenantUsage;
import conclave.server.activity.ActivityInbox;
import conclave.server.activity.Event;
import conclave.server.activity.Names;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which tenant is slowed because its requests must wait for their turn. Of several, it is the
 * one that has caused the most load. The message is repeated once a minute.
 */
public final class SlowedTenants {
  private static final Logger LOG = LoggerFactory.getLogger(SlowedTenants.class);

  /** How often {@link #check} must be called. */
  public static final Duration PERIOD = Duration.ofSeconds(10);

  /** Shorter waits in one period are normal for a busy server. */
  private static final long NOTABLE_WAIT_MS = PERIOD.toMillis() / 10;

  private static final int PERIODS_TO_REPEAT = 6;

  private final Supplier<Map<String, TenantUsage>> tenants;
  private final ActivityInbox activity;
  private Map<String, TenantUsage> before = Map.of();
  private String logged = "";
  private int periodsSinceLogged;

  public SlowedTenants(Supplier<Map<String, TenantUsage>> tenants, ActivityInbox activity) {
    this.activity = activity;
    this.tenants = tenants;
  }

  public void check() {
    Map<String, TenantUsage> now = tenants.get();
    Map<String, TenantUsage> recent = new HashMap<>();
    now.forEach(
        (name, use) -> recent.put(name, use.since(before.getOrDefault(name, TenantUsage.NONE))));
    before = now;
    periodsSinceLogged++;
    recent.entrySet().stream()
        .filter(tenant -> waitedMs(tenant.getValue()) >= NOTABLE_WAIT_MS)
        .max(Map.Entry.comparingByValue((a, b) -> Long.compare(a.cost(), b.cost())))
        .filter(
            tenant -> !tenant.getKey().equals(logged) || periodsSinceLogged >= PERIODS_TO_REPEAT)
        .ifPresent(tenant -> log(tenant.getKey(), tenant.getValue(), recent));
  }

  private static long waitedMs(TenantUsage use) {
    return use.waitedMs() + use.quotaMs();
  }

  private void log(String name, TenantUsage use, Map<String, TenantUsage> recent) {
    logged = name;
    periodsSinceLogged = 0;
    long total = recent.values().stream().mapToLong(TenantUsage::cost).sum();
    boolean isDefined = TenantSpec.isName(name);
    String subject = (isDefined ? "Tenant " : "Client ") + Names.ofTenant(name);
    String limit = isDefined ? "its limit" : "its client quota";
    String cause =
        use.quotaMs() > use.waitedMs() ? "by " + limit : "so that other clients get their turns";
    activity.happened(
        Event.at(Event.Kind.LIMIT, System.nanoTime(), 1, subject + " is slowed " + cause));
    LOG.info(
        "{} is slowed: it caused {} % of the load of the last {} s, and its requests waited"
            + " {} ms for their turn and {} ms because of {}. Operations: {}, received bytes:"
            + " {}, sent bytes: {}.",
        subject,
        100 * use.cost() / Math.max(1, total),
        PERIOD.toSeconds(),
        use.waitedMs(),
        use.quotaMs(),
        limit,
        use.operations(),
        use.receivedBytes(),
        use.sentBytes());
  }
}
