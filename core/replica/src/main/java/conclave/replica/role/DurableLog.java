package conclave.replica.role;

import conclave.consensus.DiskLog;
import conclave.consensus.History;
import org.jspecify.annotations.Nullable;

/** Reads a range of transactions for a learner, unless a part of it isn't durable yet. */
record DurableLog(DiskLog files, History history) implements DiskLog {
  @Override
  public DiskLog.@Nullable Transactions read(long afterZxid, long upToZxid) {
    return upToZxid <= history.durableZxid() ? files.read(afterZxid, upToZxid) : null;
  }

  @Override
  public DiskLog forBackup() {
    return new DurableLog(files.forBackup(), history);
  }
}
