package conclave.cli.server;

import conclave.cli.common.CommandFailure;
import conclave.cli.common.VersionProvider;
import conclave.cli.common.VisibleText;
import conclave.cli.console.Consoles;
import conclave.cli.log.BackgroundLog;
import conclave.cli.log.LogSetup;
import conclave.console.Console;
import conclave.launch.container.SettingsCheck;
import conclave.protocol.HostPort;
import conclave.server.ConclaveServer;
import conclave.server.ExitCode;
import conclave.server.ServerProcess;
import conclave.server.Supervisor;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsException;
import conclave.server.config.ConfigException;
import conclave.server.config.Environment;
import conclave.server.config.EtcdListener;
import conclave.server.config.EtcdMember;
import conclave.server.config.FourLetterWordNames;
import conclave.server.config.ServerConfig;
import conclave.server.config.Settings;
import conclave.server.config.ZooCfg;
import conclave.server.host.FullDisk;
import conclave.server.status.Version;
import conclave.storage.DataDirectoryException;
import conclave.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a server in the foreground until a signal ends it. */
@Command(
    name = "server",
    header = "Run a server",
    description =
        "Without a file, the server stores its data in ./data, and only clients on this machine "
            + "can connect: to port 2181, and with etcd's API to port 2379, unless it is in "
            + "use. Ctrl-C or SIGTERM stops it; a second signal kills it.",
    footer = {
      "  conclave server",
      "  conclave server --port 2182 --data /srv/conclave --listen 0.0.0.0",
      "  conclave server /etc/zookeeper/conf/zoo.cfg",
      "  SERVER_JVMFLAGS=\"-Xmx4g -Dzookeeper.snapCount=1000000\" conclave server zoo.cfg"
    })
public final class ServerCommand implements Callable<Integer> {
  private static final Path DEFAULT_DATA = Path.of("data");
  private static final int DEFAULT_PORT = 2181;
  private static final int DEFAULT_ETCD_PORT = 2379;
  private static final String OFF = "off";

  @Parameters(
      arity = "0..1",
      paramLabel = "ZOO.CFG",
      description = "ZooKeeper's configuration file.")
  @Nullable Path file;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Client port. Default: 2181. Can't be combined with ZOO.CFG.")
  @Nullable Integer port;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data directory. Default: ./data. Can't be combined with ZOO.CFG.")
  @Nullable Path data;

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "Address of the client port; 0.0.0.0 lets other hosts connect, without authentication. "
              + "Default: 127.0.0.1. Can't be combined with ZOO.CFG.")
  @Nullable String listen;

  @Option(
      names = "--etcd-port",
      paramLabel = "PORT|off",
      description =
          "Port for clients of etcd on this machine. Default: 2379, unless it is in use. Can't be "
              + "combined with ZOO.CFG.")
  @Nullable String etcdPort;

  @Option(
      names = "--console-port",
      paramLabel = "PORT|off",
      description =
          "Port of the web console on this machine. Default: 2180, or a free one. Can't be "
              + "combined with ZOO.CFG.")
  @Nullable String consolePort;

  @Option(
      names = "--check",
      description = "Check the configuration and exit, without opening a port or writing a file.")
  boolean onlyChecks;

  @Override
  public Integer call() throws CommandFailure {
    if (file == null) {
      ServerConfig config = withoutFile();
      return onlyChecks ? check(config) : runWithoutFile(config);
    }
    if (consolePort != null) {
      throw new CommandFailure(
          ExitCode.BAD_INVOCATION,
          "--console-port can't be combined with a file; set console.port in "
              + file
              + " instead.");
    }
    if (port != null || data != null || listen != null || etcdPort != null) {
      throw new CommandFailure(
          ExitCode.BAD_INVOCATION,
          "--port, --data, --listen and --etcd-port can't be combined with a file; set clientPort,"
              + " dataDir, clientPortAddress and etcdClientPort in "
              + file
              + " instead.");
    }
    return onlyChecks ? check(configuration(file)) : run(file);
  }

  private static int check(ServerConfig config) throws CommandFailure {
    config.extraProperties().forEach(System::setProperty);
    config.warnings().forEach(warning -> System.err.println(VisibleText.of(warning)));
    try {
      SettingsCheck.run(config);
    } catch (IOException e) {
      throw failure(config, e);
    } catch (StorageException e) {
      throw failure(config, e);
    }
    System.out.println("The configuration is valid.");
    return ExitCode.OK;
  }

  public static int run(@Nullable Path file) throws CommandFailure {
    if (file == null) {
      return new ServerCommand().call();
    }
    ServerConfig config = configuration(file);
    logVersion();
    return runConfigured(config, Supervisor.NONE);
  }

  /** Writes the first line of a server's log. */
  static void logVersion() {
    LoggerFactory.getLogger(ServerCommand.class)
        .info("Starting Conclave {}, commit {}.", VersionProvider.text(), Version.commit());
  }

  static int runConfigured(ServerConfig config, Supervisor supervisor) throws CommandFailure {
    return run(
        config,
        supervisor,
        server -> {
          ServerConfig.Listener plain = config.ports().client();
          boolean warns = config.file() == null && plain != null && isOpen(plain);
          printBanner(config, server, Map.of(), warns, System.out);
          Optional<Console> console = ServerConsole.start(server, false);
          if (console.isPresent() && !LogSetup.isJson()) {
            System.out.println("  console   " + console.get().url() + "\n");
            System.out.flush();
          }
          return () -> console.ifPresent(Console::close);
        });
  }

  /** Opens the default ports before the banner, which replaces the log of the start. */
  private int runWithoutFile(ServerConfig config) throws CommandFailure {
    ServerConfig.Listener plain = config.ports().client();
    boolean warns = plain != null && !plain.isLoopback();
    boolean isTrial = suitsDefaultConsole(config);
    try (QuietStart quiet = new QuietStart(isTrial)) {
      logVersion();
      return run(
          config,
          Supervisor.NONE,
          server -> {
            Map<String, String> ports = openDefaultPorts(server);
            Optional<Console> console = ServerConsole.start(server, isTrial && consolePort == null);
            console.ifPresent(open -> ports.put("console", open.url()));
            quiet.end();
            printBanner(config, server, ports, warns, System.out);
            return () -> console.ifPresent(Console::close);
          });
    }
  }

  /** Returns the banner's lines for the ports that the configuration doesn't describe. */
  private Map<String, String> openDefaultPorts(ConclaveServer server) {
    Map<String, String> lines = new LinkedHashMap<>();
    if (etcdPort == null && server.etcdClientPort() < 0) {
      openEtcdPortIfFree(server, DEFAULT_ETCD_PORT);
      lines.put(
          "etcd",
          server.etcdClientPort() < 0
              ? inUse(DEFAULT_ETCD_PORT, "--etcd-port")
              : place(Consoles.LOOPBACK, server.etcdClientPort()));
    }
    ServerConfig.AdminServer admin = server.config().adminServer();
    if (admin.enabled() && server.adminPort() < 0) {
      lines.put("admin", inUse(admin.port(), "CONCLAVE_ADMIN_SERVER_PORT"));
    }
    return lines;
  }

  private static String inUse(int port, String option) {
    return "off, because port " + port + " is in use; choose another with " + option;
  }

  private static int run(
      ServerConfig config, Supervisor supervisor, Function<ConclaveServer, Runnable> started)
      throws CommandFailure {
    BackgroundLog log =
        new BackgroundLog(
            config.ensemble().isDistributed()
                ? Long.toString(config.directories().serverId())
                : "");
    try {
      return ServerProcess.run(config, supervisor, started);
    } catch (StorageException e) {
      throw failure(config, e);
    } catch (IOException e) {
      throw failure(config, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.UNEXPECTED;
    } finally {
      log.close();
    }
  }

  private static CommandFailure failure(ServerConfig config, StorageException e) {
    Optional<String> advice = FullDisk.advice(config, e);
    String rest =
        e instanceof DataDirectoryException
            ? "." + advice.map(" "::concat).orElse(elsewhere(config.file()))
            : advice.map(". "::concat).orElse("");
    return new CommandFailure(e.exitCode(), e.getMessage() + rest, e);
  }

  private static CommandFailure failure(ServerConfig config, IOException e) {
    if (e instanceof TlsException) {
      return new CommandFailure(
          ExitCode.BAD_INVOCATION, "TLS can't be set up: " + e.getMessage() + ".", e);
    }
    if (e instanceof SaslSetupException) {
      return new CommandFailure(ExitCode.BAD_INVOCATION, e.getMessage() + ".", e);
    }
    return e instanceof BindException bind
        ? new CommandFailure(ExitCode.PORT, e.getMessage() + ". " + otherPort(config, bind), e)
        : new CommandFailure(ExitCode.PORT, "The server can't start: " + e.getMessage() + ".", e);
  }

  /** Environment variables can make a production server, whose TLS a console would bypass. */
  private static boolean suitsDefaultConsole(ServerConfig config) {
    return !config.ensemble().isDistributed()
        && !config.ports().etcd().tls()
        && config.ports().secureClient() == null;
  }

  public static void openEtcdPortIfFree(ConclaveServer server, int port) {
    try {
      server.openEtcdPort(new ServerConfig.Listener("127.0.0.1", port));
    } catch (BindException e) {
      LoggerFactory.getLogger(ServerCommand.class)
          .warn(
              "{}. Clients of etcd can't connect. Use --etcd-port PORT, or --etcd-port off.",
              e.getMessage());
    }
  }

  private static String otherPort(ServerConfig config, BindException failure) {
    boolean isInUse = String.valueOf(failure.getMessage()).contains("in use");
    return (isInUse
            ? "Stop the process that uses the port, or choose another port "
            : "Choose another address or port ")
        + (config.file() == null
            ? "with --listen, --port or --etcd-port."
            : "in the configuration.");
  }

  private static String elsewhere(@Nullable Path file) {
    return file == null ? " To store the data elsewhere: conclave server --data DIR." : "";
  }

  private static ServerConfig configuration(Path file) throws CommandFailure {
    if (file.toString().matches("start(-dev|-foreground)?") && Files.notExists(file)) {
      throw new CommandFailure(
          ExitCode.BAD_INVOCATION, "Leave out \"" + file + "\"; \"conclave server\" starts it.");
    }
    try {
      return ZooCfg.load(file, systemProperties(), Environment.ofThisProcess());
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.BAD_INVOCATION, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the configuration of a server without a file. It enables the harmless four-letter
   * words, because new users try {@code echo ruok | nc localhost 2181} first.
   */
  public ServerConfig withoutFile() throws CommandFailure {
    Map<String, String> properties = systemProperties();
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put(Settings.DATA_DIR.name(), String.valueOf(data == null ? DEFAULT_DATA : data));
    settings.put(Settings.CLIENT_PORT.name(), String.valueOf(port == null ? DEFAULT_PORT : port));
    if (listen != null) {
      if (listen.matches(":?[1-9]\\d{0,4}")) {
        throw new CommandFailure(
            ExitCode.BAD_INVOCATION,
            "--listen takes an address. Use --port " + listen.replace(":", "") + ".");
      }
      HostPort withPort = HostPort.parse(listen, -1);
      if (withPort != null && withPort.port() >= 0) {
        throw new CommandFailure(
            ExitCode.BAD_INVOCATION,
            "--listen takes no port. Use --listen %s --port %s."
                .formatted(withPort.host(), withPort.port()));
      }
    }
    Environment environment = Environment.ofThisProcess().without(keysOfFlags());
    // The members of an ensemble serve other hosts, as with a file.
    if (listen != null || !environment.hasMembers()) {
      addAddresses(settings, environment);
    }
    if (consolePort != null && !consolePort.equals(OFF)) {
      settings.put(Settings.CONSOLE_PORT.name(), consolePort);
    }
    if (etcdPort != null && !etcdPort.equals(OFF)) {
      settings.put(Settings.ETCD_CLIENT_PORT.name(), etcdPort);
    }
    if (!properties.containsKey(Settings.FOUR_LETTER_WORDS.property())) {
      Set<String> words = new TreeSet<>(FourLetterWordNames.READ_ONLY);
      FourLetterWordNames.WITH_PATHS.forEach(words::remove);
      settings.put(Settings.FOUR_LETTER_WORDS.name(), String.join(",", words));
    }
    try {
      return ZooCfg.withoutFile(settings, properties, environment);
    } catch (ConfigException e) {
      throw new CommandFailure(ExitCode.BAD_INVOCATION, String.valueOf(e.getMessage()), e);
    }
  }

  /** Sets the address of each port that would listen on all. Variables may replace them. */
  private void addAddresses(Map<String, String> settings, Environment environment) {
    String given =
        listen != null ? listen : environment.setting(Settings.CLIENT_PORT_ADDRESS.name());
    String host = Objects.requireNonNullElse(given, Consoles.LOOPBACK);
    settings.put(Settings.CLIENT_PORT_ADDRESS.name(), host);
    if (environment.setting(Settings.SECURE_CLIENT_PORT.name()) != null) {
      settings.put(Settings.SECURE_CLIENT_PORT_ADDRESS.name(), host);
    }
    settings.put(Settings.METRICS_PROVIDER_HTTP_HOST.name(), host);
    if (listen != null && System.getProperty(Settings.ADMIN_SERVER_ADDRESS.property()) == null) {
      settings.put(Settings.ADMIN_SERVER_ADDRESS.name(), host);
    }
  }

  /** The settings that flags have set, which variables don't replace. */
  private Set<String> keysOfFlags() {
    Map<String, @Nullable Object> flags = new HashMap<>();
    flags.put(Settings.CLIENT_PORT.name(), port);
    flags.put(Settings.DATA_DIR.name(), data);
    flags.put(Settings.CLIENT_PORT_ADDRESS.name(), listen);
    flags.put(Settings.ETCD_CLIENT_PORT.name(), etcdPort);
    flags.put(Settings.CONSOLE_PORT.name(), consolePort);
    flags.values().removeIf(Objects::isNull);
    return flags.keySet();
  }

  static Map<String, String> systemProperties() {
    Map<String, String> properties = new TreeMap<>();
    System.getProperties()
        .forEach((key, value) -> properties.put(String.valueOf(key), String.valueOf(value)));
    return properties;
  }

  /**
   * @param morePorts further lines, by their labels
   * @param warns whether to end with a warning that the client port is open to the network
   */
  public static void printBanner(
      ServerConfig config,
      ConclaveServer server,
      Map<String, String> morePorts,
      boolean warns,
      PrintStream out) {
    StringBuilder banner = new StringBuilder();
    banner.append('\n').append("  Conclave ").append(Version.number());
    banner.append(" on Java ").append(System.getProperty("java.version")).append('\n');
    ServerConfig.Listener plain = config.ports().client();
    if (plain != null) {
      line(banner, "clients", place(plain, server.clientPort()));
    }
    ServerConfig.Listener secure = config.ports().secureClient();
    if (secure != null) {
      line(banner, "TLS", place(secure, server.secureClientPort()));
    }
    for (EtcdListener etcd : config.ports().etcd().listeners()) {
      line(banner, "etcd", place(etcd, server.etcdClientPort()));
    }
    morePorts.forEach((name, value) -> line(banner, name, value));
    addOtherPorts(banner, config, server);
    Path file = config.file();
    if (file != null) {
      line(banner, "config", file.toAbsolutePath().normalize().toString());
    }
    line(banner, "data", config.directories().dataDir().toAbsolutePath().normalize().toString());
    if (!config.directories().dataLogDir().equals(config.directories().dataDir())) {
      line(
          banner, "log", config.directories().dataLogDir().toAbsolutePath().normalize().toString());
    }
    String host = plain == null || isOpen(plain) ? "localhost" : String.valueOf(plain.host());
    String address = plain == null ? "" : Consoles.address(host, server.clientPort());
    if (plain != null) {
      line(banner, "connect", "any ZooKeeper client to " + address);
      line(banner, "", "or: " + commandName() + " ls --server " + address + " /");
    }
    if (file == null && plain != null && plain.isLoopback() && !morePorts.isEmpty()) {
      line(banner, "", "from other hosts: start with --listen 0.0.0.0");
    }
    line(banner, "stop", "Ctrl-C, or kill " + ProcessHandle.current().pid());
    if (warns) {
      line(banner.append('\n'), "warning", "open to the network, without authentication");
      line(banner, "", "what is open: " + commandName() + " status --security " + address);
    }
    if (LogSetup.isJson()) {
      LoggerFactory.getLogger(ServerCommand.class).info(banner.toString().strip());
      return;
    }
    out.println(banner);
    out.flush();
  }

  private static void addOtherPorts(
      StringBuilder banner, ServerConfig config, ConclaveServer server) {
    ServerConfig.Ensemble ensemble = config.ensemble();
    ServerConfig.EnsembleServer self = ensemble.servers().get(config.directories().serverId());
    EtcdMember member = config.ports().etcd().member();
    if (member != null && !member.peerListeners().isEmpty()) {
      member.peerListeners().forEach(at -> addPort(banner, "members", at.host(), at.port()));
    } else if (ensemble.isDistributed() && self != null) {
      for (ServerConfig.QuorumAddress at : self.addresses()) {
        String host = ensemble.sockets().listenOnAllIps() ? null : at.host();
        line(banner, "members", place(host, at.quorumPort()) + " and " + at.electionPort());
      }
      addPort(banner, "observers", null, config.ports().observerMasterPort());
    }
    addPort(banner, "admin", config.adminServer().address(), server.adminPort());
    addPort(banner, "metrics", config.metrics().httpHost(), server.metricsPort());
    for (EtcdListener metrics : config.ports().etcd().metricsListeners()) {
      line(banner, "metrics", place(metrics, server.etcdMetricsPort()));
    }
    String jmx = "com.sun.management.jmxremote.";
    addPort(banner, "JMX", System.getProperty(jmx + "host"), Integer.getInteger(jmx + "port", -1));
  }

  private static void addPort(StringBuilder banner, String name, @Nullable String host, int port) {
    if (port > 0) {
      line(banner, name, place("0.0.0.0".equals(host) ? null : host, port));
    }
  }

  private static boolean isOpen(ServerConfig.Listener listener) {
    return listener.host() == null
        || listener.host().equals("0.0.0.0")
        || listener.host().equals("::");
  }

  /**
   * Returns how the user called this command, as bin/conclave reports it; just the name if it is on
   * the PATH.
   */
  public static String commandName() {
    String called = System.getenv("CONCLAVE_COMMAND");
    if (called == null) {
      return "conclave";
    }
    int slash = called.lastIndexOf('/');
    String path = File.pathSeparator + System.getenv("PATH") + File.pathSeparator;
    return slash > 0 && path.contains(":" + called.substring(0, slash) + ":")
        ? called.substring(slash + 1)
        : called;
  }

  private static String place(EtcdListener listener, int chosenPort) {
    int port = listener.address().port();
    return place(listener.address(), port == 0 ? chosenPort : port);
  }

  private static String place(ServerConfig.Listener listener, int port) {
    return place(listener.host(), port);
  }

  private static String place(@Nullable String host, int port) {
    return (host == null ? "all addresses" : host) + ", port " + port;
  }

  private static void line(StringBuilder banner, String name, String value) {
    banner.append("  ").append(name).append(" ".repeat(Math.max(1, 10 - name.length())));
    banner.append(value).append('\n');
  }
}
