package conclave.replica.admission;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A limited amount, which several owners share, and which may be a part of another. Thread-safe.
 */
public final class Budget {
  private final long max;
  private final @Nullable Budget whole;
  private final AtomicLong used = new AtomicLong();
  private volatile LongSupplier ceiling = () -> Long.MAX_VALUE;

  public Budget(long max) {
    this(max, null);
  }

  public Budget(long max, @Nullable Budget whole) {
    this.max = max;
    this.whole = whole;
  }

  /** Adds a limit that may change. */
  public void limit(LongSupplier amount) {
    ceiling = amount;
  }

  public long limit() {
    return Math.min(max, ceiling.getAsLong());
  }

  public long used() {
    return used.get();
  }

  /** Takes an amount; returns false if too little is left. */
  public boolean take(long amount) {
    if (used.addAndGet(amount) > limit() || whole != null && !whole.take(amount)) {
      used.addAndGet(-amount);
      return false;
    }
    return true;
  }

  public void release(long amount) {
    used.addAndGet(-amount);
    if (whole != null) {
      whole.release(amount);
    }
  }
}
