package conclave.packaging;

import static conclave.packaging.Documents.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Timeout(900)
class ImageTest {
  private static final String ALL = "zk1:2181,zk2:2181,zk3:2181";

  @RegisterExtension final Engine engine = new Engine();

  private Container run(String host, Map<String, String> variables, String... folders)
      throws Exception {
    Map<String, Path> mounts = new HashMap<>();
    for (String folder : folders) {
      mounts.put(folder, engine.volume(host + folder));
    }
    return engine.run(new Container.Spec(host, variables, mounts, List.of()));
  }

  private List<Container> ensemble(IntFunction<Map<String, String>> variables, String... folders)
      throws Exception {
    List<Container> servers = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      servers.add(run("zk" + id, variables.apply(id), folders));
    }
    servers.forEach(server -> server.await("/ready"));
    assertThat(servers.get(2).exec("conclave status --timeout 20000 " + ALL).orFail())
        .contains("3 of 3 voters are up");
    return servers;
  }

  @Test
  void theImageHasTheLicencesOfItsContents() throws Exception {
    LicensesTest.checkImage(BuiltImage.get(), "bash", "busybox", "curl", "libc6", "tini");
  }

  @Test
  void theOfficialVariablesFormAnEnsemble() throws Exception {
    String lines =
        "server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181";
    List<Container> servers =
        ensemble(
            id ->
                Map.of(
                    "ZOO_MY_ID",
                    "" + id,
                    "ZOO_SERVERS",
                    lines.replace("zk" + id, "0.0.0.0"),
                    "ZOO_4LW_COMMANDS_WHITELIST",
                    "srvr, ruok",
                    "ZOO_CFG_EXTRA",
                    "snapshot.compression.method=snappy",
                    "CONCLAVE_CLIENT_PORT",
                    "tcp://zk1:1"),
            "/data",
            "/datalog");
    Container one = servers.get(0);

    one.exec("zkCli.sh create /a hello").orFail();
    assertThat(
            one.exec(
                    "conclave health && bin/zkServer.sh status && echo ruok | nc -w 9 localhost 2181")
                .orFail())
        .contains("ready", "Mode: ", "imok");
    assertThat(one.exec("cat /proc/$(pidof java)/maps").orFail())
        .contains("native_epoll", "snappyjava", "/opt/conclave/archive/");
    checkHelperPrograms(one);
    assertThat(one.exec("find /data /datalog -mindepth 1 -perm +007 -o ! -perm -040").orFail())
        .as("open to other users, or closed to the group")
        .isEmpty();
    assertThat(one.exec("touch /tmp/a").err()).contains("Read-only");
    assertThat(one.log().lines().limit(2))
        .satisfiesExactly(
            first -> assertThat(first).contains("Starting Conclave ", ", commit "),
            second -> assertThat(second).contains("limit 256 MiB", "buffers 48 MiB"));
    assertThat(BuiltImage.get().compressedBytes()).isLessThan(129_000_000);
    assertThat(one.stop()).isZero();
  }

  @Test
  void aLogbackFileInTheConfigurationsFolderIsUsed() throws Exception {
    Path conf = engine.volume("conf");
    Files.writeString(
        conf.resolve("logback.xml"),
        """
        <configuration>
          <appender name="FILE" class="ch.qos.logback.core.FileAppender">
            <file>${zookeeper.log.dir}/own.log</file>
            <encoder><pattern>%m%n</pattern></encoder>
          </appender>
          <root level="INFO"><appender-ref ref="FILE"/></root>
        </configuration>
        """);
    Map<String, Path> mounts = new HashMap<>(Map.of("/conf", conf));
    for (String folder : List.of("/data", "/datalog", "/logs")) {
      mounts.put(folder, engine.volume("zk" + folder));
    }
    Container server = engine.run(new Container.Spec("zk", Map.of(), mounts, List.of()));
    server.await("/ready");

    assertThat(server.exec("cat /logs/own.log").orFail()).contains("Starting Conclave");
    assertThat(server.exec("cat /proc/$(pidof java)/cmdline").orFail()).contains("QuorumPeerMain");
  }

  private static void checkHelperPrograms(Container server) {
    assertAll(
        () -> assertThat(server.exec("nc -z -v localhost 2181").exitCode()).as("nc -z").isZero(),
        () -> assertThat(server.exec("nc -z localhost 1").exitCode()).isOne(),
        () -> assertThat(server.exec("echo ruok | nc -q 1 localhost 2181").out()).contains("imok"),
        () ->
            assertThat(server.exec("curl -sf localhost:8080/commands/ruok").out()).contains("ruok"),
        () -> {
          server.exec("echo ruok | timeout 2 nc localhost 2181");
          Await.until(
              "no zombie stays",
              30_000,
              () -> !server.exec("ps -o comm").orFail().contains("timeout"));
        });
  }

  @Test
  void bitnamisVariablesFormAnEnsembleWithUsers() throws Exception {
    Map<String, String> users =
        Map.of(
            "ZOO_ENABLE_AUTH",
            "yes",
            "ZOO_SERVER_USERS",
            "app,ops",
            "ZOO_SERVER_PASSWORDS",
            "a\"\\1,b",
            "ZOO_CLIENT_USER",
            "app",
            "ZOO_CLIENT_PASSWORD",
            "a\"\\1",
            "ZOO_ENABLE_QUORUM_AUTH",
            "yes",
            "ZOO_QUORUM_SERVER_USERS",
            "peer",
            "ZOO_QUORUM_SERVER_PASSWORDS",
            "c",
            "ZOO_QUORUM_LEARNER_USER",
            "peer",
            "ZOO_QUORUM_LEARNER_PASSWORD",
            "c");
    Container one =
        ensemble(
                id -> {
                  Map<String, String> variables = new HashMap<>(users);
                  variables.put("ZOO_SERVER_ID", "" + id);
                  variables.put("ZOO_SERVERS", ALL.replace("2181", "2888:3888"));
                  return variables;
                },
                "/bitnami")
            .get(0);

    Await.until(
        "the ACLs are set", 90_000, () -> one.log().contains("Restricted /zookeeper/quota"));
    assertThat(one.exec("conclave create /anonymous x").exitCode()).isOne();
    one.exec("zkCli.sh create /app x && test -f /bitnami/zookeeper/data/myid").orFail();
    String probe = " /opt/bitnami/scripts/zookeeper/healthcheck.sh";
    one.exec("ZOO_HC_TIMEOUT=20" + probe).orFail();
    one.exec("ZOO_PORT_NUMBER=1 ZOO_HC_TIMEOUT=20" + probe).orFail();
    assertThat(one.exec("ZOO_PORT_NUMBER=1 ZOO_ADMIN_SERVER_PORT_NUMBER=1" + probe).exitCode())
        .isOne();
  }

  @Test
  @Tag("slow")
  void confluentsVariablesAndFoldersWork() throws Exception {
    Container one =
        ensemble(
                id ->
                    Map.of(
                        "ZOOKEEPER_SERVER_ID",
                        "" + id,
                        "ZOOKEEPER_CLIENT_PORT",
                        "2181",
                        "ZOOKEEPER_SERVERS",
                        "zk1:2888:3888;zk2:2888:3888;zk3:2888:3888",
                        "KAFKA_OPTS",
                        "-Dzookeeper.4lw.commands.whitelist=conf"),
                "/var/lib/zookeeper/data",
                "/var/lib/zookeeper/log")
            .get(0);
    assertThat(one.exec("echo conf | nc localhost 2181").orFail())
        .contains("dataLogDir=/var/lib/zookeeper/log/");
  }

  @Test
  @Tag("slow")
  void aMemberOfTheComposeFileReturnsAtAnotherAddress() throws Exception {
    Map<String, String> variables =
        texts(
            Documents.parse(Files.readString(Path.of("../image/compose.yaml"))).get(0),
            "x-server.environment");
    Container one = ensemble(id -> variables, "/data").get(0);
    one.exec("conclave create /a kept").orFail();
    for (int round = 0; round < 3; round++) {
      one.stop();
      one = run("zk1", variables, "/data");
      long beganNanos = System.nanoTime();
      one.await("/ready");
      System.out.printf(
          "Ready after %d ms and %s ticks of CPU, %d MiB resident; image %d bytes%n",
          (System.nanoTime() - beganNanos) / 1_000_000,
          one.exec("awk '{print $14 + $15}' /proc/$(pidof java)/stat").orFail().strip(),
          one.memoryBytes("VmRSS") >> 20,
          BuiltImage.get().compressedBytes());
    }
    assertThat(one.exec("conclave get /a").orFail()).contains("kept");
  }

  @Test
  @Tag("slow")
  void aVolumeOfAnotherUserIsRefusedWithItsOwner() throws Exception {
    Files.setAttribute(engine.volume("zk/bitnami/zookeeper/data"), "unix:uid", 1001);
    Container server = run("zk", Map.of("ALLOW_ANONYMOUS_LOGIN", "yes"), "/bitnami");
    assertThat(server.awaitEnd()).isEqualTo(3);
    assertThat(server.log()).contains("uid 1001", "sudo chown -R 123456:123456 ");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "znodes+keys+watches+watchers+sessions+replies+frames",
        "znodes keys watches sessions watchers replies+frames",
        "sessions watches watchers keys replies+frames+znodes"
      })
  void aServerAtAllOfItsLimitsRefusesAndStaysAlive(String phases) throws Exception {
    Map<String, String> variables =
        Map.of(
            "SERVER_JVMFLAGS",
            "-Xlog:gc",
            "CONCLAVE_FORCE_SYNC",
            "no",
            "ZOO_MAX_CLIENT_CNXNS",
            "0",
            "ZOO_4LW_COMMANDS_WHITELIST",
            "mntr",
            "CONCLAVE_MAX_SESSION_TIMEOUT",
            "600000",
            "CONCLAVE_ETCD_CLIENT_PORT",
            "2379",
            "CONCLAVE_ETCD_CLIENT_PORT_ADDRESS",
            "0.0.0.0");
    Container server = run("zk", variables, "/data", "/datalog");
    server.await("/ready");

    ChildProcess filler = engine.client(MemoryFiller.class, phases.split(" "));
    Await.until("the server is full", 400_000, () -> !filler.alive());

    assertThat(filler.awaitEnd()).as(filler::log).isZero();
    server.await("/ready");
    // The log omits most refusals, so it depends on their order which kind names the budget.
    assertThat(server.log())
        .containsAnyOf("maxMemoryBytes=", "within maxMemoryBytes")
        .doesNotContain("OutOfMemory");
    server
        .log()
        .lines()
        .filter(line -> line.contains("Pause Full"))
        .reduce((first, second) -> second)
        .ifPresent(System.out::println);
    long peakBytes = server.memoryBytes("VmHWM");
    System.out.printf(
        "%sPeak: %d MiB resident; %d MiB anonymous%n",
        filler.log(), peakBytes >> 20, server.memoryBytes("RssAnon") >> 20);
    assertThat(server.memoryBytes("RssAnon")).isLessThan(Container.LIMIT_BYTES);
    server.stop();
    run("zk", variables, "/data", "/datalog").await("/ready");
  }
}
