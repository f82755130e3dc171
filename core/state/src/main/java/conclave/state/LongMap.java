package conclave.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An open-addressed map from longs, at most two thirds full. Unlike in java.util.HashMap, loops are
 * bounded by the table's length, so that a read ends even if a writer changes the map meanwhile.
 */
final class LongMap<V> {
  private long[] keys = new long[4];
  private @Nullable Object[] values = new @Nullable Object[4];
  private int size;

  int size() {
    return size;
  }

  @SuppressWarnings("unchecked") // Only values of type V are stored.
  @Nullable V get(long key) {
    long[] k = keys;
    @Nullable Object[] v = values;
    int mask = Math.min(k.length, v.length) - 1;
    int first = Hashes.slot(key, mask + 1);
    for (int i = 0; i <= mask; i++) {
      int at = first + i & mask;
      Object value = v[at];
      if (value == null) {
        return null;
      }
      if (k[at] == key) {
        return (V) value;
      }
    }
    return null;
  }

  boolean contains(long key) {
    return get(key) != null;
  }

  void put(long key, V value) {
    if (3 * (size + 1) > 2 * keys.length) {
      resize(2 * keys.length);
    }
    int mask = keys.length - 1;
    int at = Hashes.slot(key, keys.length);
    while (values[at] != null) {
      if (keys[at] == key) {
        values[at] = value;
        return;
      }
      at = at + 1 & mask;
    }
    keys[at] = key;
    values[at] = value;
    size++;
  }

  @Nullable V remove(long key) {
    V old = get(key);
    if (old == null) {
      return null;
    }
    int mask = keys.length - 1;
    int hole = Hashes.slot(key, keys.length);
    while (keys[hole] != key || values[hole] == null) {
      hole = hole + 1 & mask;
    }
    int at = hole;
    while (true) {
      at = at + 1 & mask;
      if (values[at] == null) {
        break;
      }
      if ((at - Hashes.slot(keys[at], keys.length) & mask) >= (at - hole & mask)) {
        keys[hole] = keys[at];
        values[hole] = values[at];
        hole = at;
      }
    }
    values[hole] = null;
    size--;
    if (keys.length > 16 && size < keys.length / 8) {
      resize(keys.length / 4);
    }
    return old;
  }

  void clear() {
    keys = new long[4];
    values = new @Nullable Object[4];
    size = 0;
  }

  LongMap<V> copy() {
    LongMap<V> copy = new LongMap<>();
    copy.keys = keys.clone();
    copy.values = values.clone();
    copy.size = size;
    return copy;
  }

  /** The keys, unordered. */
  long[] keys() {
    long[] all = new long[size];
    int n = 0;
    for (int i = 0; i < keys.length && n < all.length; i++) {
      if (values[i] != null) {
        all[n++] = keys[i];
      }
    }
    return n == all.length ? all : Arrays.copyOf(all, n);
  }

  @SuppressWarnings("unchecked") // Only values of type V are stored.
  private void resize(int length) {
    long[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    keys = new long[length];
    values = new @Nullable Object[length];
    size = 0;
    for (int i = 0; i < oldKeys.length; i++) {
      Object value = oldValues[i];
      if (value != null) {
        put(oldKeys[i], (V) value);
      }
    }
  }
}
