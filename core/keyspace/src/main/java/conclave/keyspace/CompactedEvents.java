package conclave.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The events of the revision at which the history was compacted. They can still be watched, but
 * without their previous values, so those are released.
 *
 * @param sizeBytes the estimated memory that the events keep
 */
record CompactedEvents(List<Event> events, long sizeBytes) {
  /** The memory of a deleted key beyond its bytes: an array's header, and a reference. */
  private static final int KEY_BYTES = 24;

  private static final byte[] NO_BYTES = {};

  static CompactedEvents of(List<Event> complete, long revision) {
    EventList.Builder events = new EventList.Builder();
    List<byte[]> ascending = new ArrayList<>();
    long sizeBytes = 0;
    for (Event event : complete) {
      if (!ascending.isEmpty() && !isDeletionAfter(event, ascending.get(ascending.size() - 1))) {
        events.add(Deletions.ofKeys(ascending, revision));
        ascending.clear();
      }
      if (event.isDelete()) {
        ascending.add(event.kv().key());
        sizeBytes += KEY_BYTES + event.kv().key().length;
      } else {
        events.add(new Event(event.kv(), null));
        sizeBytes += RevisionHistory.eventBytes(1, 0);
      }
    }
    events.add(Deletions.ofKeys(ascending, revision));
    return new CompactedEvents(events.build(), sizeBytes);
  }

  private static boolean isDeletionAfter(Event event, byte[] key) {
    return event.isDelete() && Arrays.compareUnsigned(key, event.kv().key()) < 0;
  }

  /**
   * Returns substitutes without values for the keys that these events have replaced or deleted, in
   * ascending order. An image stores writes, which yield the same events on the substitutes.
   */
  static List<KeyValue> replacedBy(List<Event> events) {
    List<KeyValue> changes = new ArrayList<>(new MappedList<>(events, Event::kv));
    // The sort is stable, so each key begins with its first event.
    Collections.sort(changes);
    List<KeyValue> first = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      KeyValue kv = changes.get(i);
      if (kv.version() != 1 && (i == 0 || changes.get(i - 1).compareTo(kv) != 0)) {
        first.add(kv);
      }
    }
    return new MappedList<>(first, CompactedEvents::predecessor);
  }

  private static KeyValue predecessor(KeyValue kv) {
    long before = kv.modRevision() - 1;
    return kv.version() == 0
        ? new KeyValue(kv.key(), NO_BYTES, before, before, 1, 0)
        : new KeyValue(kv.key(), NO_BYTES, kv.createRevision(), before, kv.version() - 1, 0);
  }
}
