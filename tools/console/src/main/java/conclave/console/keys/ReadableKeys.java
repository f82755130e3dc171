package conclave.console.keys;

import conclave.keyspace.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The keys that a user may read.
 *
 * @param ranges ascending and disjoint, each with an end
 */
record ReadableKeys(List<KeyRange> ranges) {
  /** As the end of a range, a zero byte follows every key. */
  private static final byte[] NO_END = {0};

  private static final Comparator<byte[]> ENDS =
      Comparator.<byte[], Boolean>comparing(end -> Arrays.equals(end, NO_END))
          .thenComparing(Arrays::compareUnsigned);

  /** Merges ranges in any order, including those of single keys. */
  static ReadableKeys of(List<KeyRange> granted) {
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next :
        granted.stream()
            .sorted(Comparator.comparing(KeyRange::key, Arrays::compareUnsigned))
            .toList()) {
      byte[] end =
          next.end().length == 0 ? Arrays.copyOf(next.key(), next.key().length + 1) : next.end();
      int last = merged.size() - 1;
      if (last >= 0 && precedes(next.key(), merged.get(last).end())) {
        KeyRange open = merged.get(last);
        merged.set(
            last, new KeyRange(open.key(), ENDS.compare(end, open.end()) > 0 ? end : open.end()));
      } else {
        merged.add(new KeyRange(next.key(), end));
      }
    }
    return new ReadableKeys(List.copyOf(merged));
  }

  private static boolean precedes(byte[] key, byte[] end) {
    return Arrays.equals(end, NO_END) || Arrays.compareUnsigned(key, end) < 0;
  }

  /** Returns the readable parts of a range that has an end. */
  List<KeyRange> within(KeyRange wanted) {
    return ranges.stream()
        .map(range ->
            new KeyRange(
                Arrays.compareUnsigned(range.key(), wanted.key()) > 0 ? range.key() : wanted.key(),
                ENDS.compare(range.end(), wanted.end()) < 0 ? range.end() : wanted.end()))
        .filter(part -> precedes(part.key(), part.end()))
        .toList();
  }
}
