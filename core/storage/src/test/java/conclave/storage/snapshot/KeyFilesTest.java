package conclave.storage.snapshot;

import static conclave.storage.TestStorage.recover;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.JuteWriter;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.KeyHistory;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.recovery.Member;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.Faults.Fault;
import conclave.storage.simulated.PowerCut;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of the etcd API on disk: beside snapshots, in the log, and after power cuts. */
class KeyFilesTest {
  private static final int TXNS = 100;
  private static final StorageOptions OPTIONS = TestStorage.options("/logs");
  private static final Path DIRECTORY = Path.of("/data/version-2");

  private static final int LARGE = 3000;

  private final KeyHistory history = new KeyHistory(3, LARGE);
  private Map<Path, byte[]> files = Map.of();

  @BeforeEach
  void writeHistory() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    history.write(disk, OPTIONS, TXNS);
    files = new HashMap<>(disk.files());
  }

  private static List<Long> keyFiles(Map<Path, byte[]> files) {
    return files.keySet().stream()
        .map(path -> FileNames.zxidOfKeys(path.getFileName().toString()))
        .filter(zxid -> zxid >= 0)
        .sorted()
        .toList();
  }

  private static Path keyFile(long zxid) {
    return DIRECTORY.resolve(FileNames.keys(zxid));
  }

  private Recovered recovered(Map<Path, byte[]> from) {
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(from, Faults.NONE))) {
      Recovered recovered = recover(storage);
      assertThat(recovered.lastZxid()).isEqualTo(TXNS);
      history.check(recovered);
      return recovered;
    }
  }

  @Test
  void startReplaysTheLogFromTheOlderOfSnapshotAndKeyFile() {
    assertThat(keyFiles(files)).containsExactly(18L, 30L, 42L, 54L, 66L, 78L, 90L);
    files.remove(keyFile(90));
    files.remove(keyFile(78));
    assertThat(recovered(files).warnings()).isEmpty();
    for (long snapshot = 90; snapshot > 6; snapshot -= 12) {
      files.remove(DIRECTORY.resolve(FileNames.snapshot(snapshot, Compression.NONE)));
      assertThat(recovered(files).warnings()).isEmpty();
    }
  }

  @Test
  void damagedKeyFileIsSkippedForAnOlderOne() {
    List<Long> zxids = keyFiles(files);
    for (int i = zxids.size() - 1; i >= 0; i--) {
      byte[] bytes = files.get(keyFile(zxids.get(i))).clone();
      bytes[bytes.length / 2] ^= 1;
      files.put(keyFile(zxids.get(i)), bytes);
      assertThat(recovered(files).warnings())
          .hasSize(zxids.size() - i)
          .allSatisfy(
              text -> assertThat(text).startsWith("Skipped key file: /data/version-2/keys."))
          .allSatisfy(text -> assertThat(text).contains("wrong checksum"));
    }
  }

  /** The copy's name is in the gap between two epochs, which the replayed log passes. */
  @Test
  void snapshotCopiedToALaterNameIsNoProofOfMissingTransactions() throws IOException {
    long last = (1L << 32) + 20;
    Map<Path, byte[]> epochs;
    SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      history.write(storage, recover(storage).state(), 1L << 32 | 1, last);
      epochs = new HashMap<>(disk.files());
    }
    keyFiles(epochs).stream()
        .filter(zxid -> zxid > TXNS)
        .map(KeyFilesTest::keyFile)
        .forEach(epochs::remove);
    Path original = DIRECTORY.resolve(FileNames.snapshot(90, Compression.NONE));
    Path copy = DIRECTORY.resolve(FileNames.snapshot(TXNS + 1, Compression.NONE));
    epochs.put(copy, epochs.get(original));
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(epochs, Faults.NONE))) {
      Recovered recovered = recover(storage);
      assertThat(recovered.lastZxid()).isEqualTo(last);
      history.check(recovered);
      assertThat(recovered.warnings()).singleElement().asString().contains("Renamed " + copy);
    }
  }

  /** An observer with {@code syncEnabled=false} has only snapshots. */
  @Test
  void serverWithoutALogNeedsNoKeyFileAfterItsSnapshot() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    KeyHistory unlogged = new KeyHistory(8, LARGE);
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state = recover(storage).state();
      for (long zxid = 1; zxid <= 40; zxid++) {
        state.apply(unlogged.next(state, zxid), EventSink.NONE);
        unlogged.digests.put(zxid, KeyHistory.digests(state));
        if (zxid % 20 == 0) {
          storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
        }
      }
    }
    Map<Path, byte[]> left = new HashMap<>(disk.files());
    assertThat(keyFiles(left)).containsExactly(20L, 40L);
    left.remove(DIRECTORY.resolve(FileNames.snapshot(40, Compression.NONE)));
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(left, Faults.NONE))) {
      Recovered recovered = recover(storage);
      assertThat(recovered.lastZxid()).isEqualTo(20);
      unlogged.check(recovered);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 7})
  void renamedLogsAreFoundIfOnlyTheKeysNeedThem(int count) {
    keyFiles(files).forEach(zxid -> files.remove(keyFile(zxid)));
    List<Path> logs =
        files.keySet().stream()
            .filter(path -> zxidOfLog(path) >= 0)
            .sorted(Comparator.comparingLong(KeyFilesTest::zxidOfLog))
            .limit(count)
            .toList();
    logs.forEach(log -> files.put(Path.of(log + ".bak"), files.remove(log)));
    assertThat(recovered(files).warnings()).anyMatch(text -> text.startsWith("Renamed"));
  }

  private static long zxidOfLog(Path path) {
    return FileNames.zxidOfLog(path.getFileName().toString());
  }

  @Test
  void startIsRefusedIfTheKeysAreLost() {
    keyFiles(files).forEach(zxid -> files.remove(keyFile(zxid)));
    for (int log = 1; log < 40; log += 6) {
      files.remove(Path.of("/logs/version-2").resolve(FileNames.log(log)));
    }
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(files, Faults.NONE))) {
      assertThatThrownBy(() -> recover(storage))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("no complete key file found");
    }
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(files, Faults.NONE))) {
      Member member = storage.recoverMember(Workload.CONFIG, Notices.NONE);
      assertThat(member.standing()).isEqualTo(Member.Standing.INCOMPLETE);
      assertThat(member.recovered().lastZxid()).isZero();
    }
  }

  @Test
  void keyFileOfAnotherHistoryIsNoticed() throws IOException {
    SimulatedDisk other = new SimulatedDisk(Faults.NONE);
    new KeyHistory(4, LARGE).write(other, OPTIONS, TXNS);
    long newest = keyFiles(other.files()).get(keyFiles(other.files()).size() - 1);
    files.put(keyFile(newest), other.files().get(keyFile(newest)));
    keyFiles(files).stream().filter(zxid -> zxid > newest).forEach(z -> files.remove(keyFile(z)));
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(files, Faults.NONE))) {
      assertThatThrownBy(() -> recover(storage))
          .isInstanceOf(DamagedException.class)
          .hasMessageContaining("keys." + Long.toHexString(newest));
    }
    // A member moves the file away and starts with an older one.
    try (Storage storage = Storage.open(OPTIONS, SimulatedDisk.of(files, Faults.NONE))) {
      Member member = storage.recoverMember(Workload.CONFIG, Notices.NONE);
      assertThat(member.recovered().lastZxid()).isEqualTo(TXNS);
      history.check(member.recovered());
    }
  }

  @Test
  void purgeKeepsTheKeyFilesOfTheSnapshotsThatItKeeps() throws IOException {
    SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      recover(storage);
      List<Path> purgeable = storage.snapshots().purgeable(3);
      assertThat(storage.snapshots().purge(3)).containsExactlyInAnyOrderElementsOf(purgeable);
    }
    Map<Path, byte[]> left = new HashMap<>(disk.files());
    List<Long> zxids = keyFiles(left);
    assertThat(zxids).containsExactly(66L, 78L, 90L);
    assertThat(recovered(left).warnings()).isEmpty();
    left.put(keyFile(90), new byte[100]);
    assertThat(recovered(left).warnings()).hasSize(1);
  }

  @Test
  void historyCanBeTruncatedAtEveryTransaction() {
    for (long zxid = 0; zxid <= TXNS; zxid++) {
      SimulatedDisk disk = SimulatedDisk.of(files, Faults.NONE);
      try (Storage storage = Storage.open(OPTIONS, disk)) {
        recover(storage);
        Recovered cut = storage.truncate(zxid, Workload.CONFIG, Notices.NONE);
        assertThat(cut.lastZxid()).isEqualTo(zxid);
        history.check(cut);
      }
      try (Storage storage =
          Storage.open(OPTIONS, disk.afterPowerCut(new Random(zxid), Faults.NONE))) {
        Recovered again = recover(storage);
        assertThat(again.lastZxid()).isEqualTo(zxid);
        history.check(again);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {50, LARGE})
  void powerCutLosesNoAcknowledgedChange(int valueBytes) throws IOException {
    boolean interrupted = true;
    for (int at = 40; interrupted; at += 7) {
      SimulatedDisk disk = new SimulatedDisk(Faults.at(Fault.POWER_CUT_BEFORE, at));
      KeyHistory cut = new KeyHistory(5, valueBytes);
      try {
        cut.write(disk, OPTIONS, 60);
        interrupted = false;
      } catch (PowerCut expected) {
        // The next start follows.
      }
      long acknowledged = cut.digests.keySet().stream().mapToLong(zxid -> zxid).max().orElse(0);
      try (Storage storage =
          Storage.open(OPTIONS, disk.afterPowerCut(new Random(at), Faults.NONE))) {
        Recovered recovered = recover(storage);
        assertThat(recovered.lastZxid()).isBetween(acknowledged, acknowledged + 1);
        if (recovered.lastZxid() == acknowledged) {
          cut.check(recovered);
        }
        cut.write(storage, recovered.state(), recovered.lastZxid() + 20);
      }
    }
  }

  /** After a power cut at any operation, the next start has either state completely. */
  @Test
  void installationReplacesTheKeys() throws IOException {
    int[] seen = new int[2];
    for (boolean theirsHasKeys : new boolean[] {true, false}) {
      boolean interrupted = true;
      for (int at = 1; interrupted; at++) {
        KeyHistory theirs = new KeyHistory(9, LARGE);
        // The zxid of an existing key file, which must not survive.
        long zxid = keyFiles(files).get(1);
        StateMachine state = new StateMachine(Workload.CONFIG);
        Workload workload = new Workload(9);
        for (long next = 1; next <= zxid; next++) {
          state.apply(
              theirsHasKeys ? theirs.next(state, next) : workload.next(state, next),
              EventSink.NONE);
        }
        theirs.digests.put(zxid, KeyHistory.digests(state));
        SimulatedDisk disk = SimulatedDisk.of(files, Faults.at(Fault.POWER_CUT_BEFORE, at));
        try (Storage storage = Storage.open(OPTIONS, disk)) {
          recover(storage);
          storage.install(state);
          interrupted = false;
        } catch (PowerCut expected) {
          // The next start follows.
        }
        SimulatedDisk after = disk.afterPowerCut(new Random(at), Faults.NONE);
        try (Storage storage = Storage.open(OPTIONS, after)) {
          Recovered recovered = recover(storage);
          boolean isOld = recovered.lastZxid() == TXNS;
          seen[isOld ? 0 : 1]++;
          (isOld ? history : theirs).check(recovered);
        }
        if (!interrupted) {
          assertThat(keyFiles(after.files())).isEqualTo(theirsHasKeys ? List.of(zxid) : List.of());
        }
      }
    }
    assertThat(seen[0]).isPositive();
    assertThat(seen[1]).isPositive();
  }

  @Test
  void keysFollowTheSnapshotStreamToAnotherMember() {
    StateMachine state = recovered(files).state();
    SnapshotStreamWriter writer = new SnapshotStreamWriter(state.beginSnapshot());
    JuteWriter out = new JuteWriter();
    while (writer.write(out, 1000)) {
      // The loop condition does the work.
    }
    byte[] stream = out.toByteArray();
    for (int chunk : new int[] {1, 1000, stream.length}) {
      SnapshotStreamDecoder decoder =
          new SnapshotStreamDecoder(
              StateMachine.restore(Workload.CONFIG, Notices.NONE), OPTIONS.maxEntryBytes());
      for (int at = 0; at < stream.length; at += chunk) {
        int length = Math.min(chunk, stream.length - at);
        assertThat(decoder.isDone()).isFalse();
        assertThat(decoder.feed(stream, at, length)).isEqualTo(length);
      }
      assertThat(KeyHistory.digests(decoder.finish(TXNS))).isEqualTo(KeyHistory.digests(state));
    }
  }
}
