package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * ZooKeeper's servers follow a Conclave leader that closes a session whose ephemeral paths exceed
 * their transaction limit. A ZooKeeper leader would crash them (ZOOKEEPER-4306).
 */
@Tag("slow")
@Timeout(300)
final class LongSessionEndTest {
  private static final int EPHEMERAL = 1;
  private static final int NAME_LENGTH = 900_000;

  @Test
  void zooKeeperServersApplyALongCloseSessionTransaction() throws Exception {
    ServerSpec spec = Ensemble.spec().with("ephemeralNodes.total.byte.limit", "-1");
    try (Ensemble ensemble = Ensemble.start(Mix.of("AAC"), spec)) {
      assertThat(ensemble.leader()).isEqualTo(3);
      try (Wire wire = Wire.session(ensemble.server(1))) {
        for (int i = 0; i < 4; i++) {
          String path = "/" + i + "n".repeat(NAME_LENGTH);
          wire.ok(Requests.create(path, new byte[0], EPHEMERAL));
        }
        assertThat(wire.endSession().err()).isZero();
      }
      try (Wire wire = Wire.session(ensemble.server(2))) {
        wire.ok(Requests.create("/after"));
      }
      ensemble.server(1).stop();
      ensemble.server(1).restart();
      ensemble.awaitServing();

      assertThat(Set.copyOf(ensemble.trees().values())).hasSize(1);
      assertThat(ensemble.trees().get(1).keySet())
          .contains("/after")
          .noneMatch(path -> path.length() > NAME_LENGTH);
    }
  }
}
