package conclave.server.capacity;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Passes the leader's refusals to the {@link LimitTracker}. Thread-safe. */
public final class RefusalInbox {
  /** The tracker's thread may be late. */
  private static final int MAX_LIMITS = 10_000;

  private final Map<LimitKey, Long> counts = new ConcurrentHashMap<>();

  public void add(LimitKey key, long refusals) {
    if (refusals > 0 && counts.size() < MAX_LIMITS) {
      counts.merge(key, refusals, Long::sum);
    }
  }

  /** Returns the refusals since the last call. */
  Map<LimitKey, Long> take() {
    Map<LimitKey, Long> taken = new HashMap<>();
    List.copyOf(counts.keySet())
        .forEach(key -> taken.put(key, Objects.requireNonNullElse(counts.remove(key), 0L)));
    return taken;
  }
}
