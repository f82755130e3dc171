package conclave.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.Compression;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.Workload;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogHistoryTest {
  private static final long EPOCH = 1L << 32;
  private static final StorageOptions OPTIONS =
      new StorageOptions(
          Path.of("/data"),
          Path.of("/logs"),
          true,
          true,
          false,
          true,
          4096,
          1 << 20,
          Compression.NONE,
          true,
          true);

  @TempDir Path dir;

  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private final Storage storage = Storage.open(OPTIONS, disk);
  private final StateMachine state = storage.recover(Workload.CONFIG, Notices.NONE).state();
  private final Workload workload = new Workload(4);
  private final TreeMap<Long, byte[]> entries = new TreeMap<>();

  private void log(long zxid) {
    LoggedTxn txn = workload.next(state, zxid);
    JuteWriter out = new JuteWriter();
    txn.write(out);
    entries.put(zxid, out.toByteArray());
    storage.log().append(txn);
    state.apply(txn, EventSink.NONE);
  }

  /** Writes files that begin at 1, 21, 41, epoch 1 and epoch 2; the last one is unfinished. */
  private void live() {
    for (int i = 1; i <= 50; i++) {
      log(i);
      if (i % 20 == 0) {
        storage.log().roll();
      }
    }
    for (long epoch : new long[] {EPOCH, 2 * EPOCH}) {
      storage.log().roll();
      for (int i = 1; i <= 15; i++) {
        log(epoch + i);
      }
    }
    storage.log().sync();
  }

  static LogHistory after(Storage storage, long zxid) throws IOException {
    LogHistory history = storage.history(zxid, new LogIndex());
    assertThat(history.seek(Long.MAX_VALUE)).isTrue();
    return history;
  }

  private static List<Long> zxids(LogHistory history, long upTo) throws IOException {
    List<Long> zxids = new ArrayList<>();
    do {
      history.next();
      zxids.add(history.zxid());
    } while (history.zxid() < upTo);
    return zxids;
  }

  private static long bytes(LogHistory history) throws IOException {
    return history.measure() ? history.measuredBytes() : bytes(history);
  }

  @Test
  void laterSearchContinuesWhereEarlierOnesHaveEnded() throws IOException {
    live();
    LogIndex index = new LogIndex();
    for (long after : entries.headMap(entries.lastKey()).keySet()) {
      try (LogHistory history = storage.history(after, index)) {
        assertThat(history.seek(1)).isFalse();
      }
      try (LogHistory history = storage.history(after, index)) {
        assertThat(history.seek(1)).isTrue();
        assertThat(history.hasStart()).isTrue();
        assertThat(zxids(history, entries.lastKey()))
            .containsExactlyElementsOf(entries.tailMap(after, false).keySet());
      }
    }

    disk.delete(Path.of("/logs/version-2/log.1"));
    storage.history(30, index).close();
    assertThat(index.lastUpTo(20)).isNull();
  }

  @Test
  void followerFindsItsStartInPiecesAndReadsWhatIsWrittenLater() throws IOException {
    live();
    try (LogHistory history = storage.history(2 * EPOCH + 14, new LogIndex())) {
      int pieces = 1;
      while (!history.seek(1)) {
        pieces++;
      }
      assertThat(pieces).isEqualTo(15);
      assertThat(history.continuesStart()).isTrue();
      for (long zxid = 2 * EPOCH + 15; zxid < 2 * EPOCH + 100; zxid++) {
        history.next();
        assertThat(history.entry()).isEqualTo(entries.get(zxid));
        if (zxid % 30 == 0) {
          storage.log().roll();
        }
        log(zxid + 1);
        storage.log().sync();
      }
    }
  }

  @Test
  void purgeSparesTheLogThatALearnerNeeds() throws IOException {
    storage.snapshots().keptLog().keep(7, 20);
    for (long zxid = 1; zxid <= 60; zxid++) {
      log(zxid);
      if (zxid % 10 == 0) {
        storage.log().sync();
        storage.log().roll();
        storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
      }
    }
    storage.snapshots().purge(3);
    assertThat(hasStart(10)).isFalse();
    assertThat(hasStart(20)).isTrue();
    storage.snapshots().keptLog().release(7);
    storage.snapshots().purge(3);
    assertThat(hasStart(20)).isFalse();
  }

  private boolean hasStart(long zxid) throws IOException {
    try (LogHistory history = after(storage, zxid)) {
      return history.hasStart();
    }
  }

  @Test
  void entriesEqualTheLogsBytes() throws IOException {
    live();
    try (LogHistory history = after(storage, 0)) {
      long measured = bytes(history);
      long bytes = 0;
      while (history.zxid() < entries.lastKey()) {
        history.next();
        assertThat(history.entry()).isEqualTo(entries.get(history.zxid()));
        LoggedTxn txn = LoggedTxn.read(new JuteReader(history.entry()));
        assertThat(txn.zxid()).isEqualTo(history.zxid());
        bytes += history.entry().length;
      }
      assertThat(measured).isBetween(bytes, bytes + 4000);
    }
    try (LogHistory history = after(storage, 2 * EPOCH + 14)) {
      int length = entries.get(2 * EPOCH + 15).length;
      assertThat(bytes(history)).isBetween((long) length, length + 600L);
    }
  }

  @Test
  void historyContinuesAfterATransactionThatItLacks() throws IOException {
    live();
    try (LogHistory history = after(storage, 70)) {
      assertThat(history.reachesBack()).isTrue();
      assertThat(history.hasStart()).isFalse();
      assertThat(zxids(history, 2 * EPOCH + 15)).startsWith(EPOCH + 1).hasSize(30);
    }
    try (LogHistory history = after(storage, EPOCH)) {
      assertThat(history.reachesBack()).isTrue();
      assertThat(history.hasStart()).isFalse();
      assertThat(zxids(history, EPOCH + 2)).containsExactly(EPOCH + 1, EPOCH + 2);
    }
  }

  @Test
  void purgedTransactionsAreNotAvailable() throws IOException {
    live();
    disk.delete(Path.of("/logs/version-2/log.1"));
    for (long after : new long[] {0, 1, 19}) {
      try (LogHistory history = after(storage, after)) {
        assertThat(history.reachesBack()).isFalse();
      }
    }
    // The first remaining transaction follows the last purged one, so nothing is missing.
    try (LogHistory history = after(storage, 20)) {
      assertThat(history.reachesBack()).isTrue();
      assertThat(history.hasStart()).isFalse();
      assertThat(zxids(history, 25)).containsExactly(21L, 22L, 23L, 24L, 25L);
    }
    disk.delete(Path.of("/logs/version-2/log.29"));
    try (LogHistory history = after(storage, 30)) {
      assertThat(history.reachesBack()).isTrue();
      assertThatThrownBy(() -> zxids(history, 45)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void concurrentPurgeAndDamageAreReported() throws IOException {
    live();
    try (LogHistory history = after(storage, 3)) {
      history.next();
      disk.delete(Path.of("/logs/version-2/log.29"));
      assertThatThrownBy(() -> zxids(history, 50)).isInstanceOf(IOException.class);
    }
    disk.flip(Path.of("/logs/version-2/log.1"), 900, 1);
    try (LogHistory history = after(storage, 1)) {
      assertThatThrownBy(() -> zxids(history, 20)).isInstanceOf(IOException.class);
    }
    try (LogHistory history = after(storage, 2 * EPOCH + 1)) {
      assertThatThrownBy(() -> zxids(history, 2 * EPOCH + 16))
          .hasMessageContaining("ends at 0x20000000f");
    }
  }

  /** Every epoch begins with transaction 1, even if the end of the previous one is missing. */
  @Test
  void gapAtTheEndOfAnEpochIsReported() throws IOException {
    live();
    Path log = Path.of("/logs/version-2/log.100000001");
    disk.put(log, Arrays.copyOf(disk.files().get(log), 700));
    try (LogHistory history = after(storage, 45)) {
      assertThatThrownBy(() -> zxids(history, 2 * EPOCH + 15))
          .hasMessageContaining("0x200000001 follows");
    }
  }

  @Test
  void emptyLogHasNoHistory() throws IOException {
    assertThat(storage.newestSnapshotBytes())
        .isEqualTo(disk.files().get(Path.of("/data/version-2/snapshot.0")).length);
    try (LogHistory history = after(storage, 0)) {
      assertThat(history.reachesBack()).isFalse();

      assertThat(bytes(history)).isZero();
    }
    live();
    storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
    Map<Path, byte[]> files = disk.files();
    assertThat(storage.newestSnapshotBytes())
        .isEqualTo(files.get(Path.of("/data/version-2/snapshot.20000000f")).length)
        .isNotEqualTo(files.get(Path.of("/data/version-2/snapshot.0")).length);
  }

  /** The history ends at the last durable entry. */
  @Test
  void incompleteEntriesAreNotRead() throws IOException {
    live();
    Path newest = Path.of("/logs/version-2/log.200000001");
    byte[] bytes = disk.files().get(newest);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    Arrays.fill(bytes, end, Math.min(bytes.length, end + 30), (byte) 0x11);
    disk.put(newest, bytes);
    try (LogHistory history = after(storage, 2 * EPOCH + 3)) {
      assertThat(zxids(history, 2 * EPOCH + 15)).hasSize(12);
    }
  }

  /** One thread writes, syncs and rolls the log; another one reads the durable part. */
  @Test
  void historyIsReadWhileTheLogIsWritten() throws Exception {
    StorageOptions options = StorageOptions.in(dir.resolve("data"));
    try (Storage real = Storage.open(options, new RealDisk())) {
      StateMachine tree = real.recover(Workload.CONFIG, Notices.NONE).state();
      AtomicLong durable = new AtomicLong();
      int last = 3000;
      Thread writer =
          new Thread(() -> {
            for (long zxid = 1; zxid <= last; zxid++) {
              real.log().append(Workload.create(tree, zxid, (int) (zxid % 700)));
              if (zxid % 7 == 0 || zxid == last) {
                durable.set(real.log().sync());
              }
              if (zxid % 400 == 0) {
                real.log().roll();
              }
            }
          });
      writer.start();
      long seen = 0;
      int histories = 0;
      while (seen < last) {
        long upTo = durable.get();
        if (upTo > seen) {
          histories++;
          try (LogHistory history = after(real, Math.max(0, upTo - 500))) {
            assertThat(zxids(history, upTo)).hasSize((int) Math.min(upTo, 500)).endsWith(upTo);
          }
          seen = upTo;
        }
        Thread.onSpinWait();
      }
      writer.join();
      assertThat(histories).isGreaterThan(1);
    }
  }
}
