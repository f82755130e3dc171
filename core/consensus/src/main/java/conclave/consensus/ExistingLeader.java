package conclave.consensus;

import conclave.consensus.Ballots.Ballot;
import conclave.protocol.HistoryEnd;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds a leader that the others have elected, from the answers of servers that aren't looking. */
final class ExistingLeader {
  /** How long a server with an oracle waits for a leader that has reported itself. */
  private static final int SOLE_LEADER_MS = 1000;

  /** How long a leader must report itself if this server has left it, or must join with others. */
  private static final int FORMER_LEADER_MS = 1000;

  /** How long a voter counts as leaderless after it has said so. It repeats that each second. */
  private static final int LEADERLESS_MS = 2000;

  private final long self;
  private final ReportedConfigurations configurations;
  private final Eligibility eligibility;
  private final Oracle oracle;
  private final VoterTracker voters;
  private final VoteSender sender;

  ExistingLeader(
      long self,
      ReportedConfigurations configurations,
      Eligibility eligibility,
      Oracle oracle,
      VoterTracker voters,
      VoteSender sender) {
    this.self = self;
    this.configurations = configurations;
    this.eligibility = eligibility;
    this.oracle = oracle;
    this.voters = voters;
    this.sender = sender;
  }

  /** Returns whether this server accepts the leader that a voter has just reported. */
  boolean count(long from, Ballot result, long round, long nowMs) {
    return isElected(this::resultOf, result, round) || countLeadersWord(from, result, nowMs);
  }

  /** A voter's result, of any round, unless the voter may be about to leave that leader. */
  private @Nullable Ballot resultOf(long voter) {
    VoterState state = voters.stateOf(voter);
    return state == null || state.isLeaderless() || state.said().state() == ServerState.OBSERVING
        ? null
        : Ballot.of(state.said());
  }

  /**
   * Whether that candidate would step down for this server's later history, although this server
   * has just failed to lead. A quorum has elected the candidate, so it can do without this server.
   */
  boolean wouldDeposeInVain(long leader) {
    VoterState state = voters.stateOf(leader);
    Notification.Sender its = state == null ? null : state.said().sender();
    return eligibility.hasFailedToLead()
        && state != null
        && its != null
        && eligibility
            .ownVote()
            .end()
            .isLaterThan(new HistoryEnd(state.said().peerEpoch(), its.lastZxid()));
  }

  /** Whether a server has just reported that it leads, so that this one must not lead alone. */
  boolean mayExist(long nowMs) {
    return voters.isAnyLeadingOnlyAfter(nowMs - SOLE_LEADER_MS);
  }

  /**
   * Whether a quorum has elected a leader that confirms it. Without the confirmation, servers could
   * send each other to a lost leader for ever. This server accepts its own election only in a round
   * in which it took part, and with complete data: the votes may be from before its data was lost.
   */
  boolean isElected(LongFunction<@Nullable Ballot> ballots, Ballot ballot, long round) {
    long leader = ballot.vote().leader();
    if (!configurations.electorate().isEnoughToJoin(id -> ballot.agreesWith(ballots.apply(id)))) {
      return false;
    }
    if (leader == self) {
      return ballot.round() == round && eligibility.mayVoteFor(eligibility.ownVote());
    }
    Ballot ofLeader = ballots.apply(leader);
    return ofLeader != null && ofLeader.state() == ServerState.LEADING;
  }

  /**
   * Returns whether to follow a leader that no quorum confirms: it leads alone by an oracle, or it
   * has a quorum with this server, which may not reach its other followers. The leader has to
   * report itself twice, because it may have just lost its followers, and be stepping down.
   */
  private boolean countLeadersWord(long from, Ballot ballot, long nowMs) {
    boolean hasOracle = oracle.isFor(configurations.electorate());
    // Only a leader with heartbeats can be left soon, if it turns out to have no quorum.
    boolean mayTrust = !voters.lacksHeartbeats(from) && eligibility.mayVoteForAny(hasData(from));
    if (ballot.state() != ServerState.LEADING
        || ballot.vote().leader() != from
        || !hasOracle && !mayTrust) {
      return false;
    }
    // A follower that misses the leader counts, because that leader may only lack a quorum.
    Predicate<VoterState> follows = voter -> ballot.agreesWith(Ballot.of(voter.said()));
    boolean needsOthers = !hasOracle && !voters.isQuorumWith(follows);
    if (needsOthers && !mustJoinTogether(follows, nowMs)) {
      return false;
    }
    long reportedForMs = nowMs - voters.leadsSinceMs(from, nowMs);
    if (reportedForMs == 0) {
      sender.resendSoon(nowMs);
    }
    boolean isDoubtful = needsOthers || voters.isSilent(from) && !hasOracle;
    return reportedForMs >= (isDoubtful ? FORMER_LEADER_MS : VoteSender.SAME_ANSWER_MS);
  }

  private boolean hasData(long voter) {
    VoterState state = voters.stateOf(voter);
    Notification.Sender its = state == null ? null : state.said().sender();
    return its != null && its.lastZxid() > 0;
  }

  /** Whether the voters without a leader are too few to elect one, and enough for this one. */
  private boolean mustJoinTogether(Predicate<VoterState> follows, long nowMs) {
    long sinceMs = nowMs - LEADERLESS_MS;
    Predicate<VoterState> isFree =
        voter ->
            voter.heardMs() > sinceMs
                && voter.isLeaderless()
                && voter.isComplete()
                && voter.said().zxid() != Vote.NO_DATABASE;
    // A voter that only asks may receive no answers. Then it stays with its leader.
    return configurations.electorate().isVoter(self)
        && !voters.isQuorumWith(isFree.and(voter -> voter.answeredMs() > sinceMs))
        && voters.isQuorumWith(follows.or(isFree.and(v -> !voters.lacksHeartbeats(v.voter()))));
  }
}
