package conclave.bench;

import conclave.bench.client.ClientLoad;
import conclave.bench.results.Metric;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Settings;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.LaunchOptions;
import conclave.bench.servers.Launcher;
import conclave.bench.servers.ServerProcess;
import conclave.harness.Jvm;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code conclave bench client}: measures a Java client's throughput in a single session. */
@Command(
    name = "client",
    description = {
      "Measures the throughput of a Java client in one session. The session keeps a constant"
          + " number of requests in flight: gets, then sets of 100 bytes, on 320 znodes. Conclave's"
          + " and ZooKeeper's client ("
          + PeerOptions.ZOOKEEPER_VERSION
          + ") take turns, each with a new Conclave server (fsync on)."
          + " Prints the median rate and the client process's CPU time per request.",
      "Run nothing else meanwhile, because server and client share the machine's cores."
    },
    mixinStandardHelpOptions = true)
final class ClientCommand implements Callable<Integer> {
  enum Clients {
    BOTH,
    APACHE,
    CONCLAVE
  }

  /** Logs only warnings, because ZooKeeper's client logs every packet otherwise. */
  private static final String LOGBACK =
      """
      <configuration>
        <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
          <target>System.err</target>
          <encoder><pattern>%d %-5p %c - %m%n</pattern></encoder>
        </appender>
        <root level="WARN"><appender-ref ref="CONSOLE"/></root>
      </configuration>
      """;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "OPERATION",
      description = "operations to measure: ${COMPLETION-CANDIDATES} (default: both)")
  private List<ClientLoad.Operation> only = List.of(ClientLoad.Operation.values());

  @Option(names = "--client", description = "clients to measure: ${COMPLETION-CANDIDATES}")
  private Clients clients = Clients.BOTH;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "requests in flight (default: ${DEFAULT-VALUE})")
  private int inFlight = 1_000;

  @Option(names = "--rounds", description = "rounds for each client (default: ${DEFAULT-VALUE})")
  private int rounds = 3;

  @Option(names = "--quick", description = "a short trial run without meaningful results")
  private boolean quick;

  @Mixin private PeerOptions peers = new PeerOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (inFlight < 1) {
      throw peers.wrong("--in-flight must be at least 1");
    }
    peers.checkDirectories();
    // The server is always Conclave's; ZooKeeper's jars are only for its client.
    List<Implementation> needed = new ArrayList<>(List.of(Implementation.CONCLAVE));
    needed.addAll(implementations());
    LaunchOptions options = peers.launchOptions(needed);
    Run run = new Run(peers, new Launcher(options), quick);
    boolean complete = runAll(options, run);
    run.report().compareWithZooKeeper();
    if (quick) {
      System.out.println("Quick run: the results aren't meaningful.");
    }
    return run.finish(complete);
  }

  /** The clients alternate, so that a temporary disturbance affects both. */
  private boolean runAll(LaunchOptions options, Run run) throws IOException, InterruptedException {
    boolean complete = true;
    for (ClientLoad.Operation operation : only) {
      System.err.println(operation.name().toLowerCase(Locale.ROOT));
      for (int round = 1; round <= rounds; round++) {
        for (Implementation client : implementations()) {
          Bench bench = run.bench(client, round);
          complete &= bench.attempt(() -> measure(bench, operation, options));
          bench.tidy();
        }
      }
    }
    return complete;
  }

  private void measure(Bench bench, ClientLoad.Operation operation, LaunchOptions options)
      throws IOException, InterruptedException {
    boolean get = operation == ClientLoad.Operation.GET;
    Path directory = bench.freshDirectory();
    try (ServerProcess server = bench.startConclave()) {
      ClientLoad.Result result =
          load(
              command(
                  bench.implementation(),
                  options,
                  directory,
                  server.connectString(),
                  operation,
                  bench.settings()),
              directory);
      bench.record(get ? Metric.CLIENT_GET_OPS : Metric.CLIENT_SET_OPS, result.perSecond());
      bench.record(
          get ? Metric.CLIENT_GET_CPU : Metric.CLIENT_SET_CPU, result.cpuMicrosPerOperation());
    }
  }

  private List<String> command(
      Implementation client,
      LaunchOptions options,
      Path directory,
      String address,
      ClientLoad.Operation operation,
      Settings settings)
      throws IOException {
    Path logback = Files.writeString(directory.resolve("client-logback.xml"), LOGBACK);
    List<String> command = new ArrayList<>();
    command.add(Jvm.executable(options.javaHome()));
    command.add("-Xmx" + options.heap());
    command.add("-Dlogback.configurationFile=" + logback);
    command.add("-cp");
    command.add(classPath(client, options));
    command.add(ClientLoad.class.getName());
    command.add(client.name());
    command.add(address);
    command.add(operation.name());
    command.add(Integer.toString(inFlight));
    command.add(millis(settings.warmUp()));
    command.add(millis(settings.measured()));
    return command;
  }

  private static String millis(Duration duration) {
    return Long.toString(duration.toMillis());
  }

  /**
   * Returns the class path for a client. For ZooKeeper's client, it has that client's own
   * libraries, and the few Conclave classes that call it.
   */
  private static String classPath(Implementation client, LaunchOptions options) throws IOException {
    if (client == Implementation.CONCLAVE) {
      return Objects.requireNonNull(System.getProperty("java.class.path"));
    }
    try {
      Path driver =
          Path.of(ClientLoad.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return driver
          + File.pathSeparator
          + String.join(File.pathSeparator, Launcher.apacheJars(options.apacheLib()));
    } catch (URISyntaxException e) {
      throw new IllegalStateException("the classes have no code source", e);
    }
  }

  private static ClientLoad.Result load(List<String> command, Path directory)
      throws IOException, InterruptedException {
    Path errors = directory.resolve("client.log");
    Process process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    try {
      ClientLoad.@Nullable Result result = null;
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      for (String line : said.lines().toList()) {
        ClientLoad.Result parsed = ClientLoad.Result.parse(line);
        result = parsed == null ? result : parsed;
      }
      int exit = process.waitFor();
      if (exit != 0 || result == null) {
        throw new IOException(
            "the client exited with " + exit + ":\n" + Files.readString(errors).strip());
      }
      return result;
    } finally {
      process.destroyForcibly();
    }
  }

  private List<Implementation> implementations() {
    return switch (clients) {
      case BOTH -> List.of(Implementation.APACHE, Implementation.CONCLAVE);
      case APACHE -> List.of(Implementation.APACHE);
      case CONCLAVE -> List.of(Implementation.CONCLAVE);
    };
  }
}
