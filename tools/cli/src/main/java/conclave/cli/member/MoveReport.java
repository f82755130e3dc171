package conclave.cli.member;

import conclave.admin.member.ClientCensus;
import conclave.admin.member.ClientMoves;
import conclave.admin.text.Table;
import conclave.protocol.status.ClientKind;
import conclave.protocol.status.ClientTie;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Says where the clients are, and why some have stayed.
 *
 * @param after the same as {@code before} for a dry run
 * @param shares how many clients each member should have
 */
record MoveReport(
    SortedMap<Long, ClientCensus> before,
    SortedMap<Long, ClientCensus> after,
    Function<ClientKind, Map<Long, Long>> shares,
    boolean isDryRun) {

  /** Prints a row for each member, and the reasons for some members. */
  void print(Set<Long> explained) {
    Table table = new Table(List.of("ID", "SESSIONS", "ETCD STREAMS", "ETCD OTHERS", ""));
    after.forEach((id, census) -> table.add(row(id, census)));
    System.out.print(table.text());
    explained.forEach(id -> explain(id, Objects.requireNonNull(after.get(id))));
  }

  private List<String> row(long id, ClientCensus census) {
    List<String> cells = new ArrayList<>(List.of(Long.toString(id)));
    for (ClientKind kind : ClientKind.values()) {
      long earlier = before.getOrDefault(id, census).count(kind);
      cells.add((earlier == census.count(kind) ? "" : earlier + " -> ") + census.count(kind));
    }
    cells.add(
        census.drainMs() > 0
            ? "drained for " + (census.drainMs() + 999) / 1000 + " s more"
            : census.takesClients() ? "" : "serves no sessions");
    return cells;
  }

  private void explain(long id, ClientCensus census) {
    for (ClientKind kind : ClientKind.values()) {
      long surplus = census.count(kind) - shares.apply(kind).getOrDefault(id, 0L);
      String clients = ClientMoves.describe(surplus, kind);
      if (surplus > 0 && isDryRun) {
        System.out.printf("Server %s would release %s.%n", id, clients);
      } else if (surplus > 0 && (kind != ClientKind.ETCD_OTHERS || census.drainMs() > 0)) {
        System.out.printf(
            "Server %s keeps %s: %s.%n",
            id,
            clients,
            kind == ClientKind.ETCD_OTHERS
                ? "connected again, as most clients of etcd do with every endpoint"
                : reason(ClientTie.RETURNED));
      }
    }
    for (ClientTie tie : ClientTie.values()) {
      long count = census.tied(tie);
      if (count > 0) {
        System.out.printf(
            "Server %s keeps %s client%s: %s.%n", id, count, count == 1 ? "" : "s", reason(tie));
      }
    }
  }

  private static String reason(ClientTie tie) {
    return switch (tie) {
      case SHORT_TIMEOUT -> "a session timeout or lease that is too short for a safe move";
      case JSON -> "a stream in JSON, which can't be sent elsewhere";
      case OTHER_LIBRARY -> "a library for etcd that may not resume its watches and leases";
      case RETURNED -> "released but returned, perhaps for lack of another address";
      case CLICKHOUSE -> "ClickHouse (see --end-clickhouse-sessions)";
      case LOCAL_SESSION -> "a local session (see --end-local-sessions)";
      case EPHEMERALS -> "ephemeral znodes (see --with-ephemerals)";
      case LOCK_WAIT -> "a waiting Lock, Campaign or Observe call (see --with-lock-waits)";
    };
  }
}
