package conclave.launch.recover;

import conclave.admin.connection.Hosts;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.client.ClientOptions;
import conclave.client.TlsOptions;
import conclave.launch.LaunchException;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.status.Problem.Code;
import conclave.server.auth.CommandTls;
import conclave.server.auth.TlsException;
import conclave.server.config.EtcdListener;
import conclave.server.config.ServerConfig;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the members that are running. It sends four-letter words, which need no login. */
public final class MemberFinder {
  private final ServerConfig config;
  private final List<Address> given;
  private final int timeoutMs;
  private final @Nullable TlsOptions tls;

  /**
   * A client port that the operator has named.
   *
   * @param id of the member that is expected there; null if that is unknown
   */
  public record Address(@Nullable Long id, String host, int port) {}

  /**
   * @param id null if the server doesn't say it, and its address doesn't show it
   */
  record Answer(@Nullable Long id, QueriedServer status) {
    /**
     * Whether the server leads, follows or observes, or serves the data standalone. A server that
     * is cut off may only be blocked, and doesn't report its last zxid.
     */
    boolean hasQuorum() {
      return !status.refusesWrites() || status.state().has(Code.CUT_OFF);
    }
  }

  public MemberFinder(
      ServerConfig config, List<Address> given, @Nullable TlsOptions ofClient, int timeoutMs)
      throws LaunchException {
    this.config = config;
    this.given = given;
    this.timeoutMs = timeoutMs;
    this.tls = ofClient == null ? tlsOfServer(config) : ofClient;
  }

  private static @Nullable TlsOptions tlsOfServer(ServerConfig config) throws LaunchException {
    ServerConfig.Tls own = config.clientTls();
    boolean hasTls = config.ports().secureClient() != null || config.ports().etcd().usesTls();
    if (!hasTls || own.connectingTrustStore().location() == null) {
      return null;
    }
    try {
      return new TlsOptions(CommandTls.ofMember(config), own.hostnameVerification());
    } catch (TlsException e) {
      throw Refusals.ofUsage("TLS can't be set up: " + e.getMessage() + ".", e);
    }
  }

  /** Asks the given addresses and those of the members, and returns the answers with a state. */
  List<Answer> ask(Collection<EnsembleMember> members) {
    Map<HostPort, Set<Long>> expected = new LinkedHashMap<>();
    for (EnsembleMember member : members) {
      clientAddresses(member)
          .forEach(
              at -> expected.computeIfAbsent(at, any -> new HashSet<>()).add(member.serverId()));
    }
    for (Address address : given) {
      HostPort at = new HostPort(address.host(), address.port());
      Long id = address.id();
      expected.put(at, id == null ? expected.getOrDefault(at, Set.of()) : Set.of(id));
    }
    return Queries.askAll(expected.entrySet(), each -> ask(each.getKey(), each.getValue())).stream()
        .filter(answer -> answer.status().hasState())
        .toList();
  }

  private Answer ask(HostPort at, Set<Long> expected) {
    QueriedServer status = new StateQuery(Target.of(at.toString()), timeoutMs).ask(at);
    if (tls != null && !status.hasState()) {
      status =
          new StateQuery(Target.of(at.toString(), ClientOptions.defaults().withTls(tls)), timeoutMs)
              .ask(at);
    }
    if (status.id() != null) {
      return new Answer(status.id(), status);
    }
    return new Answer(expected.size() == 1 ? expected.iterator().next() : null, status);
  }

  /** Without a client address in its line, a member probably has this server's port. */
  private List<HostPort> clientAddresses(EnsembleMember member) {
    HostPort client = member.client();
    if (client != null && !Hosts.isWildcard(client.host())) {
      return List.of(client);
    }
    ServerConfig.Ports ports = config.ports();
    // A member that is started as etcd answers the words on etcd's ports.
    Stream<ServerConfig.Listener> own =
        Stream.concat(
            Stream.of(ports.client(), ports.secureClient()).filter(Objects::nonNull).limit(1),
            ports.etcd().member() == null
                ? Stream.of()
                : ports.etcd().listeners().stream().map(EtcdListener::address));
    List<Integer> numbers =
        client != null
            ? List.of(client.port())
            : own.map(ServerConfig.Listener::port).distinct().toList();
    return member.addresses().stream()
        .flatMap(at -> numbers.stream().map(port -> new HostPort(at.host(), port)))
        .toList();
  }

  /** Returns the members whose election port is open. They run, whatever their client port does. */
  List<Long> listening(Collection<EnsembleMember> members) {
    return Queries.askAll(members, member -> Optional.of(member).filter(this::listens)).stream()
        .flatMap(Optional::stream)
        .map(EnsembleMember::serverId)
        .distinct()
        .toList();
  }

  private boolean listens(EnsembleMember member) {
    return member.addresses().stream()
        .anyMatch(at -> Target.isOpen(new HostPort(at.host(), at.electionPort()), timeoutMs));
  }
}
