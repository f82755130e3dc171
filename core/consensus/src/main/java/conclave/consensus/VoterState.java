package conclave.consensus;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;

/**
 * The state that a voter has last reported: by a vote, by an answer, or by a question about a
 * leader that it misses.
 *
 * @param answeredMs when the voter has last sent more than a question, or {@link Long#MIN_VALUE}
 */
public record VoterState(long voter, Notification said, long heardMs, long answeredMs) {

  /** Whether the voter takes part in an election. */
  public boolean isVoting() {
    return said.state() == ServerState.LOOKING && !said.isQuestion();
  }

  /** Whether the voter takes part in an election, or misses its leader. */
  public boolean isLeaderless() {
    return isVoting() || said.missesLeader();
  }

  /** Whether that server is the voter's leader, even if the voter misses it. */
  public boolean follows(long leader) {
    return !isVoting() && said.leader() == leader;
  }

  /** Whether the voter has all its data, so that it can help to elect a leader. */
  public boolean isComplete() {
    Notification.Sender sender = said.sender();
    return sender == null || !sender.isIncomplete();
  }
}
