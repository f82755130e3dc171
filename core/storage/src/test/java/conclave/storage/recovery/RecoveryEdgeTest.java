package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.state.Notices;
import conclave.state.SnapshotImage;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.log.LogFormat;
import conclave.storage.log.LogScanner;
import conclave.storage.marks.EpochFiles.Epochs;
import conclave.storage.marks.IncompleteMarker;
import conclave.storage.marks.SyncedMark;
import conclave.storage.recovery.Member.Standing;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery after a kill during recovery, and with other programs' files. */
class RecoveryEdgeTest {
  private static final Path DATA = Path.of("/data/version-2");
  private static final Path MARK = DATA.resolve("conclave.synced");
  private static final long ZOOKEEPER_EPOCH = 5L << 32;
  private static final Path ZOOKEEPER_LOG = DATA.resolve("log.500000001");

  private static Storage open(Disk disk) {
    return Storage.open(TestStorage.options("/data"), disk);
  }

  private static Recovered recover(Storage storage, boolean member) {
    return member
        ? storage.recoverMember(Workload.CONFIG, Notices.NONE).recovered()
        : TestStorage.recover(storage);
  }

  private static void write(Storage storage, StateMachine state, long from, long to) {
    for (long zxid = from; zxid <= to; zxid++) {
      TestStorage.write(storage, state, Workload.create(state, zxid, 30));
    }
  }

  /** Simulates the end of the process. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void killDuringRepairOfACopyLosesNoTransaction(boolean member) {
    SimulatedDisk original = new SimulatedDisk(Faults.NONE);
    Map<Path, byte[]> copied = new TreeMap<>();
    long epoch = member ? 1L << 32 : 0;
    try (Storage storage = open(original)) {
      StateMachine state = recover(storage, member).state();
      if (member) {
        storage.epochs().writeAccepted(1);
        storage.epochs().writeCurrent(1);
      }
      write(storage, state, epoch + 1, epoch + 100);
      copied.putAll(original.files());
      write(storage, state, epoch + 101, epoch + 120);
      copied.put(MARK, original.files().get(MARK));
    }
    boolean killed = true;
    for (int at = 1; killed; at++) {
      SimulatedDisk disk = SimulatedDisk.copyOf(copied);
      killed = false;
      try (Storage storage = open(killedAtRename(disk, at))) {
        recover(storage, member);
      } catch (Killed e) {
        killed = true;
      }
      try (Storage storage = open(disk.afterKill(Faults.NONE))) {
        assertThat(recover(storage, member).lastZxid()).as("at=" + at).isEqualTo(epoch + 100);
      }
    }
  }

  private static Disk killedAtRename(Disk disk, int number) {
    return new ForwardingDisk(disk) {
      private int renames;

      @Override
      public void rename(Path from, Path to) throws IOException {
        if (++renames == number) {
          throw new Killed();
        }
        super.rename(from, to);
      }
    };
  }

  private static Member start(Disk disk) {
    try (Storage storage = open(disk)) {
      return storage.recoverMember(Workload.CONFIG, Notices.NONE);
    }
  }

  private static Recovered startStandalone(Disk disk) {
    try (Storage storage = open(disk)) {
      return TestStorage.recover(storage);
    }
  }

  /** The log ends in epoch 6, but the epoch files were copied in epoch 7. */
  @ParameterizedTest
  @ValueSource(strings = {"acceptedEpoch currentEpoch conclave.synced", "currentEpoch"})
  void copyHasTheEpochOfItsLastTransaction(String copiedLater) {
    SimulatedDisk original = new SimulatedDisk(Faults.NONE);
    Map<Path, byte[]> copied = new TreeMap<>();
    try (Storage storage = open(original)) {
      StateMachine state = recover(storage, true).state();
      storage.epochs().writeAccepted(6);
      storage.epochs().writeCurrent(6);
      write(storage, state, (6L << 32) + 1, (6L << 32) + 50);
      copied.putAll(original.files());
      write(storage, state, (6L << 32) + 51, (6L << 32) + 100);
      storage.epochs().writeAccepted(7);
      storage.epochs().writeCurrent(7);
      for (String name : copiedLater.split(" ")) {
        copied.put(DATA.resolve(name), original.files().get(DATA.resolve(name)));
      }
    }
    SimulatedDisk copy = SimulatedDisk.copyOf(copied);
    for (int i = 0; i < 2; i++) {
      Member member = start(copy);
      assertThat(member.recovered().lastZxid()).isEqualTo((6L << 32) + 50);
      assertThat(member.epochs()).isEqualTo(new Epochs(7, 6));
    }
  }

  @Test
  void copyWithoutUsableFilesIsRefused() {
    SimulatedDisk original = new SimulatedDisk(Faults.NONE);
    try (Storage storage = open(original)) {
      write(storage, recover(storage, false).state(), 1, 10);
    }
    SimulatedDisk copy = SimulatedDisk.copyOf(original.files());
    copy.remove(DATA.resolve("conclave.stopped"));
    copy.remove(DATA.resolve("snapshot.0"));
    copy.flip(DATA.resolve("log.1"), 40, 1);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> startStandalone(copy))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("incomplete clone");
    }
  }

  /** The files of a ZooKeeper server with 60 transactions of epoch 5. */
  private static SimulatedDisk zooKeeper() {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    try (Storage storage = open(disk)) {
      StateMachine state = recover(storage, true).state();
      write(storage, state, ZOOKEEPER_EPOCH + 1, ZOOKEEPER_EPOCH + 60);
    }
    Map<Path, byte[]> files = new TreeMap<>(disk.files());
    files.keySet().removeIf(path -> path.getFileName().toString().startsWith("conclave"));
    files.put(DATA.resolve("acceptedEpoch"), new byte[] {'5'});
    files.put(DATA.resolve("currentEpoch"), new byte[] {'5'});
    return SimulatedDisk.of(files, Faults.NONE);
  }

  @Test
  void memberIgnoresFilesWithOtherNames() {
    SimulatedDisk disk = zooKeeper();
    disk.remove(DATA.resolve("snapshot.0"));
    disk.remove(ZOOKEEPER_LOG);
    disk.put(DATA.resolve("log.500000001.gz"), new byte[100]);
    assertThat(start(disk).standing()).isEqualTo(Standing.INCOMPLETE);
  }

  @Test
  void standaloneServerWithOnlyRenamedFilesNeedsInitialize() {
    for (String name : new String[] {"log.1.gz", "snapshot.32.old"}) {
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      disk.put(DATA.resolve(name), new byte[100]);
      assertThatThrownBy(() -> startStandalone(disk))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining(name)
          .hasMessageContaining("/data/initialize");
      disk.put(Path.of("/data/initialize"), new byte[0]);
      assertThat(startStandalone(disk).fresh()).isTrue();
      assertThat(startStandalone(disk).fresh()).isFalse();
    }
  }

  @Test
  void killDuringRepairOfZooKeepersLogLeavesTheMemberIncomplete() {
    boolean killed = true;
    for (int at = 1; killed; at++) {
      SimulatedDisk disk = zooKeeper();
      disk.flip(ZOOKEEPER_LOG, 3000, 1);
      killed = false;
      try {
        start(killedAtRename(disk, at));
      } catch (Killed e) {
        killed = true;
      }
      Member member = start(disk.afterKill(Faults.NONE));
      assertThat(member.recovered().lastZxid()).isLessThan(ZOOKEEPER_EPOCH + 60);
      assertThat(member.standing()).as("at=" + at).isEqualTo(Standing.INCOMPLETE);
    }
  }

  @Test
  void logFilesCanBeMovedToAnotherDevice() {
    SimulatedDisk before = new SimulatedDisk(Faults.NONE);
    try (Storage storage = open(before)) {
      write(storage, recover(storage, true).state(), 1, 20);
    }
    SimulatedDisk moved = new SimulatedDisk(Faults.NONE);
    before
        .files()
        .forEach((path, bytes) -> {
          boolean log = path.getFileName().toString().startsWith("log.");
          moved.put(log ? Path.of("/fast/version-2").resolve(path.getFileName()) : path, bytes);
        });
    Disk twoDevices =
        new ForwardingDisk(moved) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (!from.getName(0).equals(to.getName(0))) {
              throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "");
            }
            super.rename(from, to);
          }
        };
    for (int i = 0; i < 2; i++) {
      try (Storage storage = Storage.open(TestStorage.options("/fast"), twoDevices)) {
        Member member = storage.recoverMember(Workload.CONFIG, Notices.NONE);
        assertThat(member.standing()).isEqualTo(Standing.WHOLE);
        assertThat(member.recovered().lastZxid()).isEqualTo(20);
      }
    }
    assertThat(moved.files())
        .containsKey(Path.of("/fast/version-2/conclave.synced"))
        .doesNotContainKey(MARK);
  }

  private static Disk unreadable(Disk disk, String name) {
    return new ForwardingDisk(disk) {
      @Override
      public DiskFile openForRead(Path path) throws IOException {
        if (path.endsWith(name)) {
          throw new AccessDeniedException(path.toString());
        }
        return super.openForRead(path);
      }
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot.32", "log.1.gz"})
  void unreadableFileIsIgnoredIfItIsNotNeeded(String name) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    try (Storage storage = open(disk)) {
      StateMachine state = recover(storage, false).state();
      write(storage, state, 1, 50);
      storage.log().roll();
      storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
      write(storage, state, 51, 60);
    }
    disk.put(DATA.resolve("log.1.gz"), new byte[100]);
    Recovered recovered = startStandalone(unreadable(disk, name));
    assertThat(recovered.lastZxid()).isEqualTo(60);
    assertThat(recovered.warnings())
        .anyMatch(
            w -> w.contains(name) && (w.startsWith("Skipped") || w.contains("can't be read")));
    assertThat(start(unreadable(disk, name)).standing()).isEqualTo(Standing.WHOLE);
  }

  /** A flipped bit makes an entry 512 MiB long, in a file of 1 GiB. */
  @Test
  void damagedLengthAllocatesNoMemory() throws IOException {
    byte[] start = new byte[1000];
    System.arraycopy(zooKeeper().files().get(ZOOKEEPER_LOG), 0, start, 0, start.length);
    start[LogFormat.HEADER_LENGTH + 8] |= 0x20;
    int[] longestRead = {0};
    DiskFile file =
        new DiskFile() {
          @Override
          public long size() {
            return 1L << 30;
          }

          @Override
          public int read(ByteBuffer into, long position) {
            longestRead[0] = Math.max(longestRead[0], into.remaining());
            int count = into.remaining();
            for (long at = position; at < position + count; at++) {
              into.put(at < start.length ? start[(int) at] : 0);
            }
            return count;
          }

          @Override
          public void write(ByteBuffer from, long position) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void truncate(long size) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void force(boolean metadata) {}

          @Override
          public void close() {}
        };
    Disk disk =
        new ForwardingDisk(new SimulatedDisk(Faults.NONE)) {
          @Override
          public DiskFile openForRead(Path path) {
            return file;
          }
        };
    try (LogScanner scanner = LogScanner.open(disk, ZOOKEEPER_LOG, 1 << 20)) {
      assertThat(scanner.hasHeader()).isTrue();
      assertThat(scanner.next()).isFalse();
    }
    assertThat(longestRead[0]).isLessThanOrEqualTo(1 << 20);
  }

  /**
   * ZooKeeper has truncated the log or resynchronised the member, without updating Conclave's
   * files.
   */
  @Test
  void standaloneServerStartsOnZooKeepersFiles() throws IOException {
    SimulatedDisk disk = zooKeeper();
    disk.put(DATA.resolve("conclave.member"), new byte[0]);
    new SyncedMark(ZOOKEEPER_EPOCH + 1, 9000, ZOOKEEPER_EPOCH + 80).replace(disk, MARK);
    new IncompleteMarker(disk, DATA).add(IncompleteMarker.Lost.HISTORY);
    for (int i = 0; i < 2; i++) {
      assertThat(startStandalone(disk).lastZxid()).isEqualTo(ZOOKEEPER_EPOCH + 60);
    }
    SimulatedDisk member = SimulatedDisk.of(disk.files(), Faults.NONE);
    assertThat(start(member).standing()).isEqualTo(Standing.WHOLE);
    // Conclave has run since, so a missing log file counts as damage again.
    disk.remove(ZOOKEEPER_LOG);
    assertThatThrownBy(() -> startStandalone(disk)).isInstanceOf(DamagedException.class);
  }

  @Test
  void cancelledSnapshotLeavesNoFile() {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    try (Storage storage = open(disk)) {
      StateMachine state = recover(storage, false).state();
      write(storage, state, 1, 10);
      ReentrantLock cancelled =
          new ReentrantLock() {
            private static final long serialVersionUID = 1L;

            @Override
            public void lock() {
              throw new CancellationException();
            }
          };
      SnapshotImage image = state.beginSnapshot();
      assertThatThrownBy(() -> storage.snapshots().write(image, cancelled))
          .isInstanceOf(CancellationException.class);
      image.close();
      assertThat(disk.files().keySet())
          .noneMatch(path -> path.toString().contains("snapshot.conc"));
    }
  }
}
