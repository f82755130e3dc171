package conclave.server.activity;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps the values that were put last, up to a number. Not thread-safe. */
final class Latest<K, V> {
  private final Map<K, V> entries = new LinkedHashMap<>();
  private final int capacity;

  Latest(int capacity) {
    this.capacity = capacity;
  }

  void put(K key, V value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > capacity) {
      entries.remove(entries.keySet().iterator().next());
    }
  }

  @Nullable V get(K key) {
    return entries.get(key);
  }

  @Nullable V remove(K key) {
    return entries.remove(key);
  }

  /** A view, the oldest first. */
  Collection<V> values() {
    return entries.values();
  }
}
