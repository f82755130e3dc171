package conclave.bench.servers;

import conclave.harness.ChildEnsemble;
import conclave.harness.Command;
import conclave.harness.EtcdCommand;
import conclave.harness.Jvm;
import conclave.harness.MemberPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the servers; ZooKeeper and Conclave get the same configuration file. ZooKeeper is started
 * with the command that its own script would run, so the script's time isn't measured. Conclave is
 * started by {@code bin/conclave}, whose time is measured.
 */
public final class Launcher {
  public static final int TICK_MS = 2000;
  private static final int INIT_LIMIT = 10;
  private static final int SYNC_LIMIT = 5;
  public static final int SYNC_LIMIT_MS = SYNC_LIMIT * TICK_MS;

  /** The default of ZooKeeper's distribution: INFO and above, to the console. */
  private static final String LOGBACK =
      """
      <configuration>
        <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
          <encoder>
            <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
          </encoder>
        </appender>
        <root level="INFO"><appender-ref ref="CONSOLE"/></root>
      </configuration>
      """;

  private final LaunchOptions options;
  private final Pod pod;
  private final @Nullable Tls tls;
  private final boolean encryptsAll;

  public Launcher(LaunchOptions options) {
    this(options, Pod.UNLIMITED, null, false);
  }

  private Launcher(LaunchOptions options, Pod pod, @Nullable Tls tls, boolean encryptsAll) {
    this.options = options;
    this.pod = pod;
    this.tls = tls;
    this.encryptsAll = encryptsAll;
  }

  /** Returns a launcher for one ensemble with these resources, and optionally with TLS. */
  public Launcher with(Pod newPod, @Nullable Tls newTls) {
    return new Launcher(options, newPod, newTls, false);
  }

  /** Returns a launcher whose servers use TLS with each other and with the load. */
  public Launcher withTlsForAll() {
    return new Launcher(options, pod, null, true);
  }

  /** Returns the launcher for one ensemble, which has its own ports for TLS if it needs any. */
  Launcher forEnsemble(Tls.Use use, Path directory, int size) throws IOException {
    return encryptsAll ? with(pod, new Tls(use, directory, size)) : this;
  }

  /** Returns the address at which a member gets the load. */
  InetSocketAddress forLoad(int id, InetSocketAddress plain) {
    return tls == null ? plain : tls.forLoad(id, plain);
  }

  /** Starts a standalone server with the data directory {@code directory/data}. */
  public ServerProcess start(Implementation implementation, Path directory) throws IOException {
    return forEnsemble(Tls.Use.ALL_OF_ZOOKEEPER, directory, 1)
        .startMember(implementation, prepare(directory, 1), 1, List.of());
  }

  /**
   * Creates members in the directories {@code memberID} below this one. The only member is a
   * standalone server, and uses the directory itself.
   */
  ChildEnsemble<ServerProcess> prepare(Path directory, int size) throws IOException {
    return new ChildEnsemble<>(
        size,
        (id, port) ->
            new ServerProcess(
                size == 1 ? directory : directory.resolve("member" + id),
                port,
                options.javaHome()));
  }

  /**
   * Starts a member without waiting for it.
   *
   * @param more additional lines of {@code zoo.cfg}
   */
  ServerProcess startMember(
      Implementation implementation,
      ChildEnsemble<ServerProcess> ensemble,
      int id,
      List<String> more)
      throws IOException {
    ServerProcess server = ensemble.server(id);
    Files.createDirectories(server.dataDirectory());
    if (implementation != Implementation.ETCD) {
      ensemble.configure(id, settings(id, ensemble.ids().size(), more));
    }
    Command command =
        switch (implementation) {
          case APACHE -> apache(server.home(), server.configFile());
          case CONCLAVE -> conclave(options.conclaveCommand(), server.configFile());
          case BASELINE -> conclave(options.baselineCommand(), server.configFile());
          case ETCD -> etcd(ensemble.ports(), id, server.dataDirectory());
        };
    server.takeLoadAt(forLoad(id, server.address()));
    server.start(command.in(server.home()));
    return server;
  }

  private List<String> settings(int id, int size, List<String> more) {
    List<String> lines = new ArrayList<>();
    lines.add("tickTime=" + TICK_MS);
    lines.add("maxClientCnxns=0");
    lines.add("clientPortAddress=127.0.0.1");
    lines.add("admin.enableServer=false");
    if (size > 1) {
      lines.add("initLimit=" + INIT_LIMIT);
      lines.add("syncLimit=" + SYNC_LIMIT);
    }
    lines.addAll(more);
    if (tls != null) {
      tls.configure(id, lines);
    }
    lines.addAll(options.configLines());
    return lines;
  }

  private Command etcd(List<MemberPorts> ports, int id, Path data) {
    Command command =
        tls == null ? EtcdCommand.of(ports, id, data, "http") : tls.etcd(ports, id, data);
    // Otherwise etcd spends CPU on a warning for each request that takes over 100 ms.
    return command
        .variables(pod.etcdVariables())
        .withProgram(EtcdProgram.name())
        .with("--logger=zap", "--log-level=error", "--quota-backend-bytes=" + (8L << 30));
  }

  private Command apache(Path directory, Path config) throws IOException {
    Files.writeString(directory.resolve("logback.xml"), LOGBACK);
    return Command.of(Jvm.executable(options.javaHome()), pod.jvmFlags(options.heap()))
        .with(pod.apacheHeapFlags())
        .with(options.apacheJvmFlags())
        .with("-cp", directory + ":" + String.join(":", apacheJars(options.apacheLib())))
        .with("org.apache.zookeeper.server.quorum.QuorumPeerMain", config);
  }

  /** The jars of ZooKeeper's distribution. */
  public static List<String> apacheJars(Path lib) throws IOException {
    try (Stream<Path> jars = Files.list(lib)) {
      List<String> names =
          jars.map(Path::toString).filter(name -> name.endsWith(".jar")).sorted().toList();
      if (names.stream().noneMatch(name -> name.contains("zookeeper-"))) {
        throw new IOException("no zookeeper jar in " + lib);
      }
      return names;
    }
  }

  private Command conclave(List<String> start, Path config) {
    List<String> flags = new ArrayList<>(pod.jvmFlags(options.heap()));
    flags.addAll(options.conclaveJvmFlags());
    return Command.of(start, "server", config)
        .variable("JAVA_HOME", options.javaHome())
        // An archive of classes that is made in the background would disturb the measurement.
        .variable("CONCLAVE_ARCHIVE", System.getenv().getOrDefault("CONCLAVE_ARCHIVE", "wait"))
        .variable("SERVER_JVMFLAGS", String.join(" ", flags));
  }
}
