package conclave.replica.identity;

import conclave.state.CommitMark;
import java.util.OptionalLong;

/**
 * Decides how long a commit mark waits for the log's next write, which saves two wake-ups.
 *
 * <p>A commit after a quiet time hardly waits, because only its mark exposes the copies from that
 * time. A commit that closely follows another one waits longer: the earlier mark exposes all copies
 * except those of the last moment.
 */
public final class MarkTimer {
  private static final long SHORT_MS = 5;
  private static final long LONG_MS = 100;

  private CommitMark last = CommitMark.NONE;
  private long quietFromMs = Long.MIN_VALUE;
  private long dueMs = Long.MIN_VALUE;

  /** Takes a new mark, and returns the delay of the timer to start; empty if one runs already. */
  public OptionalLong delayMsFor(CommitMark mark, long nowMs) {
    boolean isCommit = mark.committedZxid() != last.committedZxid();
    long delayMs = continuesLast(mark) && (!isCommit || nowMs < quietFromMs) ? LONG_MS : SHORT_MS;
    last = mark;
    if (isCommit) {
      quietFromMs = nowMs + LONG_MS;
    }
    if (nowMs < dueMs && dueMs <= nowMs + delayMs) {
      return OptionalLong.empty();
    }
    dueMs = nowMs + delayMs;
    return OptionalLong.of(delayMs);
  }

  private boolean continuesLast(CommitMark mark) {
    return mark.token() == last.token()
        && mark.leaderHash() == last.leaderHash()
        && mark.committedZxid() >= last.committedZxid()
        && mark.loggedZxid() >= last.loggedZxid();
  }
}
