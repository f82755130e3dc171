package conclave.console.ensemble;

import conclave.admin.connection.Target;
import conclave.admin.member.MemberClients;
import conclave.admin.member.MemberClients.Connection;
import conclave.admin.member.TenantLoad;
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
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Joins what the members know about tenants and sessions. For administrators. */
public final class ClientsApi {
  private record OfMember(
      String name,
      Optional<List<Connection>> connections,
      Optional<Map<Long, List<String>>> ephemerals,
      Optional<Map<Long, List<String>>> watches,
      List<?> tenants) {}

  private static final class Census {
    final long timeMs = System.currentTimeMillis();
    final Map<Long, Connection> connections = new HashMap<>();
    final Map<Long, List<String>> ephemerals = new HashMap<>();
    final Map<Long, List<String>> watches = new HashMap<>();
    final List<Object> tenants = new ArrayList<>();
    final List<String> silentServers = new ArrayList<>();

    void add(OfMember member) {
      member
          .connections()
          .ifPresent(all -> all.forEach(each -> connections.put(each.session(), each)));
      member.ephemerals().ifPresent(ephemerals::putAll);
      member.watches().ifPresent(watches::putAll);
      tenants.addAll(member.tenants());
      if (member.connections().isEmpty()
          || member.ephemerals().isEmpty()
          || member.watches().isEmpty()) {
        silentServers.add(member.name());
      }
    }

    Optional<Connection> connection(long session) {
      return Optional.ofNullable(connections.get(session));
    }

    Object summary(long session) {
      return Json.object(
          "id",
          Replies.hex(session),
          "connection",
          connection(session).map(Connection::json).orElse(null),
          "ephemeralCount",
          ephemerals.getOrDefault(session, List.of()).size(),
          "watchCount",
          watches.getOrDefault(session, List.of()).size());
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

  private Page list(Call call) {
    overseers.require(call);
    Census census = census(call);
    TextMatch match = new TextMatch(call.query().text("contains", ""));
    Set<String> ids = Set.copyOf(call.exchange().request().parameters("session"));
    // A disconnected session keeps its ephemerals until it expires.
    List<Long> sessions =
        Stream.concat(census.connections.keySet().stream(), census.ephemerals.keySet().stream())
            .distinct()
            .filter(id -> ids.isEmpty() || ids.contains(Replies.hex(id)))
            .filter(id ->
                match.isIn(
                    Replies.hex(id)
                        + " "
                        + census.connection(id).map(Connection::address).orElse("")))
            .sorted(
                Comparator.comparingLong(
                    id -> -census.connection(id).map(Connection::requests).orElse(0L)))
            .toList();
    return Replies.object(
        "timeMs",
        census.timeMs,
        "tenants",
        census.tenants,
        "sessions",
        sessions.stream().limit(call.limit()).map(census::summary).toList(),
        "total",
        sessions.size(),
        "silentServers",
        census.silentServers);
  }

  private Page read(Call call) {
    GuardedClient client = overseers.require(call);
    long id = call.query().hex("session");
    Census census = census(call);
    return Replies.object(
        "session",
        census.summary(id),
        "ephemerals",
        visible(client, census.ephemerals.getOrDefault(id, List.of())),
        "watches",
        visible(client, census.watches.getOrDefault(id, List.of())));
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
    Optional<List<Connection>> connections = clients.connections();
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

  private static Object json(Member member, TenantLoad tenant) {
    return Json.object(
        "name", tenant.name(),
        "server", member.name(),
        "operations", tenant.operations(),
        "receivedBytes", tenant.received(),
        "sentBytes", tenant.sent(),
        "waitedMs", tenant.waitedMs(),
        "quotaMs", tenant.quotaMs(),
        "sessions", tenant.sessions());
  }
}
