package conclave.replica.role;

import conclave.protocol.Request;
import conclave.replica.keys.KeyOrder;
import conclave.replica.liveness.QuorumContact;
import conclave.replica.tracking.ExpiryTimer;
import conclave.replica.tracking.LearnerReports;
import conclave.state.Caller;
import java.util.function.BiConsumer;

/** Ends sessions and leases for a leader, and only for times that its quorum has confirmed. */
final class LeaderExpiry {
  private final QuorumContact contact;
  private final KeyOrder keys;
  private final ExpiryTimer sessions;

  /**
   * @param requests executes this server's own requests
   */
  LeaderExpiry(
      ReplicaContext context,
      QuorumContact contact,
      LearnerReports reports,
      KeyOrder keys,
      BiConsumer<Caller, Request> requests) {
    this.contact = contact;
    this.keys = keys;
    this.sessions =
        new ExpiryTimer(
            context,
            context.sessions,
            requests,
            (source, moveZxid, heardMs, timeoutMs) ->
                reports.isLate(source, context.nowMs())
                    || contact.areMissing(source, moveZxid, heardMs, timeoutMs));
  }

  /** Without a quorum, the sessions aren't checked, and that time doesn't count for them. */
  void tick() {
    keys.suspendLeases(!contact.isPresent());
    if (contact.isPresent()) {
      sessions.tick();
      keys.tick(contact.unconfirmedMs());
    }
  }

  long nextWakeMs() {
    return contact.isPresent()
        ? Math.min(sessions.nextWakeMs(), keys.nextWakeMs())
        : Long.MAX_VALUE;
  }
}
