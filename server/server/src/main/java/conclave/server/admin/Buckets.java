package conclave.server.admin;

import java.util.stream.LongStream;

/**
 * A histogram. Every number up to 127 has its own bucket; above that, each doubling has sixteen. So
 * percentiles are exact for small numbers, and at most a sixteenth too low for large ones.
 */
final class Buckets {

  private static final int EXACT = 128;
  private static final int EXACT_BITS = 7;
  private static final int SUB_BITS = 4;
  private static final int MAX_BITS = 40;

  static final int COUNT = EXACT + ((MAX_BITS - EXACT_BITS) << SUB_BITS);

  private Buckets() {}

  static int of(long value) {
    if (value < EXACT) {
      return (int) Math.max(0, value);
    }
    long capped = Math.min(value, (1L << MAX_BITS) - 1);
    int topBit = 63 - Long.numberOfLeadingZeros(capped);
    int sub = (int) (capped >>> (topBit - SUB_BITS)) & ((1 << SUB_BITS) - 1);
    return EXACT + ((topBit - EXACT_BITS) << SUB_BITS) + sub;
  }

  /** The lowest number in a bucket. */
  static long lowest(int bucket) {
    if (bucket < EXACT) {
      return bucket;
    }
    int topBit = EXACT_BITS + ((bucket - EXACT) >> SUB_BITS);
    int sub = (bucket - EXACT) & ((1 << SUB_BITS) - 1);
    return (1L << topBit) + ((long) sub << (topBit - SUB_BITS));
  }

  static long sum(long[] counts) {
    return LongStream.of(counts).sum();
  }

  static long[] minus(long[] counts, long[] before) {
    long[] less = new long[counts.length];
    for (int i = 0; i < counts.length; i++) {
      less[i] = Math.max(0, counts[i] - before[i]);
    }
    return less;
  }

  /** The lowest number in the bucket that contains a quantile; 0 if all are empty. */
  static long quantile(long[] counts, double fraction) {
    long wanted = (long) Math.ceil(fraction * sum(counts));
    long seen = 0;
    for (int bucket = 0; bucket < counts.length; bucket++) {
      seen += counts[bucket];
      if (seen >= wanted && seen > 0) {
        return lowest(bucket);
      }
    }
    return 0;
  }
}
