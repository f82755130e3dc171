package conclave.simulator;

import conclave.consensus.DiskLog;
import conclave.consensus.Proposal;
import conclave.storage.log.LogHistory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads older transactions from a member's log, as in production. */
record StoredTransactions(SimulatedHost host) implements DiskLog {

  @Override
  public @Nullable Transactions read(long afterZxid, long upToZxid) {
    host.effect();
    try {
      LogHistory history = host.storage().history(afterZxid, upToZxid);
      if (history.reachesBack() && history.hasStart() && isAffordable(history)) {
        return new Stored(history);
      }
      history.close();
    } catch (IOException e) {
      host.info("can't read the log for a learner: " + e.getMessage());
    }
    return null;
  }

  @Override
  public byte @Nullable [] entry(long zxid) {
    try (LogHistory history = host.storage().history(zxid - 1, zxid)) {
      return history.next() ? history.entry() : null;
    } catch (IOException isMissing) {
      return null;
    }
  }

  @Override
  public boolean skips(long zxid, long upToZxid) {
    try (LogHistory history = host.storage().history(zxid, upToZxid)) {
      return history.skipsStart();
    } catch (IOException hasAGap) {
      return false;
    }
  }

  /** Simulated trees are small, so the log may be as long as the snapshot, not only a third. */
  private boolean isAffordable(LogHistory history) throws IOException {
    return history.bytes() <= host.storage().newestSnapshotBytes();
  }

  private record Stored(LogHistory history) implements Transactions {
    @Override
    public @Nullable Proposal next() {
      try {
        return history.next() ? new Proposal(history.zxid(), history.entry(), null) : null;
      } catch (IOException e) {
        return null;
      }
    }

    @Override
    public void close() {
      try {
        history.close();
      } catch (IOException ignored) {
        // The file was only read.
      }
    }
  }
}
