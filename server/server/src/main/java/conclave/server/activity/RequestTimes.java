package conclave.server.activity;

import java.util.ArrayList;
import java.util.List;

/**
 * What an event loop knows about the course of a request. Times are monotonic.
 *
 * @param turnNanos how long it has waited before the replica took it
 * @param zxid of its transaction, or of the write that it has waited for; 0 for none
 * @param needsLeader whether the leader must confirm it, if it has no transaction
 * @param resumedNanos when the event loop began its answer
 * @param unread when the client has last left its replies unread
 * @param leaderless when the event loop has last held its clients for lack of a leader
 */
public record RequestTimes(
    Span total,
    long turnNanos,
    long zxid,
    boolean needsLeader,
    long resumedNanos,
    Span unread,
    Span leaderless) {

  /** A time that a request has waited, if it was in flight then. */
  record Stage(Wait cause, Span span) {}

  /** This member's place in the path of a write. */
  public enum Role {
    STANDALONE,
    LEADER,
    LEARNER
  }

  /** Returns stages that cover {@link #total}. Where two overlap, the earlier one counts. */
  List<Stage> stages(Role role, ZxidTimes proposals, ZxidTimes syncs) {
    List<Stage> stages = new ArrayList<>();
    stages.add(new Stage(Wait.LEADER, leaderless));
    stages.add(new Stage(Wait.CLIENT, unread));
    stages.add(until(total.fromNanos() + turnNanos, Wait.TURN));
    if (zxid != 0) {
      long proposedNanos = proposals.of(zxid).orElse(resumedNanos);
      stages.add(until(proposedNanos, role == Role.LEARNER ? Wait.LEADER : Wait.TURN));
      // The other members can commit without this one's disk.
      syncs.of(zxid).stream()
          .filter(syncedNanos -> syncedNanos - resumedNanos <= 0)
          .forEach(syncedNanos -> stages.add(until(syncedNanos, Wait.DISK)));
      stages.add(until(resumedNanos, role == Role.STANDALONE ? Wait.TURN : Wait.QUORUM));
    } else if (needsLeader && role != Role.STANDALONE) {
      stages.add(until(resumedNanos, role == Role.LEADER ? Wait.QUORUM : Wait.LEADER));
    } else {
      stages.add(until(resumedNanos, Wait.TURN));
    }
    stages.add(until(total.untilNanos(), Wait.WORK));
    return stages;
  }

  private Stage until(long nanos, Wait cause) {
    return new Stage(cause, new Span(total.fromNanos(), nanos));
  }
}
