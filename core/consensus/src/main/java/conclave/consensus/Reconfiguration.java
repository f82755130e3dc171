package conclave.consensus;

import conclave.protocol.EnsembleMember;
import conclave.protocol.ErrorCode;
import conclave.protocol.HostPort;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MembershipText;
import conclave.protocol.PeerScheme;
import conclave.protocol.PromotionRequest;
import conclave.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to change the members. The checks, their order and their errors are
 * ZooKeeper's.
 *
 * @param error OK if there is a next configuration
 */
public record Reconfiguration(ErrorCode error, @Nullable Membership next) {
  private static final Set<String> LOCAL_HOSTS =
      Set.of("localhost", "0.0.0.0", "::", "::1", "0:0:0:0:0:0:0:0", "0:0:0:0:0:0:0:1");

  /**
   * @param zxid of the transaction, which becomes the version
   * @param standaloneEnabled whether a configuration must have two voters
   * @param multiAddressEnabled whether a server may have several addresses
   * @param hasSyncedQuorum see {@link Leading#hasSyncedQuorum}
   * @param defersPromotion see {@link Leading#defersPromotion}
   */
  public static Reconfiguration of(
      Request.Reconfig request,
      Memberships known,
      long zxid,
      boolean standaloneEnabled,
      boolean multiAddressEnabled,
      Predicate<Membership> hasSyncedQuorum,
      Predicate<Membership> defersPromotion) {
    if (known.isPending()) {
      return refused(ErrorCode.RECONFIG_IN_PROGRESS);
    }
    Membership current = known.current();
    if (request.configVersion() != -1 && request.configVersion() != current.version()) {
      return refused(ErrorCode.BAD_VERSION);
    }
    MembershipText made;
    try {
      String members = request.newMembers();
      made =
          members != null
              ? replaced(members, standaloneEnabled)
              : changed(current.config(), request.joiningServers(), request.leavingServers());
      checkPorts(made, current.config().hasOnePeerPort());
      checkSchemes(made);
      if (!multiAddressEnabled && !made.hasOnePeerPort()) {
        checkSingleAddresses(made, current.config());
      }
    } catch (MalformedRecordException e) {
      return refused(ErrorCode.BAD_ARGUMENTS);
    } catch (IllegalArgumentException e) {
      // ZooKeeper doesn't expect these either.
      return refused(ErrorCode.MARSHALLING_ERROR);
    }
    Membership next = new Membership(made.withVersion(zxid));
    if (next.voters().size() < (standaloneEnabled ? 2 : 1)) {
      return refused(ErrorCode.BAD_ARGUMENTS);
    }
    if (PromotionRequest.isMarked(request) && defersPromotion.test(next)) {
      return refused(PromotionRequest.NOT_READY);
    }
    // A leader that continues alone by an oracle couldn't commit the change.
    return hasSyncedQuorum.test(current) && hasSyncedQuorum.test(next)
        ? new Reconfiguration(ErrorCode.OK, next)
        : refused(ErrorCode.NEW_CONFIG_NO_QUORUM);
  }

  private static Reconfiguration refused(ErrorCode error) {
    return new Reconfiguration(error, null);
  }

  /** No member could start again with a line of the other kind in its dynamic configuration. */
  private static void checkPorts(MembershipText made, boolean hasOnePeerPort) {
    for (EnsembleMember member : made.members().values()) {
      if (member.addresses().stream()
          .anyMatch(at -> hasOnePeerPort != (at.quorumPort() == at.electionPort()))) {
        throw new MalformedRecordException(
            "the quorum port and the election port of server %s must %s"
                .formatted(member.serverId(), hasOnePeerPort ? "be equal" : "differ"));
      }
    }
  }

  /** Members with different schemes would disagree about an address without one. */
  private static void checkSchemes(MembershipText made) {
    if (made.statesSchemes()
        && (!made.hasOnePeerPort() || made.schemes().contains(PeerScheme.UNSTATED))) {
      throw new MalformedRecordException(
          "schemes need one peer port, and belong before all addresses");
    }
  }

  /** Unchanged members may keep several addresses. */
  private static void checkSingleAddresses(MembershipText made, MembershipText current) {
    for (EnsembleMember member : made.members().values()) {
      if (member.addresses().size() > 1
          && !member.equals(current.members().get(member.serverId()))) {
        throw new MalformedRecordException(
            "several addresses of server " + member.serverId() + " need multiAddress.enabled=true");
      }
    }
  }

  /** Replaces all members. */
  private static MembershipText replaced(String members, boolean standaloneEnabled) {
    MembershipText made = MembershipText.parse(members.replace(',', '\n'));
    long voters = made.members().values().stream().filter(member -> !member.observer()).count();
    boolean hasObservers = voters < made.members().size();
    if (standaloneEnabled ? voters < 2 && hasObservers : voters == 0) {
      throw new IllegalArgumentException("voters=" + voters);
    }
    return made;
  }

  /** Adds, changes and removes single members. */
  private static MembershipText changed(
      MembershipText current, @Nullable String joining, @Nullable String leaving) {
    if (current.isHierarchical()) {
      throw new MalformedRecordException("the groups of new members are unknown");
    }
    TreeMap<Long, EnsembleMember> members = new TreeMap<>(current.members());
    for (String id : parts(leaving, ",")) {
      members.remove(Long.parseLong(id));
    }
    for (String line : parts(joining, ",")) {
      EnsembleMember member = joining(line);
      members.remove(member.serverId());
      for (EnsembleMember other : members.values()) {
        if (!Collections.disjoint(addresses(member), addresses(other))) {
          throw new MalformedRecordException(line + " has an address of " + other.serverId());
        }
      }
      members.put(member.serverId(), member);
    }
    return new MembershipText(current.version(), members);
  }

  private static EnsembleMember joining(String line) {
    List<String> halves = parts(line, "=");
    if (halves.size() != 2) {
      throw new MalformedRecordException(line);
    }
    String key = halves.get(0);
    long id = Long.parseLong(key.substring(key.lastIndexOf('.') + 1));
    EnsembleMember member =
        MembershipText.parse("server." + id + "=" + halves.get(1)).members().get(id);
    if (member == null || member.client() == null) {
      throw new MalformedRecordException("three ports are needed: " + line);
    }
    return member;
  }

  /** Ignores blank parts, as ZooKeeper does. */
  private static List<String> parts(@Nullable String text, String separator) {
    return text == null
        ? List.of()
        : Arrays.stream(text.split(separator, -1))
            .map(String::trim)
            .filter(part -> !part.isEmpty())
            .toList();
  }

  /** The addresses that no other member may have. */
  private static List<HostPort> addresses(EnsembleMember member) {
    List<HostPort> all = new ArrayList<>();
    for (EnsembleMember.Address address : member.addresses()) {
      all.add(new HostPort(address.host(), address.quorumPort()));
      all.add(new HostPort(address.host(), address.electionPort()));
    }
    if (member.client() != null) {
      all.add(member.client());
    }
    return all.stream()
        .map(HostPort::canonical)
        .filter(
            address -> !address.host().startsWith("127.") && !LOCAL_HOSTS.contains(address.host()))
        .toList();
  }
}
