package conclave.replica;

import conclave.consensus.Election;
import conclave.consensus.Proposal;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.Txn;
import conclave.protocol.Zxid;
import conclave.replica.Admittance.Decision;
import conclave.replica.Introduction.Mismatch;
import conclave.state.Lineage;
import conclave.state.Lineage.Relation;
import conclave.state.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this learner may follow one leader, and whether its files must be moved aside
 * before the leader changes them. Methods that return a string return why the learner must leave.
 *
 * <p>A leader of this version compares the histories before an epoch is promised ({@link
 * LearnerCheck}). ZooKeeper and older versions don't, so their truncation, snapshot or first
 * transaction is checked before it changes a file.
 */
final class LeaderCheck {
  private final ReplicaContext context;
  private final CommitRecord record;
  private final Election election;
  private final long leader;
  private boolean isHosted;
  private long epoch;

  /** Null if the leader doesn't compare histories. */
  private @Nullable Admittance admittance;

  private @Nullable DataDigest leaderDigest;

  /** Whether the leader's first transaction with a digest must fit the tree before it is logged. */
  private boolean isPreviewDue;

  /** The tree's count of digest mismatches when it was synchronised, or -1 before that. */
  private long knownMismatches = -1;

  LeaderCheck(ReplicaContext context, Election election, long leader) {
    this.context = context;
    this.record = context.commitRecord;
    this.election = election;
    this.leader = leader;
  }

  /** Sets whether the connection leads to a follower that hosts observers. */
  void hosted(boolean byFollower) {
    isHosted = byFollower;
  }

  byte[] introduction() {
    return new Introduction(
            record.summary(false),
            context.mismatch(),
            record.dataWithoutId(),
            context.announcements.table())
        .toBytes();
  }

  /** Checks a packet before it has any effect. */
  @Nullable String refusal(QuorumPacket packet) {
    if (!context.checksIdentity() || packet.type() == null) {
      return null;
    }
    return switch (packet.type()) {
      case LEADERINFO -> leaderInfo(packet);
      case DIFF -> begin(packet);
      case TRUNC -> truncation(packet);
      case NEWLEADER -> compareDigests();
      default -> null;
    };
  }

  // --- discovery

  private @Nullable String leaderInfo(QuorumPacket packet) {
    epoch = Zxid.epoch(packet.zxid());
    int features = LeaderInfo.read(packet.requiredData()).features();
    int required = context.requiredFeatures();
    if ((features & required) != required) {
      return refuse(Conflict.ofVersion(leader));
    }
    if ((features & QuorumFeatures.IDENTITY) == 0) {
      // Without a commit since the last snapshot, the tree may be ZooKeeper's fuzzy one.
      isPreviewDue =
          record.committed().ensembleId() != 0
              && record.hasSeenCommit()
              && !record.hasFollowed(epoch);
      return null;
    }
    Admittance answer = Admittance.read(LeaderInfo.extension(packet.requiredData()));
    admittance = answer;
    isPreviewDue = answer.committed() == Relation.UNKNOWN || !isLossless(answer);
    return switch (answer.decision()) {
      case FOLLOW, REPLACE -> null;
      case WAIT -> refuse(awaited(answer.leader()));
      case REFUSE -> refused(answer.leader());
      case BEGAN_EMPTY -> beganEmpty();
    };
  }

  /** The conflict that a quorum of the leader would decide. */
  private Conflict awaited(HistorySummary other) {
    Mismatch mismatch = context.mismatch();
    if (mismatch.leader() != leader || !other.isEstablished()) {
      return Conflict.ofHistories(leader, other, record.summary(false));
    }
    return Conflict.ofDigests(leader, mismatch.zxid(), "no quorum has confirmed its digest");
  }

  private String refused(HistorySummary other) {
    HistorySummary own = record.summary(false);
    Relation reverse = context.state().lineage().find(other.committed(), own.last().zxid());
    return other.mustHave(own.committed()) || reverse.isLacking()
        ? refuse(Conflict.ofHistories(leader, other, own))
        : ignore("server " + leader + " lacks committed transactions that this server has");
  }

  /** Whether the learner must ask for a snapshot, because its zxids mean other transactions. */
  boolean needsSnapshot() {
    return admittance != null && admittance.decision() == Decision.REPLACE;
  }

  // --- synchronisation

  private @Nullable String begin(QuorumPacket packet) {
    leaderDigest = admittance == null ? null : DataDigest.read(packet.requiredData());
    return null;
  }

  private @Nullable String truncation(QuorumPacket packet) {
    if (packet.zxid() == 0 && record.dataWithoutId() != DataWithoutId.NONE) {
      return beganEmpty();
    }
    return packet.zxid() < record.committed().zxid()
        ? lacksCommit(Lineage.NONE, packet.zxid())
        : begin(packet);
  }

  private String beganEmpty() {
    return refuse(Conflict.ofEmptyLeader(leader, leader, context.ensemble().sid()));
  }

  /** The log is about to be truncated. */
  void truncating(long zxid) {
    boolean isRoutine = record.knowsTail() || admittance == null && record.hasFollowed(epoch);
    if (context.checksIdentity() && !isRoutine) {
      context.host.keepFiles(zxid, "This server can't prove that they weren't committed.");
    }
  }

  /** The leader's snapshot is about to replace all files. */
  @Nullable String installing(StateMachine outline) {
    isPreviewDue = false;
    if (!context.checksIdentity()) {
      return null;
    }
    if (record.dataWithoutId().isUnknownTo(outline)) {
      return beganEmpty();
    }
    Admittance answer = admittance == null ? compareWith(outline) : admittance;
    if (admittance == null && answer.committed().isLacking()) {
      return lacksCommit(outline.lineage(), outline.lastAppliedZxid());
    }
    // The terms in another version's snapshot don't show what its standalone server has added.
    boolean isRoutine =
        admittance == null
            ? record.hasFollowed(epoch) || record.knowsTail() && record.committed().zxid() == 0
            : isLossless(answer);
    if (!isRoutine && mayBeCopy(answer, outline.lastAppliedZxid()) && context.conflicts.doubts()) {
      return ignore(
          "server %d can't prove that it has this server's commits; waiting for other candidates"
              .formatted(leader));
    }
    if (answer.decision() == Decision.REPLACE) {
      context.host.keepFiles(0, "They differ from the data of the leader and its quorum.");
    } else if (!isRoutine) {
      context.host.keepFiles(0, "This server can't prove that the leader has all of them.");
    }
    if (admittance == null || needsSnapshot() || answer.committed() != Relation.CONTAINED) {
      record.forget();
    }
    if (isRoutine && answer.decision() != Decision.REPLACE) {
      record.store(Math.max(context.history.lastZxid(), outline.lastAppliedZxid()));
    }
    return null;
  }

  /**
   * Whether the leader depends on this member's vote, and has continued its history in epochs
   * without terms. A copy that older versions have used looks the same.
   */
  private boolean mayBeCopy(Admittance answer, long snapshotZxid) {
    Lineage.Position committed = record.committed();
    return answer.committed() == Relation.UNKNOWN
        && committed.ensembleId() != 0
        && Zxid.epoch(snapshotZxid) > Zxid.epoch(committed.zxid())
        && Zxid.counter(snapshotZxid) != 0
        && election.hasElected(context.ensemble().sid());
  }

  /** Compares as the leader would have, if it were of this version. */
  private Admittance compareWith(StateMachine outline) {
    HistorySummary own = record.summary(false);
    Relation last = outline.lineage().find(own.last(), outline.lastAppliedZxid());
    return new Admittance(
        last == Relation.CONTRADICTED ? Decision.REPLACE : Decision.FOLLOW,
        outline.lineage().find(own.committed(), outline.lastAppliedZxid()),
        last,
        own);
  }

  /** Whether the leader is known to have every committed transaction of this member. */
  private boolean isLossless(Admittance answer) {
    return (record.knowsTail() || context.history.lastZxid() == record.committed().zxid())
        && (answer.committed() == Relation.CONTAINED || answer.last() == Relation.CONTAINED);
  }

  /** The leader has sent a history without this member's last commit. */
  private String lacksCommit(Lineage lineage, long lastZxid) {
    HistorySummary own = record.summary(false);
    long committedZxid = own.committed().zxid();
    if (lastZxid < committedZxid
        && Zxid.epoch(committedZxid) == epoch
        && (isHosted || record.hasFollowed(epoch))) {
      // A learner can apply a transaction before the server that it has it from.
      return "server " + leader + " hasn't applied " + Zxid.hex(committedZxid) + " yet";
    }
    Lineage.Position last = lineage.at(lastZxid);
    HistorySummary other =
        admittance == null ? new HistorySummary(last, 0, last, epoch, true) : admittance.leader();
    return refuse(Conflict.ofHistories(leader, other, own));
  }

  /** Checks a transaction before it is logged. */
  @Nullable String preview(LoggedTxn txn) {
    if (!isPreviewDue || txn.txn() instanceof Txn.Error) {
      return null;
    }
    isPreviewDue = false;
    context.commits.run();
    for (Proposal unapplied : context.history.tail()) {
      if (!(unapplied.payload() instanceof LoggedTxn logged && logged.txn() instanceof Txn.Error)) {
        return null;
      }
    }
    if (!context.state().isContradictedBy(txn)) {
      return null;
    }
    if (admittance == null) {
      return mismatch(txn.zxid(), "its transaction doesn't fit this server's tree");
    }
    // An earlier leader may have ordered it, so the digests at NEWLEADER decide.
    context.host.keepFiles(0, "The leader's next transaction doesn't fit them.");
    return null;
  }

  /**
   * The digests in older transactions don't count, because the leader that ordered them may be the
   * one that differs.
   */
  private @Nullable String compareDigests() {
    context.commits.run();
    knownMismatches = context.state().digestMismatches();
    DataDigest own = DataDigest.of(context.state());
    if (leaderDigest != null && own.contradicts(leaderDigest)) {
      return mismatch(
          own.zxid(), "its digest is %s, this server's is %s".formatted(leaderDigest, own));
    }
    return divergence();
  }

  // --- broadcast

  /** Checks the transactions that this member has applied. */
  @Nullable String divergence() {
    if (knownMismatches < 0) {
      return null;
    }
    if (context.haveKeysDiverged()) {
      return mismatch(context.history.committedZxid(), "its change doesn't fit this server's keys");
    }
    if (admittance == null || context.state().digestMismatches() == knownMismatches) {
      return null;
    }
    DataDigest own = DataDigest.of(context.state());
    return mismatch(own.zxid(), "this server's digest " + own + " isn't the leader's");
  }

  /** The last transaction after which this member has had the leader's digest, or 0. */
  long verifiedZxid() {
    StateMachine state = context.state();
    boolean isVerified =
        (state.hasDigest() || leaderDigest == null || leaderDigest.tree() == 0)
            && state.digestMismatches() == knownMismatches
            && !context.haveKeysDiverged();
    return isVerified ? state.lastAppliedZxid() : 0;
  }

  /** Whether the leader has {@link QuorumFeatures#IDENTITY}. */
  boolean isLeaderChecking() {
    return admittance != null;
  }

  /** Whether the leader's commits are known to continue this member's history. */
  boolean isConfirmed() {
    return admittance != null || !isPreviewDue;
  }

  private String mismatch(long zxid, String detail) {
    context.mismatch(new Mismatch(leader, epoch, zxid));
    return refuse(Conflict.ofDigests(leader, zxid, detail));
  }

  private String refuse(Conflict conflict) {
    context.conflicts.report(conflict);
    election.refuse(leader);
    return "this server doesn't follow server " + leader;
  }

  /** A follower that hosts observers may be behind, which says nothing about the leader. */
  private String ignore(String why) {
    if (!isHosted) {
      election.refuse(leader);
    }
    return why;
  }
}
