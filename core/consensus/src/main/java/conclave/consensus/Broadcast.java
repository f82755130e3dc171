package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import org.jspecify.annotations.Nullable;

/** Sends proposals to followers, counts their ACKs, and commits what a quorum has on disk. */
final class Broadcast {
  private final Learners learners;
  private final FollowerQuorum quorum;
  private final History history;
  private final LeaderPort port;
  private final Memberships memberships;
  private final SyncReplies syncs;
  private boolean mayCommit;

  Broadcast(
      Learners learners,
      FollowerQuorum quorum,
      History history,
      SyncReplies syncs,
      LeaderPort port) {
    this.syncs = syncs;
    this.learners = learners;
    this.quorum = quorum;
    this.history = history;
    this.port = port;
    this.memberships = learners.memberships;
  }

  void propose(Proposal proposal) {
    history.append(proposal);
    QuorumPacket packet = Learners.packetOf(QuorumPacketType.PROPOSAL, proposal);
    for (LearnerLink follower : learners.all()) {
      if (follower.getsProposals() && !isNewVoter(follower)) {
        follower.outbox.add(packet);
        follower.sentZxid = proposal.zxid();
      }
    }
  }

  /**
   * Whether a follower gets its vote only by the pending configuration. It can't lead yet. If it
   * alone had a transaction, no server could lead. So it is sent a proposal when the leader has it
   * on disk, or when it is committed.
   */
  private boolean isNewVoter(LearnerLink follower) {
    return memberships.isPending()
        && follower.voter
        && !memberships.current().isVoter(follower.sid);
  }

  /** Sends uncommitted proposals to a follower that has everything up to {@code afterZxid}. */
  void sendUncommitted(LearnerLink follower, long afterZxid) {
    follower.sentZxid = afterZxid;
    sendMissing(follower, isNewVoter(follower) ? history.durableZxid() : history.lastZxid());
  }

  /** Sends new voters the proposals that were held back. */
  void sendMissing(long upToZxid) {
    for (LearnerLink follower : learners.all()) {
      if (follower.getsProposals()) {
        sendMissing(follower, upToZxid);
      }
    }
  }

  private void sendMissing(LearnerLink follower, long upToZxid) {
    for (Proposal proposal : history.tail()) {
      if (proposal.zxid() > follower.sentZxid && proposal.zxid() <= upToZxid) {
        follower.outbox.add(Learners.packetOf(QuorumPacketType.PROPOSAL, proposal));
        follower.sentZxid = proposal.zxid();
      }
    }
  }

  /** Lets the next {@link #commit} count again. */
  void acknowledged() {
    mayCommit = true;
  }

  void durable(long zxid) {
    history.durable(zxid);
    mayCommit = true;
    if (memberships.isPending()) {
      sendMissing(zxid);
    }
  }

  /**
   * Commits, in order, what a quorum has on disk. The leader's own disk counts like any other.
   *
   * @return the last committed transaction if it changes the configuration. Others may follow it
   */
  @Nullable Proposal commit() {
    if (!mayCommit) {
      return null;
    }
    mayCommit = false;
    long before = history.committedZxid();
    long upToZxid = commitPoint();
    check(upToZxid <= history.lastZxid(), "only ACKs of proposals count", upToZxid, history);
    for (Proposal next = history.nextToCommit();
        next != null && next.zxid() <= upToZxid;
        next = history.nextToCommit()) {
      if (syncs.precedeNextCommit()) {
        sendCommitIfAfter(before);
        before = history.committedZxid();
        // A quorum has acknowledged a proposal that is later than these syncs.
        syncs.send(Long.MAX_VALUE);
      }
      boolean isPending = memberships.isPending();
      if (isPending) {
        sendMissing(next.zxid());
      }
      history.commit();
      port.committed(next);
      if (isPending && next.zxid() == memberships.newest().version()) {
        mayCommit = true;
        return next;
      }
      learners.sendCommitted(next);
    }
    sendCommitIfAfter(before);
    return null;
  }

  /** One COMMIT for all transactions of a batch. */
  private void sendCommitIfAfter(long zxid) {
    if (history.committedZxid() == zxid) {
      return;
    }
    QuorumPacket commit = new QuorumPacket(QuorumPacketType.COMMIT, history.committedZxid());
    for (LearnerLink follower : learners.all()) {
      if (follower.getsProposals()
          && follower.isCumulative()
          && !follower.knowsCommitted(commit.zxid())) {
        follower.outbox.add(commit);
      }
    }
  }

  private long commitPoint() {
    long durable = history.durableZxid();
    if (quorum.isSoleVoter()) {
      return durable;
    }
    long best = isCommitted(durable) ? durable : history.committedZxid();
    for (LearnerLink voter : learners.voters()) {
      if (voter.isSynced() && voter.ackedZxid > best && isCommitted(voter.ackedZxid)) {
        best = voter.ackedZxid;
      }
    }
    return best;
  }

  private boolean isCommitted(long zxid) {
    return quorum.isQuorum(
        history.durableZxid() >= zxid, voter -> voter.isSynced() && voter.ackedZxid >= zxid);
  }

  /**
   * Sends the leader's ACK to a follower that waits for a transaction, if both are a quorum. So the
   * follower doesn't have to wait for COMMIT. A pending configuration needs more than these two.
   * The follower may host ZooKeeper's observers, so no such commit must overtake their syncs.
   */
  void sendOwnAck() {
    long durable = history.durableZxid();
    if (durable <= history.committedZxid() || memberships.isPending() || syncs.areOrdered()) {
      return;
    }
    for (LearnerLink follower : learners.voters()) {
      if (follower.has(QuorumFeatures.LEADER_ACKS)
          && follower.stage() == Stage.READY
          && follower.requestedZxid > history.committedZxid()
          && follower.leaderAckedZxid < durable
          && quorum.isQuorum(voter -> voter == follower)) {
        follower.leaderAckedZxid = durable;
        learners.send(follower, QuorumPacketType.ACK, durable, null);
      }
    }
  }
}
