package conclave.consensus;

import static conclave.consensus.VoteSender.NEVER;

import conclave.protocol.HistoryEnd;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which servers this server may elect, why it passes over the others, and until when. The roles
 * report what they learn about a candidate, and {@link Election} asks before it counts or casts a
 * vote. See "Why a server isn't elected" in docs/internals/protocol.md.
 */
public final class Eligibility {
  /** How long a server that stands back waits for another candidate. */
  private static final int STAND_BACK_MS = 500;

  private final long self;
  private final ReportedConfigurations configurations;
  private final Oracle oracle;

  /** This server's history. Proposes this server if it is a candidate, and else no server. */
  private Vote own = Vote.EMPTY;

  /** Candidates with an earlier history get no vote, until {@link #requireAtLeast} changes it. */
  private HistoryEnd least = HistoryEnd.EMPTY;

  /** Votes for these candidates are ignored, until they reconnect or {@link #forgetRefusals}. */
  private final Set<Long> refused = new HashSet<>();

  /** The candidates that have failed to lead. Their refusal also ends when there is a leader. */
  private final Set<Long> failed = new HashSet<>();

  /** The voters that propose a refused candidate, so they won't lead. Ends with the round. */
  private final Set<Long> withdrawn = new HashSet<>();

  /** The leader or candidate that this server has left, until it votes or there is a leader. */
  private long silent = Vote.NONE;

  /** The last two results of elections, until there is a leader. */
  private final List<Long> fruitless = new ArrayList<>();

  /** Makes this server stand back in every election. */
  private boolean isLastResort;

  /** Makes this server stand back until there is a leader. */
  private boolean hasFailedToLead;

  /** Whether this server doesn't propose itself yet, so that another candidate can win. */
  private boolean isStandingBack;

  private long standsBackUntilMs = NEVER;

  Eligibility(long self, ReportedConfigurations configurations, Oracle oracle) {
    this.self = self;
    this.configurations = configurations;
    this.oracle = oracle;
  }

  // --- reasons begin

  /** Refuses a candidate whose handshake has shown that this server can't follow it. */
  public void refuse(long candidate) {
    refused.add(candidate);
  }

  /** Refuses a candidate that was elected and has shown no progress. */
  public void markFailed(long candidate) {
    refuse(candidate);
    failed.add(candidate);
    markSilent(candidate);
  }

  /** This server leaves that leader, and doesn't wait for its vote. */
  public void markSilent(long leader) {
    silent = leader;
  }

  /** From now on, this server proposes itself only if no other one has its history. */
  public void beLastResort() {
    isLastResort = true;
  }

  /** This server was elected and couldn't lead, so it is a last resort until there is a leader. */
  public void markOwnFailure() {
    hasFailedToLead = true;
  }

  void requireAtLeast(HistoryEnd history) {
    least = history;
  }

  /** Withdraws a voter if it proposes a refused candidate. Returns whether that is news. */
  boolean withdraw(long voter, long proposed) {
    return refused.contains(proposed) && withdrawn.add(voter);
  }

  void electionBegins(long lastLoggedZxid, long currentEpoch) {
    roundBegins();
    isStandingBack =
        (isLastResort || hasFailedToLead)
            && !configurations.electorate().quorum().isQuorum(voter -> voter == self);
    standsBackUntilMs = NEVER;
    own = new Vote(self, lastLoggedZxid, currentEpoch);
    reviewOwnVote();
  }

  /** An observer's vote is worse than all others, so it takes the first one that it hears. */
  void reviewOwnVote() {
    Membership members = configurations.electorate();
    boolean mayLead = members.mayLead(self) && configurations.canAllFollow(self) && !isStandingBack;
    own =
        members.isObserver(self)
            ? Vote.EMPTY
            : new Vote(mayLead ? self : Vote.NONE, own.zxid(), own.peerEpoch());
  }

  void elected(long leader) {
    if (fruitless.size() == 2) {
      fruitless.remove(0);
    }
    fruitless.add(leader);
    standsBackUntilMs = NEVER;
  }

  // --- reasons end

  void roundBegins() {
    withdrawn.clear();
  }

  void leaderEstablished() {
    refused.removeAll(failed);
    failed.clear();
    hasFailedToLead = false;
    fruitless.clear();
    silent = Vote.NONE;
  }

  void connected(long server) {
    if (refused.remove(server)) {
      // The voters that propose this candidate, itself among them, are eligible again.
      withdrawn.clear();
    }
  }

  /** Gives the failed candidates another chance, because no quorum lasts without them. */
  void retryFailed() {
    if (refused.removeAll(failed)) {
      withdrawn.clear();
    }
  }

  /** Voters that haven't met a refused candidate keep voting for it, and may be needed. */
  public void forgetRefusals() {
    refused.clear();
    withdrawn.clear();
  }

  /** A voter has sent a vote or a question. */
  void heardLooking(long voter, Notification notification, long nowMs) {
    silent = voter == silent && !notification.isQuestion() ? Vote.NONE : silent;
    limitStandingBack(nowMs);
  }

  /** Starts the time for standing back, because an election has become possible. */
  void limitStandingBack(long nowMs) {
    standsBackUntilMs = isStandingBack ? Math.min(standsBackUntilMs, nowMs + STAND_BACK_MS) : NEVER;
  }

  long standsBackUntilMs() {
    return standsBackUntilMs;
  }

  void stopStandingBack() {
    isStandingBack = false;
    standsBackUntilMs = NEVER;
  }

  // --- other candidates

  /** Whether the server that a notification proposes or follows is refused or withdrawn. */
  boolean refuses(Notification notification, long round) {
    return refused.contains(notification.leader())
        || notification.state() == ServerState.LOOKING
            && notification.electionEpoch() == round
            && withdrawn.contains(notification.leader());
  }

  /** Whether the first candidate may lead in all configurations, and has the better vote. */
  boolean beats(Vote one, Vote other) {
    return configurations.electorate().quorum().weight(one.leader()) != 0
        && configurations.canAllFollow(one.leader())
        && one.beats(other);
  }

  /** The best of this server's own vote and these proposals. */
  Vote best(Collection<Vote> proposals) {
    Vote best = own;
    for (Vote heard : proposals) {
      best = !withdrawn.contains(heard.leader()) && beats(heard, best) ? heard : best;
    }
    return best;
  }

  /** Whether this server's vote counts for that candidate. If not, this server abstains. */
  boolean mayVoteFor(Vote candidate) {
    return own.hasData()
        && (configurations.electorate().isObserver(self) || !least.isLaterThan(candidate.end()));
  }

  boolean mayVoteForAnyHistory() {
    return own.hasData() && least.equals(HistoryEnd.EMPTY);
  }

  boolean isSilent(long server) {
    return server == silent;
  }

  /** Whether an election has ended since there last was a leader. */
  boolean hasElectedInVain() {
    return !fruitless.isEmpty();
  }

  /** Whether the last two elections have chosen that server, and neither has begun a term. */
  public boolean isElectedAgain(long candidate) {
    return fruitless.equals(List.of(candidate, candidate)) && !refused.contains(candidate);
  }

  public boolean hasRefused() {
    return !refused.isEmpty();
  }

  /** The candidates that are ignored because of {@link #markFailed}. */
  public List<Long> refusedForNow() {
    return refused.stream().filter(failed::contains).toList();
  }

  /** Whether all refused candidates have only failed to lead, which may have been temporary. */
  public boolean hasRefusedOnlyForNow() {
    return failed.containsAll(refused);
  }

  // --- this server

  Vote ownVote() {
    return own;
  }

  /** Whether this server stands back, and has found no candidate with its history. */
  boolean awaitsCandidate(Vote proposal) {
    return isStandingBack && proposal.leader() == Vote.NONE;
  }

  /** Whether an oracle permits this voter to lead without the other one. */
  public boolean mayLeadAlone() {
    Membership members = configurations.electorate();
    return members.isVoter(self) && oracle.permitsSoleVoter(members);
  }

  /** Whether this server may lead alone, and no other reason passes it over. */
  boolean mayElectItselfAlone() {
    return mayLeadAlone() && mayVoteFor(own) && !isStandingBack;
  }
}
