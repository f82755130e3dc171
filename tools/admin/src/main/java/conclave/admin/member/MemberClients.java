package conclave.admin.member;

import conclave.protocol.HostPort;
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks one member about its clients: through its AdminServer, or else with four-letter words. A
 * result is empty if neither answers. Requests block.
 *
 * @param commands runs a command of the member's AdminServer; empty if that fails
 */
public record MemberClients(
    StateQuery query, HostPort member, Function<String, Optional<Item>> commands) {
  private static final Pattern LIMIT = Pattern.compile("maxClientCnxns=(-?\\d{1,9})\\b");
  private static final Pattern CONNECTION =
      Pattern.compile(
          "/(\\S+)\\[\\w+]\\(queued=(-?\\d+),recved=(\\d+),.*?sid=0x(\\w+),lop=([^,]*),est=(\\d+),to=(\\d+)");
  private static final Pattern SESSION = Pattern.compile("0x(\\p{XDigit}+):?");

  /** The connection of a session. */
  public record Connection(
      long session,
      String server,
      String address,
      long outstanding,
      long requests,
      String lastOperation,
      long sinceMs,
      long timeoutMs) {
    public Object json() {
      return Json.object(
          "server",
          server,
          "address",
          address,
          "outstanding",
          outstanding,
          "requests",
          requests,
          "lastOperation",
          lastOperation,
          "sinceMs",
          sinceMs,
          "timeoutMs",
          timeoutMs);
    }
  }

  public Optional<List<Connection>> connections() {
    return commands
        .apply("connections")
        .map(answer ->
            Stream.of("connections", "secure_connections")
                .flatMap(name -> answer.objects(name).stream())
                .map(this::connection)
                .filter(each -> each.session() != 0)
                .toList())
        .or(() ->
            word("cons")
                .map(text -> CONNECTION.matcher(text).results().map(this::connection).toList()));
  }

  private Connection connection(Item json) {
    return new Connection(
        json.number("session_id"),
        member.toString(),
        json.text("remote_socket_address"),
        json.number("outstanding_requests"),
        json.number("packets_received"),
        json.text("last_operation"),
        json.number("established"),
        json.number("session_timeout"));
  }

  private Connection connection(MatchResult line) {
    return new Connection(
        Long.parseUnsignedLong(line.group(4), 16),
        member.toString(),
        line.group(1),
        Long.parseLong(line.group(2)),
        Long.parseLong(line.group(3)),
        line.group(5),
        Long.parseLong(line.group(6)),
        Long.parseLong(line.group(7)));
  }

  /** Returns the ephemerals of the whole ensemble. */
  public Optional<Map<Long, List<String>>> ephemerals() {
    return pathsBySession("dump", "session_id_to_ephemeral_paths", "dump");
  }

  /** Servers list only the watches on data. */
  public Optional<Map<Long, List<String>>> watches() {
    return pathsBySession("watches", "session_id_to_watched_paths", "wchc");
  }

  private Optional<Map<Long, List<String>>> pathsBySession(
      String command, String field, String word) {
    return commands
        .apply(command)
        .map(answer -> pathsBySession(answer.object(field)))
        .or(() -> word(word).map(MemberClients::pathsBySession));
  }

  private static Map<Long, List<String>> pathsBySession(Item json) {
    return json.names().stream().collect(Collectors.toMap(Long::parseLong, json::texts));
  }

  private static Map<Long, List<String>> pathsBySession(String text) {
    Map<Long, List<String>> paths = new HashMap<>();
    long session = 0;
    for (String line : text.lines().toList()) {
      Matcher heading = SESSION.matcher(line);
      if (heading.matches()) {
        session = Long.parseUnsignedLong(heading.group(1), 16);
      } else if (line.startsWith("\t/")) {
        paths.computeIfAbsent(session, first -> new ArrayList<>()).add(line.substring(1));
      }
    }
    return paths;
  }

  /** Returns the totals of each tenant on this member. ZooKeeper has none. */
  public List<TenantLoad> tenants() {
    return commands.apply("tenants").map(TenantLoad::in).orElse(List.of());
  }

  /** Returns {@code maxClientCnxns}; 0 for no limit. */
  public Optional<Integer> connectionLimit() {
    return commands
        .apply("configuration")
        .filter(answer -> answer.has("max_client_cnxns"))
        .map(answer -> (int) answer.number("max_client_cnxns"))
        .or(() ->
            word("conf")
                .flatMap(text -> LIMIT.matcher(text).results().findFirst())
                .map(setting -> Integer.valueOf(setting.group(1))))
        .map(limit -> Math.max(0, limit));
  }

  private Optional<String> word(String word) {
    return Optional.of(query.word(member, word))
        .filter(answer ->
            !answer.isEmpty()
                && !answer.startsWith(word + " is not")
                && !answer.startsWith("This ZooKeeper instance"));
  }
}
