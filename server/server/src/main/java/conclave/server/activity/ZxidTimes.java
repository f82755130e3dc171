package conclave.server.activity;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * When the latest batches of transactions have passed a stage. A batch costs two stores, and a
 * request nothing unless it is slow. One thread writes; any thread reads.
 */
public final class ZxidTimes {
  private static final int BATCHES = 1024;

  private final AtomicLongArray zxids = new AtomicLongArray(BATCHES);
  private final AtomicLongArray nanos = new AtomicLongArray(BATCHES);
  private final AtomicLong count = new AtomicLong();

  /** All transactions up to this one have passed. */
  public void passed(long zxid, long nowNanos) {
    long next = count.getPlain();
    zxids.setPlain(slot(next), zxid);
    nanos.setPlain(slot(next), nowNanos);
    count.setRelease(next + 1);
  }

  /** Returns when a transaction has passed; for one that is too old, the oldest time known. */
  OptionalLong of(long zxid) {
    long end = count.getAcquire();
    OptionalLong found = OptionalLong.empty();
    for (long i = end - 1; i >= Math.max(0, end - BATCHES) && zxids.get(slot(i)) >= zxid; i--) {
      found = OptionalLong.of(nanos.get(slot(i)));
    }
    return found;
  }

  private static int slot(long batch) {
    return (int) (batch % BATCHES);
  }
}
