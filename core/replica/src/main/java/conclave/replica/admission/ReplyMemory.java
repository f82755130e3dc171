package conclave.replica.admission;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a long reply may allocate its memory. Replies share a budget. Beside it, one reply
 * at a time may have a larger amount, in the order of arrival. So small replies don't wait for a
 * large one, and can't starve it. Thread-safe.
 */
public final class ReplyMemory {
  private final Budget shared = new Budget(Long.MAX_VALUE);
  private final LongSupplier largestBytes;
  private final Set<Reservation> waiting = new LinkedHashSet<>();

  /** The reservation outside of the shared budget. */
  private volatile @Nullable Reservation large;

  ReplyMemory(LongSupplier sharedBytes, LongSupplier largestBytes) {
    this.shared.limit(sharedBytes);
    this.largestBytes = largestBytes;
  }

  /** The most that one reply can get. */
  public long largestBytes() {
    return largestBytes.getAsLong();
  }

  long sharedBytes() {
    return shared.used();
  }

  long usedBytes() {
    Reservation one = large;
    return shared.used() + (one == null ? 0 : one.bytes);
  }

  /** Returns a reservation of no bytes. */
  public Reservation newReservation() {
    return new Reservation();
  }

  /** The memory of one reply. */
  public final class Reservation implements AutoCloseable {
    private volatile long bytes;

    private Reservation() {}

    /**
     * Tries to reserve a new total. After a failure the old one remains, and the reservation keeps
     * its place in the queue until an attempt succeeds or it is closed.
     */
    public boolean tryResize(long totalBytes) {
      synchronized (ReplyMemory.this) {
        boolean fits = tryShared(totalBytes) || tryLarge(totalBytes);
        if (fits) {
          bytes = totalBytes;
          waiting.remove(this);
        } else {
          waiting.add(this);
        }
        return fits;
      }
    }

    private boolean tryShared(long totalBytes) {
      long moreBytes = large == this ? totalBytes : totalBytes - bytes;
      if (moreBytes <= 0) {
        shared.release(-moreBytes);
      } else if (leavesTooLittle(moreBytes, totalBytes) || !shared.take(moreBytes)) {
        return false;
      }
      if (large == this) {
        large = null;
      }
      return true;
    }

    /** Each reply leaves room for one of half its size. */
    private boolean leavesTooLittle(long moreBytes, long totalBytes) {
      return shared.limit() - shared.used() - moreBytes < totalBytes / 2;
    }

    private boolean tryLarge(long totalBytes) {
      if (totalBytes > Math.max(bytes, largestBytes())) {
        return false;
      }
      // A reply that has begun can't wait.
      if (large == null && (bytes > 0 || waiting.isEmpty() || waiting.iterator().next() == this)) {
        shared.release(bytes);
        large = this;
      }
      return large == this;
    }

    /** Releases the memory, and leaves the queue. */
    @Override
    public void close() {
      tryResize(0);
    }
  }
}
