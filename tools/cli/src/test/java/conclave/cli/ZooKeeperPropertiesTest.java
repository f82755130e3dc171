package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands obey the JVM flags of ZooKeeper's client, and the variables of a server. */
@Tag("full")
@Timeout(300)
class ZooKeeperPropertiesTest {
  private static SecureEnsemble ensemble;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    ensemble = new SecureEnsemble(home);
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  @Test
  void aFailoverControllerConnectsWithTlsAndSasl() throws Exception {
    String file = ensemble.failoverFile("group", ensemble.servers()).toString();
    try (ChildProcess controller =
        ensemble.start(ensemble.clientFlags(), Map.of(), "failover", "--node", "one", file)) {
      Await.until("it is active", 30_000, () -> Files.exists(ensemble.home.resolve("group")));
      assertThat(controller.stop()).isZero();
    }
  }

  @Test
  void topAsksTlsPorts() throws Exception {
    ChildProcess top =
        ensemble.start(
            ensemble.clientFlags(), Map.of(), "shell", ensemble.servers(), "top", "-i", "1");
    assertThat(top.awaitEnd()).as(top::log).isZero();
    assertThat(top.log()).contains("leader", "follower", "connection refused");
  }

  @Test
  void healthTakesTheAdminServerFromTheServersVariables() throws Exception {
    ChildProcess health =
        ensemble.start(
            List.of(),
            Map.of(
                "CONCLAVE_ADMIN_SERVER_PORT", Integer.toString(ensemble.adminPort),
                "CONCLAVE_ADMIN_SERVER_ADDRESS", SecureEnsemble.host(2)),
            "health");
    assertThat(health.awaitEnd()).as(health::log).isZero();
  }
}
