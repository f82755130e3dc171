package conclave.keyspace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All keys at one revision.
 *
 * @param digest the sum of the keys' digests
 */
record Keys(SortedTree<KeyValue> tree, long digest) {
  static final Keys EMPTY = new Keys(SortedTree.empty(), 0);

  /** The memory of a key beyond its bytes: objects, and its share of the tree. */
  private static final int OVERHEAD_BYTES = 110;

  /** The keys of a snapshot, in ascending order. */
  static Keys of(List<KeyValue> kvs) {
    return new Keys(SortedTree.of(kvs), digestOf(kvs, () -> {}));
  }

  private static long digestOf(List<KeyValue> kvs, Runnable step) {
    long digest = 0;
    for (KeyValue kv : kvs) {
      step.run();
      digest += kv.digest();
    }
    return digest;
  }

  /** The estimated memory. */
  long sizeBytes() {
    return tree.weight();
  }

  @Nullable KeyValue get(byte[] key) {
    return tree.find(KeyValue.at(key));
  }

  /**
   * Adds or replaces a key.
   *
   * @param old what is replaced, or null
   */
  Keys with(KeyValue kv, @Nullable KeyValue old) {
    long oldDigest = old == null ? 0 : old.digest();
    return new Keys(tree.with(kv), digest + kv.digest() - oldDigest);
  }

  /** Removes adjacent keys, at least one. */
  Keys without(List<KeyValue> removed, Runnable step) {
    int from = tree.indexOf(removed.get(0));
    return remaining(tree.without(from, from + removed.size()), removed, step);
  }

  /**
   * Removes keys that exist, given in ascending order.
   *
   * @param removed an empty list, which receives them
   */
  Keys withoutAll(List<byte[]> keys, List<KeyValue> removed, Runnable step) {
    return remaining(
        tree.withoutAll(
            new MappedList<>(keys, KeyValue::at),
            kv -> {
              step.run();
              removed.add(kv);
            }),
        removed,
        step);
  }

  /** Reads the removed keys or the remaining ones, whichever are fewer. */
  private Keys remaining(SortedTree<KeyValue> rest, List<KeyValue> removed, Runnable step) {
    return new Keys(
        rest,
        rest.size() < removed.size()
            ? digestOf(rest.list(0, rest.size()), step)
            : digest - digestOf(removed, step));
  }

  /** A large value counts twice, because G1 gives it whole regions. */
  static long sizeBytes(KeyValue kv) {
    int valueBytes = kv.value().length;
    return packedBytes(kv) + (valueBytes > Limits.DEFAULT.changeBytes() ? valueBytes : 0);
  }

  /** The memory of a key without waste, which also exceeds its encoded length. */
  static long packedBytes(KeyValue kv) {
    return (long) kv.key().length + kv.value().length + OVERHEAD_BYTES;
  }
}
