package conclave.etcd.watch;

import conclave.keyspace.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds the watchers of ranges that contain a key, without visiting all of them. Every key of a
 * range begins with the common prefix of the range's two ends, so watchers are indexed by that.
 */
final class RangeWatchers {
  private final TreeMap<Integer, Map<ByteBuffer, Set<KeyWatcher>>> byPrefixLength = new TreeMap<>();

  private static ByteBuffer prefix(KeyRange range) {
    boolean isOpen = range.end().length == 1 && range.end()[0] == 0;
    int length = isOpen ? 0 : Math.max(0, Arrays.mismatch(range.key(), range.end()));
    return ByteBuffer.wrap(range.key(), 0, length);
  }

  void add(KeyWatcher watcher) {
    ByteBuffer prefix = prefix(watcher.range);
    byPrefixLength
        .computeIfAbsent(prefix.remaining(), length -> new HashMap<>())
        .computeIfAbsent(prefix, same -> new LinkedHashSet<>())
        .add(watcher);
  }

  void remove(KeyWatcher watcher) {
    ByteBuffer prefix = prefix(watcher.range);
    Map<ByteBuffer, Set<KeyWatcher>> byPrefix = byPrefixLength.get(prefix.remaining());
    if (byPrefix == null) {
      return;
    }
    Set<KeyWatcher> watchers = byPrefix.get(prefix);
    if (watchers != null && watchers.remove(watcher) && watchers.isEmpty()) {
      byPrefix.remove(prefix);
    }
    if (byPrefix.isEmpty()) {
      byPrefixLength.remove(prefix.remaining());
    }
  }

  void forEach(Consumer<KeyWatcher> action) {
    for (Map<ByteBuffer, Set<KeyWatcher>> byPrefix : byPrefixLength.values()) {
      byPrefix.values().forEach(watchers -> watchers.forEach(action));
    }
  }

  /** Passes the watchers whose range contains a key. */
  void forEachOf(byte[] key, Consumer<KeyWatcher> action) {
    byPrefixLength
        .headMap(key.length, true)
        .forEach((length, byPrefix) -> {
          for (KeyWatcher watcher :
              byPrefix.getOrDefault(ByteBuffer.wrap(key, 0, length), Set.of())) {
            if (watcher.range.contains(key)) {
              action.accept(watcher);
            }
          }
        });
  }
}
