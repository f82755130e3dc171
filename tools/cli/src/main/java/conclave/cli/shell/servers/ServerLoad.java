package conclave.cli.shell.servers;

import conclave.admin.connection.FourLetterWord;
import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.protocol.HostPort;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The load of a server, from {@code srvr} or from its AdminServer.
 *
 * @param received packets since the server's start
 * @param averageMs average request latency since the server's start or the last reset
 */
record ServerLoad(
    String mode,
    String zxid,
    long received,
    long sent,
    long connections,
    long outstanding,
    double averageMs,
    double maxMs,
    long znodes) {

  /** Queries a server with the four-letter word {@code srvr}. */
  static ServerLoad byWord(Target target, HostPort server) throws IOException {
    String answer = target.ask(server, "srvr", AdminPage.TIMEOUT_MS);
    Map<String, String> lines = FourLetterWord.lines(answer);
    String mode = lines.get("Mode");
    if (mode == null) {
      throw new IOException(
          answer.contains("not currently serving")
              ? "not serving: it has no quorum, or is catching up"
              : answer.contains("whitelist")
                  ? "srvr is not in its 4lw.commands.whitelist; try -a with its AdminServer's port"
                  : "no answer to srvr (is maxClientCnxns reached?); try -a with its AdminServer's port");
    }
    String[] latency = lines.getOrDefault("Latency min/avg/max", "0/0/0").split("/", -1);
    return new ServerLoad(
        mode,
        lines.getOrDefault("Zxid", ""),
        number(lines.get("Received")),
        number(lines.get("Sent")),
        number(lines.get("Connections")),
        number(lines.get("Outstanding")),
        AdminPage.number(latency.length > 1 ? latency[1] : null),
        AdminPage.number(latency.length > 2 ? latency[2] : null),
        number(lines.get("Node count")));
  }

  /** Queries {@code /commands/server_stats} of the AdminServer. */
  static ServerLoad byHttp(HttpEndpoint commands) throws IOException {
    Map<?, ?> answer = AdminPage.get(commands, "server_stats");
    if (answer.get("server_stats") instanceof Map<?, ?> stats) {
      return of(stats, answer.get("node_count"));
    }
    throw new IOException("its AdminServer does not answer server_stats");
  }

  private static ServerLoad of(Map<?, ?> stats, @Nullable Object nodeCount) {
    return new ServerLoad(
        String.valueOf(stats.get("server_state")),
        "0x" + Long.toHexString((long) AdminPage.number(stats.get("last_processed_zxid"))),
        (long) AdminPage.number(stats.get("packets_received")),
        (long) AdminPage.number(stats.get("packets_sent")),
        (long) AdminPage.number(stats.get("num_alive_client_connections")),
        (long) AdminPage.number(stats.get("outstanding_requests")),
        AdminPage.number(stats.get("avg_latency")),
        AdminPage.number(stats.get("max_latency")),
        (long) AdminPage.number(nodeCount));
  }

  private static long number(@Nullable String text) {
    return (long) AdminPage.number(text);
  }
}
