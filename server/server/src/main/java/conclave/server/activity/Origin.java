package conclave.server.activity;

import conclave.protocol.tenant.TenantSpec;
import conclave.report.Api;
import java.util.StringJoiner;

/**
 * The client that has sent a request.
 *
 * @param address its IP address; a client of znodes also has its port
 * @param user empty without a login
 * @param tenant the name under which quotas and turns count it
 * @param session 0 for a client of keys
 */
public record Origin(Api api, String address, String user, String tenant, long session) {
  public Origin {
    user = Names.shortened(user);
    tenant = Names.ofTenant(tenant);
  }

  /** Stands for clients that are unknown, or too small for rows of their own. */
  public static Origin other(Api api) {
    return new Origin(api, "", "", "", 0);
  }

  public boolean isOther() {
    return address.isEmpty();
  }

  /** Returns the same for all connections of a user on a host. */
  Origin host() {
    int colon = api == Api.KEYS || address.endsWith("]") ? -1 : address.lastIndexOf(':');
    return new Origin(api, colon < 0 ? address : address.substring(0, colon), user, "", 0);
  }

  /** Returns what this client and another one have in common. */
  Origin commonWith(Origin next) {
    if (equals(next)) {
      return this;
    }
    Origin host = host();
    return host.equals(next.host())
        ? new Origin(api, host.address, user, tenant.equals(next.tenant) ? tenant : "", 0)
        : other(api);
  }

  /** Returns the client as a log line names it. */
  public String describe() {
    StringJoiner details = new StringJoiner(", ", " (", ")").setEmptyValue("");
    if (!user.isEmpty()) {
      details.add("user " + Names.printable(user));
    }
    if (TenantSpec.isName(tenant)) {
      details.add("tenant " + tenant);
    }
    return address + details;
  }
}
