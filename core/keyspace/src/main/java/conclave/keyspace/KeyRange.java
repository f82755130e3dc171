package conclave.keyspace;

import java.util.Arrays;
import java.util.List;

/**
 * A range of keys, as in etcd's requests.
 *
 * @param end empty for {@code key} alone, one zero byte for all keys from {@code key} on, otherwise
 *     the first key after the range
 */
public record KeyRange(byte[] key, byte[] end) {
  private static final byte[] NO_BYTES = {};

  /** One key. */
  public static KeyRange of(byte[] key) {
    return new KeyRange(key, NO_BYTES);
  }

  /** The length of both keys. */
  public int sizeBytes() {
    return key.length + end.length;
  }

  public boolean contains(byte[] other) {
    if (end.length == 0) {
      return Arrays.equals(key, other);
    }
    return Arrays.compareUnsigned(key, other) <= 0
        && (isOpen() || Arrays.compareUnsigned(other, end) < 0);
  }

  /** Whether it ends with the last key that exists. */
  boolean isOpen() {
    return end.length == 1 && end[0] == 0;
  }

  /** Whether it contains every key. */
  boolean isAll() {
    return isOpen() && Arrays.compareUnsigned(key, end) <= 0;
  }

  /** Returns how many of these keys precede a key. */
  static int keysBefore(byte[] key, List<byte[]> ascending) {
    int low = 0;
    int high = ascending.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(ascending.get(middle), key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Its keys in a tree, as a view. */
  List<KeyValue> in(SortedTree<KeyValue> keys) {
    if (end.length == 0) {
      KeyValue only = keys.find(KeyValue.at(key));
      return only == null ? List.of() : List.of(only);
    }
    int from = keys.indexOf(KeyValue.at(key));
    int to = isOpen() ? keys.size() : keys.indexOf(KeyValue.at(end));
    return keys.list(from, Math.max(from, to));
  }
}
