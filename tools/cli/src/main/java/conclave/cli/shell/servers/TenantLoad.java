package conclave.cli.shell.servers;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the clients with one address have used, from {@code /commands/tenants} of an AdminServer.
 *
 * @param waitedMs the total time that requests have waited for their turn
 */
record TenantLoad(
    long operations,
    long received,
    long sent,
    long waitedMs,
    long sessions,
    long watches,
    long ephemerals) {
  static final TenantLoad NONE = new TenantLoad(0, 0, 0, 0, 0, 0, 0);

  static Map<String, TenantLoad> in(Map<?, ?> page) throws IOException {
    if (!(page.get("tenants") instanceof List<?> tenants)) {
      throw new IOException("its AdminServer does not answer tenants");
    }
    Map<String, TenantLoad> all = new HashMap<>();
    for (Object each : tenants) {
      if (each instanceof Map<?, ?> tenant) {
        all.put(String.valueOf(tenant.get("tenant")), of(tenant));
      }
    }
    return all;
  }

  private static TenantLoad of(Map<?, ?> tenant) {
    return new TenantLoad(
        (long) AdminPage.number(tenant.get("operations")),
        (long) AdminPage.number(tenant.get("received_bytes")),
        (long) AdminPage.number(tenant.get("sent_bytes")),
        (long) AdminPage.number(tenant.get("waited_ms")),
        (long) AdminPage.number(tenant.get("sessions")),
        (long) AdminPage.number(tenant.get("watches")),
        (long) AdminPage.number(tenant.get("ephemerals")));
  }

  TenantLoad plus(TenantLoad other) {
    return new TenantLoad(
        operations + other.operations,
        received + other.received,
        sent + other.sent,
        waitedMs + other.waitedMs,
        sessions + other.sessions,
        watches + other.watches,
        ephemerals + other.ephemerals);
  }

  /**
   * The average use in one second since an earlier sample. The numbers of objects are the present
   * ones.
   */
  TenantLoad perSecond(TenantLoad earlier, double seconds) {
    return new TenantLoad(
        rate(operations - earlier.operations, seconds),
        rate(received - earlier.received, seconds),
        rate(sent - earlier.sent, seconds),
        rate(waitedMs - earlier.waitedMs, seconds),
        sessions,
        watches,
        ephemerals);
  }

  private static long rate(long difference, double seconds) {
    return Math.max(0, Math.round(difference / seconds));
  }
}
