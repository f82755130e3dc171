package conclave.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.Paths;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.KeyHistory;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.Workload.Picture;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.Faults.Fault;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup is one file with the znodes and the keys of the etcd API. */
class BackupTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/data");
  private static final Path DATA = Path.of("/data/version-2");

  /** The zxid of a snapshot. */
  private static final long LAST = 66;

  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private final SimulatedDisk other = new SimulatedDisk(Faults.NONE);
  private StateMachine original = new StateMachine(Workload.CONFIG);

  private static Path snapshot(StorageOptions options) {
    return DATA.resolve(FileNames.snapshot(LAST, options.compression()));
  }

  private byte[] backup(StorageOptions options, int valueBytes) throws IOException {
    try (Storage storage = Storage.open(options, disk)) {
      original =
          new KeyHistory(3, valueBytes).write(storage, TestStorage.recover(storage).state(), LAST);
      Path snapshot = snapshot(options);
      Path backup = storage.snapshots().writeBackup(snapshot, storage.snapshots().keysOf(snapshot));
      return disk.files().get(backup);
    }
  }

  /** Restores a file on the other disk, and returns the state after a restart. */
  private StateMachine restore(byte[] file, boolean withKeys) throws IOException {
    try (Storage storage = Storage.open(OPTIONS, other)) {
      TestStorage.recover(storage);
      try (SnapshotIntake intake = storage.intake()) {
        if (!withKeys) {
          intake.discardKeys();
        }
        intake.write(ByteBuffer.wrap(file));
        intake.outline(Workload.CONFIG, Long.MAX_VALUE, stat -> {});
        storage.install(intake.load(Workload.CONFIG, Notices.NONE, Long.MAX_VALUE));
      }
    }
    return start(other);
  }

  private static StateMachine start(SimulatedDisk disk) {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      Recovered recovered = TestStorage.recover(storage);
      assertThat(recovered.warnings()).isEmpty();
      assertThat(recovered.state().digestMismatches()).isZero();
      return recovered.state();
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE,true", "NONE,false", "GZIP,true", "SNAPPY,true"})
  void backupRestoresZnodesAndKeys(Compression compression, boolean digest) throws IOException {
    Path dir = OPTIONS.dataDir();
    byte[] backup =
        backup(
            new StorageOptions(
                dir, dir, true, true, false, true, 0, 1 << 20, compression, digest, true),
            30_000);
    StateMachine restored = restore(backup, true);
    assertThat(KeyHistory.digests(restored)).isEqualTo(KeyHistory.digests(original));
    assertThat(Picture.of(restored)).isEqualTo(Picture.of(original));
  }

  @Test
  void serverStartsOnABackupUnderASnapshotsName() throws IOException {
    other.put(snapshot(OPTIONS), backup(OPTIONS, 100));
    assertThat(KeyHistory.digests(start(other))).isEqualTo(KeyHistory.digests(original));
  }

  @Test
  void snapshotWithoutItsKeysIsRefusedWithTheWayOut() throws IOException {
    backup(OPTIONS, 100);
    assertThatThrownBy(() -> restore(disk.files().get(snapshot(OPTIONS)), true))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("keys=false");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void znodesAloneAreRestoredOnRequest(boolean fileHasKeys) throws IOException {
    byte[] backup = backup(OPTIONS, 100);
    StateMachine restored =
        restore(fileHasKeys ? backup : disk.files().get(snapshot(OPTIONS)), false);
    Map<String, Workload.Node> expected = new TreeMap<>(Picture.of(original).nodes());
    assertThat(expected.remove(Paths.KEYS)).isNotNull();
    assertThat(Picture.of(restored).nodes()).isEqualTo(expected);
    assertThat(restored.keys().areUsed()).isFalse();
    assertThat(KeyFiles.list(other, DATA)).isEmpty();
  }

  @Test
  void backupThatIsTruncatedAnywhereIsRefused() throws IOException {
    byte[] backup = backup(OPTIONS, 10);
    Path file = Path.of("/backup");
    for (int length = 0; length < backup.length; length += backup.length - length > 99 ? 7 : 1) {
      other.put(file, Arrays.copyOf(backup, length));
      assertThatThrownBy(
              () ->
                  Backup.read(other, file, StateMachine.restore(Workload.CONFIG, Notices.NONE))
                      .restorableState(),
              "length=%s",
              length)
          .isInstanceOf(DamagedException.class);
    }
  }

  @Test
  void backupOnAFullDiskLeavesNoFile() throws IOException {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      new KeyHistory(3, 100).write(storage, TestStorage.recover(storage).state(), LAST);
      Set<Path> before = disk.files().keySet();
      disk.faults(Faults.at(Fault.NO_SPACE, disk.calls() + 2));
      Path snapshot = snapshot(OPTIONS);
      Snapshots snapshots = storage.snapshots();
      assertThatThrownBy(() -> snapshots.writeBackup(snapshot, snapshots.keysOf(snapshot)))
          .hasMessageContaining("no space");
      assertThat(disk.files().keySet()).isEqualTo(before);
    }
  }
}
