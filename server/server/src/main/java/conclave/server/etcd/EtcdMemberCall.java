package conclave.server.etcd;

import conclave.consensus.members.MemberPlan;
import conclave.etcd.host.MemberChange;
import conclave.etcd.host.MemberChange.Refused;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a member command of etcd into a {@link MemberPlan}.
 *
 * <p>A peer URL has a server's host and quorum port. Its query may have {@code electionPort},
 * {@code clientPort} and, for a new member, {@code id}. Without them, a member keeps its ports, and
 * a new member gets those of a member with the same quorum port.
 */
sealed interface EtcdMemberCall {
  /** The highest id that fits into session ids. */
  long MAX_ID = 254;

  record Impossible(Refused refusal) implements EtcdMemberCall {}

  /**
   * @param id of the server that the call concerns
   */
  record Planned(long id, MemberPlan plan) implements EtcdMemberCall {
    Planned(EnsembleMember member, MemberPlan.Mode mode) {
      this(member.serverId(), new MemberPlan(member, Set.of(), mode));
    }
  }

  /**
   * @param uses returns how many members have had an id
   */
  static EtcdMemberCall of(MemberChange change, MembershipText current, LongToIntFunction uses) {
    if (change instanceof MemberChange.Add add) {
      return add(add, current, uses);
    }
    if (change instanceof MemberChange.Update update) {
      return withMember(update.id(), current, member -> update(update, member, current));
    }
    if (change instanceof MemberChange.Promote promote) {
      return withMember(promote.id(), current, EtcdMemberCall::promote);
    }
    return withMember(
        ((MemberChange.Remove) change).id(),
        current,
        member -> new Planned(member.serverId(), new MemberPlan(null, Set.of(member.serverId()))));
  }

  private static EtcdMemberCall withMember(
      long id, MembershipText current, Function<EnsembleMember, EtcdMemberCall> plan) {
    return current.members().values().stream()
        .filter(member -> EtcdMembers.id(member.serverId()) == id)
        .findFirst()
        .map(plan)
        .orElse(new Impossible(Refused.NOT_FOUND));
  }

  private static EtcdMemberCall promote(EnsembleMember member) {
    return member.observer()
        ? new Planned(
            new EnsembleMember(member.serverId(), member.addresses(), false, member.client()),
            MemberPlan.Mode.CATCH_UP)
        : new Impossible(Refused.NOT_LEARNER);
  }

  private static EtcdMemberCall add(
      MemberChange.Add add, MembershipText current, LongToIntFunction uses) {
    List<PeerUrl> urls = PeerUrl.parseAll(add.peerUrls());
    if (urls.isEmpty()) {
      return new Impossible(Refused.BAD_URLS);
    }
    long id = urls.get(0).id() > 0 ? urls.get(0).id() : freeId(current, uses);
    if (current.members().containsKey(id)) {
      return new Impossible(Refused.ID_EXISTS);
    }
    if (id > MAX_ID) {
      return new Impossible(
          new Refused("choose an id up to " + MAX_ID + " by ?id=N after the peer URL"));
    }
    EnsembleMember model =
        current.members().values().stream()
            .filter(member -> member.addresses().get(0).quorumPort() == urls.get(0).quorumPort())
            .findFirst()
            .orElse(null);
    return place(id, add.isLearner(), urls, model, current);
  }

  /**
   * Avoids the ids of former members: a repeated {@code member remove} would remove the new one.
   */
  private static long freeId(MembershipText current, LongToIntFunction uses) {
    long next = Collections.max(current.members().keySet()) + 1;
    while (next <= MAX_ID && uses.applyAsInt(next) > 0) {
      next++;
    }
    if (next <= MAX_ID || !current.hasOnePeerPort()) {
      return next;
    }
    // Tools for etcd can't choose an id.
    return LongStream.rangeClosed(1, MAX_ID)
        .filter(id -> !current.members().containsKey(id))
        .boxed()
        .min(Comparator.comparingInt(uses::applyAsInt))
        .orElse(next);
  }

  private static EtcdMemberCall update(
      MemberChange.Update update, EnsembleMember member, MembershipText current) {
    List<PeerUrl> urls = PeerUrl.parseAll(update.peerUrls());
    return urls.isEmpty()
        ? new Impossible(Refused.BAD_URLS)
        : place(member.serverId(), member.observer(), urls, member, current);
  }

  /**
   * @param model has the ports that the URLs don't name
   */
  private static EtcdMemberCall place(
      long id,
      boolean isObserver,
      List<PeerUrl> urls,
      @Nullable EnsembleMember model,
      MembershipText current) {
    if (current.hasOnePeerPort()) {
      List<EnsembleMember.Address> addresses =
          urls.stream()
              .sorted(Comparator.comparing(PeerUrl::host).thenComparing(PeerUrl::quorumPort))
              .map(url ->
                  new EnsembleMember.Address(
                      url.host(), url.quorumPort(), url.quorumPort(), url.scheme()))
              .distinct()
              .toList();
      return planned(new EnsembleMember(id, addresses, isObserver, null), current);
    }
    int electionPort = model == null ? 0 : model.addresses().get(0).electionPort();
    List<EnsembleMember.Address> addresses =
        urls.stream().map(url -> url.address(electionPort)).toList();
    HostPort client = client(id, urls.get(0), model, current);
    // As with only secureClientPort, where a client address would open a plaintext port.
    boolean mayLackClient =
        current.members().containsKey(id)
            || current.members().values().stream().allMatch(member -> member.client() == null);
    boolean lacksElectionPort = addresses.stream().anyMatch(at -> at.electionPort() == 0);
    if (mayLackClient && lacksElectionPort) {
      return new Impossible(
          new Refused(
              "a member needs an election port: use a peer URL like http://HOST:2888?electionPort=3888"));
    }
    if (client.port() == 0 && !mayLackClient || lacksElectionPort) {
      return new Impossible(
          new Refused(
              "a member has three ports: use a peer URL like http://HOST:2888?electionPort=3888&clientPort=2181, or \"conclave member\""));
    }
    if (addresses.stream()
        .anyMatch(at ->
            Stream.of(at.quorumPort(), at.electionPort(), client.port()).distinct().count() < 3)) {
      return new Impossible(
          new Refused("the quorum port, the election port and the client port must differ"));
    }
    return planned(
        new EnsembleMember(id, addresses, isObserver, client.port() == 0 ? null : client), current);
  }

  private static Planned planned(EnsembleMember member, MembershipText current) {
    boolean isMember = current.members().containsKey(member.serverId());
    return new Planned(member, isMember ? MemberPlan.Mode.MOVE : MemberPlan.Mode.AT_ONCE);
  }

  /**
   * The client port listens on all addresses only if that of the model, or of every member, does.
   */
  private static HostPort client(
      long id, PeerUrl url, @Nullable EnsembleMember model, MembershipText current) {
    HostPort known = model == null ? null : model.client();
    int port = url.clientPort() > 0 || known == null ? url.clientPort() : known.port();
    if (model != null
        && known != null
        && model.serverId() == id
        && !known.host().equals(model.addresses().get(0).host())) {
      return new HostPort(known.host(), port);
    }
    boolean isOpen =
        (model == null ? current.members().values() : List.of(model))
            .stream()
                .map(EnsembleMember::client)
                .allMatch(client -> client != null && client.host().equals("0.0.0.0"));
    return new HostPort(isOpen ? "0.0.0.0" : url.host(), port);
  }
}
