package conclave.server.admin;

import static conclave.server.admin.FourLetterWords.hex;

import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The lists of connections, sessions, ephemerals and watches in four-letter words. */
final class ClientListings {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private ClientListings() {}

  static Text connections(ServerView view, boolean brief) {
    return Text.ofEach(view.connections(), each -> connection(each, brief)).then("\n");
  }

  private static Text connection(ConnectionView connection, boolean brief) {
    StringBuilder out = new StringBuilder();
    out.append(' ').append(connection.remoteAddress());
    out.append('[').append(Integer.toHexString(connection.interestOps()));
    out.append("](queued=").append(connection.outstandingRequests());
    out.append(",recved=").append(connection.packetsReceived());
    out.append(",sent=").append(connection.packetsSent());
    if (!brief && connection.sessionId() != 0) {
      out.append(",sid=").append(hex(connection.sessionId()));
      out.append(",lop=").append(connection.lastOperation());
      out.append(",est=").append(connection.establishedEpochMs());
      out.append(",to=").append(connection.sessionTimeoutMs());
      if (connection.lastCxid() >= 0) {
        out.append(",lcxid=").append(hex(connection.lastCxid()));
      }
      out.append(",lzxid=").append(hex(connection.lastZxid()));
      out.append(",lresp=").append(connection.lastResponseMs());
      out.append(",llat=").append(connection.lastLatencyMs());
      out.append(",minlat=").append(connection.minLatencyMs());
      out.append(",avglat=").append(connection.avgLatencyMs());
      out.append(",maxlat=").append(connection.maxLatencyMs());
    }
    return Text.of(out.append(")\n").toString());
  }

  static Text dump(ServerView view, Map<Long, List<String>> ephemerals) {
    return Text.of("SessionTracker dump:\n")
        .then(sessions(view))
        .then(
            "ephemeral nodes dump:\nSessions with Ephemerals (%s):\n".formatted(ephemerals.size()))
        .then(groups(ephemerals.entrySet(), owner -> hex(owner.getKey()) + ":", path -> path))
        .then("Connections dump:\nConnections ")
        .then(
            expirySets(
                view.connections(),
                ConnectionView::expiresAtEpochMs,
                each -> "ip: " + each.remoteAddress() + " sessionId: " + hex(each.sessionId())));
  }

  /** Lists the sessions. Only a leader knows when they expire; other members list the timeouts. */
  private static Text sessions(ServerView view) {
    ServerView.MemberView member = view.member();
    List<SessionView> local = view.localSessions();
    Text out = local == null ? Text.of("") : Text.of("Local ").then(sessionSets(local));
    if (member == null || !member.isLearner()) {
      return out.then(local == null ? "" : "Global ").then(sessionSets(view.sessions()));
    }
    SortedMap<Long, Integer> timeouts = view.sessionTimeouts();
    return out.then("Global Sessions(" + timeouts.size() + "):\n")
        .then(
            Text.ofEach(
                timeouts.entrySet(),
                each -> Text.of(hex(each.getKey()) + "\t" + each.getValue() + "ms\n")));
  }

  private static Text sessionSets(List<SessionView> sessions) {
    return Text.of("Session ")
        .then(
            expirySets(
                sessions, SessionView::expiresAtEpochMs, session -> hex(session.sessionId())));
  }

  /** Groups items by their expiry time. */
  private static <T> Text expirySets(
      List<T> items, Function<T, Long> expiresAt, Function<T, String> show) {
    SortedMap<Long, List<T>> sets =
        items.stream().collect(Collectors.groupingBy(expiresAt, TreeMap::new, Collectors.toList()));
    return Text.of("Sets (%s)/(%s):\n".formatted(sets.size(), items.size()))
        .then(
            groups(
                sets.entrySet(),
                set -> set.getValue().size() + " expire at " + new Date(set.getKey()) + ":",
                show));
  }

  static Text watchesBySession(Map<Long, List<String>> watches) {
    return groups(watches.entrySet(), each -> hex(each.getKey()), ClientListings::escaped)
        .then("\n");
  }

  static Text watchesByPath(Map<Long, List<String>> watches) {
    // The event loop sorts, and hashes are compared faster than paths with a common prefix.
    Comparator<String> order =
        Comparator.comparingInt(String::hashCode).thenComparing(Comparator.naturalOrder());
    Iterable<Map.Entry<String, List<Long>>> byPath = () -> new SessionsByPath(watches, order);
    return groups(byPath, each -> escaped(each.getKey()), FourLetterWords::hex).then("\n");
  }

  /** As in ZooKeeper, a client can watch a path that no znode may have. */
  private static String escaped(String path) {
    return CONTROL
        .matcher(path)
        .replaceAll(
            found -> String.format(Locale.ROOT, "\\\\u%04x", (int) found.group().charAt(0)));
  }

  private static <K, V> Text groups(
      Iterable<Map.Entry<K, List<V>>> groups,
      Function<Map.Entry<K, List<V>>, String> heading,
      Function<V, String> show) {
    return Text.ofEach(
        groups,
        group ->
            Text.of(heading.apply(group) + "\n")
                .then(
                    Text.ofEach(
                        group.getValue(), value -> Text.of("\t" + show.apply(value) + "\n"))));
  }
}
