package conclave.consensus;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Which voters are connected, which have elected the leader, and which are worth waiting for. */
public final class VoterTracker {
  /**
   * The final wait if the quorum needs a dropout. Voters give a failed candidate another chance
   * within this time.
   */
  private static final int DROPOUT_WAIT_MS = 1500;

  private final long self;
  private final int finalizeWaitMs;
  private final ReportedConfigurations configurations;
  private final Eligibility eligibility;

  /** Whether the connection to a server is up. Servers that were never connected are missing. */
  private final Map<Long, Boolean> links = new HashMap<>();

  /** The voters that proposed the elected leader. */
  private List<Long> electors = List.of();

  /**
   * The voters that have elected a candidate and then disconnected, since there last was a leader.
   * A server with a full disk does that after each restart.
   */
  private final Set<Long> dropouts = new HashSet<>();

  VoterTracker(
      long self,
      int finalizeWaitMs,
      ReportedConfigurations configurations,
      Eligibility eligibility) {
    this.self = self;
    this.finalizeWaitMs = finalizeWaitMs;
    this.configurations = configurations;
    this.eligibility = eligibility;
  }

  void linkUp(long server) {
    links.put(server, true);
  }

  void linkDown(long server) {
    boolean wasUp = Boolean.TRUE.equals(links.put(server, false));
    if (eligibility.hasElectedInVain() && hasElected(server)) {
      boolean isRepeated = !dropouts.add(server) && wasUp;
      if (isRepeated && !isQuorumWithoutDropouts(this::hasElected)) {
        // Such elections can follow each other too quickly for the timer of the next chance.
        eligibility.retryFailed();
      }
    }
  }

  void electedBy(LongPredicate agrees) {
    electors = configurations.electorate().voters().stream().filter(agrees::test).toList();
  }

  void leaderEstablished() {
    dropouts.clear();
  }

  /** Whether that server has proposed the elected leader. */
  public boolean hasElected(long server) {
    return electors.contains(server);
  }

  /** Whether the connection to that server has ended or was refused. */
  public boolean isDisconnected(long server) {
    return Boolean.FALSE.equals(links.get(server));
  }

  /** The other voters without an election connection, in ascending order. */
  public List<Long> unconnected() {
    return others().filter(voter -> !Boolean.TRUE.equals(links.get(voter))).toList();
  }

  boolean areAllDisconnected() {
    return others().allMatch(this::isDisconnected);
  }

  /**
   * Whether a better vote may still arrive, also from a server that was never connected. A lost
   * voter is awaited only if it is the candidate, or after an election in vain: a server that only
   * some voters hear could spoil each hasty result.
   */
  boolean isVoteMissing(long candidate, LongPredicate agrees) {
    LongPredicate isAwaited = voter -> voter == candidate || eligibility.hasElectedInVain();
    return others().anyMatch(voter -> isLost(voter) ? isAwaited.test(voter) : !agrees.test(voter));
  }

  /** How long to wait for missing votes: longer if they could replace a dropout in the quorum. */
  int finalWaitMs(LongPredicate agrees) {
    boolean needsAvoidableDropout =
        !isQuorumWithoutDropouts(agrees) && isQuorumWithoutDropouts(voter -> !isLost(voter));
    return Math.max(finalizeWaitMs, needsAvoidableDropout ? DROPOUT_WAIT_MS : 0);
  }

  private boolean isQuorumWithoutDropouts(LongPredicate counts) {
    Quorum quorum = configurations.electorate().quorum();
    return quorum.isQuorum(voter -> !dropouts.contains(voter) && counts.test(voter));
  }

  private boolean isLost(long voter) {
    return isDisconnected(voter) || eligibility.isSilent(voter);
  }

  private Stream<Long> others() {
    return configurations.electorate().voters().stream().filter(voter -> voter != self);
  }
}
