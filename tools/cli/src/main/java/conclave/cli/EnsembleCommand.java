package conclave.cli;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.server.Signals;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs an ensemble on this machine, each server in its own process. */
@Command(
    name = "ensemble",
    header = "Run several servers on this machine, for tests",
    description = {
      "Each server is a process with its own configuration, data and log, and "
          + "listens on 127.0.0.1. The command reports changes of the leader, and stops "
          + "all servers when it exits.",
      "",
      "The first start writes the configurations and chooses free ports; later "
          + "starts reuse them. A server that crashes is not restarted until you type "
          + "\"start N\"."
    },
    footer = {
      "@|bold While it runs, type:|@",
      "  status    print the status of all servers",
      "  kill N    kill server N, as in a crash",
      "  stop N    stop server N",
      "  start N   start server N again",
      "  quit      stop all servers, as Ctrl-C does; a second Ctrl-C kills them",
      "",
      "@|bold Files:|@",
      "  D/N/zoo.cfg      configuration of server N; its next start reads your changes",
      "  D/N/data         its data",
      "  D/N/server.log   its log",
      "",
      "@|bold Exit status:|@",
      "  0    Stopped.",
      "  2    Wrong arguments or configuration.",
      "  3    The directory can't be used, or its servers are already running.",
      "  4    A port is in use.",
      "  143  Killed by a second signal.",
      "  Other codes come from a server that could not start; see \"conclave --help\".",
      "",
      "@|bold Examples:|@",
      "  conclave ensemble",
      "  conclave ensemble --size 5 --observers 1 --dir /tmp/five",
      "  conclave status localhost:2181,localhost:2182,localhost:2183   # in another terminal"
    })
final class EnsembleCommand implements Callable<Integer> {
  private static final int MOST_SERVERS = 31;

  @Option(
      names = {"--size"},
      paramLabel = "N",
      description = "Number of voters. Default: 3, or as in the existing directory.")
  @Nullable Integer size;

  @Option(
      names = {"--observers"},
      paramLabel = "N",
      description = "Number of observers. Default: none.")
  @Nullable Integer observers;

  @Option(
      names = {"--dir"},
      paramLabel = "D",
      description = "Directory of the configurations, data and logs. Default: ./ensemble.")
  Path directory = Path.of("ensemble");

  @Option(
      names = {"--base-port"},
      paramLabel = "PORT",
      description =
          "First client port. The quorum and election ports begin at PORT+100 and PORT+200. "
              + "Default: the first free ports from 2181, 2888 and 3888 up.")
  @Nullable Integer basePort;

  @Override
  public Integer call() throws CommandFailure {
    PrintStream out = StandardOutput.open(true);
    check(out);
    EnsembleLayout layout =
        EnsembleLayout.open(directory, new EnsembleLayout.Wish(size, observers, basePort));
    refuseBesideOrphans(layout);
    LinkedBlockingQueue<String> orders = new LinkedBlockingQueue<>();
    RunningEnsemble running = new RunningEnsemble(layout, orders, out);
    AtomicInteger signals = new AtomicInteger();
    Runtime.getRuntime().addShutdownHook(new Thread(running::killAll, "conclave-last-will"));
    for (String signal : new String[] {"INT", "TERM"}) {
      Signals.handle(
          signal,
          name -> {
            if (signals.incrementAndGet() > 1) {
              running.killAll();
              Runtime.getRuntime().halt(conclave.server.ExitCode.STOPPED_AT_ONCE);
            }
            orders.add(RunningEnsemble.QUIT);
          });
    }
    try {
      running.start();
      listen(orders);
      running.run();
      return ExitCode.DONE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.REFUSED;
    } finally {
      running.stopAll();
    }
  }

  /**
   * Refuses to start while servers of an earlier, killed command still use the ports and the data.
   */
  static void refuseBesideOrphans(EnsembleLayout layout) throws CommandFailure {
    List<String> pids = new ArrayList<>();
    for (EnsembleLayout.Member member : layout.members()) {
      long pid = new MemberProcess(member).leftBehind();
      if (pid >= 0) {
        pids.add(Long.toString(pid));
      }
    }
    if (!pids.isEmpty()) {
      throw new CommandFailure(
          conclave.server.ExitCode.PORT,
          "Servers of an earlier test ensemble are still running in "
              + layout.directory()
              + ". For another ensemble, use another --dir. To stop them: kill "
              + String.join(" ", pids));
    }
  }

  private void check(PrintStream out) throws CommandFailure {
    if (size != null && (size < 1 || size > MOST_SERVERS)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--size must be from 1 to " + MOST_SERVERS + "; use 3 or 5 in practice.");
    }
    if (observers != null && (observers < 0 || observers > MOST_SERVERS)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--observers must be from 0 to " + MOST_SERVERS + ".");
    }
    if (size != null && size % 2 == 0) {
      out.printf(
          "An ensemble of %d servers needs %d of them for a quorum, as many as one of %d servers."
              + " Use an odd number.%n",
          size, size / 2 + 1, size + 1);
    }
  }

  /** Reads commands from standard input until end of file. */
  private static void listen(LinkedBlockingQueue<String> orders) {
    Thread thread =
        new Thread(
            () -> {
              try {
                BufferedReader in =
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                  orders.add(line.strip());
                }
              } catch (IOException e) {
                // The terminal was closed. Signals still work.
                return;
              }
            },
            "conclave-orders");
    thread.setDaemon(true);
    thread.start();
  }
}
