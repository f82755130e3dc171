package conclave.cli.failover;

import conclave.admin.connection.Target;
import conclave.admin.subtree.SubtreeException;
import conclave.admin.subtree.TopZnodes;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.common.StandardOutput;
import conclave.cli.common.TargetOptions;
import conclave.cli.log.BackgroundLog;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.failover.CommandCheck;
import conclave.failover.ConfigException;
import conclave.failover.ConfigFile;
import conclave.failover.ControlException;
import conclave.failover.FailoverConfig;
import conclave.failover.FailoverController;
import conclave.failover.GracefulFailover;
import conclave.failover.NodeConfig;
import conclave.server.host.Signals;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a failover controller in the foreground, or makes a given node active. */
@Command(
    name = "failover",
    header = "Keep one of several services active",
    subcommands = {
      FailoverStatusCommand.class,
      FailoverPauseCommand.class,
      FailoverResumeCommand.class
    },
    sortOptions = false,
    usageHelpAutoWidth = true,
    synopsisHeading = "%n@|bold Usage:|@ ",
    customSynopsis = {
      "conclave failover [--node NODE] FILE",
      "       conclave failover --to NODE FILE",
      "       conclave failover --check [--node NODE] FILE",
      "       conclave failover status [--json] [--history N] FILE",
      "       conclave failover pause [--reason TEXT] FILE",
      "       conclave failover resume FILE"
    },
    descriptionHeading = "%n",
    description = {
      "Keeps exactly one of several services active, such as the primary of a database. The others"
          + " are standby. A controller runs beside each service. It checks the health of the"
          + " service, takes part in an election, and makes the service active or standby with your"
          + " commands or HTTP requests (hooks). The election needs an ensemble of Conclave or"
          + " ZooKeeper servers.",
      "",
      "When the active service, its controller, its machine or its network fails, another node takes"
          + " over. Before that, it fences the old active node: it tries your fencing methods in order until one of"
          + " them has stopped the old service.",
      "",
      "With --to, the active node hands over to the given one. No node is fenced, and the outage lasts"
          + " only as long as the two hooks. docs/reference/failover.md describes FILE, the environment of hooks,"
          + " and the rules for safe fencing."
    },
    parameterListHeading = "%n@|bold Arguments:|@%n",
    optionListHeading = "%n@|bold Options:|@%n",
    commandListHeading = "%n@|bold Commands:|@%n",
    footerHeading = "%n",
    footer = {
      "@|bold Signals:|@",
      "  SIGTERM and SIGINT stop a controller gracefully: it makes its service standby",
      "  and deletes breadcrumb and lock, so that another node takes over immediately.",
      "  A second signal ends the controller immediately. The next active node then",
      "  fences this one.",
      "",
      "@|bold Exit status:|@",
      "  0    Stopped gracefully; with --to: the node is active.",
      "  1    Stopped, but the next active node will fence this one; with --to: failed.",
      "  2    Wrong arguments, or a configuration that can't be used.",
      "  4    The controller's port can't be bound.",
      "  143  Ended immediately by a second signal.",
      "",
      "@|bold Files:|@",
      "  docs/operate/failover/redis/failover.yaml   A configuration for two Redis servers,",
      "  docs/operate/failover/redis/redis-hook      and its hooks.",
      "",
      "@|bold Examples:|@",
      "  On each of two machines, from the same file:",
      "    conclave failover --node redis1 failover.yaml",
      "    conclave failover --node redis2 failover.yaml",
      "  Show the state and the latest events of all nodes:",
      "    conclave failover status --history 10 failover.yaml",
      "  Make redis2 active before maintenance of redis1:",
      "    conclave failover --to redis2 failover.yaml",
      "  Upgrade the controllers or the ensemble, while the services keep their roles:",
      "    conclave failover pause failover.yaml"
    })
public final class FailoverCommand implements Callable<Integer> {
  static final int PORT = 4;
  private static final int STOPPED_AT_ONCE = 143;
  private static final long PRINT_WITHIN_MS = 1_000;
  private static final int ANSWER_MS = 5_000;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The configuration in YAML. All nodes can use the same file.")
  @Nullable Path file;

  @Option(
      names = {"--node"},
      paramLabel = "NODE",
      defaultValue = "${env:CONCLAVE_NODE:-}",
      description =
          "The name of this node in FILE. Default: $$CONCLAVE_NODE, else the key \"node\" of"
              + " FILE.")
  String node = "";

  @Option(
      names = {"--to"},
      paramLabel = "NODE",
      description = "Make this node active. The active node becomes standby first.")
  @Nullable String to;

  @Option(
      names = {"--check"},
      description =
          "Only check the configuration, and whether its commands exist on this machine. Doesn't need"
              + " --node.")
  boolean check;

  @Mixin TargetOptions connection = new TargetOptions();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 1_000,
      description = "Show this help.")
  boolean help;

  @Spec @Nullable CommandSpec spec;

  @Override
  public Integer call() throws CommandFailure {
    if (file == null) {
      throw usage("No configuration given: add FILE.");
    }
    PrintStream out = StandardOutput.open(true);
    try {
      if (to != null) {
        new GracefulFailover(connectedBy(connection, loadAny(file))).to(to, out::println);
        return ExitCode.DONE;
      }
      if (check) {
        check(file, out);
        return ExitCode.DONE;
      }
      return run(
          withPrivateTop(connectedBy(connection, load(file, node.isEmpty() ? null : node))), out);
    } catch (ControlException e) {
      throw new CommandFailure(ExitCode.REFUSED, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.REFUSED;
    }
  }

  private void check(Path checked, PrintStream out) throws CommandFailure {
    FailoverConfig config;
    String nodes;
    try {
      config = ConfigFile.load(checked, node.isEmpty() ? null : node);
      nodes = "; this is " + config.self().name() + ".";
    } catch (ConfigException e) {
      if (!e.isNodeMissing()) {
        throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
      }
      config = loadAny(checked);
      nodes =
          " by its nodes "
              + String.join(", ", config.nodes().stream().map(NodeConfig::name).toList())
              + ".";
    }
    CommandCheck commands = new CommandCheck(connectedBy(connection, config));
    commands.missing().forEach(System.err::println);
    if (!commands.problems().isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, String.join("\n", commands.problems()));
    }
    out.println(checked + " can be used" + nodes);
  }

  private ParameterException usage(String text) {
    if (spec == null) {
      throw new IllegalStateException("spec is null");
    }
    return new ParameterException(spec.commandLine(), text);
  }

  /** Adds TLS and credentials. Only {@code --server} itself replaces the file's ensemble. */
  static FailoverConfig connectedBy(TargetOptions connection, FailoverConfig config)
      throws CommandFailure {
    Target target = connection.target();
    if (connection.typedServers() == null) {
      return config.withClient(target.options());
    }
    TargetOptions.listed(target);
    return config.withClient(target.options()).withEnsemble(target.servers());
  }

  /**
   * Creates the child of a protected root that leads to the parent, as a private znode. A
   * controller must also start while the ensemble is down, so this tries each server only once.
   */
  static FailoverConfig withPrivateTop(FailoverConfig config) {
    Target target =
        Target.of(config.ensemble(), config.client())
            .with(options -> options.withFirstConnectWithinMs(0).withRequestTimeoutMs(ANSWER_MS));
    if (target.hasCredentials()) {
      try (ConclaveClient client = target.connect().join()) {
        TopZnodes.ensure(target, client, config.parent(), null);
      } catch (CompletionException | ConclaveException | SubtreeException e) {
        Throwable cause = e instanceof CompletionException ? e.getCause() : e;
        System.err.println(
            "Cannot check the ACL above "
                + config.parent()
                + ": "
                + Objects.requireNonNull(cause).getMessage());
      }
    }
    return config;
  }

  static FailoverConfig load(Path file, @Nullable String node) throws CommandFailure {
    try {
      return ConfigFile.load(file, node);
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Loads the configuration for a command that queries all nodes and doesn't run on a specific one.
   */
  static FailoverConfig loadAny(Path file) throws CommandFailure {
    return load(file, ConfigFile.ANY_NODE);
  }

  private static int run(FailoverConfig config, PrintStream out)
      throws CommandFailure, InterruptedException {
    BackgroundLog log = new BackgroundLog();
    try (FailoverController controller = FailoverController.start(config)) {
      stopOnSignals(controller);
      print(
          out,
          "Controller of "
              + config.self().name()
              + ", process "
              + ProcessHandle.current().pid()
              + ". Its status: http://"
              + config.self().controller()
              + "/status");
      FailoverController.End end = controller.ended().get();
      print(out, end.detail());
      return end.clean() ? ExitCode.DONE : ExitCode.REFUSED;
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new CommandFailure(
          PORT,
          "The controller "
              + e.getMessage()
              + ". Stop the process that uses the port, or give "
              + config.self().name()
              + " another \"controller\" in "
              + config.file()
              + ".",
          e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the future of the controller's end failed", e);
    } finally {
      log.close();
    }
  }

  /**
   * Prints a line with a time limit, because a full pipe could block the process and keep it alive.
   */
  private static void print(PrintStream out, String line) throws InterruptedException {
    Thread printing = new Thread(() -> out.println(line), "conclave-failover-print");
    printing.setDaemon(true);
    try {
      printing.start();
    } catch (OutOfMemoryError noThread) {
      LoggerFactory.getLogger(FailoverCommand.class).warn("{}", line);
    }
    printing.join(PRINT_WITHIN_MS);
  }

  private static void stopOnSignals(FailoverController controller) {
    AtomicInteger signals = new AtomicInteger();
    for (String signal : new String[] {"INT", "TERM"}) {
      Signals.handle(
          signal,
          name -> {
            if (signals.incrementAndGet() > 1) {
              controller.endCalls();
              Runtime.getRuntime().halt(STOPPED_AT_ONCE);
            }
            controller.stop();
          });
    }
  }
}
