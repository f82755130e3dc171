package conclave.failover;

/**
 * Decides when a healthy node replaces an active node of lower priority. The configured delay
 * doubles each time that the node did not stay active, because some services fail only in that
 * role.
 */
final class FailBack {
  private static final long LONGEST_WAIT_MS = 24 * 3_600_000L;

  /** After this time in the active role, the number of attempts is reset. */
  private static final long LASTING_MS = 3_600_000;

  private final Turn turn;
  private final long afterMs;
  private int attempts;
  private long dueAtMs;
  private long activeSinceMs = Turn.NEVER;

  /**
   * @param afterMs negative for never
   */
  FailBack(Turn turn, long afterMs) {
    this.turn = turn;
    this.afterMs = afterMs;
  }

  /** Restarts the delay, because this node's health or the active node has changed. */
  void restart() {
    dueAtMs = turn.nowMs() + waitMs();
  }

  private long waitMs() {
    return Turn.backoffMs(Math.max(0, afterMs), attempts + 1, LONGEST_WAIT_MS);
  }

  boolean isDue() {
    return afterMs >= 0 && turn.due(dueAtMs);
  }

  void attempt() {
    attempts++;
    restart();
    turn.act(new Action.FailBack());
    turn.report(
        Event.Kind.ELECTION,
        Event.Level.NOTICE,
        "Failing back: this node is healthy and has a higher priority than the active node. If it"
            + " doesn't stay active, the next attempt is after "
            + waitMs() / 1_000
            + " s.");
  }

  void setActive(boolean active) {
    if (active) {
      activeSinceMs = Math.min(activeSinceMs, turn.nowMs());
    } else if (activeSinceMs != Turn.NEVER) {
      attempts = turn.nowMs() - activeSinceMs >= LASTING_MS ? 0 : attempts;
      activeSinceMs = Turn.NEVER;
    }
  }
}
