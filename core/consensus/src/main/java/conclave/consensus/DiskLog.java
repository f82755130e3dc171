package conclave.consensus;

import org.jspecify.annotations.Nullable;

/** Committed transactions that are older than those in memory. */
public interface DiskLog {

  /**
   * Opens the log after a learner's last transaction. The search fails if the log doesn't have that
   * transaction, or if a snapshot is cheaper.
   *
   * @param upToZxid a later transaction that is durable. Reading can continue beyond it
   * @return null if the learner needs a snapshot
   */
  @Nullable Transactions read(long afterZxid, long upToZxid);

  /**
   * Opens the log at a position in this server's history, whatever its length. The next transaction
   * must be durable.
   *
   * @return null if the log can't be read
   */
  default @Nullable Transactions resume(long afterZxid) {
    return null;
  }

  /** Keeps the log after that transaction for a link, in place of its former position. */
  default void keep(long link, long afterZxid) {}

  /** Ends {@link #keep}. */
  default void release(long link) {}

  /** By how much the log that is kept for a link may grow. */
  default long maxKeptBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns this log for a learner that gets so many bytes of it, however cheap a snapshot is. */
  default DiskLog preferredUpTo(long bytes) {
    return this;
  }

  /** Reads a bounded piece of the log towards a zxid, up to which the log must be durable. */
  default Lookup find(long zxid) {
    return NotFound.UNKNOWN;
  }

  /** The result of {@link #find}. */
  sealed interface Lookup {}

  record Found(byte[] body) implements Lookup {}

  enum NotFound implements Lookup {
    /** The next call continues the search. */
    YET,
    /** The log proves that this history has no such transaction: its epoch ends earlier. */
    SKIPPED,
    /** That part of the log is purged or damaged. */
    UNKNOWN
  }

  /** The state of the search for the first transaction. */
  enum Search {
    CONTINUES,
    FOUND,
    FAILED
  }

  /** Transactions in order, with null payloads. Must be closed. */
  interface Transactions extends AutoCloseable {
    /** Reads a bounded piece of the log before the first transaction. Call until it has ended. */
    default Search search() {
      return Search.FOUND;
    }

    /** Returns the next transaction, which must be durable; null if the log doesn't have it. */
    @Nullable Proposal next();

    @Override
    void close();
  }
}
