package conclave.admin;

import conclave.client.ClientOptions;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An ensemble's configuration, and which of its servers are up.
 *
 * @param roles by id, for each server that serves and has caught up with this configuration
 */
public record Roster(MembershipText config, Map<Long, String> roles) {
  private static final int TIMEOUT_MS = 3_000;
  private static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

  /**
   * Asks each of the servers. Blocks.
   *
   * @param known client addresses from the operator, for members whose line has none
   */
  static Roster ask(
      MembershipText config,
      Collection<EnsembleMember> servers,
      List<InetSocketAddress> known,
      ClientOptions options) {
    Set<HostPort> addresses = new LinkedHashSet<>();
    known.forEach(at -> addresses.add(new HostPort(at.getHostString(), at.getPort())));
    servers.forEach(server -> addresses.addAll(clientAddresses(server, known, options)));
    Map<Long, String> roles = new TreeMap<>();
    for (Answer answer : Queries.askAll(addresses, at -> Answer.from(at, options))) {
      List<EnsembleMember> matching =
          servers.stream()
              .filter(
                  server -> answer.isFrom(server, config, clientAddresses(server, known, options)))
              .toList();
      if (matching.size() == 1) {
        roles.put(matching.get(0).serverId(), answer.status().role());
      }
    }
    return new Roster(config, Map.copyOf(roles));
  }

  /** A line names only the port without TLS, or none. Then the known servers' ports are tried. */
  private static List<HostPort> clientAddresses(
      EnsembleMember server, List<InetSocketAddress> known, ClientOptions options) {
    HostPort client = server.client();
    String host =
        client == null || ANY_ADDRESS.contains(client.host())
            ? server.addresses().get(0).host()
            : client.host();
    return client != null && options.tls() == null
        ? List.of(new HostPort(host, client.port()))
        : known.stream().map(at -> new HostPort(host, at.getPort())).toList();
  }

  private record Answer(HostPort address, MemberStatus status, EnsembleProbe session) {
    static Answer from(HostPort at, ClientOptions options) {
      MemberStatus status = MemberStatus.ask(at.host(), at.port(), options.tls(), TIMEOUT_MS);
      return new Answer(
          at,
          status,
          status.problem() == null
              ? EnsembleProbe.ask(status.address(), options, TIMEOUT_MS)
              : EnsembleProbe.NOTHING);
    }

    boolean isFrom(EnsembleMember server, MembershipText config, List<HostPort> itsAddresses) {
      MembershipText its = session.config();
      if (its == null) {
        // With leaderServes=no, a leader opens no sessions.
        return status.isLeader() && !session.commits() && itsAddresses.contains(address);
      }
      // Without a version, each server has the lines of its own file.
      return session.serverId() == (server.serverId() & 0xff)
          && (config.version() == 0
              ? its.members().keySet().equals(config.members().keySet())
              : its.equals(config));
    }
  }

  /** Returns the ids of the voters, in a set that the caller may change. */
  public SortedSet<Long> voters() {
    return config.members().values().stream()
        .filter(member -> !member.observer())
        .map(EnsembleMember::serverId)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
