package conclave.server.loop;

import conclave.consensus.DiskLog;
import conclave.consensus.Proposal;
import conclave.server.config.HeapShares;
import conclave.storage.log.LogHistory;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads older transactions from the log's files, if that costs less than a snapshot. Reads at most
 * a fraction of the snapshot's size, and so few that the leader isn't blocked for longer than a
 * heartbeat.
 *
 * @param snapshotSizeFactor the fraction of the snapshot's size; as in ZooKeeper, 0 for no limit,
 *     and negative to always send a snapshot
 */
record StoredTransactions(Storage storage, double snapshotSizeFactor) implements DiskLog {
  private static final Logger LOG = LoggerFactory.getLogger(StoredTransactions.class);
  private static final long MOST_BYTES = HeapShares.OF_THIS_JVM.commitLogBytes();

  @Override
  public @Nullable Transactions read(long afterZxid, long upToZxid) {
    if (snapshotSizeFactor < 0) {
      return null;
    }
    try {
      long affordable = affordableBytes();
      LogHistory history = storage.history(afterZxid, upToZxid);
      if (history.reachesBack() && history.hasStart() && history.bytes() <= affordable) {
        return new Stored(history);
      }
      history.close();
    } catch (IOException e) {
      LOG.warn(
          "Cannot read the log for a learner, which gets a snapshot instead: {}", e.getMessage());
    }
    return null;
  }

  @Override
  public byte @Nullable [] entry(long zxid) {
    try (LogHistory history = storage.history(zxid - 1, zxid)) {
      return history.next() ? history.entry() : null;
    } catch (IOException isMissing) {
      return null;
    }
  }

  @Override
  public boolean skips(long zxid, long upToZxid) {
    try (LogHistory history = storage.history(zxid, upToZxid)) {
      return history.skipsStart();
    } catch (IOException hasAGap) {
      return false;
    }
  }

  @Override
  public DiskLog forBackup() {
    return snapshotSizeFactor < 0 ? this : new StoredTransactions(storage, 0);
  }

  private long affordableBytes() throws IOException {
    return snapshotSizeFactor == 0
        ? MOST_BYTES
        : Math.min(MOST_BYTES, (long) (snapshotSizeFactor * storage.newestSnapshotBytes()));
  }

  private record Stored(LogHistory history) implements Transactions {
    @Override
    public @Nullable Proposal next() {
      try {
        return history.next() ? new Proposal(history.zxid(), history.entry(), null) : null;
      } catch (IOException e) {
        // The transactions so far are correct; the caller notices that the last ones are missing.
        LOG.warn("Cannot read the end of the log for a learner: {}", e.getMessage());
        return null;
      }
    }

    @Override
    public void close() {
      try {
        history.close();
      } catch (IOException nothingIsLost) {
        LOG.debug("Cannot close a log file after reading", nothingIsLost);
      }
    }
  }
}
