package conclave.state;

import conclave.protocol.BigEndian;

/** Hash functions for the open-addressed tables of this package. */
final class Hashes {
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private Hashes() {}

  /** Adds a value to a hash, so that each of its bits affects all bits of the result. */
  static long add(long hash, long value) {
    long mixed = (hash ^ value) * GOLDEN_RATIO;
    mixed = (mixed ^ mixed >>> 32) * GOLDEN_RATIO;
    return mixed ^ mixed >>> 32;
  }

  /** Adds a part of a string to a hash. */
  static long add(long hash, String text, int from, int to) {
    long sum = hash;
    for (int i = from; i < to; i++) {
      sum = add(sum, text.charAt(i));
    }
    return sum;
  }

  /** Adds a part of an array and its length to a hash. */
  static long add(long hash, byte[] bytes, int from, int length) {
    long sum = add(hash, length);
    int end = from + length;
    int at = from;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      sum = add(sum, BigEndian.getLong(bytes, at));
    }
    long rest = 0;
    for (; at < end; at++) {
      rest = rest << Byte.SIZE | bytes[at] & 0xff;
    }
    return add(sum, rest);
  }

  /**
   * The first slot for a key in a table whose length is a power of two. Tables of different lengths
   * have unrelated orders. Otherwise keys that arrive in the order of a larger table would form one
   * cluster, and filling would take quadratic time.
   */
  static int slot(long key, int length) {
    return (int) add(length * GOLDEN_RATIO, key) & length - 1;
  }
}
