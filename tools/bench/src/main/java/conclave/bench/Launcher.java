package conclave.bench;

import conclave.harness.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts either server with the same configuration file. ZooKeeper is started with the command that
 * its own script would run, so the script's time isn't measured. Conclave is started by {@code
 * bin/conclave}, whose time is measured.
 */
final class Launcher {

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

  Launcher(LaunchOptions options) {
    this.options = options;
  }

  /** Starts a server with the data directory {@code directory/data}. */
  ServerProcess start(Implementation implementation, Path directory) throws IOException {
    Files.createDirectories(directory.resolve("data"));
    return start(implementation, directory, freeAddress(), List.of());
  }

  /** The configuration of a new ensemble, with free ports. */
  MemberConfig newEnsemble(int size) throws IOException {
    List<InetSocketAddress> clients = new ArrayList<>();
    List<InetSocketAddress> peers = new ArrayList<>();
    List<Integer> elections = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      clients.add(freeAddress());
      peers.add(freeAddress());
      elections.add(freeAddress().getPort());
    }
    return new MemberConfig(clients, peers, elections);
  }

  /** Starts or restarts a member on its directory. */
  ServerProcess startMember(
      Implementation implementation, Path directory, MemberConfig members, int id)
      throws IOException {
    Files.createDirectories(directory.resolve("data"));
    Files.writeString(directory.resolve("data").resolve("myid"), id + "\n");
    return start(implementation, directory, members.clients().get(id - 1), members.lines());
  }

  /** Starts a server with additional lines of {@code zoo.cfg}. */
  ServerProcess start(
      Implementation implementation, Path directory, InetSocketAddress address, List<String> more)
      throws IOException {
    Path config = directory.resolve("zoo.cfg");
    Files.write(config, configLines(directory, address, more));
    Path log = directory.resolve("server.log");
    ProcessBuilder builder =
        switch (implementation) {
          case APACHE -> apache(directory, config);
          case CONCLAVE -> conclave(options.conclaveCommand(), config);
          case BASELINE -> conclave(options.baselineCommand(), config);
        };
    builder.directory(directory.toFile());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    long startedNanos = System.nanoTime();
    return new ServerProcess(builder.start(), address, log, options.javaHome(), startedNanos);
  }

  private List<String> configLines(Path directory, InetSocketAddress address, List<String> more) {
    List<String> lines = new ArrayList<>();
    lines.add("tickTime=" + MemberConfig.TICK_MS);
    lines.add("maxClientCnxns=0");
    lines.add("dataDir=" + directory.resolve("data"));
    lines.add("clientPort=" + address.getPort());
    lines.add("clientPortAddress=" + address.getAddress().getHostAddress());
    lines.add("admin.enableServer=false");
    lines.addAll(more);
    lines.addAll(options.configLines());
    return lines;
  }

  private ProcessBuilder apache(Path directory, Path config) throws IOException {
    Files.writeString(directory.resolve("logback.xml"), LOGBACK);
    List<String> command = new ArrayList<>();
    command.add(options.javaHome().resolve("bin").resolve("java").toString());
    command.add("-Xmx" + options.heap());
    command.addAll(options.apacheJvmFlags());
    command.add("-cp");
    command.add(directory + ":" + String.join(":", apacheJars(options.apacheLib())));
    command.add("org.apache.zookeeper.server.quorum.QuorumPeerMain");
    command.add(config.toString());
    return new ProcessBuilder(command);
  }

  /** The jars of ZooKeeper's distribution. */
  static List<String> apacheJars(Path lib) throws IOException {
    try (Stream<Path> jars = Files.list(lib)) {
      List<String> names =
          jars.map(Path::toString).filter(name -> name.endsWith(".jar")).sorted().toList();
      if (names.stream().noneMatch(name -> name.contains("zookeeper-"))) {
        throw new IOException("no zookeeper jar in " + lib);
      }
      return names;
    }
  }

  private ProcessBuilder conclave(List<String> start, Path config) {
    List<String> command = new ArrayList<>(start);
    command.add("server");
    command.add(config.toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    Map<String, String> environment = builder.environment();
    environment.put("JAVA_HOME", options.javaHome().toString());
    List<String> flags = new ArrayList<>();
    flags.add("-Xmx" + options.heap());
    flags.addAll(options.conclaveJvmFlags());
    environment.put("SERVER_JVMFLAGS", String.join(" ", flags));
    return builder;
  }

  InetSocketAddress freeAddress() throws IOException {
    return new InetSocketAddress(InetAddress.getByName("127.0.0.1"), FreePorts.next());
  }
}
