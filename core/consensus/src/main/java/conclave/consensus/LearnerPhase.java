package conclave.consensus;

import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacketType;

/** The progress of a learner, in this order, and the packets that each phase accepts. */
public enum LearnerPhase {
  NEW,
  /** Has introduced itself, and waits for LEADERINFO. */
  DISCOVERY,
  /** Has sent ACKEPOCH, and waits for DIFF, TRUNC or SNAP. */
  EPOCH_ACKED,
  /** Receives a snapshot. */
  SNAPSHOT,
  /** Receives transactions, and waits for NEWLEADER. */
  SYNCHRONISATION,
  /** Waits until everything before NEWLEADER is on disk. */
  LOGGING,
  /** Has acknowledged NEWLEADER, and waits for UPTODATE. */
  SYNCED,
  /** Serves clients. */
  BROADCAST,
  /** Doesn't follow any more. */
  OVER;

  /**
   * Whether the leader may send such a packet in this phase.
   *
   * @param features those of this server until LEADERINFO, and then those that both have
   */
  boolean accepts(QuorumPacketType type, boolean isObserver, int features) {
    boolean isSynchronising = ordinal() >= SYNCHRONISATION.ordinal();
    return switch (type) {
      case LEADERINFO -> this == DISCOVERY;
      case DIFF, TRUNC, SNAP -> this == EPOCH_ACKED;
      case PROPOSAL, COMMIT, COMMITANDACTIVATE, PING -> isSynchronising;
      case INFORM, INFORMANDACTIVATE -> isSynchronising && isObserver;
      case NEWLEADER -> this == SYNCHRONISATION;
      case UPTODATE -> this == SYNCED;
      case REVALIDATE, SYNC -> this == BROADCAST;
      case ACK -> this == BROADCAST && has(features, QuorumFeatures.LEADER_ACKS);
      case HANDOVER -> this == BROADCAST && has(features, QuorumFeatures.HAND_OVER);
      case ANNOUNCEMENTS -> isSynchronising && has(features, QuorumFeatures.ANNOUNCEMENTS);
      case MEMBERS -> isSynchronising && has(features, QuorumFeatures.MEMBER_RECORD);
      case PROMOTE ->
          isObserver
              && (this == DISCOVERY || this == BROADCAST)
              && has(features, QuorumFeatures.PROMOTION);
      case WAIT ->
          has(features, this == DISCOVERY ? QuorumFeatures.EARLY_WAITING : QuorumFeatures.WAITING);
      case HEARTBEAT -> this == BROADCAST && has(features, QuorumFeatures.HEARTBEATS);
      case REQUEST, FOLLOWERINFO, OBSERVERINFO, ACKEPOCH -> false;
    };
  }

  private static boolean has(int features, int feature) {
    return (features & feature) != 0;
  }
}
