package conclave.replica.members;

import conclave.consensus.members.FoundingRule;
import conclave.protocol.HistoryEnd;
import conclave.protocol.Invitation;
import conclave.protocol.MemberRecord;
import conclave.protocol.MemberReport.Condition;
import conclave.replica.ReplicaState;
import conclave.replica.members.PeerReports.Peer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which candidates this member may vote, however it was started. It may always follow a
 * leader that a quorum of others has elected. See docs/internals/decisions/lost-data.md.
 */
public record VotingRules(
    ReplicaState replica,
    OwnRecord record,
    OwnCondition condition,
    PeerReports peers,
    Listening listening) {

  private static final HistoryEnd ANY_DATA = new HistoryEnd(0, 1);
  private static final HistoryEnd NO_CANDIDATE = new HistoryEnd(Long.MAX_VALUE, Long.MAX_VALUE);

  /**
   * @param least the history that a candidate must have at least
   * @param reason what an operator should know while there is no leader
   */
  public record Decision(HistoryEnd least, @Nullable Wait reason) {}

  /**
   * @param hasJustHadLeader whether this election replaces a leader that served a moment ago
   */
  public Decision decide(boolean hasJustHadLeader) {
    Decision decision = byOwnState(hasJustHadLeader);
    if (replica.history.lastZxid() == 0 && condition.invitation().epoch() == 0) {
      for (Map.Entry<Long, Peer> peer : peers.running().entrySet()) {
        if (isJustRecovered(peer.getValue().record())) {
          return new Decision(decision.least, Wait.forOwnJoin(peer.getKey()));
        }
      }
    }
    return decision;
  }

  private static boolean isJustRecovered(MemberRecord known) {
    return !known.predecessors().isEmpty() && known.members().isEmpty();
  }

  private Decision byOwnState(boolean hasJustHadLeader) {
    MemberRecord known = record.get();
    if (known.supersededBy() != 0 && !hasJustHadLeader) {
      return new Decision(NO_CANDIDATE, Wait.superseded(known.ensembleId(), known.supersededBy()));
    }
    if (listening.awaitsAnswers()) {
      return new Decision(NO_CANDIDATE, null);
    }
    Invitation invitation = condition.invitation();
    if (invitation.epoch() > 0) {
      return new Decision(
          new HistoryEnd(invitation.epoch(), 0),
          Wait.forRecovered(invitation.ensembleId(), absent(voters())));
    }
    return switch (condition.get()) {
      case INTACT -> new Decision(HistoryEnd.EMPTY, whileIntact(known));
      case NEW, INVITED -> whileEmpty();
      case EMPTIED, INCOMPLETE -> afterLoss();
    };
  }

  private @Nullable Wait whileIntact(MemberRecord known) {
    if (!isJustRecovered(known)) {
      return null;
    }
    Set<Long> awaited = new TreeSet<>(voters());
    awaited.remove(replica.ensemble().sid());
    peers
        .running()
        .forEach((sid, peer) -> {
          if (peer.said().ensembleId() == known.ensembleId()) {
            awaited.remove(sid);
          }
        });
    return awaited.isEmpty() ? null : Wait.forJoiners(List.copyOf(awaited));
  }

  private Decision whileEmpty() {
    Set<Long> listed = replica.memberships.ids();
    List<Long> absent = absent(listed);
    List<Long> holders = peers.withData();
    // Otherwise the ensemble may have members that this server's first configuration lacks.
    boolean isListComplete = !replica.memberships.mayChange() && listed.size() > 1;
    FoundingRule rule = replica.ensemble().start().founding();
    if (rule.permits(
        !holders.isEmpty(), isListComplete && absent.isEmpty(), listening.hasEnded())) {
      return new Decision(HistoryEnd.EMPTY, null);
    }
    if (holders.isEmpty()) {
      return new Decision(ANY_DATA, rule == FoundingRule.NEVER ? Wait.forExisting(absent) : null);
    }
    SortedMap<Long, Peer> running = peers.running();
    boolean hasCandidate =
        holders.stream().anyMatch(sid -> voters().contains(sid) && isIntact(running.get(sid)));
    return new Decision(ANY_DATA, hasCandidate ? null : Wait.besideData(holders));
  }

  /** A member that has lost data votes only if no wait can bring later data or a leader. */
  private Decision afterLoss() {
    SortedMap<Long, Peer> running = peers.running();
    List<Long> absent = absent(voters());
    if (isQuorum(sid -> isIntact(running.get(sid)))) {
      return new Decision(NO_CANDIDATE, null);
    }

    long latest = replica.ensemble().sid();
    HistoryEnd end =
        HistoryEnd.proven(replica.epochs.current(), replica.history.lastZxid(), !isEmptied());
    for (Map.Entry<Long, Peer> peer : running.entrySet()) {
      long sid = peer.getKey();
      int order = peer.getValue().end().compareTo(end);
      // Members with equal data all name the one with the lowest id.
      if (order > 0 || (order == 0 && sid < latest && replica.memberships.ids().contains(sid))) {
        latest = sid;
        end = peer.getValue().end();
      }
    }
    OptionalLong holder = end.hasData() ? OptionalLong.of(latest) : OptionalLong.empty();
    if (!absent.isEmpty()) {
      return new Decision(NO_CANDIDATE, Wait.forAbsent(mayBeNew(), absent, holder));
    }
    if (!end.hasData()) {
      return withoutAnyData();
    }
    if (latest != replica.ensemble().sid() && !replica.memberships.ids().contains(latest)) {
      return new Decision(NO_CANDIDATE, Wait.besideData(peers.withData()));
    }
    boolean mayElect = isEmptied() && !replica.ensemble().start().awaitsRecovery();
    return new Decision(mayElect ? end : NO_CANDIDATE, Wait.forRecovery(holder));
  }

  /** All voters are empty. A recovery would have nothing to begin with. */
  private Decision withoutAnyData() {
    MemberRecord known = record.get();
    List<Long> absent = absent(known.members().keySet().stream().filter(known::hasJoined).toList());
    if (replica.ensemble().start().founding() == FoundingRule.NEVER) {
      return new Decision(NO_CANDIDATE, Wait.forExisting(absent));
    }
    boolean mayFound =
        isEmptied()
            && listening.hasEnded()
            && FoundingRule.AFTER_ALL_ANSWERS.permits(
                !peers.withData().isEmpty(), absent.isEmpty(), true);
    return new Decision(
        mayFound ? HistoryEnd.EMPTY : NO_CANDIDATE,
        absent.isEmpty()
            ? Wait.forRecovery(OptionalLong.empty())
            : Wait.forAbsent(mayBeNew(), absent, OptionalLong.empty()));
  }

  private boolean mayBeNew() {
    return replica.history.lastZxid() == 0
        && !isEmptied()
        && !record.get().hasJoined(replica.ensemble().sid());
  }

  private boolean isEmptied() {
    return condition.get() == Condition.EMPTIED;
  }

  private static boolean isIntact(@Nullable Peer peer) {
    return peer != null && !peer.condition().needsResynchronisation();
  }

  private boolean isQuorum(LongPredicate voters) {
    return replica.memberships.electorate().quorum().isQuorum(voters);
  }

  private Set<Long> voters() {
    return replica.memberships.electorate().voters();
  }

  private List<Long> absent(Collection<Long> servers) {
    Set<Long> running = peers.running().keySet();
    return servers.stream()
        .filter(sid -> sid != replica.ensemble().sid() && !running.contains(sid))
        .toList();
  }
}
