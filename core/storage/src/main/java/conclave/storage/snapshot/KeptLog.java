package conclave.storage.snapshot;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The positions of learners that catch up from the log, which a purge spares. For any thread. */
public final class KeptLog {
  private static final long LEAST_BYTES = 1L << 30;

  private final Map<Long, Long> afterZxidByLink = new ConcurrentHashMap<>();

  /**
   * Returns how much log is kept for a reader at most. One that is faster than the clients' writes
   * falls behind by less than one snapshot while it receives one. The rest is for the time in which
   * it loads that snapshot.
   *
   * @param spareBytes how much log the disk can keep
   */
  public static long maxBytes(long stateBytes, long spareBytes) {
    return Math.min(LEAST_BYTES + 2 * stateBytes, spareBytes);
  }

  /** Keeps the transactions after that one for a link, in place of its former position. */
  public void keep(long link, long afterZxid) {
    afterZxidByLink.put(link, afterZxid);
  }

  public void release(long link) {
    afterZxidByLink.remove(link);
  }

  /** The earliest position, or {@link Long#MAX_VALUE}. */
  public long afterZxid() {
    return afterZxidByLink.values().stream().reduce(Long.MAX_VALUE, Math::min);
  }
}
