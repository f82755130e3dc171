package conclave.admin;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.NamedEnsemble;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.protocol.EnsembleMember;
import conclave.protocol.HostPort;
import conclave.protocol.MembershipText;
import conclave.protocol.status.Figure;
import conclave.protocol.status.Problem;
import java.net.URI;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members of an ensemble from the listed servers, and collects their reports, once or
 * repeatedly. {@code status}, {@code top}, {@code report} and the console all use it, so they have
 * the same verdict. One thread asks; any thread may call {@link #unlisted}.
 */
public final class EnsembleSurvey {
  private static final int ROUNDS_PER_RARE_PROBE = 30;

  private static final int USUAL_ADMIN_PORT = 8080;

  /** Lets the user's options replace a member's AdminServer. */
  public interface AdminServers {
    AdminServers AS_FOUND = (member, found) -> found;

    /** Returns the member's commands; null for none. */
    @Nullable HttpEndpoint of(HostPort member, @Nullable HttpEndpoint found);
  }

  private final StateQuery query;
  private final AdminServers adminServers;
  private final boolean isPermanent;

  /** The ids of the last round, which a member keeps while it is down. */
  private Map<HostPort, Long> ids = Map.of();

  private volatile SortedMap<Long, Roster.Found> unlisted = new TreeMap<>();
  private EnsembleProbe probe = EnsembleProbe.NOTHING;
  private List<String> foreign = List.of();
  private List<String> probedSummaries = List.of();
  private long rounds;

  public EnsembleSurvey(StateQuery query, AdminServers adminServers) {
    this(query, adminServers, false);
  }

  /**
   * For a monitor that always runs. A probe opens a session, which is a write. So this survey
   * repeats it rarely, or when the reports show a change.
   */
  public static EnsembleSurvey permanent(StateQuery query, AdminServers adminServers) {
    return new EnsembleSurvey(query, adminServers, true);
  }

  private EnsembleSurvey(StateQuery query, AdminServers adminServers, boolean isPermanent) {
    this.isPermanent = isPermanent;
    this.query = query;
    this.adminServers = adminServers;
  }

  /** Returns the members that were found from the listed ones, as they answered then. */
  public List<Roster.Found> unlisted() {
    return List.copyOf(unlisted.values());
  }

  /** Returns the refusals of the addresses that the last search has left out as foreign. */
  public List<String> foreign() {
    return foreign;
  }

  /** Asks the target's servers and the other members. Blocks. */
  public EnsembleReport ask() {
    return ask(query.target().listed());
  }

  /** Asks these servers and the other members. Blocks. */
  public EnsembleReport ask(List<HostPort> listed) {
    Target target =
        query.target().at(listed.stream().map(HostPort::toString).collect(Collectors.joining(",")));
    List<QueriedServer> servers = askKnown(listed);
    if (needsProbe(servers)) {
      probe = EnsembleProbe.ofAny(servers, query);
      // The sessions of a search take zxids, which would count as lag of the first answers.
      servers = searchMembers(target, servers) ? askKnown(listed) : servers;
      servers = Queries.askAll(servers, query::checkDisk);
      probedSummaries = summaries(servers);
    }
    List<QueriedServer> known = withNames(withMetrics(servers));
    List<QueriedServer> all =
        Stream.concat(
                known.stream(), absent(target, EnsembleReport.of(known, listed.size(), probe)))
            .map(server -> server.id() == null ? server.withId(idAt(server.at(), target)) : server)
            .toList();
    Map<HostPort, Long> seen = new HashMap<>();
    all.stream()
        .filter(each -> each.id() != null)
        .forEach(each -> seen.put(each.at(), Objects.requireNonNull(each.id())));
    ids = seen;
    return EnsembleReport.of(all, listed.size(), probe);
  }

  private List<QueriedServer> askKnown(List<HostPort> listed) {
    Stream<HostPort> others =
        unlisted().stream().map(Roster.Found::address).filter(at -> !listed.contains(at));
    return query.askAll(Stream.concat(listed.stream(), others).toList());
  }

  /** A server that requires a login warns of each probe, so only a change repeats that one. */
  private boolean needsProbe(List<QueriedServer> servers) {
    return !isPermanent
        || !probe.commits()
        || !summaries(servers).equals(probedSummaries)
        || !probe.needsLogin() && ++rounds % ROUNDS_PER_RARE_PROBE == 0;
  }

  private static List<String> summaries(List<QueriedServer> servers) {
    return servers.stream()
        .map(server ->
            "%s %s %s %s"
                .formatted(
                    server.role().word(),
                    server.epoch(),
                    server.figure(Figure.QUORUM_SIZE),
                    server.state().members()))
        .toList();
  }

  /** Drops the members that have left, and looks for new ones. Returns whether to ask again. */
  private boolean searchMembers(Target target, List<QueriedServer> answers) {
    MembershipText config = probe.config();
    if (config == null) {
      return false;
    }
    SortedMap<Long, Roster.Found> next = new TreeMap<>(unlisted);
    boolean isOutdated =
        next.keySet().retainAll(config.members().keySet())
            || mayLackMembers(target, answers, config);
    if (isOutdated) {
      Roster roster = Roster.ask(config, config.members().values(), target, query.timeoutMs());
      foreign = List.copyOf(roster.foreign().values());
      foreign.forEach(NamedEnsemble::warn);
      next.keySet().removeAll(roster.foreign().keySet());
      next.putAll(roster.without(target.listed()));
      unlisted = next;
    }
    return isOutdated;
  }

  /** A list that is long enough may name a removed member in place of its successor. */
  private static boolean mayLackMembers(
      Target target, List<QueriedServer> answers, MembershipText config) {
    List<HostPort> asked = addresses(answers);
    return asked.size() < config.members().size()
        || !answers.stream().allMatch(QueriedServer::isServing)
            && config.members().values().stream()
                .anyMatch(member -> Collections.disjoint(target.clientPortsOf(member), asked));
  }

  private static List<HostPort> addresses(List<QueriedServer> servers) {
    return servers.stream().map(QueriedServer::at).distinct().toList();
  }

  /** Returns the unlisted members that are down. While all voters are up, there are none. */
  private Stream<QueriedServer> absent(Target target, EnsembleReport report) {
    MembershipText config = probe.config();
    List<HostPort> asked = addresses(report.servers());
    if (config == null
        || asked.size() >= config.members().size()
        || report.leader() == null
        || report.votersUp() == report.voters()) {
      return Stream.of();
    }
    List<HostPort> others =
        config.members().values().stream()
            .map(target::clientPortsOf)
            .filter(probable -> probable.size() == 1 && !asked.containsAll(probable))
            .flatMap(List::stream)
            .toList();
    NamedEnsemble named = NamedEnsemble.withId(target, report.leader().state().ensembleId());
    return query.askAll(others).stream()
        .filter(status -> !status.isServing())
        .filter(status -> named.byId(status.state().ensembleId()) != NamedEnsemble.Match.FOREIGN);
  }

  private List<QueriedServer> withMetrics(List<QueriedServer> servers) {
    return Queries.askAll(
        servers,
        server ->
            server.hasMetrics()
                ? server
                : query.withMetrics(
                    server, adminServers.of(server.at(), adminServerOf(server, servers))));
  }

  /** A permanent survey has many readers, which must not see names by its login. */
  private List<QueriedServer> withNames(List<QueriedServer> servers) {
    if (isPermanent || servers.stream().noneMatch(EnsembleSurvey::hidesNames)) {
      return servers;
    }
    return Queries.askAll(
        servers,
        server -> {
          HttpEndpoint lists =
              hidesNames(server) ? adminServers.of(server.at(), query.lists(server)) : null;
          return lists == null ? server : query.withNames(server, lists);
        });
  }

  private static boolean hidesNames(QueriedServer server) {
    return server.state().has(Problem.Code.HIDDEN_NAMES);
  }

  /** ZooKeeper names no port. The usual one fits only one server of a host. */
  private @Nullable HttpEndpoint adminServerOf(QueriedServer server, List<QueriedServer> all) {
    if (server.state().ports() != null) {
      return query.adminServer(server);
    }
    String host = server.at().host();
    return addresses(all).stream().filter(each -> each.host().equals(host)).count() > 1
        ? null
        : query
            .target()
            .endpoint(URI.create("http://" + new HostPort(host, USUAL_ADMIN_PORT) + "/commands"));
  }

  /** Returns the id of a server that hasn't reported it; null if that is uncertain. */
  private @Nullable Long idAt(HostPort address, Target target) {
    MembershipText config = probe.config();
    List<Long> matching =
        Stream.ofNullable(config)
            .flatMap(known -> known.members().values().stream())
            .filter(member -> target.clientPortsOf(member).contains(address))
            .map(EnsembleMember::serverId)
            .toList();
    return matching.size() == 1 ? matching.get(0) : ids.get(address);
  }
}
