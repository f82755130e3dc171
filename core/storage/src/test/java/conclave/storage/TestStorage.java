package conclave.storage;

import conclave.protocol.LoggedTxn;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateMachine;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Shared set-up for tests of the storage. */
public final class TestStorage {
  private TestStorage() {}

  /** Snapshots are in {@code /data}. Log files grow by 2 KiB, so that copying them is fast. */
  public static StorageOptions options(String dataLogDir) {
    return new StorageOptions(
        Path.of("/data"),
        Path.of(dataLogDir),
        true,
        true,
        false,
        true,
        2048,
        1 << 20,
        Compression.NONE,
        true,
        true);
  }

  /** Starts a standalone server. */
  public static Recovered recover(Storage storage) {
    return storage.recover(Workload.CONFIG, Notices.NONE);
  }

  /** Syncs a transaction to the log and then applies it. */
  public static void write(Storage storage, StateMachine state, LoggedTxn txn) {
    storage.log().append(txn);
    storage.log().sync();
    state.apply(txn, EventSink.NONE);
  }

  /**
   * The files and the state of a standalone server.
   *
   * @param digests of the tree after each transaction
   */
  public record History(Map<Path, byte[]> files, StateMachine state, Map<Long, Long> digests) {

    /**
     * Writes transactions 1 to {@code last} of all kinds, with a new log file every 15 transactions
     * and snapshots at 0, 30, 60 and so on.
     */
    public static History of(int last, StorageOptions options) throws IOException {
      Map<Long, Long> digests = new HashMap<>();
      SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
      try (Storage storage = Storage.open(options, disk)) {
        StateMachine state = recover(storage).state();
        digests.put(0L, state.digest());
        Workload workload = new Workload(6);
        for (long zxid = 1; zxid <= last; zxid++) {
          write(storage, state, workload.next(state, zxid));
          digests.put(zxid, state.digest());
          if (zxid % 15 == 0) {
            storage.log().roll();
          }
          if (zxid % 30 == 0) {
            storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
          }
        }
        return new History(disk.files(), state, digests);
      }
    }
  }

  public static StorageOptions withCompression(StorageOptions base, Compression newCompression) {
    return new StorageOptions(
        base.dataDir(),
        base.dataLogDir(),
        base.createDirectories(),
        base.createDatabase(),
        base.trustEmptySnapshot(),
        base.forceSync(),
        base.preallocateBytes(),
        base.maxEntryBytes(),
        newCompression,
        base.writeDigest(),
        base.writeLastZxid());
  }
}
