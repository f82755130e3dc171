package conclave.console.ensemble;

import conclave.console.access.Credentials;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a listing that is expensive for a server, shared by visitors with the same
 * credentials. Thread-safe.
 */
final class Reused<T> {
  /** A result is used for this multiple of the time that it took. */
  private static final int REUSE_FACTOR = 10;

  private static final long LONGEST_REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private SoftReference<@Nullable T> latest = new SoftReference<>(null);
  private Credentials listedFor = Credentials.NONE;
  private long staleAtNanos;

  synchronized T get(Credentials visitor, Supplier<T> listing) {
    long startNanos = System.nanoTime();
    T result = latest.get();
    if (result == null || !visitor.equals(listedFor) || startNanos - staleAtNanos > 0) {
      result = listing.get();
      long nowNanos = System.nanoTime();
      staleAtNanos =
          nowNanos + Math.min(REUSE_FACTOR * (nowNanos - startNanos), LONGEST_REUSE_NANOS);
      latest = new SoftReference<>(result);
      listedFor = visitor;
    }
    return result;
  }
}
