package conclave.keyspace;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/** The events of many keys that one revision deletes. Each is made when it is read. */
final class Deletions extends AbstractList<Event> {
  private final List<KeyValue> deleted;
  private final long revision;

  /**
   * @param deleted the keys at the revision before, in ascending order
   */
  Deletions(List<KeyValue> deleted, long revision) {
    // A view would keep all keys of that revision for as long as a watcher holds the events.
    this(revision, List.copyOf(deleted));
  }

  private Deletions(long revision, List<KeyValue> deleted) {
    this.deleted = deleted;
    this.revision = revision;
  }

  /** Returns events without previous values, for keys in ascending order. */
  static Deletions ofKeys(List<byte[]> keys, long revision) {
    return new Deletions(
        revision, new MappedList<>(List.copyOf(keys), key -> KeyValue.deleted(key, revision)));
  }

  /** Returns the events in a range of keys, without reading the others. */
  Deletions in(KeyRange range) {
    int from = indexOf(range.key());
    int to;
    if (range.end().length == 0) {
      to = indexOf(Arrays.copyOf(range.key(), range.key().length + 1));
    } else {
      to = range.isOpen() ? size() : Math.max(from, indexOf(range.end()));
    }
    return to - from == size() ? this : new Deletions(deleted.subList(from, to), revision);
  }

  /** The number of deleted keys before a key. */
  private int indexOf(byte[] key) {
    return KeyRange.keysBefore(key, new MappedList<>(deleted, KeyValue::key));
  }

  @Override
  public int size() {
    return deleted.size();
  }

  @Override
  public Event get(int index) {
    KeyValue old = deleted.get(index);
    return old.version() == 0
        ? new Event(old, null)
        : new Event(KeyValue.deleted(old.key(), revision), old);
  }
}
