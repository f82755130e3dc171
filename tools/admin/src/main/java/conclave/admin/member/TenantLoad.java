package conclave.admin.member;

import java.util.List;

/**
 * What the clients of one tenant have used on a server.
 *
 * @param waitedMs the total time that requests have waited for their turn
 * @param quotaMs the same for the tenant's quota
 */
public record TenantLoad(
    String name,
    long operations,
    long received,
    long sent,
    long waitedMs,
    long quotaMs,
    long sessions,
    long watches,
    long ephemerals) {

  /** Reads the AdminServer's answer to {@code tenants}. */
  public static List<TenantLoad> in(Item page) {
    return page.objects("tenants").stream().map(TenantLoad::of).toList();
  }

  private static TenantLoad of(Item tenant) {
    return new TenantLoad(
        tenant.text("tenant"),
        tenant.number("operations"),
        tenant.number("received_bytes"),
        tenant.number("sent_bytes"),
        tenant.number("waited_ms"),
        tenant.number("quota_ms"),
        tenant.number("sessions"),
        tenant.number("watches"),
        tenant.number("ephemerals"));
  }

  public TenantLoad plus(TenantLoad other) {
    return new TenantLoad(
        name,
        operations + other.operations,
        received + other.received,
        sent + other.sent,
        waitedMs + other.waitedMs,
        quotaMs + other.quotaMs,
        sessions + other.sessions,
        watches + other.watches,
        ephemerals + other.ephemerals);
  }

  /**
   * The average use in one second since an earlier list of tenants. The numbers of objects are the
   * present ones.
   */
  public TenantLoad perSecond(List<TenantLoad> before, double seconds) {
    TenantLoad earlier =
        before.stream().filter(each -> each.name.equals(name)).findAny().orElse(of(Item.of(null)));
    return new TenantLoad(
        name,
        rate(operations - earlier.operations, seconds),
        rate(received - earlier.received, seconds),
        rate(sent - earlier.sent, seconds),
        rate(waitedMs - earlier.waitedMs, seconds),
        rate(quotaMs - earlier.quotaMs, seconds),
        sessions,
        watches,
        ephemerals);
  }

  private static long rate(long difference, double seconds) {
    return Math.max(0, Math.round(difference / seconds));
  }
}
