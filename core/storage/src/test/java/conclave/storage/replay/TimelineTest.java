package conclave.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.StateMachine;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimelineTest {
  @Test
  void aServerMayRemoveThePreallocatedSpaceWhileItsLogIsRead(@TempDir Path dir) throws IOException {
    StorageOptions options = StorageOptions.in(dir);
    try (Storage storage = Storage.open(options, new RealDisk())) {
      StateMachine state = TestStorage.recover(storage).state();
      for (long zxid = 1; zxid <= 3; zxid++) {
        TestStorage.write(storage, state, Workload.create(state, zxid, 1));
      }
    }
    resize(options.logFile(1), 4 << 20);
    List<Long> zxids = new ArrayList<>();

    long last =
        new Timeline(new RealDisk(), options)
            .readAfter(
                0,
                txn -> {
                  zxids.add(txn.header().zxid());
                  resize(options.logFile(1), 64 << 10);
                });

    assertThat(last).isEqualTo(3);
    assertThat(zxids).containsExactly(1L, 2L, 3L);
  }

  private static void resize(Path path, long bytes) {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
