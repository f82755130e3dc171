package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.protocol.ForwardedRequest;
import conclave.protocol.LearnerInfo;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.SessionTouches;
import conclave.protocol.Zxid;
import org.jspecify.annotations.Nullable;

/** The connection from one learner, and what this server knows of the learner. */
final class LearnerLink {

  /** The progress of a connection, in this order. */
  enum Stage {
    CONNECTED,
    /** Has sent FOLLOWERINFO or OBSERVERINFO. */
    INTRODUCED,
    /** Was sent LEADERINFO. */
    EPOCH_SENT,
    /** Has sent ACKEPOCH, and waits until it is synchronised. */
    EPOCH_ACKED,
    /** Was sent what it lacked, then NEWLEADER. From here on it is sent all that happens. */
    SYNCHRONISING,
    /** Has acknowledged NEWLEADER. From here on a voter is counted. */
    SYNCED,
    /** Was sent UPTODATE. From here on it answers PINGs. */
    READY
  }

  final long link;
  final Outbox outbox;
  private Stage stage = Stage.CONNECTED;

  // From FOLLOWERINFO or OBSERVERINFO.
  long sid;
  boolean observer;
  int features;
  long acceptedEpoch;

  /** FOLLOWERINFO or OBSERVERINFO, while this server searches its log for the answer. */
  @Nullable QuorumPacket unanswered;

  /** The extension of LEADERINFO for this learner. */
  byte[] admittance = {};

  /** The last transaction after which the learner has reported to have this server's digest. */
  long verifiedZxid;

  /** Whether this is the connection of a voter. */
  boolean voter;

  /** The last transaction that the learner had when it connected. */
  long lastZxid;

  /** Whether the learner is being synchronised by a snapshot. */
  boolean gotSnapshot;

  /** Whether the learner waits for a snapshot, because another learner is being sent one. */
  boolean awaitsSnapshot;

  /** The committed transactions up to this one are acknowledged by the ACK of NEWLEADER. */
  long syncedZxid;

  /**
   * The last transaction that wasn't committed when the follower connected and was allowed to keep
   * it. It may be in the follower's tree, so the follower mustn't serve before it is committed.
   */
  long keptZxid;

  /** The last proposal that was added to the follower's outbox. */
  long sentZxid;

  /** The learner has everything up to this transaction on disk. */
  long ackedZxid;

  /** The last transaction that the follower has requested. */
  long requestedZxid;

  /** The last transaction of which the follower knows that the leader has it on disk. */
  long leaderAckedZxid;

  /** The time of the last packet, or of the last step of the synchronisation. */
  long heardMs;

  /** The earliest time for the next WAIT. */
  long nextWaitMs = Long.MIN_VALUE;

  /** The {@link #answers} that the learner must reach within syncLimit. */
  long awaitedAnswers;

  long awaitedSinceMs;

  /** PINGs since UPTODATE. ZooKeeper's learners don't answer earlier ones. */
  long pingsSent;

  long pingsAnswered;

  /** The answer to this PING or a later one counts for the current {@link SyncRounds} round. */
  long pingOfRound = 1;

  /** The same for {@link Learners#endPingRound}. */
  long pingOfAll = 1;

  /** The same for a {@link HandOver}. */
  long pingOfHandOver = Long.MAX_VALUE;

  LearnerLink(long link, LearnerMasterPort port, HistoryReader reader, long nowMs) {
    this.link = link;
    this.outbox = new Outbox(this, port, reader);
    this.heardMs = nowMs;
  }

  void defer(QuorumPacket introduction, LearnerInfo info, int ownFeatures) {
    unanswered = introduction;
    sid = info.serverId();
    features = info.features() & ownFeatures;
  }

  void introduced(QuorumPacket packet, LearnerInfo info, int ownFeatures) {
    sid = info.serverId();
    observer = packet.is(QuorumPacketType.OBSERVERINFO);
    features = info.features() & ownFeatures;
    acceptedEpoch = Zxid.epoch(packet.zxid());
    stage(Stage.INTRODUCED);
  }

  Stage stage() {
    return stage;
  }

  void stage(Stage next) {
    check(!isAtLeast(next), "a learner's stage only advances", this + " to " + next);
    stage = next;
  }

  boolean isAtLeast(Stage least) {
    return stage.ordinal() >= least.ordinal();
  }

  boolean isSynced() {
    return isAtLeast(Stage.SYNCED);
  }

  /** Whether the learner waits for a search in this server's log. */
  boolean awaitsSearch() {
    return unanswered != null || stage == Stage.EPOCH_ACKED && outbox.reader().isSearching();
  }

  /** Whether the learner is a follower that is sent proposals. */
  boolean getsProposals() {
    return !observer && isAtLeast(Stage.SYNCHRONISING);
  }

  /** Whether the learner may send such a packet at this stage. */
  boolean maySend(QuorumPacket packet) {
    QuorumPacketType type = packet.type();
    if (type == null) {
      return false;
    }
    return switch (type) {
      case FOLLOWERINFO, OBSERVERINFO -> stage == Stage.CONNECTED;
      case ACKEPOCH -> stage == Stage.EPOCH_SENT;
      case ACK -> isAtLeast(Stage.SYNCHRONISING);
      case PING ->
          packet.zxid() == SessionTouches.UNASKED
              ? stage == Stage.READY
              : pingsAnswered < pingsSent;
      case REQUEST, REVALIDATE -> stage == Stage.READY;
      case HEARTBEAT -> stage == Stage.READY && has(QuorumFeatures.HEARTBEATS);
      case ANNOUNCEMENTS -> stage == Stage.READY && has(QuorumFeatures.ANNOUNCEMENTS);
      default -> false;
    };
  }

  /**
   * Returns a packet of this learner, with {@link ForwardedRequest#VIA_ZOOKEEPER} if that applies.
   */
  QuorumPacket marked(QuorumPacket packet) {
    return features == 0 && packet.is(QuorumPacketType.REQUEST)
        ? new QuorumPacket(
            packet.typeCode(), ForwardedRequest.VIA_ZOOKEEPER, packet.data(), packet.authInfo())
        : packet;
  }

  /** A number that grows while the learner processes what it is sent. */
  long answers() {
    return observer ? pingsAnswered : ackedZxid;
  }

  /** The {@link #answers} of a learner that has processed everything. */
  long dueAnswers() {
    return !observer ? sentZxid : outbox.isBehind() ? pingsSent : pingsAnswered;
  }

  boolean has(int feature) {
    return (features & feature) != 0;
  }

  boolean isCumulative() {
    return has(QuorumFeatures.CUMULATIVE);
  }

  /** Whether the follower knows, without COMMIT, that this transaction is committed. */
  boolean knowsCommitted(long zxid) {
    return zxid <= leaderAckedZxid && zxid <= ackedZxid;
  }

  LearnerView view() {
    return new LearnerView(link, sid, observer, voter, isSynced(), lastZxid, ackedZxid, features);
  }

  @Override
  public String toString() {
    return "learner sid=" + sid + " link=" + link + " stage=" + stage;
  }
}
