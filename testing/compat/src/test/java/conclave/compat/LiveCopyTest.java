package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Copies a directory while its server writes there. Each copy starts with everything that was
 * acknowledged when copying began.
 */
@Tag("slow")
@Timeout(900)
final class LiveCopyTest {
  private static final int COPIES = 50;

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {"cp -r \"$0\" \"$1\"", "mkdir \"$1\" && tar -C \"$0\" -c . | tar -C \"$1\" -x"})
  void copiesTakenDuringWritesContainAllAcknowledgedWrites(String command) throws Exception {
    ServerSpec spec = ServerSpec.standard().with("snapCount", "2000");
    AtomicLong acknowledged = new AtomicLong();
    AtomicBoolean ended = new AtomicBoolean();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (ServerProcess server = ServerProcess.start(Target.CONCLAVE, spec)) {
      Future<?> writer =
          thread.submit(() -> {
            write(server, acknowledged, ended);
            return null;
          });
      for (int i = 0; i < COPIES; i++) {
        long before = acknowledged.get();
        Path copy = dir.resolve("copy" + i);
        copy(command, server.home().resolve("data"), copy);
        try (Storage storage = Storage.open(StorageOptions.in(copy), new RealDisk())) {
          Recovered recovered = storage.recover(StateConfig.DEFAULT, Notices.NONE);
          assertThat(recovered.lastZxid()).as("copy %d", i).isGreaterThanOrEqualTo(before);
          assertThat(recovered.state().digestMismatches()).isZero();
        }
        Awaitility.await().until(() -> writer.isDone() || acknowledged.get() > before);
        assertThat(writer.isDone()).isFalse();
      }
      ended.set(true);
      writer.get();
    } finally {
      ended.set(true);
      thread.shutdownNow();
    }
  }

  private static void copy(String command, Path from, Path to)
      throws IOException, InterruptedException {

    // Fails if files are purged meanwhile, which the copy doesn't need.
    Command.of("sh", "-c", command, from, to).run();
    assertThat(Files.exists(to.resolve("version-2"))).isTrue();
  }

  private static void write(ServerProcess server, AtomicLong acknowledged, AtomicBoolean ended)
      throws IOException {
    try (Wire wire = Wire.session(server)) {
      wire.ok(Requests.create("/x"));
      while (!ended.get()) {
        for (int i = 0; i < 20; i++) {
          wire.send(Requests.setData("/x", new byte[500], -1));
        }
        for (int i = 0; i < 20; i++) {
          acknowledged.set(wire.reply().zxid());
        }
      }
      wire.endSession();
    }
  }
}
