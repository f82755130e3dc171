package conclave.consensus;

import conclave.consensus.LearnerLink.Stage;

/**
 * Proves that a leader still leads (ZOOKEEPER-1675): in each round, a quorum must answer a PING
 * that was sent after the round was requested. One round runs at a time.
 */
final class SyncRounds {
  /** Rounds end without a follower that is behind, so their PINGs would fill its outbox. */
  private static final int MAX_WAITING_PINGS = 32;

  private final Learners learners;
  private final FollowerQuorum quorum;
  private final Heartbeats heartbeats;
  private final LeaderPort port;
  private boolean isRequested;
  private long begun;
  private long ended;

  SyncRounds(Learners learners, FollowerQuorum quorum, Heartbeats heartbeats, LeaderPort port) {
    this.learners = learners;
    this.quorum = quorum;
    this.heartbeats = heartbeats;
    this.port = port;
  }

  /** Requests the next round, and returns its number. */
  long request() {
    isRequested = true;
    return begun + 1;
  }

  /** The last round that a quorum has answered. */
  long ended() {
    return ended;
  }

  /** See {@link Leading#isConfirmedByRequest}. */
  boolean isQuorumWith(long link) {
    return quorum.isQuorum(follower -> follower.link == link && follower.stage() == Stage.READY);
  }

  /** Ends the current round if a quorum has answered, and begins a requested one. */
  void advance() {
    while (ended != begun || isRequested) {
      if (ended == begun) {
        isRequested = false;
        begun++;
        pingVoters();
      }
      if (!quorum.isQuorum(SyncRounds::hasAnswered) && !quorum.isSoleVoter()) {
        return;
      }
      ended = begun;
      port.confirmed(ended);
    }
  }

  private static boolean hasAnswered(LearnerLink follower) {
    return follower.stage() == Stage.READY && follower.pingsAnswered >= follower.pingOfRound;
  }

  /** New voters must answer in the current round, too. */
  void votersChanged() {
    if (ended != begun) {
      pingVoters();
    }
  }

  private void pingVoters() {
    for (LearnerLink follower : learners.voters()) {
      if (follower.stage() == Stage.READY) {
        follower.pingOfRound = follower.pingsSent + 1;
        if (!follower.outbox.isBehind()
            || follower.pingsSent - follower.pingsAnswered < MAX_WAITING_PINGS) {
          heartbeats.ping(follower);
        }
      }
    }
  }
}
