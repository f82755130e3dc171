package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.FourLetterWord;
import conclave.admin.member.QueriedServer;
import conclave.admin.member.StateQuery;
import conclave.harness.ChildProcess;
import conclave.harness.ClassArchive;
import conclave.harness.Command;
import conclave.harness.Http;
import conclave.harness.Jvm;
import conclave.protocol.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member with its own network namespace, volume and log pipe. The namespace of {@link
 * GreyScenario} routes between the members, so it can drop packets silently.
 */
final class GreyMember extends ChildProcess {
  static final int CLIENT_PORT = 2181;
  static final int QUORUM_PORT = 2888;
  static final int ELECTION_PORT = 3888;

  private static final String SUPER_USER =
      "-Dzookeeper.DigestAuthenticationProvider.superDigest=" + ServerSpec.SUPER_DIGEST;

  private static final String SETUP =
      """
      ip netns add m$1
      ip link add v$1 type veth peer name eth0 netns m$1
      ip addr add 10.0.$1.1/24 dev v$1
      ip link set v$1 up
      ip -n m$1 addr add 10.0.$1.2/24 dev eth0
      ip -n m$1 link set lo up
      ip -n m$1 link set eth0 up
      ip -n m$1 route add default via 10.0.$1.1
      cd "$2"
      truncate -s 8G volume
      mkfs.ext4 -q volume
      mkdir data
      mount -o loop volume data
      echo $1 >data/myid
      cat >zoo.cfg <<END
      tickTime=2000
      initLimit=10
      syncLimit=5
      dataDir=$2/data
      dataLogDir=$2/$3
      clientPort=2181
      etcdClientPort=2379
      etcdClientPortAddress=10.0.$1.2
      server.1=10.0.1.2:2888:3888
      server.2=10.0.2.2:2888:3888
      server.3=10.0.3.2:2888:3888
      END
      """;

  /** Only {@code dataDir} is on the volume that can be frozen if the log is separate. */
  enum Disk {
    ONE_VOLUME,
    SEPARATE_LOG,
    SLOW_SYNCS
  }

  final int id;
  final String host;
  final BlockablePipe output;
  private final Path home;

  /**
   * What a member runs.
   *
   * @param settings further lines of {@code zoo.cfg}
   * @param etcd the program that runs in place of Conclave, or empty
   */
  record Program(int heapMiB, String settings, String etcd) {}

  GreyMember(int id, Path home, Disk disk, Program program) throws Exception {
    super(home.resolve("start.log"));
    this.home = Files.createDirectory(home);
    this.id = id;
    this.host = "10.0." + id + ".2";
    shell(SETUP, Integer.toString(id), home.toString(), disk == Disk.SEPARATE_LOG ? "log" : "data");
    output = new BlockablePipe(home);
    Path config = home.resolve("zoo.cfg");
    Files.writeString(config, program.settings, StandardOpenOption.APPEND);
    List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/m" + id));
    command.addAll(
        program.etcd.isEmpty() ? conclave(config, disk, program.heapMiB) : etcd(program.etcd));
    start(output.from(command));
  }

  private List<String> conclave(Path config, Disk disk, int heapMiB) {
    List<String> command =
        Jvm.shortLived("-Xmx" + heapMiB + "m", "-Djdk.net.hosts.file=/dev/null", SUPER_USER);
    if (disk == Disk.SLOW_SYNCS) {
      command.addAll(ClassArchive.forConclave(System.getProperty("java.class.path")));
      command.addAll(
          List.of(
              SlowSyncServer.class.getName(), config.toString(), home.resolve("delay").toString()));
    } else {
      command.addAll(Target.CONCLAVE.classPathFlags());
      command.addAll(Target.CONCLAVE.command(config));
    }
    return command;
  }

  private List<String> etcd(String program) {
    return List.of(
        "env",
        "-i",
        program,
        "--name=m" + id,
        "--data-dir=" + home.resolve("data/etcd"),
        "--listen-client-urls=" + etcdUrl(),
        "--advertise-client-urls=" + etcdUrl(),
        "--listen-peer-urls=http://" + host + ":2380",
        "--initial-advertise-peer-urls=http://" + host + ":2380",
        "--initial-cluster=m1=http://10.0.1.2:2380,m2=http://10.0.2.2:2380,m3=http://10.0.3.2:2380");
  }

  /** Lets this process's namespace, which must be new, route between the members. */
  static void prepareRouter() throws Exception {
    shell(
        """
        test -z "$(ip link show up)" # only in a new namespace
        mount -t tmpfs none /run
        ip link set lo up
        echo 1 >/proc/sys/net/ipv4/ip_forward
        """);
  }

  static void shell(String script, String... arguments) throws Exception {
    Command.of("sh", "-ec", script, "sh", arguments).run().orFail();
  }

  String address() {
    return host + ":" + CLIENT_PORT;
  }

  String etcdUrl() {
    return "http://" + host + ":2379";
  }

  /** A figure of {@code mntr}. */
  long metric(String name) throws IOException {
    return FourLetterWord.ask(host, CLIENT_PORT, null, "mntr", 5_000)
        .lines()
        .filter(line -> line.startsWith(name + "\t"))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .findAny()
        .orElseThrow();
  }

  QueriedServer status() {
    return new StateQuery(conclave.admin.connection.Target.of(host), 5_000)
        .ask(new HostPort(host, CLIENT_PORT));
  }

  int probe(String path) throws IOException {
    return Http.at("http://" + host + ":8080").get(path).statusCode();
  }

  /** Returns the HTTP status of a linearizable read at etcd's port. */
  int readKey() throws IOException {
    return Http.at("http://" + host + ":2379")
        .sendToEtcd("POST", "/v3/kv/range", "{\"key\":\"aw==\"}")
        .statusCode();
  }

  /** Returns this member's port of its connection to another member's port; 0 without one. */
  int localPortTo(GreyMember other, int port) throws IOException {
    Command list = Command.of("ss", "-N", "m" + id, "-Htn", "state", "established");
    String connections = list.with("dst", other.host + ":" + port).run().out();
    Matcher local = Pattern.compile(Pattern.quote(host) + "]?:(\\d+)").matcher(connections);
    return local.find() ? Integer.parseInt(local.group(1)) : 0;
  }

  /** Freezes the volume until the result is closed, or this JVM ends. */
  AutoCloseable freezeVolume() throws IOException {
    String script = "mountpoint -q data && fsfreeze -f data && echo && cat && fsfreeze -u data";
    // A ChildProcess would be killed at the end of this JVM, and leave the volume frozen.
    Process freezer = Command.of("setsid", "sh", "-c", script).in(home).startWithPipes();
    assertThat(freezer.getInputStream().read()).as("fsfreeze succeeds").isEqualTo('\n');
    return freezer.getOutputStream();
  }

  /** Delays each sync until the result is closed. */
  AutoCloseable delaySyncs(int ms) throws IOException {
    Path file = Files.writeString(home.resolve("delay"), Integer.toString(ms));
    return () -> Files.writeString(file, "0");
  }

  /**
   * Drops packets to another member until the result is closed.
   *
   * @param selector further conditions of {@code ip rule}
   */
  AutoCloseable dropTo(GreyMember other, String selector) throws Exception {
    String rule = " from %s to %s %s blackhole".formatted(host, other.host, selector);
    shell("ip rule add" + rule);
    return () -> shell("ip rule del" + rule);
  }
}
