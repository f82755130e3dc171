package conclave.replica.role;

/** A learner's connection with the leader, or an observer's with the follower that hosts it. */
final class LeaderConnection {
  /** The elected server may need a moment to notice that it leads, and refuses until then. */
  private static final int MAX_ATTEMPTS = 25;

  /**
   * An unreachable server takes long to fail an attempt, and other servers may need this member's
   * vote.
   */
  private static final long MAX_ATTEMPTS_MS = 5_000;

  private static final long FIRST_DELAY_MS = 10;
  private static final long MAX_DELAY_MS = 200;

  private final ReplicaContext context;
  private final long leader;
  private final ObserverMasters masters;
  private long link;
  private long server;
  private int attempts;
  private long firstAttemptMs;
  private long delayMs = FIRST_DELAY_MS;
  private long nextAttemptMs;

  /**
   * @param delayMs before the first attempt
   */
  LeaderConnection(ReplicaContext context, long leader, ObserverMasters masters, long delayMs) {
    this.context = context;
    this.leader = leader;
    this.server = leader;
    this.masters = masters;
    this.nextAttemptMs = context.nowMs() + delayMs;
  }

  long link() {
    return link;
  }

  /** The server at the other end. */
  long server() {
    return server;
  }

  /** When to call {@link #open}, in monotonic milliseconds. */
  long nextAttemptMs() {
    return nextAttemptMs;
  }

  /** Starts to connect. Returns whether to an observer master instead of the leader. */
  boolean open() {
    nextAttemptMs = Long.MAX_VALUE;
    link = context.nextLink();
    Long master = masters.next(context.nowMs());
    if (master != null) {
      server = master;
      context.peers().connectToObserverMaster(link, master);
      return true;
    }
    if (attempts++ == 0) {
      firstAttemptMs = context.nowMs();
    }
    server = leader;
    context.peers().connect(link, leader);
    return false;
  }

  /**
   * Whether the leader was tried often enough.
   *
   * @param isLost whether its election connection is lost, too: then its process has ended
   */
  boolean isExhausted(boolean isLost) {
    return attempts >= MAX_ATTEMPTS
        || attempts > 0 && (isLost || context.nowMs() - firstAttemptMs >= MAX_ATTEMPTS_MS);
  }

  /**
   * An attempt has failed. Returns whether the next follower should be tried at once, and otherwise
   * schedules the next attempt.
   */
  boolean retriesAtOnce() {
    if (server != leader && masters.isInRound()) {
      return true;
    }
    nextAttemptMs = context.nowMs() + delayMs;
    delayMs = Math.min(MAX_DELAY_MS, 2 * delayMs);
    return false;
  }

  void close(String why) {
    context.peers().close(link, why);
  }
}
