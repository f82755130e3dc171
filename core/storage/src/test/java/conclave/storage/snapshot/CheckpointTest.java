package conclave.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.KeyHistory;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The newest three snapshots, the logs after them and the key files suffice for a start. */
class CheckpointTest {
  private static final long LAST = 100;

  @TempDir Path dir;

  private final KeyHistory history = new KeyHistory(3, 3000);

  private Storage open() {
    return Storage.open(
        new StorageOptions(
            dir, dir, true, true, false, false, 0, 1 << 20, Compression.NONE, true, true),
        new RealDisk());
  }

  /** Writes snapshots at 6, 18, 30 and so on; the first key file is that of 18. */
  private void write(long last) throws IOException {
    try (Storage storage = open()) {
      history.write(storage, TestStorage.recover(storage).state(), last);
    }
  }

  private Recovered start() {
    try (Storage storage = open()) {
      return TestStorage.recover(storage);
    }
  }

  private void runZooKeepersCleanup() throws IOException {
    PurgeTxnLog.purge(dir.toFile(), dir.toFile(), 3);
    assertThat(dir.resolve("version-2/log.13")).doesNotExist();
  }

  private List<Long> keyFiles() throws IOException {
    return KeyFiles.list(new RealDisk(), dir.resolve("version-2"));
  }

  private Path keyFile(long zxid) {
    return dir.resolve("version-2").resolve(FileNames.keys(zxid));
  }

  /** Release 0.2.0 writes a key file only when the log has grown by the size of the last one. */
  private void keepOnlyTheFirstKeyFile() throws IOException {
    for (long zxid : keyFiles()) {
      if (zxid > 18) {
        Files.delete(keyFile(zxid));
      }
    }
  }

  @Test
  void zooKeepersCleanupLeavesEnoughEvenIfTheNewestCheckpointIsDamaged() throws IOException {
    write(LAST);
    runZooKeepersCleanup();
    Recovered recovered = start();
    assertThat(recovered.lastZxid()).isEqualTo(LAST);
    assertThat(recovered.warnings()).isEmpty();
    history.check(recovered);
    Files.write(keyFile(90), new byte[9]);
    Files.write(dir.resolve("version-2/snapshot.5a"), new byte[9]);
    history.check(start());
  }

  @Test
  void keyFilesDoNotPileUpIfOnlyZooKeepersCleanupRuns() throws IOException {
    write(LAST);
    runZooKeepersCleanup();
    write(102);
    assertThat(keyFiles()).containsExactly(102L, 90L, 78L, 66L);
  }

  @Test
  void firstStartOnFilesOfAnOlderReleaseCompletesTheCheckpoint() throws IOException {
    write(LAST);
    keepOnlyTheFirstKeyFile();
    assertThat(start().warnings()).isEmpty();
    assertThat(keyFiles()).containsExactly(90L, 18L);
    runZooKeepersCleanup();
    Recovered recovered = start();
    assertThat(recovered.lastZxid()).isEqualTo(LAST);
    history.check(recovered);
  }

  @Test
  void keysThatTheCleanupHasAlreadyCutOffAreNamedInTheRefusal() throws IOException {
    write(LAST);
    keepOnlyTheFirstKeyFile();
    runZooKeepersCleanup();
    assertThatThrownBy(this::start)
        .isInstanceOf(DamagedException.class)
        .hasMessageContainingAll("keys of the etcd API", "keys.12", "PurgeTxnLog");
  }

  @Test
  void olderKeyFileNeedsNoLogIfTheKeysHaveNotChangedSince() throws IOException {
    List<Long> expected;
    try (Storage storage = open()) {
      StateMachine state = history.write(storage, TestStorage.recover(storage).state(), 18);
      for (long zxid = 19; zxid <= 60; zxid++) {
        TestStorage.write(storage, state, Workload.create(state, zxid, 10));
        if (zxid % 10 == 0) {
          storage.log().roll();
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
      expected = KeyHistory.digests(state);
    }
    keepOnlyTheFirstKeyFile();
    runZooKeepersCleanup();
    assertThat(KeyHistory.digests(start().state())).isEqualTo(expected);
  }
}
