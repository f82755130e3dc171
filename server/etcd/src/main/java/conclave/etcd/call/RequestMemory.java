package conclave.etcd.call;

import conclave.replica.admission.Budget;
import conclave.replica.admission.CallTicket;
import org.jspecify.annotations.Nullable;

/** The part of the port's memory that one call's requests occupy. Belongs to its event loop. */
public final class RequestMemory {
  private final Budget port;
  private final boolean mayUseReserve;

  /** Null until the call's user is known. */
  private @Nullable CallTicket ticket;

  private long takenBytes;

  /**
   * @param mayUseReserve whether the call continues although its tenant occupies too much
   */
  RequestMemory(Budget port, boolean mayUseReserve) {
    this.port = port;
    this.mayUseReserve = mayUseReserve;
  }

  void chargeTo(CallTicket call) {
    ticket = call;
    call.occupy(takenBytes);
  }

  /** Returns false if the port or the tenant has too little memory left. */
  public boolean take(long bytes) {
    boolean exceedsShare =
        !mayUseReserve && ticket != null && ticket.exceedsShare(port.used(), port.limit());
    if (exceedsShare || !port.take(bytes)) {
      return false;
    }
    count(bytes);
    return true;
  }

  public void release(long bytes) {
    port.release(bytes);
    count(-bytes);
  }

  private void count(long bytes) {
    takenBytes += bytes;
    if (ticket != null) {
      ticket.occupy(bytes);
    }
  }
}
