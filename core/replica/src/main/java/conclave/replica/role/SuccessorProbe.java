package conclave.replica.role;

import conclave.consensus.HandOver;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a voter can lead before the leader stops ordering for it: its disk must sync a new
 * transaction, and its quorum port must accept a connection. A follower needs neither to look
 * healthy.
 */
final class SuccessorProbe {
  static final long TIMEOUT_MS = 2_000;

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

  /** Returns why the voter can't lead, or null while it has time. */
  @Nullable String failure() {
    if (context.nowMs() < deadlineMs()) {
      return null;
    }
    return "Not handing over to server %d: %s."
        .formatted(
            successor,
            isReached
                ? "it has synced no transaction within " + TIMEOUT_MS + " ms. Check its disk"
                : "its quorum port is unreachable. Check the network and the firewall");
  }

  void close() {
    context.peers().close(link, "the check before a hand-over has ended");
  }
}
