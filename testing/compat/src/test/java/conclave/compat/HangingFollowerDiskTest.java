package conclave.compat;

import static conclave.compat.Requests.create;
import static conclave.compat.Requests.exists;
import static conclave.compat.Requests.setData;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower whose log backlog is full reads no packets, so it answers no PING. ZooKeeper's leader
 * renews a follower's sessions only when it receives a PING from that follower.
 */
final class HangingFollowerDiskTest extends EnsembleTests {
  private static final int FOLLOWER = 1;
  private static final int LEADER = 3;
  private static final int EPHEMERAL = 1;
  private static final int NO_NODE = -101;
  private static final int NODE_EXISTS = -110;
  private static final byte[] NONE = {};
  private static final Request PING = Requests.raw(Requests.PING, NONE);

  /** The backlog is limited to 10 % of the heap. */
  private static final int HEAP_MIB = 64;

  private static final int WRITES = 24;
  private static final int WRITE_BYTES = 500_000;
  private static final int HOLDER_TIMEOUT_MS = 8_000;

  /** When a silent session with this timeout has expired, the holder's timeout has passed. */
  private static final int SILENT_TIMEOUT_MS = 11_000;

  @TempDir Path dir;

  @Test
  void lockHolderKeepsItsSessionUnderZooKeepersLeader() throws IOException {
    Path delay = dir.resolve("delay");
    Ensemble ensemble = startWithSlowDisk(delay);
    try (Wire holder = session(ensemble, HOLDER_TIMEOUT_MS);
        Wire silent = session(ensemble, SILENT_TIMEOUT_MS);
        Wire rival = Wire.session(ensemble.server(LEADER))) {
      holder.ok(create("/lock", NONE, EPHEMERAL));
      silent.ok(create("/silent", NONE, EPHEMERAL));

      Files.writeString(delay, "600000");
      for (int i = 0; i < WRITES; i++) {
        rival.ok(setData("/", new byte[WRITE_BYTES], -1));
        holder.ok(PING);
        silent.ok(PING);
      }
      rival.ok(create("/unread"));
      Ensemble.await(
          "the silent session expires",
          () -> {
            holder.ok(PING);
            return rival.call(exists("/silent", false)).err() == NO_NODE;
          });

      assertThat(holder.call(exists("/unread", false)).err())
          .as("the follower has stopped reading from the leader")
          .isEqualTo(NO_NODE);
      assertThat(rival.call(create("/lock", NONE, EPHEMERAL)).err())
          .as("the rival's attempt to take the lock")
          .isEqualTo(NODE_EXISTS);
      Files.writeString(delay, "0");
      assertThat(holder.ok(setData("/lock", NONE, -1)).stat().ephemeralOwner())
          .isEqualTo(holder.session().id());
    }
  }

  /** The leader drops a follower that acknowledges nothing for syncLimit, so that is long. */
  private Ensemble startWithSlowDisk(Path delay) throws IOException {
    ServerSpec spec = Ensemble.spec().with("syncLimit", "240");
    Ensemble ensemble =
        start(Mix.of("CAA"), sid -> sid == FOLLOWER ? spec.withHeapMiB(HEAP_MIB) : spec);
    ensemble.server(FOLLOWER).kill();
    SlowSyncServer.launch(ensemble.server(FOLLOWER), delay);
    ensemble.awaitServing();
    assertThat(ensemble.leader()).isEqualTo(LEADER);
    return ensemble;
  }

  private static Wire session(Ensemble ensemble, int timeoutMs) throws IOException {
    return Wire.session(ensemble.server(FOLLOWER), Handshake.fresh().withTimeoutMs(timeoutMs));
  }
}
