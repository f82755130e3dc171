package conclave.consensus;

import org.jspecify.annotations.Nullable;

/** Committed transactions that are older than those in memory. */
public interface DiskLog {

  /**
   * Reads the transactions after {@code afterZxid}, up to {@code upToZxid}.
   *
   * @return null if {@code afterZxid} isn't in the log, or if a snapshot is cheaper
   */
  @Nullable Transactions read(long afterZxid, long upToZxid);

  /** Transactions in order, with null payloads. Must be closed. */
  interface Transactions extends AutoCloseable {
    /** Returns null at the end. */
    @Nullable Proposal next();

    @Override
    void close();
  }
}
