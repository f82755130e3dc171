package conclave.server.activity;

import conclave.keyspace.KeyValue;
import conclave.keyspace.Keyspace;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/** Sums keys by their prefixes up to each {@code /}, in one pass over an immutable keyspace. */
public final class KeySizes {
  /** A prefix of the current key, with the totals before its first key. */
  private record Open(int length, long countBefore, long bytesBefore) {}

  private final SizeQuery query;
  private final Deque<Open> open = new ArrayDeque<>();
  private final PriorityQueue<Size> largest = new PriorityQueue<>(Size.LARGEST_FIRST.reversed());
  private byte[] last = {};
  private long count;
  private long bytes;

  private KeySizes(SizeQuery query) {
    this.query = query;
  }

  /** Returns the sum of the keys with a prefix, and then the largest longer prefixes. */
  public static List<Size> largest(Keyspace keyspace, byte[] prefix, SizeQuery query) {
    KeySizes sums = new KeySizes(query);
    for (KeyValue kv : keyspace.keysFrom(prefix)) {
      int differsAt = Arrays.mismatch(prefix, kv.key());
      if (differsAt >= 0 && differsAt < prefix.length) {
        break;
      }
      sums.add(kv, prefix.length);
    }
    sums.closeLongerThan(0);
    return Stream.concat(
            Stream.of(new Size(Names.ofKey(prefix), sums.count, sums.bytes)),
            sums.largest.stream().sorted(Size.LARGEST_FIRST))
        .toList();
  }

  private void add(KeyValue kv, int prefixLength) {
    byte[] key = kv.key();
    int common = Arrays.mismatch(last, key);
    closeLongerThan(common);
    // A leading slash belongs to the first name.
    int from = Math.max(1, open.isEmpty() ? prefixLength : open.getFirst().length());
    for (int i = from;
        i < Math.min(key.length, Names.MAX_LENGTH) && open.size() < query.depth();
        i++) {
      if (key[i] == '/') {
        open.push(new Open(i + 1, count, bytes));
      }
    }
    last = key;
    long keyBytes = Keyspace.sizeBytes(kv);
    count++;
    bytes += keyBytes;
    int parentLength = open.isEmpty() ? prefixLength : open.getFirst().length();
    if (query.hasLeaves() && open.size() < query.depth() && key.length > parentLength) {
      offer(key.length, 1, keyBytes);
    }
  }

  private void closeLongerThan(int length) {
    while (!open.isEmpty() && open.getFirst().length() > length) {
      Open prefix = open.pop();
      offer(prefix.length(), count - prefix.countBefore(), bytes - prefix.bytesBefore());
    }
  }

  private void offer(int length, long keys, long keyBytes) {
    if (largest.size() < query.limit() || keyBytes > largest.element().bytes()) {
      largest.add(new Size(Names.ofKey(last, length), keys, keyBytes));
      if (largest.size() > query.limit()) {
        largest.remove();
      }
    }
  }
}
