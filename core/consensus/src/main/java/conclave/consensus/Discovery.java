package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.consensus.Leading.Phase;
import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.AckEpoch;
import conclave.protocol.HistoryEnd;
import conclave.protocol.LearnerInfo;
import conclave.protocol.QuorumPacket;
import conclave.protocol.Zxid;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The first phase of a leader: agrees on a new epoch with a quorum of voters, which must then be
 * synchronised within initLimit.
 */
final class Discovery {
  /**
   * The largest distance to a later epoch that a voter has promised and that makes this leader step
   * down, because that voter could never follow it. A distance of many elections is possible while
   * disks are full. A larger one comes from a damaged file and isn't worth an election.
   */
  private static final long NEAR_EPOCHS = 1 << 20;

  private final Leading leading;
  private final Learners learners;
  private final FollowerQuorum quorum;
  private final Epochs epochs;
  private final LeaderPort port;
  private final long self;
  private final long ownCurrentEpoch;
  private final long ownLastZxid;
  private final Set<Long> promised = new HashSet<>();
  private long latestAccepted;
  private long epoch = -1;
  private long startedMs;
  private long deadlineMs;

  Discovery(
      Leading leading,
      Learners learners,
      FollowerQuorum quorum,
      Epochs epochs,
      History history,
      LeaderPort port) {
    this.leading = leading;
    this.learners = learners;
    this.quorum = quorum;
    this.epochs = epochs;
    this.port = port;
    this.self = learners.settings.self();
    this.ownCurrentEpoch = epochs.current();
    this.ownLastZxid = history.lastZxid();
    this.latestAccepted = epochs.accepted();
  }

  long epoch() {
    return epoch;
  }

  /** A leader counts itself in each quorum, so its own promise binds it like a follower's. */
  void checkPromise() {
    check(epochs.accepted() == epoch, "a leader has promised no later epoch", epoch, epochs);
  }

  void start(long nowMs) {
    startedMs = nowMs;
    enter(Phase.DISCOVERY, nowMs);
    proposeEpoch(nowMs);
  }

  private void enter(Phase next, long nowMs) {
    leading.phase(next);
    extendInitLimit(nowMs);
  }

  void extendInitLimit(long nowMs) {
    deadlineMs = nowMs + learners.settings.initLimitMs();
  }

  /** Handles FOLLOWERINFO and OBSERVERINFO, also during the broadcast. */
  void introduce(LearnerLink learner, QuorumPacket packet, long nowMs) {
    LearnerInfo info = LearnerInfo.read(packet.requiredData());
    if (!learners.admit(learner, packet, info)) {
      return;
    }
    if (isActive()
        && info.configVersion() > learners.memberships.current().version()
        && learners.memberships.mayChange()
        && learners.electorate().isVoter(info.serverId())) {
      // This server learns that configuration in the next election. No quorum would follow it here.
      leading.stepDown("server " + info.serverId() + " has a later configuration");
    } else if (learners.introduce(learner, packet, info) && leading.phase() != Phase.OVER) {
      new Promotion(learners).promoteIntroduced(learner);
      if (learner.voter) {
        latestAccepted = Math.max(latestAccepted, learner.acceptedEpoch);
      }
      if (leading.phase() == Phase.DISCOVERY) {
        proposeEpoch(nowMs);
      } else {
        sendLeaderInfo(learner, nowMs);
      }
    }
  }

  /** Proposes a later epoch than any that a quorum has accepted, once there is a quorum. */
  void proposeEpoch(long nowMs) {
    boolean isQuorum = quorum.isQuorum(voter -> true);
    if (!isQuorum && !quorum.isSoleVoter()) {
      return;
    }
    epoch = latestAccepted + 1;
    epoch += isQuorum || isOwn(epoch) ? 0 : 1;
    epochs.accept(epoch);
    learners.memberships.begin(epoch);
    enter(Phase.EPOCH_PROPOSED, nowMs);
    port.epochBegins(epoch);
    for (LearnerLink learner : learners.all()) {
      if (learner.stage() == Stage.INTRODUCED && leading.phase() == Phase.EPOCH_PROPOSED) {
        sendLeaderInfo(learner, nowMs);
      }
    }
    beginSynchronisation(nowMs);
  }

  /**
   * Whether this server may begin the epoch alone. It can't know what the other voter has promised,
   * so one server has the even epochs and the other one the odd ones. No zxid has two meanings
   * then, even if the oracle is wrong.
   */
  private boolean isOwn(long newEpoch) {
    return newEpoch % 2 == learners.electorate().voters().headSet(self).size();
  }

  private void sendLeaderInfo(LearnerLink learner, long nowMs) {
    long ahead = learner.acceptedEpoch - epoch;
    if (learner.voter && ahead > 0 && ahead <= NEAR_EPOCHS) {
      // The next epoch is later then, whichever voters form the next quorum.
      epochs.accept(learner.acceptedEpoch);
      leading.stepDown(
          learner + " has accepted epoch " + learner.acceptedEpoch + ", this is " + epoch);
    } else {
      learners.sendLeaderInfo(learner, epoch, nowMs);
    }
  }

  /** Handles ACKEPOCH, also during the broadcast. */
  void epochAcked(LearnerLink learner, QuorumPacket packet, long nowMs) {
    int currentEpoch = AckEpoch.read(packet.requiredData()).currentEpoch();
    learner.lastZxid = packet.zxid();
    learner.stage(Stage.EPOCH_ACKED);
    if (leading.phase() != Phase.EPOCH_PROPOSED) {
      leading.synchronise(nowMs);
    } else if (learner.voter) {
      countPromise(learner, currentEpoch, nowMs);
    }
  }

  private void countPromise(LearnerLink voter, int currentEpoch, long nowMs) {
    boolean isAhead =
        new HistoryEnd(currentEpoch, voter.lastZxid)
            .isLaterThan(new HistoryEnd(ownCurrentEpoch, ownLastZxid));
    if (currentEpoch == AckEpoch.ALREADY_ACCEPTED) {
      if (!promised.contains(voter.sid)) {
        // Its first promise may have been lost. A new election is faster than waiting for others.
        deadlineMs = Math.min(deadlineMs, nowMs + learners.settings.tickTimeMs());
      }
    } else if (isAhead && learners.electorate().quorum().weight(voter.sid) != 0) {
      // A voter without weight can't lead with its transactions, so it is truncated.
      leading.stepDown(
          "%s is ahead: currentEpoch=%s lastZxid=%s here currentEpoch=%s lastZxid=%s"
              .formatted(
                  voter,
                  currentEpoch,
                  Zxid.hex(voter.lastZxid),
                  ownCurrentEpoch,
                  Zxid.hex(ownLastZxid)));
    } else {
      promised.add(voter.sid);
      beginSynchronisation(nowMs);
    }
  }

  /** Begins the epoch once a quorum has promised to follow no earlier one. */
  void beginSynchronisation(long nowMs) {
    boolean isPromised = quorum.isQuorumOf(voter -> voter == self || promised.contains(voter));
    if (leading.phase() != Phase.EPOCH_PROPOSED || !isPromised && !quorum.isSoleVoter()) {
      return;
    }
    if (!isPromised && !isOwn(epoch)) {
      leading.stepDown("the other voter is lost, and may not have accepted epoch " + epoch);
      return;
    }
    checkPromise();
    epochs.enter(epoch);
    enter(Phase.SYNCHRONISATION, nowMs);
    leading.synchronise(nowMs);
    leading.leadIfSynced(nowMs);
  }

  // --- loss of the quorum before the broadcast

  private boolean isActive() {
    return leading.phase() != Phase.NEW && leading.phase().ordinal() < Phase.BROADCAST.ordinal();
  }

  void stepDownAfterInitLimit(long nowMs) {
    if (isActive() && nowMs >= deadlineMs) {
      leading.stepDown("no quorum of voters within initLimit, phase=" + leading.phase());
    }
  }

  /**
   * A voter that has elected this server looks for a leader again. Steps down after {@link
   * LeaderSettings.Options#maxTimeToWaitForEpochMs}, because a quorum may wait for another leader.
   */
  void electorIsLooking(long nowMs) {
    int limitMs = learners.settings.options().maxTimeToWaitForEpochMs();
    if (leading.phase() == Phase.DISCOVERY && limitMs >= 0 && nowMs - startedMs > limitMs) {
      leading.stepDown(
          "a voter looks for another leader, and no quorum has come within " + limitMs + " ms");
    }
  }

  /** A voter that has elected this server votes in a new round, so it has left this leader. */
  void electorVotesAgain(long sid) {
    LearnerLink voter = learners.voter(sid);
    if (isActive() && voter != null) {
      learners.close(voter, "server " + sid + " looks for a leader again");
    }
  }

  /**
   * Steps down if the voters that follow and those that may still connect are no quorum.
   * ZooKeeper's leaders wait for initLimit.
   *
   * @param mayConnect whether a voter that is not connected is still expected
   */
  void stepDownWithoutQuorumInSight(LongPredicate mayConnect) {
    if (isActive()
        && !quorum.isQuorumOf(
            sid -> sid == self || learners.voter(sid) != null || mayConnect.test(sid))
        && !quorum.isSoleVoter()) {
      leading.stepDown("too few of the voters that have elected this server can still follow it");
    }
  }
}
