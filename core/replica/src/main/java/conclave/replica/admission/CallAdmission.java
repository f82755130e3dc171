package conclave.replica.admission;

import conclave.state.ClientQuotas;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when the calls of etcd's clients on one event loop may continue. Belongs to the event
 * loop's thread.
 */
public final class CallAdmission {
  final Admission server;
  final Tenants tenants;
  final UploadQueue uploads;
  final Set<CallAccount> accounts = new LinkedHashSet<>();

  private final QuotaQueue<CallTicket> overQuota = new QuotaQueue<>();
  final FairQueue<Tenant, Runnable> scans = new FairQueue<>();
  private final Loop loop;
  private ClientQuotas quotas = ClientQuotas.NONE;
  private boolean isCheckScheduled;
  private boolean isScanScheduled;

  /** The event loop. */
  public interface Loop {
    /** Monotonic time. */
    long nowNanos();

    /** The current quotas for clients; another object after each change. */
    ClientQuotas quotas();

    /** Runs a task on the event loop, never before this method returns. */
    void runAfter(long delayMs, Runnable task);
  }

  /**
   * @param maxUploadBytes the length of the large requests that are received or executed at once
   */
  public CallAdmission(Admission server, long maxUploadBytes, Loop loop) {
    this.server = server;
    this.tenants = server.newTenants();
    this.uploads = new UploadQueue(maxUploadBytes);
    this.loop = loop;
  }

  /**
   * Registers a user of a connection, until {@link CallAccount#close}.
   *
   * @param user empty for none
   */
  public CallAccount open(String address, String user) {
    updateQuotas();
    CallAccount account = new CallAccount(this, address, user);
    accounts.add(account);
    return account;
  }

  Loop loop() {
    return loop;
  }

  @SuppressWarnings("ReferenceEquality") // Called for each request.
  void updateQuotas() {
    ClientQuotas current = loop.quotas();
    if (current != quotas) {
      quotas = current;
      tenants.updateQuotas(current);
      accounts.forEach(CallAccount::updateTenant);
    }
  }

  /** The event loop reads its sockets between two scans. */
  void scheduleScan() {
    if (!isScanScheduled && !scans.isEmpty()) {
      isScanScheduled = true;
      loop.runAfter(0, this::scan);
    }
  }

  private void scan() {
    isScanScheduled = false;
    Runnable next = scans.poll();
    scheduleScan();
    if (next != null) {
      next.run();
    }
  }

  void awaitQuota(CallTicket ticket) {
    overQuota.add(ticket);
    scheduleCheck();
  }

  void stopAwaitingQuota(CallTicket ticket) {
    overQuota.remove(ticket);
  }

  private void scheduleCheck() {
    if (!isCheckScheduled && !overQuota.isEmpty()) {
      isCheckScheduled = true;
      loop.runAfter(QuotaQueue.CHECK_MS, this::check);
    }
  }

  private void check() {
    isCheckScheduled = false;
    updateQuotas();
    List<CallTicket> released = new ArrayList<>();
    overQuota.release(loop.nowNanos(), released::add);
    released.forEach(CallTicket::proceed);
    scheduleCheck();
  }
}
