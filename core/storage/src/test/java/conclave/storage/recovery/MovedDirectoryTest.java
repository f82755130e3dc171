package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.log.LogFormat;
import conclave.storage.recovery.Member.Standing;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A copied directory is excused only what copying a running server can cause. */
class MovedDirectoryTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/data");
  private static final Path DATA = Path.of("/data/version-2");
  private static final Path OLDER_LOG = DATA.resolve("log.15");
  private static final Path NEWEST_LOG = DATA.resolve("log.29");
  private static final Path STOPPED = DATA.resolve("conclave.stopped");

  /** The files after the last of 60 transactions, and after the stop. */
  private record Life(Map<Path, byte[]> running, Map<Path, byte[]> stopped) {}

  private static Life live(boolean member) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    Map<Path, byte[]> running;
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state =
          member
              ? recoverMember(storage).recovered().state()
              : TestStorage.recover(storage).state();
      for (long zxid = 1; zxid <= 60; zxid++) {
        TestStorage.write(storage, state, Workload.create(state, zxid, 30));
        if (zxid == 20 || zxid == 40) {
          storage.log().roll();
        }
        if (zxid == 20) {
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
      running = disk.files();
    }
    return new Life(running, disk.files());
  }

  private static Member recoverMember(Storage storage) {
    return storage.recoverMember(Workload.CONFIG, Notices.NONE);
  }

  private static Recovered start(SimulatedDisk disk) {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      return TestStorage.recover(storage);
    }
  }

  private static Member startMember(SimulatedDisk disk) {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      return recoverMember(storage);
    }
  }

  enum Damage {
    CHANGED_BYTE(false, disk -> disk.flip(NEWEST_LOG, 1500, 1)),
    CHANGED_BYTE_IN_OLDER_LOG(false, disk -> disk.flip(OLDER_LOG, 1500, 1)),
    OLDER_LOG_MISSING(false, disk -> disk.remove(OLDER_LOG)),
    OLDER_LOG_CUT(false, disk -> cut(disk, OLDER_LOG)),
    MARK_EMPTY(false, disk -> disk.put(DATA.resolve("conclave.synced"), new byte[0])),
    NEWEST_LOG_MISSING(true, disk -> disk.remove(NEWEST_LOG)),
    NEWEST_LOG_EMPTY(true, disk -> disk.put(NEWEST_LOG, new byte[0])),
    NEWEST_LOG_CUT(true, disk -> cut(disk, NEWEST_LOG)),
    NEWEST_LOG_WITH_UNWRITTEN_PART(
        true,
        disk -> {
          byte[] bytes = disk.files().get(NEWEST_LOG).clone();
          Arrays.fill(bytes, 1400, 1536, (byte) 0);
          disk.put(NEWEST_LOG, bytes);
        });

    final boolean byCopying;
    final Consumer<SimulatedDisk> what;

    Damage(boolean byCopying, Consumer<SimulatedDisk> what) {
      this.byCopying = byCopying;
      this.what = what;
    }

    SimulatedDisk inCopyOf(Map<Path, byte[]> files) {
      SimulatedDisk disk = SimulatedDisk.copyOf(files);
      what.accept(disk);
      return disk;
    }

    private static void cut(SimulatedDisk disk, Path log) {
      disk.put(log, Arrays.copyOf(disk.files().get(log), 1500));
    }
  }

  @ParameterizedTest
  @EnumSource
  void copyOfAStoppedServerIsCheckedLikeTheOriginal(Damage damage) throws IOException {
    Map<Path, byte[]> stopped = live(false).stopped();
    SimulatedDisk original = SimulatedDisk.of(stopped, Faults.NONE);
    damage.what.accept(original);
    assertThatThrownBy(() -> start(original))
        .satisfies(refusal ->
            assertThatThrownBy(() -> start(damage.inCopyOf(stopped)))
                .isInstanceOf(DamagedException.class)
                .hasMessage(refusal.getMessage()));
    assertThat(startMember(damage.inCopyOf(live(true).stopped())).standing())
        .isEqualTo(Standing.INCOMPLETE);
  }

  @ParameterizedTest
  @EnumSource
  void copyOfARunningServerIsExcusedOnlyTheEndOfTheLog(Damage damage) throws IOException {
    SimulatedDisk copy = damage.inCopyOf(live(false).running());
    if (damage.byCopying) {
      Recovered recovered = start(copy);
      assertThat(recovered.lastZxid()).isBetween(40L, 59L);
      assertThat(recovered.warnings()).anyMatch(text -> text.contains("inconsistent clone"));
    } else {
      assertThatThrownBy(() -> start(copy)).isInstanceOf(DamagedException.class);
    }
    assertThat(startMember(damage.inCopyOf(live(true).running())).standing())
        .isEqualTo(damage.byCopying ? Standing.WHOLE : Standing.INCOMPLETE);
  }

  @Test
  void everyChangedByteInACopyOfARunningServerIsRefused() throws IOException {
    Life life = live(false);
    int length = life.stopped().get(NEWEST_LOG).length;
    for (int offset = LogFormat.HEADER_LENGTH; offset < length; offset++) {
      SimulatedDisk copy = SimulatedDisk.copyOf(life.running());
      copy.flip(NEWEST_LOG, offset, 1 << offset % 8);
      assertThatThrownBy(() -> start(copy), "offset=%s", offset)
          .isInstanceOf(DamagedException.class);
    }
  }

  @Test
  void damagedEpochFileInACopyIsALostPromise() throws IOException {
    for (String name : new String[] {"acceptedEpoch", "currentEpoch"}) {
      SimulatedDisk copy = SimulatedDisk.copyOf(live(true).running());
      copy.flip(DATA.resolve(name), 1, 1);
      assertThat(startMember(copy).promiseLost()).as(name).isTrue();
    }
  }

  /** Release 0.2.0 leaves the record, and so does {@code rsync} without {@code --delete}. */
  @Test
  void recordOfAnEarlierStopDoesNotCount() throws IOException {
    Map<Path, byte[]> stopped = live(false).stopped();
    SimulatedDisk disk = SimulatedDisk.of(stopped, Faults.NONE);
    Map<Path, byte[]> copied;
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state = TestStorage.recover(storage).state();
      assertThat(disk.files()).doesNotContainKey(STOPPED);
      TestStorage.write(storage, state, Workload.create(state, 61, 30));
      copied = new TreeMap<>(disk.files());
    }
    copied.put(STOPPED, stopped.get(STOPPED));
    copied.remove(DATA.resolve("log.3d"));
    assertThat(start(SimulatedDisk.copyOf(copied)).lastZxid()).isEqualTo(60);
  }
}
