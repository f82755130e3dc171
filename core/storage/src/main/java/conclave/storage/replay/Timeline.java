package conclave.storage.replay;

import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.StorageFailedException;
import conclave.storage.StorageOptions;
import conclave.storage.snapshot.RestoreTarget;
import conclave.storage.snapshot.SnapshotReader;
import conclave.storage.snapshot.Snapshots;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the committed and uncommitted transactions in a server's files, for tools. It only reads,
 * and the server may be running. {@link Replayer} computes the states between the transactions.
 */
public final class Timeline {
  private final Disk disk;
  private final StorageOptions options;

  public Timeline(Disk disk, StorageOptions options) {
    this.disk = disk;
    this.options = options;
  }

  /** Whether the log directory contains a log file. */
  public boolean hasLog() throws IOException {
    return !Snapshots.listLogs(disk, options.logDirectory()).isEmpty();
  }

  /** Whether the log belongs in the log directory, as a restore or a member records it there. */
  public boolean hasLogMark() throws IOException {
    return disk.exists(options.markFile());
  }

  /** Returns the zxids in the names of the snapshots, ascending. */
  public List<Long> snapshotZxids() throws IOException {
    return Snapshots.list(disk, options.snapshotDirectory()).stream()
        .map(snapshot -> snapshot.zxid())
        .sorted()
        .toList();
  }

  /**
   * Returns the first zxid whose state a snapshot yields. It is later than the name if the snapshot
   * is fuzzy, as ZooKeeper's are.
   *
   * @throws DamagedException if the snapshot is missing or damaged
   */
  public long firstExactZxid(long snapshotZxid, StateConfig config) throws IOException {
    for (var snapshot : Snapshots.list(disk, options.snapshotDirectory())) {
      if (snapshot.zxid() == snapshotZxid) {
        var path = options.snapshotDirectory().resolve(snapshot.name());
        RestoreTarget target = new RestoreTarget(StateMachine.restore(config, Notices.NONE));
        try (DiskFile file = disk.openForRead(path)) {
          SnapshotReader.read(file, snapshot.compression(), target);
        } catch (IOException | MalformedRecordException e) {
          StorageFailedException.throwIfOutOfDescriptors(path, e);
          throw new DamagedException(path, String.valueOf(e.getMessage()));
        }
        return Math.max(snapshotZxid, target.digestZxid());
      }
    }
    throw new DamagedException(options.snapshotDirectory(), "a snapshot was deleted meanwhile");
  }

  /**
   * Passes on the transactions after {@code zxid}, at least up to the last one that was in the log
   * when the call began.
   *
   * @return the last transaction; {@code zxid} if there is none
   * @throws DamagedException if a transaction is missing or damaged
   */
  public long readAfter(long zxid, Consumer<LoggedTxn> receiver) throws IOException {
    long[] passed = {zxid};
    for (long failedAfter = -1; ; ) {
      try {
        return readOnce(passed[0], receiver.andThen(txn -> passed[0] = txn.header().zxid()));
      } catch (EOFException e) {
        // A server that ends a file removes its preallocated space, once.
        if (passed[0] == failedAfter) {
          throw e;
        }
        failedAfter = passed[0];
      }
    }
  }

  private long readOnce(long zxid, Consumer<LoggedTxn> receiver) throws IOException {
    LogReader log = reader(zxid, receiver);
    try {
      log.read();
      log.checkEnd();
    } catch (DamagedException e) {
      // The place where a running server is writing looks damaged, but only once.
      if (e.getCause() instanceof MalformedRecordException || !isIntactAfter(log.lastZxid())) {
        throw e;
      }
    }
    return log.lastZxid();
  }

  private boolean isIntactAfter(long zxid) throws IOException {
    LogReader log = reader(zxid, txn -> {});
    try {
      log.read();
      log.checkEnd();
      return true;
    } catch (DamagedException e) {
      return log.lastZxid() > zxid;
    }
  }

  private LogReader reader(long after, Consumer<LoggedTxn> receiver) throws IOException {
    Inventory files = Inventory.read(disk, options);
    SnapshotLoader snapshots =
        new SnapshotLoader(disk, options.snapshotDirectory(), files.snapshots(), new ArrayList<>());
    return new LogReader(
        disk,
        options,
        files,
        snapshots,
        after,
        Long.MAX_VALUE,
        (txn, previousZxid, file) -> receiver.accept(txn));
  }
}
