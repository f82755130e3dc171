package conclave.state;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The replicated sessions and their timeouts. */
final class Sessions {
  private final LongMap<Integer> timeouts = new LongMap<>();

  boolean contains(long id) {
    return timeouts.contains(id);
  }

  @Nullable Integer timeoutMs(long id) {
    return timeouts.get(id);
  }

  void put(long id, int timeoutMs) {
    timeouts.put(id, timeoutMs);
  }

  void remove(long id) {
    timeouts.remove(id);
  }

  int size() {
    return timeouts.size();
  }

  /** An immutable copy, sorted by session id. Creating it only copies two arrays. */
  Map<Long, Integer> toMap() {
    return new Sorted(timeouts.copy());
  }

  private static final class Sorted extends AbstractMap<Long, Integer> {
    private final LongMap<Integer> timeouts;

    Sorted(LongMap<Integer> timeouts) {
      this.timeouts = timeouts;
    }

    @Override
    public @Nullable Integer get(Object key) {
      return key instanceof Long id ? timeouts.get(id) : null;
    }

    @Override
    public boolean containsKey(Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Entry<Long, Integer>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return timeouts.size();
        }

        @Override
        public Iterator<Entry<Long, Integer>> iterator() {
          long[] ids = timeouts.keys();
          Arrays.sort(ids);
          return Arrays.stream(ids)
              .mapToObj(id -> Map.entry(id, Objects.requireNonNull(timeouts.get(id))))
              .iterator();
        }
      };
    }
  }
}
