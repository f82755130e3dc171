package conclave.console.web;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the next page of a listing can be cut from, so that each page needn't read the whole
 * source. A key names the listing and the cursor that a page has returned. It serves one request,
 * so a repeated request sees the current state. Thread-safe.
 */
public final class Continuations<T> {
  private static final int MOST_LISTINGS = 4;
  private static final long MOST_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** What was read from the source, and when that read ended. */
  public record Read<T>(T value, long nanos) {
    public Read(T value) {
      this(value, System.nanoTime());
    }
  }

  private final SequencedMap<Object, SoftReference<Read<T>>> byKey = new LinkedHashMap<>();

  public synchronized void put(Object key, Read<T> read) {
    byKey.putLast(key, new SoftReference<>(read));
    if (byKey.size() > MOST_LISTINGS) {
      byKey.pollFirstEntry();
    }
  }

  /** Removes and returns an entry; null if it is missing or too old. */
  public synchronized @Nullable Read<T> take(Object key) {
    SoftReference<Read<T>> known = byKey.remove(key);
    Read<T> read = known == null ? null : known.get();
    return read != null && System.nanoTime() - read.nanos < MOST_AGE_NANOS ? read : null;
  }
}
