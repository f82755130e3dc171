package conclave.etcd.watch;

import conclave.etcd.translation.Responses;
import conclave.etcd.wire.Event;
import conclave.keyspace.MappedList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An event that is translated only once for all watchers. Belongs to one event loop. */
public final class TranslatedEvent {
  private static final int MAX_KEPT = 2_000;

  private final conclave.keyspace.Event event;
  private @Nullable Event plain;
  private @Nullable Event withPrevious;

  TranslatedEvent(conclave.keyspace.Event event) {
    this.event = event;
  }

  /** Returns the events of the history that a watcher wants. Very many are a view. */
  static List<TranslatedEvent> wanted(List<conclave.keyspace.Event> events, KeyWatcher watcher) {
    List<TranslatedEvent> all = new MappedList<>(events, TranslatedEvent::new);
    if (all.size() <= MAX_KEPT) {
      return all.stream().filter(watcher::wants).toList();
    }
    int[] indexes = IntStream.range(0, all.size()).filter(i -> watcher.wants(all.get(i))).toArray();
    return indexes.length == all.size()
        ? all
        : MappedList.ofIndexes(indexes.length, i -> all.get(indexes[i]));
  }

  byte[] key() {
    return event.kv().key();
  }

  long revision() {
    return event.kv().modRevision();
  }

  boolean isDelete() {
    return event.isDelete();
  }

  /** Returns a view of events as messages. Those of a very large revision aren't kept. */
  static List<Event> messages(List<TranslatedEvent> events, boolean hasPrevious) {
    return events.size() > MAX_KEPT
        ? new MappedList<>(events, each -> Responses.event(each.event, hasPrevious))
        : new MappedList<>(events, each -> each.message(hasPrevious));
  }

  private Event message(boolean hasPrevious) {
    if (hasPrevious && event.previous() != null) {
      if (withPrevious == null) {
        withPrevious = Responses.event(event, true);
      }
      return withPrevious;
    }
    if (plain == null) {
      plain = Responses.event(event, false);
    }
    return plain;
  }
}
