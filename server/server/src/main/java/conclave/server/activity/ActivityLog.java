package conclave.server.activity;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lists of one member. Its lock is shared only by {@link ActivityThread} and by the thread that
 * answers an operator.
 */
public final class ActivityLog {
  private static final int KEPT_KEY_DELETIONS = 4096;

  /**
   * The lists at one moment.
   *
   * @param traffic amounts in a second, the heaviest first
   */
  public record Lists(
      List<SlowRequest> slowRequests,
      Map<Flow, Flow.Amount> traffic,
      Map<Api, List<Growth.Trend>> trends,
      List<Ending> endings,
      List<Event> events) {}

  final SlowRequests slowRequests = new SlowRequests();
  final RecentTraffic traffic;
  final Latest<Long, Origin> keyDeletions = new Latest<>(KEPT_KEY_DELETIONS);
  private final Events events = new Events();
  private final Endings sessions = new Endings();
  private final Endings leases = new Endings();
  private final Map<Api, Growth> growth = new EnumMap<>(Api.class);
  private final ActivityInbox inbox;
  private final Pauses pauses;
  private final LongSupplier nanos;

  /**
   * @param nanos monotonic time
   */
  public ActivityLog(ActivityInbox inbox, Pauses pauses, LongSupplier nanos) {
    this.inbox = inbox;
    this.pauses = pauses;
    this.nanos = nanos;
    this.traffic = new RecentTraffic(new SplittableRandom(), nanos.getAsLong());
  }

  /** Takes the observations, and expects the next call after {@code nextInNanos}. */
  synchronized void tick(long nextInNanos) {
    update();
    pauses.expect(nanos.getAsLong() + nextInNanos);
  }

  /** A pause comes first, because it explains the slow requests that were reported after it. */
  private void update() {
    pauses.check(nanos.getAsLong(), this);
    inbox.drainInto(this);
  }

  void add(Event event) {
    if (event.kind() == Event.Kind.ELECTION) {
      slowRequests.stalled(Wait.LEADER, event.time());
    }
    events.add(event);
  }

  Endings endings(Api api) {
    return api == Api.ZNODES ? sessions : leases;
  }

  synchronized void surveyed(Api api, List<Size> sizes) {
    growth.computeIfAbsent(api, first -> new Growth()).add(sizes, nanos.getAsLong());
  }

  public synchronized Lists lists() {
    List<Event> happened = events();
    Map<Api, List<Growth.Trend>> trends = new EnumMap<>(Api.class);
    growth.forEach((api, surveys) -> trends.put(api, surveys.trends()));
    return new Lists(
        slowRequests.list(),
        traffic.rates(nanos.getAsLong()),
        trends,
        Stream.concat(sessions.list(), leases.list())
            .sorted(Comparator.comparingLong(Ending::timeMs).reversed())
            .toList(),
        happened);
  }

  /** The newest comes first. */
  public synchronized List<Event> events() {
    update();
    return events.list(nanos.getAsLong());
  }

  /** Returns the client of a session that has left this member, or null. */
  public synchronized @Nullable Origin departed(long session) {
    update();
    Contact contact = sessions.contact(session);
    return contact == null ? null : contact.client();
  }

  /** Returns the client of this member whose transaction has deleted keys, or null. */
  public synchronized @Nullable Origin deleterOfKeys(long zxid) {
    update();
    return keyDeletions.get(zxid);
  }
}
