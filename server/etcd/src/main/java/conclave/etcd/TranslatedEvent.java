package conclave.etcd;

import conclave.etcd.wire.Event;
import org.jspecify.annotations.Nullable;

/** An event that is translated only once for all watchers. Belongs to one event loop. */
final class TranslatedEvent {
  private final conclave.keyspace.Event event;
  private @Nullable Event plain;
  private @Nullable Event withPrevious;

  TranslatedEvent(conclave.keyspace.Event event) {
    this.event = event;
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

  Event message(boolean hasPrevious) {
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
