package conclave.console.ensemble;

import conclave.admin.connection.Target;
import conclave.admin.member.MemberClients;
import conclave.admin.member.MemberClients.Connection;
import conclave.console.access.GuardedClient;
import conclave.console.access.Overseers;
import conclave.console.format.TextMatch;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Limits;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.Paths;
import conclave.report.Client;
import conclave.report.Tenants;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Joins what the members know about tenants and sessions. For administrators. */
public final class ClientsApi {
  private record OfMember(
      String name,
      Optional<Map<Long, Connection>> connections,
      Optional<Map<Long, List<String>>> ephemerals,
      Optional<Map<Long, List<String>>> watches,
      List<Tenant> tenants) {}

  /** A name or count is null if no member has reported it. */
  private record Summary(
      String id,
      @Nullable Connection connection,
      @Nullable String user,
      @Nullable String tenant,
      @Nullable Integer ephemeralCount,
      @Nullable Integer watchCount) {}

  private static final class Census {
    final long timeMs = System.currentTimeMillis();
    final Map<Long, Connection> connections = new HashMap<>();
    final Map<Long, List<String>> ephemerals = new HashMap<>();
    final Map<Long, List<String>> watches = new HashMap<>();
    final List<Tenant> tenants = new ArrayList<>();
    final List<String> silentServers = new ArrayList<>();
    final Set<String> serversWithoutWatches = new HashSet<>();
    boolean hasEphemerals;

    void add(OfMember member) {
      member.connections().ifPresent(connections::putAll);
      member.ephemerals().ifPresent(ephemerals::putAll);
      member.watches().ifPresent(watches::putAll);
      tenants.addAll(member.tenants());
      hasEphemerals |= member.ephemerals().isPresent();
      if (member.watches().isEmpty()) {
        serversWithoutWatches.add(member.name());
      }
      if (member.connections().isEmpty()
          || member.ephemerals().isEmpty()
          || member.watches().isEmpty()) {
        silentServers.add(member.name());
      }
    }

    Optional<Connection> connection(long session) {
      return Optional.ofNullable(connections.get(session));
    }

    Summary summary(long session, Map<Long, Client> clients) {
      Connection connection = connections.get(session);
      Client client = clients.get(session);
      boolean hasWatches =
          connection == null
              ? serversWithoutWatches.isEmpty()
              : !serversWithoutWatches.contains(connection.server());
      return new Summary(
          Replies.hex(session),
          connection,
          client == null ? null : client.user(),
          client == null ? null : client.tenant(),
          hasEphemerals ? ephemerals.getOrDefault(session, List.of()).size() : null,
          hasWatches ? watches.getOrDefault(session, List.of()).size() : null);
    }

    /** Returns what the filter searches. */
    String text(long session, Map<Long, Client> clients) {
      Client client = clients.get(session);
      return String.join(
          " ",
          Replies.hex(session),
          connection(session).map(Connection::address).orElse(""),
          client == null ? "" : client.user() + " " + client.tenant());
    }
  }

  private final Overseers overseers;
  private final Members members;
  private final Reused<Census> latest = new Reused<>();

  public ClientsApi(Overseers overseers, Members members) {
    this.overseers = overseers;
    this.members = members;
  }

  public void addTo(Router router) {
    router.scanning("listClients", this::list);
    router.scanning("readClient", this::read);
  }

  private record Clients(
      long timeMs,
      List<Tenant> tenants,
      List<Summary> sessions,
      int total,
      List<String> silentServers) {}

  private Page list(Call call) {
    overseers.require(call);
    Census census = census(call);
    String part = call.query().text("contains", "");
    Set<String> ids = Set.copyOf(call.exchange().request().parameters("session"));
    // A disconnected session keeps its ephemerals until it expires.
    List<Long> candidates =
        Stream.concat(census.connections.keySet().stream(), census.ephemerals.keySet().stream())
            .distinct()
            .filter(id -> ids.isEmpty() || ids.contains(Replies.hex(id)))
            .sorted(
                Comparator.comparingLong(
                    id -> -census.connection(id).map(Connection::requests).orElse(0L)))
            .toList();
    // Only a filter needs the names of all sessions.
    Map<Long, Client> clients =
        clientsOf(
            call, part.isEmpty() ? candidates.stream().limit(call.limit()).toList() : candidates);
    TextMatch match = new TextMatch(part);
    List<Long> sessions =
        candidates.stream().filter(id -> match.isIn(census.text(id, clients))).toList();
    return Replies.ok(
        new Clients(
            census.timeMs,
            census.tenants,
            sessions.stream().limit(call.limit()).map(id -> census.summary(id, clients)).toList(),
            sessions.size(),
            census.silentServers));
  }

  private record Details(Summary session, List<String> ephemerals, List<String> watches) {}

  private Page read(Call call) {
    GuardedClient client = overseers.require(call);
    long id = call.query().hex("session");
    Census census = census(call);
    return Replies.ok(
        new Details(
            census.summary(id, clientsOf(call, List.of(id))),
            visible(client, census.ephemerals.getOrDefault(id, List.of())),
            visible(client, census.watches.getOrDefault(id, List.of()))));
  }

  /** Returns the first paths whose names the visitor could list. */
  private static List<String> visible(GuardedClient client, List<String> paths) {
    var checks =
        paths.stream()
            .filter(Paths::isValid)
            .sorted()
            .limit(Limits.PAGE_ITEMS)
            .map(path ->
                GuardedClient.ifVisible(
                    client.requireListable(Paths.ROOT, path).thenApply(exists -> path)))
            .toList();
    return checks.stream().flatMap(check -> check.join().stream()).toList();
  }

  private Map<Long, Client> clientsOf(Call call, List<Long> sessions) {
    return ActivityApi.clientOf(members.all(), overseers.withPasswords(call, members.target()))
        .clientsOfSessions(sessions);
  }

  private Census census(Call call) {
    Target login = overseers.withPasswords(call, members.target());
    return latest.get(
        overseers.visitors().credentials(call),
        () -> {
          Census census = new Census();
          members.ask(member -> ask(member, login, call.memory())).forEach(census::add);
          return census;
        });
  }

  private OfMember ask(Member member, Target login, CallMemory memory) {
    MemberClients clients = members.clientsOf(member, login, memory);
    Optional<Map<Long, Connection>> connections = clients.connections();
    return connections.isEmpty()
        ? new OfMember(member.name(), connections, Optional.empty(), Optional.empty(), List.of())
        : new OfMember(
            member.name(),
            connections,
            members.paths(member, login, memory, MemberClients::ephemerals),
            members.paths(member, login, memory, MemberClients::watches),
            clients.tenants().stream()
                .limit(Limits.PAGE_ITEMS)
                .map(each -> json(member, each))
                .toList());
  }

  private record Tenant(
      String name,
      String server,
      long operations,
      long receivedBytes,
      long sentBytes,
      long waitedMs,
      long quotaMs,
      long sessions) {}

  private static Tenant json(Member member, Tenants.Tenant tenant) {
    return new Tenant(
        tenant.tenant(),
        member.name(),
        tenant.operations(),
        tenant.receivedBytes(),
        tenant.sentBytes(),
        tenant.waitedMs(),
        tenant.quotaMs(),
        tenant.sessions());
  }
}
