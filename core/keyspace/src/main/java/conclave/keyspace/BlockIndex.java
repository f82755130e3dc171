package conclave.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the revisions of a block of the history that have changed a range of keys. The first
 * watcher that resumes across the block builds the index, so writes don't pay for it, and all later
 * watchers need one binary search for the block.
 *
 * <p>The block's last entry holds its index. All keyspaces that share that entry also share the
 * entries before it, and a compaction releases the index with them.
 */
final class BlockIndex {
  /**
   * A block ends with the revision in which the number of all events reaches a multiple of this.
   */
  static final int EVENTS = 1_024;

  /** A search takes about as long as reading this number of events. */
  static final int SEARCH_EVENTS = 16;

  private record ChangedKey(byte[] key, short offset) {}

  /**
   * @param keys those of the events, in ascending order
   * @param offsets for each key, the position of its revision in the block
   * @param unindexed the position of a revision that is larger than a block. Such events are
   *     usually {@link Deletions}, which are already sorted
   */
  private record Table(byte[][] keys, short[] offsets, BitSet unindexed) {}

  /** Like the hash of a string: readers that race build equal, immutable values. */
  private @Nullable Table table;

  boolean isBuilt() {
    return table != null;
  }

  /**
   * Returns the positions of all entries with events in a range, and of one that isn't indexed.
   *
   * @param entries those of this block that haven't been compacted
   */
  BitSet find(KeyRange range, List<RevisionHistory.Entry> entries) {
    Table known = table;
    if (known == null) {
      known = build(entries);
      table = known;
    }
    BitSet offsets = new BitSet();
    offsets.or(known.unindexed);
    for (int i = KeyRange.keysBefore(range.key(), Arrays.asList(known.keys));
        i < known.keys.length && range.contains(known.keys[i]);
        i++) {
      offsets.set(known.offsets[i]);
    }
    return offsets;
  }

  private static Table build(List<RevisionHistory.Entry> entries) {
    List<ChangedKey> changed = new ArrayList<>();
    BitSet unindexed = new BitSet();
    short offset = 0;
    for (RevisionHistory.Entry entry : entries) {
      if (entry.events().size() > EVENTS) {
        unindexed.set(offset);
      } else {
        for (Event event : entry.events()) {
          changed.add(new ChangedKey(event.kv().key(), offset));
        }
      }
      offset++;
    }
    changed.sort((a, b) -> Arrays.compareUnsigned(a.key, b.key));
    byte[][] keys = new byte[changed.size()][];
    short[] offsets = new short[keys.length];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = changed.get(i).key;
      offsets[i] = changed.get(i).offset;
    }
    return new Table(keys, offsets, unindexed);
  }
}
