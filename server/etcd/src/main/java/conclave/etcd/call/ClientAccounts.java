package conclave.etcd.call;

import conclave.etcd.host.CallObserver;
import conclave.replica.admission.Budget;
import conclave.replica.admission.CallAccount;
import conclave.replica.admission.CallAdmission;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** What the calls of one connection share, for each of its users. Belongs to the event loop. */
public final class ClientAccounts implements CallObserver.Connection {
  private final CallAdmission admission;
  private final String address;
  private final Budget watchers;
  private final Map<String, CallAccount> byUser = new HashMap<>(2);
  private final CallObserver observer;
  private String lastUser = "";
  private int openCalls;

  ClientAccounts(
      CallAdmission admission, InetAddress client, Budget watchers, CallObserver observer) {
    this.observer = observer;
    this.admission = admission;
    this.address = client.getHostAddress();
    this.watchers = watchers;
  }

  /**
   * @param user empty for none
   */
  CallAccount of(String user) {
    lastUser = user;
    return byUser.computeIfAbsent(user, name -> admission.open(address, name));
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public String user() {
    return lastUser;
  }

  @Override
  public String tenant() {
    return "";
  }

  @Override
  public long watcherCount() {
    return watchers.used();
  }

  @Override
  public long openCalls() {
    return openCalls;
  }

  void addCalls(int change) {
    openCalls += change;
  }

  /** Counts a new connection of gRPC. */
  public void countConnection() {
    observer.count(this, "connection", new byte[0], "");
  }

  /** Counts the watchers of the connection. */
  Budget watchers() {
    return watchers;
  }

  public void close() {
    observer.closed(this);
    byUser.values().forEach(CallAccount::close);
  }
}
