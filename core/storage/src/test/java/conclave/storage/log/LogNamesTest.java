package conclave.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.keyspace.Request;
import conclave.state.Caller;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.Workload.Picture;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery chooses among several files with other names when a log file is missing. */
class LogNamesTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/logs");
  private static final Path LOGS = Path.of("/logs/version-2");

  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);

  private record History(Map<Path, byte[]> files, Picture picture) {}

  /** Three epochs of ten transactions. A log file ends after each of the given zxids. */
  private static History history(Long... lastZxids) {
    return history(List.of(1L, 2L, 3L), lastZxids);
  }

  private static History history(List<Long> epochs, Long... lastZxids) {
    SimulatedDisk written = new SimulatedDisk(Faults.NONE);
    Storage storage = Storage.open(OPTIONS, written);
    StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
    Workload workload = new Workload(3);
    for (long epoch : epochs) {
      for (long counter = 1; counter <= 10; counter++) {
        TestStorage.write(storage, state, workload.next(state, epoch << 32 | counter));
        if (Set.of(lastZxids).contains(state.lastAppliedZxid())) {
          storage.log().roll();
        }
      }
    }
    return new History(new TreeMap<>(written.files()), Picture.of(state));
  }

  /** A member has saved a log file, and a leader has sent its transactions again since then. */
  private static History withOutdatedCopy() {
    History history = history(0x100000003L, 0x100000006L);
    byte[] copy = history(0x10000000aL, 0x20000000aL).files().get(LOGS.resolve("log.200000001"));
    history.files().put(LOGS.resolve("log.200000001.bak"), copy);
    return history;
  }

  private static void misname(History history, String name) {
    history.files().put(LOGS.resolve(name + "~"), history.files().remove(LOGS.resolve(name)));
  }

  /** ZooKeeper's log files don't name the transaction before them. */
  private static void useZooKeepersHeaders(History history) {
    history
        .files()
        .forEach((path, bytes) -> {
          if (path.getFileName().toString().startsWith(FileNames.LOG_PREFIX)) {
            ByteBuffer.wrap(bytes).putLong(LogFormat.ZXID_BEFORE_AT, 0);
          }
        });
  }

  private Picture recover(History history) {
    history.files().forEach(disk::put);
    return Picture.of(Storage.open(OPTIONS, disk).recover(Workload.CONFIG, Notices.NONE).state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nextFileIsPreferredToAnOutdatedCopyOfALaterEpoch(boolean byZooKeeper) {
    History history = withOutdatedCopy();
    misname(history, "log.100000004");
    if (byZooKeeper) {
      useZooKeepersHeaders(history);
    }
    assertThat(recover(history)).isEqualTo(history.picture());
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void misnamedFilesOfSeveralEpochsAreAllReplayed(boolean byZooKeeper) {
    History history = history(0x10000000aL, 0x20000000aL);
    misname(history, "log.200000001");
    misname(history, "log.300000001");
    if (byZooKeeper) {
      useZooKeepersHeaders(history);
    }
    assertThat(recover(history)).isEqualTo(history.picture());
  }

  @ParameterizedTest
  @CsvSource({"0x10000000a, log.200000001", "0x200000002, log.200000003"})
  void digestRevealsAMisnamedFileOfZooKeeperBeforeANewEpoch(long zxidBefore, String name) {
    History history = history(zxidBefore, 0x20000000aL);
    misname(history, name);
    useZooKeepersHeaders(history);
    assertThat(recover(history)).isEqualTo(history.picture());
  }

  @Test
  void copyOfTruncatedTransactionsBetweenTwoEpochsIsIgnored() {
    History history = history(List.of(1L, 3L), 0x10000000aL);
    byte[] copy = history(0x10000000aL, 0x20000000aL).files().get(LOGS.resolve("log.200000001"));
    history.files().put(LOGS.resolve("log.200000001.bak"), copy);
    useZooKeepersHeaders(history);
    assertThat(recover(history)).isEqualTo(history.picture());
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }

  /** The second epoch was truncated, and the file that has replaced it is misnamed. */
  private static History withTruncatedCopyBeforeAMisnamedFile() {
    History history = history(List.of(1L, 3L), 0x10000000aL);
    byte[] copy = history(0x10000000aL, 0x20000000aL).files().get(LOGS.resolve("log.200000001"));
    history.files().put(LOGS.resolve("log.200000001.bak"), copy);
    misname(history, "log.300000001");
    return history;
  }

  @Test
  void copyOfTruncatedTransactionsYieldsToTheFileThatReplacedThem() {
    History history = withTruncatedCopyBeforeAMisnamedFile();
    assertThat(recover(history)).isEqualTo(history.picture());
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }

  @Test
  void copyFromBeforeATruncationYieldsToTheShorterFile() {
    History history = history(List.of(1L, 3L), 0x100000003L, 0x10000000aL);
    byte[] copy = history(0x100000003L, 0x20000000aL).files().get(LOGS.resolve("log.100000004"));
    history.files().put(LOGS.resolve("log.100000004.bak"), copy);
    misname(history, "log.100000004");
    assertThat(recover(history)).isEqualTo(history.picture());
  }

  @Test
  void copyThatContradictsTheDigestsIsRefused() {
    History history = withTruncatedCopyBeforeAMisnamedFile();
    useZooKeepersHeaders(history);
    assertThatThrownBy(() -> recover(history))
        .isInstanceOf(DamagedException.class)
        .hasMessageContainingAll("log.200000001.bak", "log.300000001~", "digests");
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }

  /** One put in each of these epochs, and a log file for each. The tree's digest never changes. */
  private static Map<Path, byte[]> puts(long... epochs) {
    SimulatedDisk written = new SimulatedDisk(Faults.NONE);
    Storage storage = Storage.open(OPTIONS, written);
    StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
    for (long epoch : epochs) {
      Request put = Request.Put.of(new byte[] {(byte) epoch}, new byte[1]);
      Caller server = new Caller(0, 0, List.of());
      TestStorage.write(
          storage,
          state,
          state.keys().prepare(put, state.keys().limits(), server, epoch << 32 | 1, 0).txn());
      storage.log().roll();
    }
    return new TreeMap<>(written.files());
  }

  private StateMachine recoverWithTruncatedPut(boolean byZooKeeper) {
    History history = new History(puts(1, 3), null);
    history
        .files()
        .put(LOGS.resolve("log.200000001.bak"), puts(1, 2).get(LOGS.resolve("log.200000001")));
    misname(history, "log.300000001");
    if (byZooKeeper) {
      useZooKeepersHeaders(history);
    }
    history.files().forEach(disk::put);
    return Storage.open(OPTIONS, disk).recover(Workload.CONFIG, Notices.NONE).state();
  }

  @Test
  void copyOfATruncatedPutYieldsToTheFileThatReplacedIt() {
    StateMachine state = recoverWithTruncatedPut(false);
    assertThat(state.lastAppliedZxid()).isEqualTo(0x300000001L);
    assertThat(state.keys().keyspace().revision()).isEqualTo(3);
  }

  @Test
  void copyThatContradictsTheDigestOfTheKeysIsRefused() {
    assertThatThrownBy(() -> recoverWithTruncatedPut(true))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("keyspace has diverged");
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }

  /** With {@code forceSync=no}, each header names the transaction of the server's start. */
  @Test
  void misnamedFilesWhoseHeadersLagAreAllReplayed() {
    History history = history(0x10000000aL, 0x20000000aL);
    ByteBuffer.wrap(history.files().get(LOGS.resolve("log.300000001")))
        .putLong(LogFormat.ZXID_BEFORE_AT, 0x10000000aL);
    misname(history, "log.200000001");
    misname(history, "log.300000001");
    assertThat(recover(history)).isEqualTo(history.picture());
  }

  @Test
  void copyThatCannotCloseTheGapKeepsItsName() {
    History history = withOutdatedCopy();
    history.files().remove(LOGS.resolve("log.100000004"));
    assertThatThrownBy(() -> recover(history)).isInstanceOf(DamagedException.class);
    assertThat(disk.files()).containsKey(LOGS.resolve("log.200000001.bak"));
  }
}
