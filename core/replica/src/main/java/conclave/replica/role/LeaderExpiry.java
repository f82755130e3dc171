package conclave.replica.role;

import conclave.consensus.Proposal;
import conclave.protocol.Request;
import conclave.replica.keys.KeyOrder;
import conclave.replica.liveness.QuorumContact;
import conclave.replica.tracking.ExpiryTimer;
import conclave.replica.tracking.LearnerReports;
import conclave.state.Caller;
import java.util.function.BiConsumer;

/** Ends sessions and leases for a leader, and only for times that its quorum has confirmed. */
final class LeaderExpiry {
  /**
   * Leases are suspended once a commit takes this long. A renewal is answered after the commits
   * before it, and its client sends no other renewal meanwhile.
   */
  private static final long MAX_COMMIT_WAIT_MS = 500;

  private final ReplicaContext context;
  private final QuorumContact contact;
  private final KeyOrder keys;
  private final ExpiryTimer sessions;

  /** The first transaction that was uncommitted at the last tick, and since when; or -1. */
  private long awaitedZxid = -1;

  private long awaitedSinceMs;

  /**
   * @param requests executes this server's own requests
   */
  LeaderExpiry(
      ReplicaContext context,
      QuorumContact contact,
      LearnerReports reports,
      KeyOrder keys,
      BiConsumer<Caller, Request> requests) {
    this.context = context;
    this.contact = contact;
    this.keys = keys;
    this.sessions =
        new ExpiryTimer(
            context,
            context.sessions,
            requests,
            context.history::lastZxid,
            (source, moveZxid, heardMs, timeoutMs) ->
                reports.isLate(source, context.nowMs())
                    || contact.areMissing(source, moveZxid, heardMs, timeoutMs));
  }

  /** Without a quorum, the sessions aren't checked, and that time doesn't count for them. */
  void tick() {
    Proposal next = context.history.nextToCommit();
    if (next == null || next.zxid() != awaitedZxid) {
      awaitedZxid = next == null ? -1 : next.zxid();
      awaitedSinceMs = context.nowMs();
    }
    boolean isStalled = context.nowMs() - awaitedSinceMs >= MAX_COMMIT_WAIT_MS;
    keys.suspendLeases(isStalled || !contact.isPresent());
    if (contact.isPresent()) {
      sessions.tick();
      keys.tick(contact.unconfirmedMs());
    }
  }

  void expireSession(long id) {
    sessions.expire(id);
  }

  long nextWakeMs() {
    return contact.isPresent()
        ? Math.min(sessions.nextWakeMs(), keys.nextWakeMs())
        : Long.MAX_VALUE;
  }
}
