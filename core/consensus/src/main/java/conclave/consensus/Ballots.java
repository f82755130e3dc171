package conclave.consensus;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The last vote of each voter, and whether a quorum agrees. */
final class Ballots {
  private final Map<Long, Ballot> byVoter = new HashMap<>();

  /**
   * A vote with its sender's state.
   *
   * @param round the sender's election epoch
   * @param version of the message format, or 0 if it doesn't matter
   */
  record Ballot(ServerState state, Vote vote, long round, int version) {

    static Ballot of(Notification said) {
      return new Ballot(
          said.state(),
          new Vote(said.leader(), said.zxid(), said.peerEpoch()),
          said.electionEpoch(),
          said.version());
    }

    Ballot withoutVersion() {
      return new Ballot(state, vote, round, 0);
    }

    /**
     * Whether both are for the same leader. While a sender is looking, all fields must be equal.
     * Servers that have a leader may know it from different rounds, so only leader and epoch count
     * (ZOOKEEPER-1805). Servers before 3.4.6 don't update the epoch, so between them and newer ones
     * only the leader counts (ZOOKEEPER-1732).
     */
    boolean agreesWith(@Nullable Ballot other) {
      if (other == null) {
        return false;
      }
      if (state == ServerState.LOOKING || other.state == ServerState.LOOKING) {
        return vote.equals(other.vote) && round == other.round;
      }
      return vote.leader() == other.vote.leader()
          && (vote.peerEpoch() == other.vote.peerEpoch() || (version > 0) != (other.version > 0));
    }
  }

  void put(long voter, Ballot ballot) {
    byVoter.put(voter, ballot);
  }

  void remove(long voter) {
    byVoter.remove(voter);
  }

  @Nullable Ballot of(long voter) {
    return byVoter.get(voter);
  }

  /** The votes of servers that are looking. */
  Collection<Vote> proposals() {
    return byVoter.values().stream()
        .filter(ballot -> ballot.state() == ServerState.LOOKING)
        .map(Ballot::vote)
        .toList();
  }

  void clear() {
    byVoter.clear();
  }
}
