package conclave.console.ensemble;

import conclave.console.web.CallMemory;
import conclave.console.web.Fields;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.recipes.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks one member about its clients: through its AdminServer, or else with four-letter words. */
record MemberClients(Members members, Member member, CallMemory memory) {
  private static final Pattern CONNECTION =
      Pattern.compile(
          "/(\\S+)\\[\\w+]\\(queued=(-?\\d+),recved=(\\d+),.*?sid=0x(\\w+),lop=([^,]*),est=(\\d+),to=(\\d+)");
  private static final Pattern SESSION = Pattern.compile("0x(\\p{XDigit}+):?");

  record Connection(
      long session,
      String server,
      String address,
      long outstanding,
      long requests,
      String lastOperation,
      long sinceMs,
      long timeoutMs) {
    Object json() {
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

  Optional<List<Connection>> connections() {
    return members
        .command(member, "connections", memory)
        .map(
            answer ->
                Stream.of("connections", "secure_connections")
                    .flatMap(name -> answer.objects(name).stream())
                    .map(this::connection)
                    .filter(each -> each.session() != 0)
                    .toList())
        .or(
            () ->
                members
                    .word(member, "cons")
                    .map(
                        text -> CONNECTION.matcher(text).results().map(this::connection).toList()));
  }

  private Connection connection(Fields json) {
    return new Connection(
        json.number("session_id"),
        member.name(),
        json.text("remote_socket_address", ""),
        json.number("outstanding_requests"),
        json.number("packets_received"),
        json.text("last_operation", ""),
        json.number("established"),
        json.number("session_timeout"));
  }

  private Connection connection(MatchResult line) {
    return new Connection(
        Long.parseUnsignedLong(line.group(4), 16),
        member.name(),
        line.group(1),
        Long.parseLong(line.group(2)),
        Long.parseLong(line.group(3)),
        line.group(5),
        Long.parseLong(line.group(6)),
        Long.parseLong(line.group(7)));
  }

  /** Returns the ephemerals of the whole ensemble. */
  Optional<Map<Long, List<String>>> ephemerals() {
    return pathsBySession("dump", "session_id_to_ephemeral_paths", "dump");
  }

  /** Servers list only the watches on data. */
  Optional<Map<Long, List<String>>> watches() {
    return pathsBySession("watches", "session_id_to_watched_paths", "wchc");
  }

  private Optional<Map<Long, List<String>>> pathsBySession(
      String command, String field, String word) {
    CallMemory listing = memory.part();
    try {
      return members
          .command(member, command, listing)
          .map(answer -> pathsBySession(answer.object(field)))
          .or(() -> members.word(member, word).map(MemberClients::pathsBySession));
    } catch (Problem noMemory) {
      // The member counts as silent, and its connections are still shown.
      listing.close();
      return Optional.empty();
    }
  }

  private static Map<Long, List<String>> pathsBySession(Fields json) {
    return json.names().stream()
        .collect(
            Collectors.toMap(
                Long::parseLong, id -> json.list(id).stream().map(Object::toString).toList()));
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
  List<?> tenants() {
    return members
        .command(member, "tenants", memory)
        .orElse(Fields.NONE)
        .objects("tenants")
        .stream()
        .limit(Limits.PAGE_ITEMS)
        .map(
            each ->
                Json.object(
                    "name",
                    each.text("tenant"),
                    "server",
                    member.name(),
                    "operations",
                    each.number("operations"),
                    "receivedBytes",
                    each.number("received_bytes"),
                    "sentBytes",
                    each.number("sent_bytes"),
                    "waitedMs",
                    each.number("waited_ms"),
                    "quotaMs",
                    each.number("quota_ms"),
                    "sessions",
                    each.number("sessions")))
        .toList();
  }
}
