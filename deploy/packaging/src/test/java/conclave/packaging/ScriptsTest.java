package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Command.Result;
import conclave.harness.FreePorts;
import conclave.harness.Issuer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the unpacked archive like scripts written for ZooKeeper do. */
@Tag("full")
class ScriptsTest {
  private static final Path BIN = Path.of(System.getProperty("conclave.unpacked"), "bin");
  private static final String ERROR_CONTACTING =
      "Error contacting service. It is probably not running.";

  @TempDir Path dir;

  private Command command(Map<String, String> environment, String... words) {
    return Command.of(List.of(words))
        .withProgram(BIN.resolve(words[0]))
        .in(dir)
        .withoutVariables("ZOO.*|.*JVM.*|JMX.*|ZK_.*")
        // Creating a class data archive would take longer than the tests.
        .variable("CONCLAVE_ARCHIVE", "off")
        .variable("HOME", dir)
        .variables(environment);
  }

  private Result run(Map<String, String> environment, String... words) {
    return command(environment, words).run();
  }

  @Test
  void initFindsItsLibraries() throws Exception {
    Result result = run(Map.of(), "conclave", "init", "127.0.0.1");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(dir.resolve("127.0.0.1/member.pem")).isNotEmptyFile();
    assertThat(BIN.resolveSibling("lib")).isDirectoryNotContaining("glob:**/bcprov*");
  }

  @Test
  void nativeLibrariesNeedNoTemporaryFolder() throws Exception {
    int port = FreePorts.next();
    Issuer.root("CN=ca", Issuer.FAR_FUTURE)
        .issue(dir.resolve("key.pem"), "CN=a", Issuer.FAR_FUTURE);
    Files.writeString(
        dir.resolve("zoo.cfg"),
        """
        dataDir=data
        clientPortAddress=127.0.0.1
        clientPort=%d
        admin.enableServer=false
        snapshot.compression.method=snappy
        client.portUnification=true
        ssl.keyStore.location=key.pem
        ssl.clientAuth=none
        """
            .formatted(port));
    Map<String, String> flags = Map.of("JVMFLAGS", "-Djava.io.tmpdir=/dev/null");
    try (ChildProcess server =
        command(flags, "conclave", "server", "zoo.cfg").start(dir.resolve("log"))) {
      Result listed =
          run(flags, "conclave", "ls", "/", "--wait", "60", "--server", "127.0.0.1:" + port);
      assertThat(listed.out()).as(server::log).contains("zookeeper");
      assertThat(Files.readAllLines(Path.of("/proc/" + server.pid() + "/maps")))
          .anyMatch(line -> line.matches(".*/lib/native/.*native_epoll.*"))
          .anyMatch(line -> line.matches(".*/lib/native/.*snappyjava.*"))
          .anyMatch(line -> line.matches(".*/lib/native/.*tcnative.*"));
      assertThat(server.log()).contains("TLS for clients uses BoringSSL.");
    }
    try (Stream<Path> files = Files.walk(BIN.resolveSibling("lib/native"))) {
      assertThat(files.filter(Files::isRegularFile))
          .as("three libraries, two processors")
          .hasSize(6);
    }
  }

  @Test
  void theScriptsPassTheLinter() throws Exception {
    Command.of("shellcheck", "--external-sources", "--check-sourced", BIN.resolve("conclave"))
        .run()
        .orFail();
  }

  @Test
  void theLinkNamedEtcdTakesEtcdsFlags() throws Exception {
    Result result = run(Map.of(), "as-etcd/etcd", "-name=a", "--print-config");
    assertThat(result.out()).as(result.err()).contains("etcdName=a");
  }

  @Test
  void startsChecksAndStopsAServer() throws Exception {
    int port = FreePorts.next();
    Files.writeString(
        dir.resolve("zoo.cfg"),
        "dataDir = "
            + dir.resolve("data")
            + "\r\nclientPortAddress=127.0.0.1\r\nclientPort = "
            + port
            + "\r\nadmin.enableServer=false\r\n");
    Map<String, String> here = Map.of("ZOOCFGDIR", dir.toString(), "ZOO_LOG_DIR", dir + "/logs");
    Result none = run(here, "zkServer.sh", "status");
    assertThat(none.exitCode()).isEqualTo(1);
    assertThat(none.out()).contains(ERROR_CONTACTING);

    Result started = run(here, "zkServer.sh", "start");
    assertThat(started.out()).as(started.err()).isEqualTo("Starting zookeeper ... STARTED\n");
    try {
      assertThat(run(here, "zkServer.sh", "start").exitCode()).isEqualTo(1);
      // With --config, as a health check with another environment calls it.
      Result status = run(Map.of(), "zkServer.sh", "--config", dir.toString(), "status");
      assertThat(status.exitCode()).isZero();
      assertThat(status.out())
          .contains("Client port found: " + port)
          .endsWith("Mode: standalone\n");
      Result cli = run(Map.of(), "zkCli.sh", "-server", "127.0.0.1:" + port, "create", "/a", "b");
      assertThat(cli.exitCode()).as(cli.err()).isZero();
      assertThat(run(here, "zkCleanup.sh", "-n", "3").exitCode()).isZero();
      assertThat(
              Command.of("find", "data", "logs", "-perm", "/o=rwx", "-not", "-name", "logs")
                  .in(dir)
                  .run()
                  .orFail())
          .as("what other users can access")
          .isEmpty();
    } finally {
      Result stopped = run(here, "zkServer.sh", "stop");
      assertThat(stopped.out()).isEqualTo("Stopping zookeeper ... STOPPED\n");
    }
    assertThat(dir.resolve("data/zookeeper_server.pid")).doesNotExist();
    assertThat(run(here, "zkServer.sh", "stop").exitCode()).isZero();
  }

  @Test
  void reportsWhyAServerDoesNotStart() throws Exception {
    Files.writeString(
        dir.resolve("other.cfg"), "dataDir=" + dir.resolve("data") + "\nclientPort=wrong\n");
    Map<String, String> here = Map.of("ZOOCFGDIR", dir.toString());
    Result missing = run(here, "zkServer.sh", "start");
    assertThat(missing.exitCode()).isEqualTo(1);
    assertThat(missing.err()).contains(dir.resolve("zoo.cfg").toString());
    Result wrong = run(here, "zkServer.sh", "start", "other.cfg");
    assertThat(wrong.exitCode()).isEqualTo(1);
    assertThat(wrong.out()).contains("FAILED TO START");
    assertThat(wrong.err()).contains("clientPort");
    assertThat(run(here, "zkServer.sh", "begin").err()).contains("Usage:");
  }

  /** Uses the files and the command of ZooKeeper's official container image. */
  @Test
  void runsWithTheOfficialImagesCommand() throws Exception {
    int port = FreePorts.next();
    Path conf = Files.createDirectory(dir.resolve("conf"));
    Path data = Files.createDirectory(dir.resolve("data"));
    Files.write(
        conf.resolve("zoo.cfg"),
        List.of(
            "dataDir=" + data,
            "dataLogDir=" + dir.resolve("datalog"),
            "tickTime=2000",
            "initLimit=5",
            "syncLimit=2",
            "autopurge.snapRetainCount=3",
            "autopurge.purgeInterval=0",
            "maxClientCnxns=60",
            "standaloneEnabled=true",
            "admin.enableServer=false",
            "server.1=127.0.0.1:"
                + FreePorts.next()
                + ":"
                + FreePorts.next()
                + ";127.0.0.1:"
                + port,
            "4lw.commands.whitelist=srvr,ruok"));
    Files.writeString(data.resolve("myid"), "1\n");
    Map<String, String> image =
        Map.of(
            "ZOOCFGDIR", conf.toString(),
            "ZOO_CONF_DIR", conf.toString(),
            "ZOO_LOG_DIR", dir.resolve("logs").toString());
    try (ChildProcess server =
        command(image, "zkServer.sh", "start-foreground").start(dir.resolve("server.log"))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(200))
          .until(() -> run(image, "zkServer.sh", "status").out().contains("Mode: standalone"));
      // Scripts identify the process by its configuration file.
      assertThat(run(image, "/bin/ps", "-ww", "-o", "args=", "-p", "" + server.pid()).out())
          .contains(conf.resolve("zoo.cfg").toString());
      server.stop();
    }
  }
}
