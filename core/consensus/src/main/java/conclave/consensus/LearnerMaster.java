package conclave.consensus;

import conclave.protocol.QuorumPacket;

/** A server that learners connect to: a leader, or a follower that hosts observers. */
public interface LearnerMaster {
  void connected(long link, long nowMs);

  /** Ignores packets of closed connections. */
  void received(long link, QuorumPacket packet, long nowMs);

  /**
   * A long transfer to or from the learner has moved, or its link has room again.
   *
   * @param isHeard whether that counts as a sign of life
   */
  void progressed(long link, boolean isHeard, long nowMs);

  void closed(long link);
}
