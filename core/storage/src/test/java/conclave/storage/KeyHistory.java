package conclave.storage;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.KeyRange;
import conclave.keyspace.Request;
import conclave.protocol.LoggedTxn;
import conclave.state.Caller;
import conclave.state.StateMachine;
import conclave.storage.recovery.Storage;
import conclave.storage.replay.Recovered;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.ReentrantLock;

/** Writes transactions of all kinds to a disk, about half of them changes of keys. */
public final class KeyHistory {
  /** The first change of keys comes after a snapshot without them. */
  private static final long FIRST = 8;

  private final Workload workload;
  private final Random random;
  private final int valueBytes;

  /** The digests of tree and keys after each transaction. */
  public final Map<Long, List<Long>> digests = new HashMap<>();

  public KeyHistory(long seed, int valueBytes) {
    this.workload = new Workload(seed);
    this.random = new Random(seed);
    this.valueBytes = valueBytes;
  }

  public static List<Long> digests(StateMachine state) {
    return List.of(
        state.digest(),
        state.keys().keyspace().digest(),
        state.keys().keyspace().revision(),
        state.keys().keyspace().compactRevision());
  }

  public void check(Recovered recovered) {
    assertThat(digests(recovered.state()))
        .as("zxid=%s warnings=%s", recovered.lastZxid(), recovered.warnings())
        .isEqualTo(digests.get(recovered.lastZxid()));
  }

  public LoggedTxn next(StateMachine state, long zxid) {
    if (zxid < FIRST || random.nextBoolean()) {
      return workload.next(state, zxid);
    }
    byte[] key = {'k', (byte) random.nextInt(20)};
    Request request =
        switch (random.nextInt(8)) {
          case 0 -> new Request.DeleteRange(KeyRange.of(key), false);
          case 1 -> new Request.LeaseGrant(1 + random.nextInt(9), 60);
          case 2 -> new Request.Compact(state.keys().keyspace().revision() - 5);
          default -> Request.Put.of(key, new byte[random.nextInt(valueBytes)]);
        };
    Caller server = new Caller(0, 0, List.of());
    return state.keys().prepare(request, state.keys().limits(), server, zxid, zxid).txn();
  }

  /**
   * Writes transactions up to {@code last}, with a new log file every 6 transactions and a snapshot
   * every 12.
   */
  public StateMachine write(Storage storage, StateMachine state, long last) throws IOException {
    digests.put(state.lastAppliedZxid(), digests(state));
    return write(storage, state, state.lastAppliedZxid() + 1, last);
  }

  public StateMachine write(Storage storage, StateMachine state, long first, long last)
      throws IOException {
    for (long zxid = first; zxid <= last; zxid++) {
      TestStorage.write(storage, state, next(state, zxid));
      digests.put(zxid, digests(state));
      if (zxid % 6 == 0) {
        storage.log().roll();
      }
      if (zxid % 12 == 6) {
        storage.snapshots().write(state.beginSnapshot(), new ReentrantLock());
      }
    }
    return state;
  }

  /** Starts with an empty disk and writes transactions up to {@code last}. */
  public StateMachine write(SimulatedDisk disk, StorageOptions options, long last)
      throws IOException {
    try (Storage storage = Storage.open(options, disk)) {
      return write(storage, TestStorage.recover(storage).state(), last);
    }
  }
}
