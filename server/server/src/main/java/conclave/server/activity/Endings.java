package conclave.server.activity;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest ended sessions or leases, and the clients that have left. An ending and the contact
 * with its client arrive in any order. Not thread-safe.
 */
final class Endings {
  private static final int KEPT_ENDINGS = 100;
  private static final int KEPT_WRITERS = 4096;
  private static final int KEPT_READERS = 1024;

  // Probes and scripts open sessions all the time, and must not displace the rarer kinds.
  private final Latest<Long, Ending> expiredOwners = new Latest<>(KEPT_ENDINGS);
  private final Latest<Long, Ending> expiredOthers = new Latest<>(KEPT_ENDINGS);
  private final Latest<Long, Ending> closed = new Latest<>(KEPT_ENDINGS);
  private final List<Latest<Long, Ending>> endings = List.of(expiredOwners, expiredOthers, closed);
  private final Latest<Long, Contact> writers = new Latest<>(KEPT_WRITERS);
  private final Latest<Long, Contact> readers = new Latest<>(KEPT_READERS);

  void ended(Ending ending) {
    Contact contact = contact(ending.id());
    keep(contact == null ? ending : ending.with(contact));
  }

  private void keep(Ending ending) {
    (!ending.isExpiry() ? closed : ending.owned() > 0 ? expiredOwners : expiredOthers)
        .put(ending.id(), ending);
  }

  /**
   * @param hasWritten whether the history may ask for this client
   */
  void seen(long id, Contact contact, boolean hasWritten) {
    readers.remove(id);
    (hasWritten || writers.get(id) != null ? writers : readers).put(id, contact);
    Ending ending =
        endings.stream().map(each -> each.get(id)).filter(Objects::nonNull).findAny().orElse(null);
    // A client that returns after the end says nothing about its cause.
    if (ending != null && (ending.contact() == null || ending.api() == Api.ZNODES)) {
      endings.forEach(each -> each.remove(id));
      keep(ending.with(contact));
    }
  }

  @Nullable Contact contact(long id) {
    Contact writer = writers.get(id);
    return writer == null ? readers.get(id) : writer;
  }

  Stream<Ending> list() {
    return endings.stream().flatMap(each -> each.values().stream());
  }
}
