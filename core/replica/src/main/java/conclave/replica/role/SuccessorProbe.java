package conclave.replica.role;

import conclave.consensus.HandOver;

/**
 * Checks that a voter can lead before a hand-over begins: its disk must sync a new transaction, and
 * its quorum port must accept a connection. Heartbeats prove neither.
 */
final class SuccessorProbe {
  private static final long TIMEOUT_MS = 2_000;

  private final ReplicaContext context;
  private final HandOver planned;
  private final long successor;
  private final long deadlineMs;
  private final long link;
  private boolean isReached;
  private boolean isRefused;

  /** Starts to connect to the successor. */
  SuccessorProbe(ReplicaContext context, HandOver planned, long successor) {
    this.context = context;
    this.planned = planned;
    this.successor = successor;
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

  /** Whether the successor was reached, and has synced a transaction after that zxid. */
  boolean hasSucceeded(long afterZxid) {
    return isReached && planned.hasCandidateBeyond(afterZxid);
  }

  /** Returns why the voter can't lead, once {@link #deadlineMs} has passed. */
  String failure() {
    return isReached
        ? "server %s has synced no transaction within %s ms. Check its disks"
            .formatted(successor, TIMEOUT_MS)
        : "the quorum port of server %s is unreachable. Check the network and the firewall"
            .formatted(successor);
  }

  void close() {
    context.peers().close(link, "the check before a hand-over has ended");
  }
}
