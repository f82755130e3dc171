package conclave.cli.failover;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.failover.ClusterStatus;
import conclave.failover.ConfigFile;
import conclave.failover.ElectorState;
import conclave.failover.FailoverConfig;
import conclave.failover.NodeStatus;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Jvm;
import conclave.testkit.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a controller whose log goes to a full pipe, where a write would block. */
@Tag("full")
class FullPipeTest {
  /** Opens the pipe again, so that the non-blocking mode applies only to this descriptor. */
  private static final String FILL_AND_RUN =
      "dd if=/dev/zero of=/proc/self/fd/1 bs=4096 count=1000 oflag=nonblock 2>/dev/null;"
          + " exec \"$@\" 2>&1";

  @TempDir Path directory;

  @Test
  @Timeout(300)
  void theControllerKeepsWorkingWhileItsLogIsBlocked() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/fd")), "needs Linux to fill a pipe");
    try (TestServer server = TestServer.start("tickTime=200")) {
      FailoverConfig config = ConfigFile.load(config(server.connectString()), "a");
      Process controller =
          Command.of("/bin/sh", "-c", FILL_AND_RUN, "sh", Jvm.conclave("-Xmx128m"))
              .with("failover", "--node", "a", config.file())
              .startWithPipes();
      try {
        awaitElector(config, ElectorState.ACTIVE);
        Files.writeString(directory.resolve("ill"), "");
        awaitElector(config, ElectorState.INIT);
      } finally {
        controller.destroyForcibly().waitFor();
      }
    }
  }

  private static void awaitElector(FailoverConfig config, ElectorState state) {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> {
          NodeStatus status = ClusterStatus.ask(config).rows().get(0).status();
          return status != null && status.elector() == state;
        });
  }

  private Path config(String servers) throws Exception {
    int port = FreePorts.next();
    return Files.writeString(
        directory.resolve("failover.yaml"),
        """
        ensemble: %s
        parent: /failover/test
        nodes:
          a: {address: "127.0.0.1:1", controller: "127.0.0.1:%d"}
        health: {command: test ! -e %s/ill, interval: 100ms}
        hooks:
          becomeActive: {command: "true"}
          becomeStandby: {command: "true"}
        fencing:
          - graceful: {}
        """
            .formatted(servers, port, directory));
  }
}
