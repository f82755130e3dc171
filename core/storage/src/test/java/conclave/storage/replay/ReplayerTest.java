package conclave.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.LoggedTxn;
import conclave.protocol.TxnHeader;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.KeyHistory;
import conclave.storage.StorageOptions;
import conclave.storage.TestStorage;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The replayer computes the state at any point of the log, and never writes. */
class ReplayerTest {
  private static final StorageOptions OPTIONS = TestStorage.options("/data");
  private static final Path DATA = Path.of("/data/version-2");

  /** {@link Workload} gives each transaction this time plus its zxid. */
  private static final long BEGIN_MS = 1_700_000_000_000L;

  private SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private int callsBefore;

  private Replayer replayer() {
    callsBefore = disk.calls();
    return new Replayer(disk, OPTIONS, Workload.CONFIG, Notices.NONE);
  }

  @AfterEach
  void nothingWasWritten() {
    assertThat(disk.calls()).isEqualTo(callsBefore);
  }

  @Test
  void stateAtEveryZxidHasItsZnodesAndKeys() throws IOException {
    KeyHistory history = new KeyHistory(2, 100);
    history.write(disk, OPTIONS, 50);
    Replayer replayer = replayer();
    for (long zxid = 0; zxid <= 52; zxid++) {
      Recovered found = replayer.upToZxid(zxid);
      assertThat(found.lastZxid()).isEqualTo(Math.min(zxid, 50));
      history.check(found);
    }
    assertThat(replayer.toEnd().lastZxid()).isEqualTo(50);
  }

  private static Recovered upToTime(Replayer replayer, long timeMs) throws IOException {
    return replayer.upToTime(replayer.findTime(timeMs, Long.MAX_VALUE));
  }

  @Test
  void stateAtATimeEndsWithTheLastTransactionUntilThen() throws IOException {
    TestStorage.History history = TestStorage.History.of(70, OPTIONS);
    disk = SimulatedDisk.of(history.files(), Faults.NONE);
    Replayer replayer = replayer();
    for (long ms = 1; ms <= 72; ms++) {
      Recovered found = upToTime(replayer, BEGIN_MS + ms);
      assertThat(found.lastZxid()).isEqualTo(Math.min(ms, 70));
      assertThat(found.state().digest()).isEqualTo(history.digests().get(found.lastZxid()));
    }
  }

  @Test
  void timeMayLieBetweenTwoEpochs() throws IOException {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state = TestStorage.recover(storage).state();
      for (long zxid : new long[] {1, 2, 1L << 32 | 1}) {
        TestStorage.write(storage, state, Workload.create(state, zxid, 1));
      }
    }
    assertThat(upToTime(replayer(), BEGIN_MS + 1000).lastZxid()).isEqualTo(2);
  }

  @Test
  void timeAfterAWriteFromTheFutureIsRefusedWithBothZxids() throws IOException {
    try (Storage storage = Storage.open(OPTIONS, disk)) {
      StateMachine state = TestStorage.recover(storage).state();
      for (long zxid = 1; zxid <= 5; zxid++) {
        LoggedTxn txn = Workload.create(state, zxid, 1);
        TxnHeader header = txn.header();
        long timeMs = header.timeMs() + (zxid == 2 ? 86_400_000 : 0);
        TestStorage.write(
            storage,
            state,
            new LoggedTxn(
                new TxnHeader(header.clientId(), header.cxid(), zxid, timeMs), txn.txn(), null));
      }
    }
    assertThatThrownBy(() -> upToTime(replayer(), BEGIN_MS + 4))
        .hasMessageContainingAll("after 0x1 ", "after 0x4 ");
  }

  @Test
  void timeThatTheLogDoesNotCoverIsRefused() throws IOException {
    disk = SimulatedDisk.of(TestStorage.History.of(70, OPTIONS).files(), Faults.NONE);
    disk.remove(DATA.resolve("log.1"));
    disk.remove(DATA.resolve("log.2e"));
    Replayer replayer = replayer();
    assertThatThrownBy(() -> upToTime(replayer, BEGIN_MS + 5))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("no transaction in the log is that old");
    assertThatThrownBy(() -> upToTime(replayer, BEGIN_MS + 50))
        .isInstanceOf(DamagedException.class)
        .hasMessageContaining("gap after 0x2d");
  }

  @Test
  void whatAStartWouldRepairIsLeftAlone() throws IOException {
    disk = SimulatedDisk.of(TestStorage.History.of(70, OPTIONS).files(), Faults.NONE);
    byte[] log = disk.files().get(DATA.resolve("log.3d"));
    int end = log.length;
    while (log[end - 1] == 0) {
      end--;
    }
    disk.put(DATA.resolve("log.3d"), Arrays.copyOf(log, end - 5));
    disk.put(DATA.resolve("log.99"), new byte[100]);
    disk.put(DATA.resolve("snapshot.98"), disk.files().get(DATA.resolve("snapshot.1e")));
    assertThatThrownBy(replayer()::toEnd).isInstanceOf(DamagedException.class);
    assertThat(replayer().upToZxid(65).lastZxid()).isEqualTo(65);
    disk.remove(DATA.resolve("conclave.synced"));
    assertThat(replayer().toEnd().lastZxid()).isEqualTo(69);
  }
}
