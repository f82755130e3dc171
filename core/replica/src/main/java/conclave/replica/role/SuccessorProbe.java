package conclave.replica.role;

import conclave.consensus.HandOver;

/**
 * Checks that a voter can lead before the leader stops ordering for it: its disk must sync a new
 * transaction, and its quorum port must accept a connection. A follower needs neither to look
 * healthy.
 */
final class SuccessorProbe {
  private static final long TIMEOUT_MS = 2_000;

  private final ReplicaContext context;
  private final HandOver planned;
  private final long successor;
  private final long afterZxid;
  private final long deadlineMs;
  private final long link;
  private boolean isReached;
  private boolean isRefused;

  /** Starts to connect. The caller orders a transaction after the present last one. */
  SuccessorProbe(ReplicaContext context, HandOver planned, long successor) {
    this.context = context;
    this.planned = planned;
    this.successor = successor;
    this.afterZxid = context.history.lastZxid();
    this.deadlineMs = context.nowMs() + TIMEOUT_MS;
    this.link = context.nextLink();
    context.peers().connect(link, successor);
  }

  HandOver planned() {
    return planned;
  }

  long deadlineMs() {
    return isRefused ? context.nowMs() : deadlineMs;
  }

  void connected(long opened) {
    isReached |= opened == link;
  }

  void connectionFailed(long failed) {
    isRefused |= failed == link && !isReached;
  }

  boolean hasSucceeded() {
    return isReached && planned.hasCandidateBeyond(afterZxid);
  }

  /** Says why the voter can't lead, once {@link #deadlineMs} has passed. */
  String failure() {
    return isReached
        ? "server %d has synced no transaction within %d ms. Check its disks"
            .formatted(successor, TIMEOUT_MS)
        : "the quorum port of server %d is unreachable. Check the network and the firewall"
            .formatted(successor);
  }

  void close() {
    context.peers().close(link, "the check before a hand-over has ended");
  }
}
