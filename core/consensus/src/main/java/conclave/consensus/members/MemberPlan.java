package conclave.consensus.members;

import conclave.consensus.Membership;
import conclave.consensus.members.MemberStep.Done;
import conclave.consensus.members.MemberStep.Obstacle;
import conclave.consensus.members.MemberStep.Reconfig;
import conclave.consensus.members.MemberStep.Refuse;
import conclave.consensus.members.MemberStep.Wait;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A wanted change of members. Its next step depends only on the ensemble's present state, so an
 * interrupted change can be repeated.
 *
 * @param joining the server to add, to move, or to give another role; null for none
 * @param leaving the ids of the members to remove
 */
public record MemberPlan(@Nullable EnsembleMember joining, Set<Long> leaving, Mode mode) {
  /** How a server joins. */
  public enum Mode {
    /** It gets its vote when it has caught up. */
    CATCH_UP,
    /** It becomes a member before it starts, as in etcd. */
    AT_ONCE,
    /** It is a member, and gets other addresses. */
    MOVE
  }

  /** A plan in which a joining server first catches up. */
  public MemberPlan(@Nullable EnsembleMember joining, Set<Long> leaving) {
    this(joining, leaving, Mode.CATCH_UP);
  }

  /** Returns the step with which the change would begin, if these servers are up. */
  public MemberStep firstStep(MembershipText config, Set<Long> up) {
    return next(config, up, false);
  }

  /**
   * @param up the servers that have caught up, as far as the caller knows
   * @param isQuorumShort whether the leader has refused a step for lack of a quorum
   */
  MemberStep next(MembershipText config, Set<Long> up, boolean isQuorumShort) {
    if (config.isHierarchical()) {
      return new Refuse(
          Obstacle.INVALID,
          "The ensemble has groups or weights; use reconfig -members in the shell");
    }
    Set<Long> removed = new TreeSet<>(leaving);
    removed.retainAll(config.members().keySet());
    if (joining != null) {
      Refuse conflict = conflict(config, joining);
      if (conflict != null) {
        return conflict;
      }
      if (!isListed(joining, config)) {
        return mode == Mode.CATCH_UP && !joining.observer()
            ? promote(config, up, joining, removed, isQuorumShort)
            : ifSafe(config, up, new Reconfig(joining, Set.of()));
      }
      if (mode == Mode.CATCH_UP && !up.contains(joining.serverId())) {
        return new Wait(
            Obstacle.NOT_CAUGHT_UP,
            "Server %s is a member, but is down or hasn't caught up; check its log"
                .formatted(joining.serverId()));
      }
    }
    return removed.isEmpty() ? new Done() : ifSafe(config, up, new Reconfig(null, removed));
  }

  /** Whether the server is a member with these addresses and this role. */
  static boolean isListed(EnsembleMember server, MembershipText config) {
    EnsembleMember present = config.members().get(server.serverId());
    return present != null && line(present).equalsIgnoreCase(line(server));
  }

  private @Nullable Refuse conflict(MembershipText config, EnsembleMember server) {
    long id = server.serverId();
    EnsembleMember present = config.members().get(id);
    if (mode == Mode.MOVE && (present == null || present.observer() != server.observer())) {
      return new Refuse(
          Obstacle.CONCURRENT_CHANGE, "Server %s was changed meanwhile".formatted(id));
    }
    if (mode != Mode.MOVE && present != null && !hasSameAddresses(present, server)) {
      return new Refuse(
          Obstacle.ID_IN_USE,
          "The id %s belongs to %s; choose another id, or replace that member"
              .formatted(id, line(present)));
    }
    for (EnsembleMember other : config.members().values()) {
      if (other.serverId() != id && !Collections.disjoint(ports(other), ports(server))) {
        return new Refuse(
            Obstacle.ADDRESS_IN_USE,
            "Server %s has the same address; remove it first".formatted(other.serverId()));
      }
    }
    return null;
  }

  /**
   * A new server that the new quorum needs catches up as a follower without a vote, outside the
   * configuration. An observer does so only if its leader can't count it towards that quorum.
   */
  private static MemberStep promote(
      MembershipText config,
      Set<Long> up,
      EnsembleMember voter,
      Set<Long> removed,
      boolean isQuorumShort) {
    long id = voter.serverId();
    Reconfig last = new Reconfig(voter, removed);
    Set<Long> counted = new TreeSet<>(up);
    counted.add(id);
    if (ifSafe(config, counted, last) instanceof Refuse refusal) {
      return refusal;
    }
    counted.remove(id);
    boolean isNeeded = isQuorumShort || ifSafe(config, counted, last) instanceof Refuse;
    boolean isObserver = config.members().containsKey(id);
    if (!isObserver && !isNeeded) {
      return new Reconfig(asObserver(voter), Set.of());
    }
    if (!up.contains(id)) {
      return waitFor(id);
    }
    return isObserver && isQuorumShort ? new Reconfig(null, Set.of(id)) : last;
  }

  private static MemberStep ifSafe(MembershipText config, Set<Long> up, Reconfig change) {
    Set<Long> voters = new TreeSet<>(new Membership(config).voters());
    voters.removeAll(change.leaving());
    EnsembleMember server = change.joining();
    if (server != null && server.observer()) {
      voters.remove(server.serverId());
    } else if (server != null) {
      voters.add(server.serverId());
    }
    if (voters.isEmpty()) {
      return new Refuse(Obstacle.INVALID, "No voter would remain");
    }
    List<Long> down = voters.stream().filter(id -> !up.contains(id)).toList();
    return 2 * down.size() < voters.size()
        ? change
        : new Refuse(
            Obstacle.NO_QUORUM,
            "The change would lose the quorum: it leaves %s voters, of which %s are down, have a hung disk, or can't be reached from here. Start or remove those first"
                .formatted(voters.size(), down));
  }

  static Wait waitFor(long id) {
    return new Wait(
        Obstacle.NOT_CAUGHT_UP,
        "Server %s hasn't caught up; it must run with the present members and itself in its zoo.cfg, and its disk must not hang"
            .formatted(id));
  }

  private static List<HostPort> ports(EnsembleMember member) {
    return member.addresses().stream()
        .flatMap(at ->
            Stream.of(at.quorumPort(), at.electionPort())
                .map(port -> new HostPort(at.host(), port).canonical()))
        .toList();
  }

  /** Whether two lines differ at most in their role. */
  public static boolean hasSameAddresses(EnsembleMember one, EnsembleMember other) {
    return line(asObserver(one)).equalsIgnoreCase(line(asObserver(other)));
  }

  static EnsembleMember asObserver(EnsembleMember member) {
    return new EnsembleMember(member.serverId(), member.addresses(), true, member.client());
  }

  /** Returns a member's line as {@code zoo.cfg} has it. */
  public static String line(EnsembleMember member) {
    String text = new MembershipText(0, new TreeMap<>(Map.of(member.serverId(), member))).text();
    return text.substring(0, text.indexOf('\n'));
  }
}
