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
  }

  /** Returns the address without a port. */
  String host() {
    return api == Api.KEYS ? address : address.substring(0, address.lastIndexOf(':'));
  }

  /** Returns the client as a log line names it. */
  String describe() {
    return address + (user.isEmpty() ? "" : " (user " + Names.printable(user) + ")");
  }
}
