package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.ConclaveClient;
import conclave.client.RefusedException;
import conclave.harness.Command;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.tenant.TenantSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(600)
final class TenantsBesideZooKeeperTest {
  @Test
  void zooKeeperStoresATenantThatConclaveEnforcesWhenItLeads(@TempDir Path dir) throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("t.yaml"), "tenants: {a: {paths: [/a], limits: {entries: 1}}}");
    try (Ensemble ensemble = Ensemble.start(Mix.of("ACC"))) {
      ServerProcess zooKeeper = ensemble.server(1);
      if (ensemble.leader() == 1) {
        zooKeeper.stop();
        ensemble.leader();
        zooKeeper.launch();
        ensemble.awaitServing();
      }

      Command.Result applied =
          CommandProcess.conclave(
              List.of(
                  "tenant",
                  "apply",
                  "--json",
                  "--server",
                  zooKeeper.connectString(),
                  file.toString()),
              List.of());

      assertThat(applied.exitCode()).as(applied.out()).isZero();
      assertThat(applied.out()).containsOnlyOnce("runs ZooKeeper, which doesn't enforce tenants");
      try (ConclaveClient client = ConclaveClient.connect(zooKeeper.connectString()).join()) {
        assertThat(client.blocking().getChildren(TenantSpec.PARENT)).containsExactly("a");
        assertThatThrownBy(() -> client.blocking().create("/a/b", null, CreateMode.PERSISTENT))
            .isInstanceOfSatisfying(
                RefusedException.class,
                e -> assertThat(e.error()).isEqualTo(ErrorCode.BAD_ARGUMENTS));
      }
    }
  }
}
