package conclave.admin.keys;

import conclave.admin.keys.KeyException.Kind;
import conclave.keyspace.KeyRange;
import java.util.Arrays;

/** Builds the ranges that users select. */
public final class KeyRanges {
  private KeyRanges() {}

  /** Returns the range of one key, which must not be empty. */
  public static KeyRange key(byte[] key) {
    if (key.length == 0) {
      throw new KeyException(Kind.INVALID, "A key must not be empty.");
    }
    return KeyRange.of(key);
  }

  /** Returns the range of all keys that begin with these bytes. */
  public static KeyRange prefix(byte[] first) {
    int length = first.length;
    while (length > 0 && first[length - 1] == (byte) 0xff) {
      length--;
    }
    if (length == 0) {
      // A zero byte stands for the first key, and as an end for "no end".
      return new KeyRange(first.length == 0 ? new byte[1] : first, new byte[1]);
    }
    byte[] end = Arrays.copyOf(first, length);
    end[length - 1]++;
    return new KeyRange(first, end);
  }

  /** Returns the part of a range that follows a key. */
  public static KeyRange after(KeyRange range, byte[] key) {
    return new KeyRange(Arrays.copyOf(key, key.length + 1), range.end());
  }
}
