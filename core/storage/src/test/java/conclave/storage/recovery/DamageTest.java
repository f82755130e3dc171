package conclave.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.StorageException;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.Workload.Picture;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Damages every byte of every kind of file. The server must either name the damage and refuse to
 * start, or recover everything that it has acknowledged.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DamageTest {
  private static final Path DATA = Path.of("/data/version-2");
  private static final Path LOGS = Path.of("/logs/version-2");
  private static final Path MARK = LOGS.resolve("conclave.synced");
  private static final int TXNS = 75;

  private static StorageOptions options(Compression compression) {
    return TestStorage.withCompression(TestStorage.options("/logs"), compression);
  }

  /** The files of a killed server: snapshots at 0, 20, 40 and 60, and a log up to 75. */
  private record World(Map<Path, byte[]> files, Picture picture, long lastZxid) {
    static World make(Compression compression) throws IOException {
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      Storage storage = Storage.open(options(compression), disk);
      StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
      Workload workload = new Workload(3);
      for (long zxid = 1; zxid <= TXNS; zxid++) {
        append(storage, state, workload, zxid);
        if (zxid % 20 == 0) {
          storage.log().roll();
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
      return new World(disk.files(), Picture.of(state), TXNS);
    }

    /** Files with only the first snapshot, so that all logs are needed: two for each epoch. */
    static World ofThreeEpochs() throws IOException {
      return ofThreeEpochs(0);
    }

    /** The same with another snapshot, at {@code snapshotZxid}. */
    static World ofThreeEpochs(long snapshotZxid) throws IOException {
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      Storage storage = Storage.open(options(Compression.NONE), disk);
      StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
      Workload workload = new Workload(3);
      for (long epoch = 1; epoch <= 3; epoch++) {
        for (long number = 1; number <= 20; number++) {
          append(storage, state, workload, (epoch << 32) + number);
          if (number % 10 == 0) {
            storage.log().roll();
          }
          if (state.lastAppliedZxid() == snapshotZxid) {
            storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
          }
        }
      }
      return new World(disk.files(), Picture.of(state), state.lastAppliedZxid());
    }

    private static void append(Storage storage, StateMachine state, Workload workload, long zxid) {
      TestStorage.write(storage, state, workload.next(state, zxid));
    }

    Path newestLog() {
      return LOGS.resolve(FileNames.log(61));
    }

    Path newestSnapshot(Compression compression) {
      return DATA.resolve(FileNames.snapshot(60, compression));
    }

    World with(Path path, byte[] bytes) {
      Map<Path, byte[]> changed = new TreeMap<>(files);
      changed.put(path, bytes);
      return new World(changed, picture, lastZxid);
    }

    World without(Path path) {
      Map<Path, byte[]> changed = new TreeMap<>(files);
      assertThat(changed.remove(path)).isNotNull();
      return new World(changed, picture, lastZxid);
    }

    /**
     * Starts a server on the files. Returns its refusal, or null if it has recovered everything.
     */
    StorageException start(Compression compression, String what) {
      SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
      try (Storage storage = Storage.open(options(compression), disk)) {
        Recovered recovered = storage.recover(Workload.CONFIG, Notices.NONE);
        assertThat(recovered.lastZxid()).as(what).isEqualTo(lastZxid);
        assertThat(recovered.state().digest()).as(what).isEqualTo(picture.digest());
        assertThat(recovered.state().sessions()).as(what).isEqualTo(picture.sessions());
        return null;
      } catch (StorageException refusal) {
        return refusal;
      } catch (RuntimeException e) {
        throw new AssertionError(what, e);
      }
    }
  }

  private World world;

  @BeforeAll
  void live() throws IOException {
    world = World.make(Compression.NONE);
    assertThat(world.start(Compression.NONE, "undamaged")).isNull();
  }

  @Test
  void damageInTheNewestLogPreventsTheStart() {
    Path log = world.newestLog();
    int end = lastContent(world.files().get(log)) + 1;
    for (int at = 0; at < end; at++) {
      for (int flip : new int[] {1, 0xff}) {
        String what = log + " at=" + at + " flip=" + flip;
        StorageException refusal = flip(log, at, flip).start(Compression.NONE, what);
        // The header may name an earlier transaction than the last one before the file, as
        // ZooKeeper's does.
        boolean ofWhatCameBefore = at >= 8 && at < 16;
        if (refusal == null) {
          assertThat(ofWhatCameBefore).as(what).isTrue();
        } else {
          assertThat(refusal).as(what).isInstanceOf(DamagedException.class);
          DamagedException damage = (DamagedException) refusal;
          assertThat(damage.path()).as(what).isEqualTo(log);
          assertThat(damage.offset()).as(what).isBetween(0L, ofWhatCameBefore ? 16L : at);
        }
      }
    }
  }

  /** Anything after the last entry was never acknowledged, so damage there doesn't matter. */
  @Test
  void damageInTheZerosAfterTheLastEntryIsHarmless() {
    Path log = world.newestLog();
    byte[] bytes = world.files().get(log);
    int end = lastContent(bytes) + 1;
    assertThat(end).isLessThan(bytes.length);
    for (int at = end; at < bytes.length; at += 3) {
      String what = log + " padding at=" + at;
      assertThat(flip(log, at, 0x42).start(Compression.NONE, what)).as(what).isNull();
    }
  }

  /** One intact mark of the two is enough. */
  @Test
  void damageInOneMarkIsHarmless() {
    int length = world.files().get(MARK).length / 2;
    for (int at = 0; at < length; at++) {
      String what = "mark at=" + at;
      World first = flip(MARK, at, 1);
      assertThat(first.start(Compression.NONE, what)).as(what).isNull();
      assertThat(flip(MARK, length + at, 1).start(Compression.NONE, what)).as(what).isNull();
      byte[] both = first.files().get(MARK).clone();
      both[2 * length - 1 - at] ^= 1;
      StorageException refusal = first.with(MARK, both).start(Compression.NONE, what);
      assertThat(refusal).as(what).isInstanceOf(DamagedException.class);
      assertThat(refusal).as(what).hasMessageContaining(MARK.toString());
    }
  }

  /** An older snapshot and the log contain the same transactions. */
  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void damageInTheNewestSnapshotIsHarmless(Compression compression) throws IOException {
    World packed = World.make(compression);
    Path snapshot = packed.newestSnapshot(compression);
    byte[] bytes = packed.files().get(snapshot);
    Random random = new Random(1);
    int step = compression == Compression.NONE ? 3 : 1;
    for (int at = 0; at < bytes.length; at += at < 100 ? 1 : step) {
      String what = snapshot + " at=" + at;
      byte[] damaged = bytes.clone();
      damaged[at] ^= (byte) (1 + random.nextInt(255));
      assertThat(packed.with(snapshot, damaged).start(compression, what)).as(what).isNull();
    }
    for (int length = 0; length < bytes.length; length += 17) {
      String what = snapshot + " length=" + length;
      World cut = packed.with(snapshot, Arrays.copyOf(bytes, length));
      assertThat(cut.start(compression, what)).as(what).isNull();
    }
  }

  @Test
  void damagedSnapshotPreventsTheStartIfALogFileIsMissing() {
    World gap = world.without(LOGS.resolve(FileNames.log(41)));
    assertThat(gap.start(Compression.NONE, "older logs are not needed")).isNull();
    Path snapshot = world.newestSnapshot(Compression.NONE);
    byte[] damaged = world.files().get(snapshot).clone();
    damaged[100] ^= 1;
    assertThat(gap.with(snapshot, damaged).start(Compression.NONE, "no bridge"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("a log file is missing");
  }

  @Test
  void damagedSnapshotPreventsTheStartIfTheLogEndsBeforeIt() {
    World noLogs = world.without(MARK).without(world.newestLog());
    Path snapshot = world.newestSnapshot(Compression.NONE);
    World cut = noLogs.without(LOGS.resolve(FileNames.log(41)));
    byte[] damaged = world.files().get(snapshot).clone();
    damaged[100] ^= 1;
    assertThat(cut.with(snapshot, damaged).start(Compression.NONE, "the log ends before"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("snapshot.3c")
        .hasMessageContaining("the log ends before it");
  }

  @Test
  void missingSnapshotsPreventTheStartUnlessTheLogIsComplete() {
    World bad = world;
    for (int zxid : new int[] {0, 20, 40, 60}) {
      Path snapshot = DATA.resolve(FileNames.snapshot(zxid, Compression.NONE));
      bad = bad.with(snapshot, new byte[10]);
    }
    assertThat(bad.start(Compression.NONE, "the logs go back to the first transaction")).isNull();
    World gap = bad.without(LOGS.resolve(FileNames.log(1)));
    assertThat(gap.start(Compression.NONE, "no snapshot"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("no valid snapshot found")
        .hasMessageContaining("snapshot.3c");
  }

  @Test
  void truncatedLogPreventsTheStart() {
    Path log = world.newestLog();
    byte[] bytes = world.files().get(log);
    int end = lastContent(bytes) + 1;
    for (int length = 0; length < bytes.length; length += 5) {
      String what = "length=" + length;
      StorageException refusal =
          world.with(log, Arrays.copyOf(bytes, length)).start(Compression.NONE, what);
      assertThat(refusal == null).as(what).isEqualTo(length >= end);
    }
  }

  @Test
  void zeroedRangeOfTheLogPreventsTheStart() {
    Path log = world.newestLog();
    byte[] bytes = world.files().get(log);
    int end = lastContent(bytes) + 1;
    for (int size : new int[] {16, 512, 4096}) {
      for (int at = 16; at < end; at += size / 8) {
        String what = "zeros of size=" + size + " at=" + at;
        byte[] damaged = bytes.clone();
        Arrays.fill(damaged, at, Math.min(damaged.length, at + size), (byte) 0);
        StorageException refusal = world.with(log, damaged).start(Compression.NONE, what);
        assertThat(refusal == null).as(what).isEqualTo(Arrays.equals(bytes, damaged));
      }
    }
  }

  @Test
  void missingFilesPreventTheStartIfTheyAreNeeded() {
    assertThat(world.without(world.newestLog()).start(Compression.NONE, "newest log"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("writes up to 0x4b were acknowledged");
    World snapshots = world;
    for (int zxid : new int[] {0, 20, 40, 60}) {
      snapshots = snapshots.without(DATA.resolve(FileNames.snapshot(zxid, Compression.NONE)));
    }
    assertThat(snapshots.start(Compression.NONE, "all snapshots")).isNull();
    snapshots = snapshots.without(LOGS.resolve(FileNames.log(1)));
    assertThat(snapshots.start(Compression.NONE, "all snapshots and the first log"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("snapshot.trust.empty");
    for (Path path : world.files().keySet()) {
      String what = "without " + path;
      StorageException refusal = world.without(path).start(Compression.NONE, what);
      assertThat(refusal == null).as(what).isEqualTo(!path.equals(world.newestLog()));
    }
    World nothing = world;
    for (Path path : world.files().keySet()) {
      nothing = path.equals(MARK) ? nothing : nothing.without(path);
    }
    assertThat(nothing.start(Compression.NONE, "all but the mark"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("writes up to 0x4b were acknowledged")
        .hasMessageContaining(MARK.toString());
  }

  /** At the end of an epoch, zxids alone don't show a gap; the next file's header does. */
  @Test
  @Tag("full")
  void damageInOlderLogsPreventsTheStartIfTheyAreNeeded() throws IOException {
    World epochs = World.ofThreeEpochs();
    assertThat(epochs.start(Compression.NONE, "undamaged")).isNull();
    for (Path log : epochs.files().keySet()) {
      if (!log.getFileName().toString().startsWith("log.")) {
        continue;
      }
      refused(epochs.without(log), "without " + log);
      byte[] bytes = epochs.files().get(log);
      int end = lastContent(bytes) + 1;
      for (int at = 0; at < end; at += 7) {
        refused(epochs.with(log, Arrays.copyOf(bytes, at)), log + " cut at=" + at);
        byte[] changed = bytes.clone();
        Arrays.fill(changed, at, end, (byte) 0);
        refused(epochs.with(log, changed), log + " zeros from=" + at);
        changed = bytes.clone();
        Arrays.fill(changed, at, Math.min(end, at + 512), (byte) 0);
        refused(epochs.with(log, changed), log + " zeroed sector at=" + at);
      }
      for (int at = 16; at < end; at++) {
        byte[] changed = bytes.clone();
        changed[at] ^= 0x11;
        refused(epochs.with(log, changed), log + " flip at=" + at);
      }
    }
  }

  private static void refused(World damaged, String what) {
    assertThat(damaged.start(Compression.NONE, what)).as(what).isInstanceOf(DamagedException.class);
  }

  /** If transactions are missing, a file's content shows whether it has them. */
  @Test
  void renamedLogFileIsFound() {
    byte[] bytes = world.files().get(world.newestLog());
    World gone = world.without(world.newestLog());
    for (String name :
        new String[] {"log.3c", "log.3e", "log.3D", "log.zz", "log.", "log.03d", "log.3d.bak"}) {
      String what = "the newest log as " + name;
      assertThat(gone.with(LOGS.resolve(name), bytes).start(Compression.NONE, what))
          .as(what)
          .isNull();
    }
    World copies =
        gone.with(LOGS.resolve("log.3d.bak"), Arrays.copyOf(bytes, lastContent(bytes) / 2))
            .with(LOGS.resolve("log.3d~"), bytes);
    assertThat(copies.start(Compression.NONE, "and an older copy of it")).isNull();
    World older = world.without(LOGS.resolve(FileNames.log(21)));
    byte[] second = world.files().get(LOGS.resolve(FileNames.log(21)));
    for (int zxid : new int[] {20, 40, 60}) {
      older = older.without(DATA.resolve(FileNames.snapshot(zxid, Compression.NONE)));
    }
    assertThat(older.start(Compression.NONE, "an older log is missing"))
        .isInstanceOf(DamagedException.class);
    assertThat(older.with(LOGS.resolve("log.15.1"), second).start(Compression.NONE, "misnamed"))
        .isNull();
  }

  /**
   * Without the newest log file, recovery reads the one before it, though the newest snapshot
   * covers that.
   */
  @Test
  void renamedLogFileIsFoundDespiteDamageInTheFileBeforeIt() {
    Path covered = LOGS.resolve(FileNames.log(41));
    byte[] newest = world.files().get(world.newestLog());
    for (int at : new int[] {0, 300}) {
      World misnamed =
          flip(covered, at, 1)
              .without(world.newestLog())
              .with(LOGS.resolve(FileNames.log(61) + "~"), newest);
      assertThat(misnamed.start(Compression.NONE, "damaged at=" + at)).isNull();
    }
  }

  /** The misnamed file ends where the newest snapshot does, and a new epoch follows. */
  @Test
  void renamedLogFileBeforeAnEpochIsFoundDespiteDamageInTheFileBeforeIt() throws IOException {
    World epochs = World.ofThreeEpochs(0x200000014L);
    Path moved = LOGS.resolve(FileNames.log(0x20000000bL));
    Path covered = LOGS.resolve(FileNames.log(0x200000001L));
    byte[] damaged = epochs.files().get(covered).clone();
    damaged[lastContent(damaged) - 20] ^= 1;
    World misnamed =
        epochs
            .with(covered, damaged)
            .without(moved)
            .with(moved.resolveSibling("log.20000000b.bak"), epochs.files().get(moved));
    assertThat(misnamed.start(Compression.NONE, "misnamed")).isNull();
  }

  @Test
  void filesWithOtherNamesAreIgnored() {
    byte[] log = world.files().get(world.newestLog());
    for (String name :
        new String[] {
          "log.1.gz", "log.3d.bak", "log.3d~", ".log.3d.swp", "log.3d.swp", "log.1000", "log.txt"
        }) {
      for (byte[] content : new byte[][] {{}, new byte[20], log}) {
        World more = world.with(LOGS.resolve(name), content);
        assertThat(more.start(Compression.NONE, name)).as(name).isNull();
      }
    }
    byte[] snapshot = world.files().get(world.newestSnapshot(Compression.NONE));
    for (String name :
        new String[] {
          "snapshot.99x",
          "snapshot.60.bak",
          "snapshot.3c.tmp",
          "snapshot.3c.gz",
          "snapshot.3c.snappy",
          "snapshot.ffff",
          "snapshot.ffff.gz",
          "currentEpoch.tmp",
          "other"
        }) {
      for (byte[] content : new byte[][] {{}, new byte[100], snapshot}) {
        World more = world.with(DATA.resolve(name), content);
        assertThat(more.start(Compression.NONE, name)).as(name).isNull();
      }
    }
  }

  /** A complete snapshot proves that all transactions up to its zxid existed. */
  @Test
  void damagedSnapshotWithALaterZxidThanTheLogPreventsTheStart() {
    byte[] damaged = world.files().get(world.newestSnapshot(Compression.NONE)).clone();
    damaged[100] ^= 1;
    World future = world.with(DATA.resolve("snapshot.ffff"), damaged);
    assertThat(future.start(Compression.NONE, "a damaged one of a later zxid"))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("snapshot.ffff");
  }

  /**
   * ZooKeeper's directories have no mark. Damage is still refused unless an interrupted write
   * explains it.
   */
  @Test
  void damageInALogWithoutAMarkPreventsTheStart() {
    World apache = world.without(MARK);
    Path log = world.newestLog();
    int end = lastContent(world.files().get(log)) + 1;
    for (int at = 16; at < end; at++) {
      String what = log + " without mark, at=" + at;
      byte[] damaged = world.files().get(log).clone();
      damaged[at] ^= 0x11;
      assertThat(apache.with(log, damaged).start(Compression.NONE, what))
          .as(what)
          .isInstanceOf(DamagedException.class);
    }
  }

  @Test
  void zeroedSectorInALogWithoutAMarkPreventsTheStart() {
    World apache = world.without(MARK);
    Path log = world.newestLog();
    byte[] bytes = world.files().get(log);
    for (int at = 512; at + 1024 < lastContent(bytes) - 2500; at += 512) {
      String what = "a zeroed sector at=" + at;
      byte[] damaged = bytes.clone();
      Arrays.fill(damaged, at, at + 512, (byte) 0);
      assertThat(apache.with(log, damaged).start(Compression.NONE, what))
          .as(what)
          .isInstanceOf(DamagedException.class);
    }
  }

  private World flip(Path path, int at, int flip) {
    byte[] bytes = world.files().get(path).clone();
    bytes[at] ^= (byte) flip;
    return world.with(path, bytes);
  }

  private static int lastContent(byte[] bytes) {
    int last = bytes.length - 1;
    while (bytes[last] == 0) {
      last--;
    }
    return last;
  }
}
