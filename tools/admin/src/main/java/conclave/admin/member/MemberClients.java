package conclave.admin.member;

import conclave.protocol.HostPort;
import conclave.report.Tenants;
import conclave.report.ZooKeeperPages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * @param commands runs a command of the member's AdminServer; empty if it doesn't answer
 */
public record MemberClients(
    StateQuery query, HostPort member, Function<String, Optional<CommandAnswer>> commands) {
  private static final Pattern LIMIT = Pattern.compile("maxClientCnxns=(-?\\d{1,9})\\b");
  private static final Pattern CONNECTION =
      Pattern.compile(
          "/(\\S+)\\[\\w+]\\(queued=(-?\\d+),recved=(\\d+),.*?sid=0x(\\w+),lop=([^,]*),est=(\\d+),to=(\\d+)");
  private static final Pattern SESSION = Pattern.compile("0x(\\p{XDigit}+):?");

  /** A session's connection. */
  public record Connection(
      String server,
      String address,
      long outstanding,
      long requests,
      String lastOperation,
      long sinceMs,
      long timeoutMs) {}

  /** Returns the connections by their sessions. */
  public Optional<Map<Long, Connection>> connections() {
    Map<Long, Connection> all = new HashMap<>();
    Optional<ZooKeeperPages.Connections> page =
        result("connections", ZooKeeperPages.Connections.class);
    if (page.isPresent()) {
      Stream.concat(page.get().connections().stream(), page.get().secureConnections().stream())
          .filter(each -> each.sessionId() != 0)
          .forEach(each -> all.put(each.sessionId(), connection(each)));
      return Optional.of(all);
    }
    return word("cons")
        .map(text -> {
          CONNECTION
              .matcher(text)
              .results()
              .forEach(
                  line -> all.put(Long.parseUnsignedLong(line.group(4), 16), connection(line)));
          return all;
        });
  }

  private <T> Optional<T> result(String command, Class<T> type) {
    return commands.apply(command).flatMap(answer -> answer.result(type));
  }

  private Connection connection(ZooKeeperPages.Connection it) {
    return new Connection(
        member.toString(),
        Objects.toString(it.remoteSocketAddress(), ""),
        it.outstandingRequests(),
        it.packetsReceived(),
        Objects.toString(it.lastOperation(), ""),
        it.established(),
        it.sessionTimeout());
  }

  private Connection connection(MatchResult line) {
    return new Connection(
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
    return result("dump", ZooKeeperPages.Dump.class)
        .map(dump -> pathsBySession(dump.sessionIdToEphemeralPaths()))
        .or(() -> word("dump").map(MemberClients::pathsBySession));
  }

  /** Only Conclave's AdminServer includes the watches on children. */
  public Optional<Map<Long, List<String>>> watches() {
    return result("watches?children=true", ZooKeeperPages.Watches.class)
        .map(watches -> pathsBySession(watches.sessionIdToWatchedPaths()))
        .or(() -> word("wchc").map(MemberClients::pathsBySession));
  }

  private static Map<Long, List<String>> pathsBySession(Map<?, List<String>> json) {
    return json.entrySet().stream()
        .collect(
            Collectors.toMap(each -> Long.valueOf(each.getKey().toString()), Map.Entry::getValue));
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
  public List<Tenants.Tenant> tenants() {
    return result("tenants", Tenants.class).orElse(Tenants.NONE).tenants();
  }

  /** Returns {@code maxClientCnxns}; 0 for no limit. */
  public Optional<Integer> connectionLimit() {
    return result("configuration", ZooKeeperPages.Configuration.class)
        .map(ZooKeeperPages.Configuration::maxClientCnxns)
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
