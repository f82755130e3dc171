package conclave.etcd.call;

import conclave.replica.admission.Budget;
import conclave.replica.admission.CallAccount;
import conclave.replica.admission.CallAdmission;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** What the calls of one connection share, for each of its users. Belongs to the event loop. */
public final class ClientAccounts {
  private final CallAdmission admission;
  private final String address;
  private final Budget watchers;
  private final Map<String, CallAccount> byUser = new HashMap<>(2);

  ClientAccounts(CallAdmission admission, InetAddress client, Budget watchers) {
    this.admission = admission;
    this.address = client.getHostAddress();
    this.watchers = watchers;
  }

  /**
   * @param user empty for none
   */
  CallAccount of(String user) {
    return byUser.computeIfAbsent(user, name -> admission.open(address, name));
  }

  /** Counts the watchers of the connection. */
  String address() {
    return address;
  }

  Budget watchers() {
    return watchers;
  }

  public void close() {
    byUser.values().forEach(CallAccount::close);
  }
}
