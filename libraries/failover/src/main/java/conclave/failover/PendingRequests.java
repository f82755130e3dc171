package conclave.failover;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What operators and other controllers ask of a {@link FailoverMachine}: to stay out of the
 * election, to stand down, or to become active. Keeps the requests that wait for an answer.
 */
final class PendingRequests {
  private static final int MOST_ENDED = 100;

  private record Waiting(long requestId, boolean isYield) {}

  private final Turn turn;
  private final List<Waiting> waiting = new ArrayList<>();

  /**
   * The latest graceful failovers that have ended. After this process was suspended, their requests
   * can arrive late and in any order.
   */
  private final Set<String> endedFailovers = new LinkedHashSet<>();

  /** The end of the time for which a yield request keeps this node out of the election. */
  private long awayUntilMs;

  /** The time until which this node takes part in the election although failover is paused. */
  private long takeUntilMs;

  PendingRequests(Turn turn) {
    this.turn = turn;
  }

  // --- state

  /** Whether a request waits for the service to be standby. */
  boolean isWaiting() {
    return !waiting.isEmpty();
  }

  /** Whether this node stays out of the election. */
  boolean isAway() {
    return awayUntilMs > turn.nowMs();
  }

  long awayForMs() {
    return awayUntilMs - turn.nowMs();
  }

  /** Whether this node was asked to become active, and still tries. */
  boolean isTaking() {
    return !turn.due(takeUntilMs);
  }

  void endTaking() {
    takeUntilMs = 0;
  }

  // --- requests

  /**
   * Handles a request to stay out of the election, or to rejoin it.
   *
   * @return whether the node leaves the election because of this request
   */
  boolean takeYield(Input.Yield yield) {
    if (yield.forMs() <= 0) {
      endFailover(yield.failover());
      awayUntilMs = Math.min(awayUntilMs, turn.nowMs());
      answer(yield.requestId(), true, "the node may rejoin the election");
      return false;
    }
    if (endedFailovers.contains(yield.failover())) {
      answer(yield.requestId(), false, "the failover of this request has already ended");
      return false;
    }
    boolean leaves = !isAway();
    awayUntilMs = Math.max(awayUntilMs, turn.nowMs() + yield.forMs());
    takeUntilMs = 0;
    waiting.add(new Waiting(yield.requestId(), true));
    return leaves;
  }

  private void endFailover(String failover) {
    if (!failover.isEmpty() && endedFailovers.add(failover) && endedFailovers.size() > MOST_ENDED) {
      endedFailovers.remove(endedFailovers.iterator().next());
    }
  }

  void takeStandDown(Input.StandDown standDown) {
    waiting.add(new Waiting(standDown.requestId(), false));
  }

  void takeTake(Input.Take take) {
    takeUntilMs = turn.nowMs() + take.forMs();
    awayUntilMs = Math.min(awayUntilMs, turn.nowMs());
  }

  /**
   * Ends the time out of the election when it is over. Yield requests that still wait would never
   * get an answer, and are refused.
   */
  void endYieldWhenDue() {
    if (awayUntilMs > 0 && turn.due(awayUntilMs)) {
      awayUntilMs = 0;
      turn.change();
      for (Waiting one : List.copyOf(waiting)) {
        if (one.isYield()) {
          waiting.remove(one);
          answer(one.requestId(), false, "the time to stay out ended before the lock was given up");
        }
      }
    }
  }

  // --- answers

  /**
   * Answers the waiting requests when the service is standby.
   *
   * @param inElection whether the node still takes part in the election; yield requests then wait
   * @param uncertain whether an earlier hook may still make the service active
   */
  void answerStandby(boolean inElection, boolean uncertain) {
    List<Waiting> later = new ArrayList<>();
    for (Waiting one : waiting) {
      if (one.isYield() && inElection) {
        later.add(one);
      } else if (uncertain && !one.isYield()) {
        answer(one.requestId(), false, "an attempt to become active may still take effect");
      } else {
        answer(one.requestId(), true, "is standby");
      }
    }
    waiting.clear();
    waiting.addAll(later);
  }

  void refuseAll(String why) {
    for (Waiting one : waiting) {
      answer(one.requestId(), false, why);
    }
    waiting.clear();
  }

  void answer(long requestId, boolean granted, String detail) {
    turn.act(new Action.Answer(requestId, granted, detail));
  }
}
