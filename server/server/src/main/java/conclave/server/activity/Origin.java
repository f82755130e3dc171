package conclave.server.activity;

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

  /** Returns the client as a log line names it. */
  public String describe() {
    return address + (user.isEmpty() ? "" : " (user " + Names.printable(user) + ")");
  }
}
