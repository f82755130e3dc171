package conclave.state;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A map from paths that consists of many hash maps, so that no put rebuilds a large table. */
final class DividedMap<V> implements Iterable<V> {
  private static final int PART_BITS = 6;

  private final List<Map<String, V>> parts =
      Stream.<Map<String, V>>generate(HashMap::new).limit(1 << PART_BITS).toList();
  private int size;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  @Nullable V get(String path) {
    return partOf(path).get(path);
  }

  void put(String path, V value) {
    size += partOf(path).put(path, value) == null ? 1 : 0;
  }

  void remove(String path) {
    size -= partOf(path).remove(path) == null ? 0 : 1;
  }

  /** The values, unordered. */
  @Override
  public Iterator<V> iterator() {
    return parts.stream().flatMap(part -> part.values().stream()).iterator();
  }

  /** Ignores the lowest bits, so that consecutive names stay adjacent in memory. */
  private Map<String, V> partOf(String path) {
    return parts.get((int) (Hashes.add(0, path.hashCode() >>> 8) >>> Long.SIZE - PART_BITS));
  }
}
