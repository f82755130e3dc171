package conclave.cli.shell.servers;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.DurationOption;
import conclave.cli.common.ExitCode;
import conclave.cli.shell.session.Shell;
import conclave.cli.shell.session.ShellCommand;
import conclave.cli.shell.terminal.Console;
import conclave.cli.shell.terminal.Style;
import conclave.protocol.HostPort;
import conclave.recipes.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Prints the load of the servers repeatedly. It queries each server directly, without a session.
 */
@Command(
    customSynopsis = "[-t] [-i interval] [-n rounds] [-a port]",
    header = "Show the load of each server until Ctrl-C")
public final class TopCommand implements ShellCommand {
  private static final String FORMAT = "%-21s %-10s %6s %6s %7s %4s %5s %5s %8s";
  private static final String TENANT_FORMAT = "%-19s %7s %10s %10s %6s %7s %6s %8s";
  private static final int MOST_TENANTS = 20;
  private static final int DEFAULT_ADMIN_PORT = 8080;

  @Option(
      names = "-t",
      description =
          "Also show the busiest clients and the largest subtrees. Needs the AdminServers.")
  boolean tenants;

  @Option(
      names = "-i",
      paramLabel = "DURATION",
      converter = DurationOption.Seconds.class,
      description = "The time between two reports. Default: 2s.")
  Duration interval = Duration.ofSeconds(2);

  @Option(names = "-n", paramLabel = "N", description = "End after this number of reports.")
  @Nullable Integer rounds;

  @Option(
      names = "-a",
      paramLabel = "PORT",
      description = "Query the AdminServers on this port, instead of the client ports.")
  int adminPort = -1;

  /** The response of a server. */
  private record Sample(
      @Nullable ServerLoad load,
      Map<String, TenantLoad> tenants,
      List<SubtreeSize> subtrees,
      String problem,
      long nanos) {}

  @Override
  public void run(Shell shell) throws CommandFailure, Console.Stopped {
    boolean live = shell.console().isInteractive();
    int last = rounds != null ? rounds : live ? Integer.MAX_VALUE : 1;
    if (interval.toMillis() < 1 || last < 1) {
      throw shell.wrong("-i and -n must be positive");
    }
    Target target = shell.target();
    List<HostPort> servers = target.listed();
    if (servers.isEmpty()) {
      throw shell.wrong("list the servers; it doesn't look up srv: names");
    }
    Map<HostPort, Sample> before = ask(target, servers);
    if (before.values().stream().allMatch(sample -> sample.load == null)) {
      throw new CommandFailure(
          ExitCode.NO_CONNECTION,
          "No server reported its load: " + before.values().iterator().next().problem + ".");
    }
    for (int round = 0; round < last; round++) {
      pause(interval);
      Map<HostPort, Sample> now = ask(target, servers);
      if (live && last > 1) {
        shell.console().clearScreen();
      }
      print(shell, servers, before, now);
      if (tenants) {
        printTenants(shell, before, now);
        SubtreeSize.print(shell, subtreesOfAny(now.values()));
      }
      shell.console().flush();
      before = now;
    }
  }

  /** All servers have the same tree. */
  private static List<SubtreeSize> subtreesOfAny(Collection<Sample> samples) {
    return samples.stream()
        .map(Sample::subtrees)
        .filter(subtrees -> !subtrees.isEmpty())
        .findAny()
        .orElse(List.of());
  }

  private static void pause(Duration time) throws Console.Stopped {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      throw Console.Stopped.byInterrupt();
    }
  }

  private Map<HostPort, Sample> ask(Target target, List<HostPort> servers) throws Console.Stopped {
    Map<HostPort, Sample> samples = new HashMap<>();
    for (HostPort server : servers) {
      samples.put(server, ask(target, server));
      if (Thread.interrupted()) {
        throw Console.Stopped.byInterrupt();
      }
    }
    return samples;
  }

  /** Prefers the server's own statement, which also says whether the port has TLS. */
  private HttpEndpoint adminServer(Target target, HostPort server) {
    Optional<HttpEndpoint> named;
    try {
      named = target.adminServer(server, AdminPage.TIMEOUT_MS);
    } catch (IOException clientPortIsClosed) {
      named = Optional.empty();
    }
    HostPort given = new HostPort(server.host(), adminPort > 0 ? adminPort : DEFAULT_ADMIN_PORT);
    return named
        .filter(each -> adminPort <= 0 || each.url().getPort() == adminPort)
        .orElseGet(() -> target.endpoint(URI.create("http://" + given + "/commands")));
  }

  private Sample ask(Target target, HostPort server) {
    String problem;
    try {
      if (!tenants && adminPort <= 0) {
        return new Sample(
            ServerLoad.byWord(target, server), Map.of(), List.of(), "", System.nanoTime());
      }
      HttpEndpoint commands = adminServer(target, server);
      ServerLoad load = ServerLoad.byHttp(commands);
      if (!tenants) {
        return new Sample(load, Map.of(), List.of(), "", System.nanoTime());
      }
      Map<?, ?> page = AdminPage.get(commands, "tenants");
      return new Sample(load, TenantLoad.in(page), SubtreeSize.in(page), "", System.nanoTime());
    } catch (UnknownHostException e) {
      problem = "no such host";
    } catch (SocketTimeoutException e) {
      problem = "no answer in time";
    } catch (ConnectException e) {
      problem = "connection refused";
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    return new Sample(null, Map.of(), List.of(), problem, System.nanoTime());
  }

  private static void print(
      Shell shell, List<HostPort> servers, Map<HostPort, Sample> before, Map<HostPort, Sample> now)
      throws Console.Stopped {
    if (!shell.json()) {
      shell.printStyled(
          shell
              .console()
              .style()
              .strong(
                  String.format(
                      Locale.ROOT,
                      FORMAT,
                      "SERVER",
                      "ROLE",
                      "IN/S",
                      "OUT/S",
                      "CLIENTS",
                      "WAIT",
                      "AVGMS",
                      "MAXMS",
                      "ZNODES")));
    }
    for (HostPort server : servers) {
      Sample earlier = before.get(server);
      Sample later = now.get(server);
      if (earlier != null && later != null) {
        printServer(shell, server, earlier, later);
      }
    }
  }

  private static void printServer(Shell shell, HostPort server, Sample earlier, Sample later)
      throws Console.Stopped {
    String name = server.host() + ":" + server.port();
    ServerLoad load = later.load;
    if (load == null) {
      if (shell.json()) {
        shell.printJson(Json.object("server", name, "problem", later.problem));
      } else {
        Style style = shell.console().style();
        shell.printStyled(
            style.plain(String.format(Locale.ROOT, "%-21s ", name)) + style.error(later.problem));
      }
      return;
    }
    double seconds = Math.max(1e-3, (later.nanos - earlier.nanos) / 1e9);
    ServerLoad was = earlier.load == null ? load : earlier.load;
    long in = Math.max(0, Math.round((load.received() - was.received()) / seconds));
    long out = Math.max(0, Math.round((load.sent() - was.sent()) / seconds));
    if (shell.json()) {
      shell.printJson(
          Json.object(
              "server",
              name,
              "role",
              load.mode(),
              "receivedPerSecond",
              in,
              "sentPerSecond",
              out,
              "clients",
              load.connections(),
              "outstanding",
              load.outstanding(),
              "averageLatencyMs",
              load.averageMs(),
              "maxLatencyMs",
              load.maxMs(),
              "znodes",
              load.znodes(),
              "zxid",
              load.zxid()));
      return;
    }
    shell.print(
        String.format(
            Locale.ROOT,
            FORMAT,
            name,
            load.mode(),
            in,
            out,
            load.connections(),
            load.outstanding(),
            String.format(Locale.ROOT, "%.1f", load.averageMs()),
            String.format(Locale.ROOT, "%.0f", load.maxMs()),
            load.znodes()));
  }

  /** Prints the sum of all servers for each of the tenants with the most load. */
  private static void printTenants(
      Shell shell, Map<HostPort, Sample> before, Map<HostPort, Sample> now) throws Console.Stopped {
    Map<String, TenantLoad> all = new HashMap<>();
    now.forEach(
        (server, later) -> {
          Sample earlier = before.get(server);
          if (earlier != null && earlier.load != null) {
            double seconds = Math.max(1e-3, (later.nanos - earlier.nanos) / 1e9);
            later.tenants.forEach(
                (name, load) -> {
                  TenantLoad was = earlier.tenants.getOrDefault(name, TenantLoad.NONE);
                  all.merge(name, load.perSecond(was, seconds), TenantLoad::plus);
                });
          }
        });
    if (!shell.json()) {
      shell.print("");
      shell.printStyled(
          shell
              .console()
              .style()
              .strong(
                  String.format(
                      Locale.ROOT,
                      TENANT_FORMAT,
                      "CLIENT",
                      "OPS/S",
                      "IN B/S",
                      "OUT B/S",
                      "SESSNS",
                      "WATCHES",
                      "EPHEMS",
                      "WAITMS/S")));
    }
    Comparator<Map.Entry<String, TenantLoad>> byBytes =
        Comparator.comparingLong(each -> each.getValue().received() + each.getValue().sent());
    List<Map.Entry<String, TenantLoad>> most =
        all.entrySet().stream().sorted(byBytes.reversed()).limit(MOST_TENANTS).toList();
    for (Map.Entry<String, TenantLoad> each : most) {
      printTenant(shell, each.getKey(), each.getValue());
    }
  }

  private static void printTenant(Shell shell, String name, TenantLoad load)
      throws Console.Stopped {
    if (shell.json()) {
      shell.printJson(
          Json.object(
              "client",
              name,
              "operationsPerSecond",
              load.operations(),
              "receivedBytesPerSecond",
              load.received(),
              "sentBytesPerSecond",
              load.sent(),
              "sessions",
              load.sessions(),
              "watches",
              load.watches(),
              "ephemerals",
              load.ephemerals(),
              "waitedMsPerSecond",
              load.waitedMs()));
      return;
    }
    shell.print(
        String.format(
            Locale.ROOT,
            TENANT_FORMAT,
            name,
            load.operations(),
            load.received(),
            load.sent(),
            load.sessions(),
            load.watches(),
            load.ephemerals(),
            load.waitedMs()));
  }
}
