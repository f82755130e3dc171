package conclave.admin.activity;

import conclave.admin.EnsembleReport;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Queries;
import conclave.admin.connection.Target;
import conclave.admin.member.CommandAnswer;
import conclave.admin.member.Failure;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.protocol.HostPort;
import conclave.report.Api;
import conclave.report.Authors;
import conclave.report.Client;
import conclave.report.Diagnostics;
import conclave.report.Lists;
import conclave.report.Outcome;
import conclave.report.SizeList;
import conclave.report.Tenants;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks members for their lists of activity. It needs no session and no quorum. Requests block.
 *
 * @param given returns a member's commands; null if its client port is asked for them
 */
public record ActivityClient(
    Target target,
    List<HostPort> servers,
    int timeoutMs,
    Function<HostPort, @Nullable HttpEndpoint> given) {
  /** So many ids fit into the first line of a request. */
  private static final int IDS_IN_A_REQUEST = 150;

  private static final String NO_LISTS = "no lists: they need Conclave";
  private static final String VISITOR = "&visitor";

  public ActivityClient(Target target, List<HostPort> servers, int timeoutMs) {
    this(target, servers, timeoutMs, server -> null);
  }

  /** Returns the client ports of the members that a status has found. */
  public static List<HostPort> serversIn(EnsembleReport status) {
    return status.servers().stream().map(QueriedServer::at).distinct().toList();
  }

  /** Runs a command, which may have a query, on all members side by side. */
  private <T> List<Answer<T>> askAll(String command, Class<T> type) {
    return Queries.askAll(servers, server -> ask(server, () -> command, type));
  }

  /** Asks all members for their elections, slow disks and pauses, which need no login. */
  public List<Answer<Lists>> events() {
    return askAll("events", Lists.class);
  }

  /** Asks all members what their tenants use. */
  public List<Answer<Tenants>> tenants() {
    return askAll("tenants", Tenants.class);
  }

  public List<Answer<Diagnostics>> diagnostics() {
    return askAll("diagnostics", Diagnostics.class);
  }

  /** Like {@link #lists}, but the members judge the request only by its passwords. */
  public List<Answer<Lists>> listsOfVisitor(TimeRange range) {
    return askAll(range.command(System.currentTimeMillis()) + VISITOR, Lists.class);
  }

  /** Asks all members for their lists. */
  public List<Answer<Lists>> lists(TimeRange range) {
    // The command has ages, so the search for a member's port must not come after it.
    return Queries.askAll(
        servers,
        server -> ask(server, () -> range.command(System.currentTimeMillis()), Lists.class));
  }

  private <T> Answer<T> ask(HostPort server, Supplier<String> command, Class<T> type) {
    String name = server.toString();
    HttpEndpoint named = given.apply(server);
    if (named != null) {
      return read(name, target.withLogin(named), command.get(), type);
    }
    StateQuery query = new StateQuery(target, timeoutMs);
    QueriedServer status = query.ask(server);
    Failure failure = status.failure();
    if (failure != null && !status.hasState()) {
      return Answer.failed(name, failure.code() == Failure.Code.CLOSED ? closed() : failure);
    }
    HttpEndpoint port = query.lists(status);
    if (port != null) {
      return read(name, port, command.get(), type);
    }
    return target
        .etcdCommandsOf(server)
        .map(ofEtcd -> read(name, ofEtcd, command.get(), type))
        .filter(answer -> answer.gap() == null)
        .orElseGet(
            () -> failed(name, NO_LISTS + ", and an AdminServer that can be reached from here"));
  }

  private Failure closed() {
    return new Failure(
        Failure.Code.UNREACHABLE,
        "it closes connections without an answer. If maxClientCnxns is reached, name its AdminServer with --admin-port; "
            + HttpEndpoint.whyClosed(target.options().tls()));
  }

  private static <T> Answer<T> failed(String name, String text) {
    return Answer.failed(name, new Failure(Failure.Code.OTHER, text));
  }

  private <T> Answer<T> read(String name, HttpEndpoint port, String command, Class<T> type) {
    try {
      CommandAnswer answer = CommandAnswer.getLong(port, command, timeoutMs, bytes -> {});
      Outcome outcome = answer.outcome();
      if (answer.isRefusal()) {
        String reason =
            Boolean.TRUE.equals(outcome.hiddenPath())
                ? String.valueOf(outcome.error())
                : "this needs an administrator's certificate or correct password";
        return Answer.failed(name, new Failure(Failure.Code.FORBIDDEN, reason));
      }
      T result = answer.result(type).orElse(null);
      if (result == null) {
        return failed(
            name, answer.isUnknown() || outcome.error() == null ? NO_LISTS : outcome.error());
      }
      // An answer that doesn't confirm this may have what only the console may see.
      return command.endsWith(VISITOR) && !Boolean.TRUE.equals(outcome.visitor())
          ? Answer.failed(name, Failure.TOO_OLD)
          : Answer.of(name, result, System.currentTimeMillis());
    } catch (IOException e) {
      return failed(name, port + ": " + Failure.of(e, timeoutMs).text());
    }
  }

  /**
   * Asks for the size of a subtree or prefix, and for the largest ones in it. The answer is that of
   * the first member that serves; without a quorum, of any.
   */
  public Answer<SizeList> sizes(Api api, String path, int depth, int limit) {
    String command =
        "sizes?%s=%s&depth=%s&limit=%s&history"
            .formatted(
                api == Api.KEYS ? "prefix" : "path",
                URLEncoder.encode(path, StandardCharsets.UTF_8),
                depth,
                limit);
    List<Answer<SizeList>> others = new ArrayList<>();
    for (HostPort server : servers) {
      Answer<SizeList> answer = ask(server, () -> command, SizeList.class);
      if (answer.result() != null && answer.result().serving()) {
        return answer;
      }
      others.add(answer);
    }
    return Collections.min(
        others, Comparator.comparingInt(each -> each.isGiven() ? 0 : each.isRefused() ? 1 : 2));
  }

  /** Returns the clients of those sessions that a member still knows. */
  public Map<Long, Client> clientsOfSessions(Collection<Long> sessions) {
    return authors("sessions", sessions, Authors::sessions);
  }

  /** Returns the clients of those deletions of keys that a member still knows, by zxid. */
  public Map<Long, Client> deletersOfKeys(Collection<Long> zxids) {
    return authors("zxids", zxids, Authors::zxids);
  }

  private Map<Long, Client> authors(
      String kind, Collection<Long> all, Function<Authors, Map<String, Client>> part) {
    List<String> ids = all.stream().distinct().map(Long::toHexString).toList();
    Map<Long, Client> clients = new HashMap<>();
    for (int from = 0; from < ids.size(); from += IDS_IN_A_REQUEST) {
      List<String> some = ids.subList(from, Math.min(ids.size(), from + IDS_IN_A_REQUEST));
      for (Answer<Authors> answer :
          askAll("authors?" + kind + "=" + String.join(",", some), Authors.class)) {
        Map<String, Client> known =
            answer.result() == null ? Map.of() : part.apply(answer.result());
        for (String id : some) {
          Optional.ofNullable(known.get("0x" + id))
              .ifPresent(client -> clients.put(Long.parseUnsignedLong(id, 16), client));
        }
      }
    }
    return clients;
  }

  /** Returns a client for the members that answer now, so that one that hangs delays only once. */
  public ActivityClient withoutSilent() {
    List<Answer<Authors>> answers = askAll("authors", Authors.class);
    List<HostPort> up =
        IntStream.range(0, servers.size())
            .filter(i -> answers.get(i).isGiven())
            .mapToObj(servers::get)
            .toList();
    return new ActivityClient(target, up, timeoutMs, given);
  }
}
