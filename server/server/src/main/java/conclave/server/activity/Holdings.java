package conclave.server.activity;

import conclave.server.activity.Flow.Amount;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Counts what the connections of one event loop hold. Belongs to that loop.
 *
 * @param <C> a connection
 */
public final class Holdings<C> {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Each connection delays the next census, so that it takes less than 0.1 % of a core. */
  private static final long NANOS_PER_CONNECTION = 500_000;

  /** Of more connections, a sample stands for those that hold little. */
  private static final int MAX_EXACT = 500;

  private static final int LITTLE = 100;

  private final ActivityInbox inbox;
  private final Function<C, Origin> originOf;
  private final Map<String, ToLongFunction<C>> counts;
  private OptionalLong dueNanos = OptionalLong.empty();

  /**
   * @param counts what a connection holds, by its name in the table
   */
  public Holdings(
      ActivityInbox inbox, Function<C, Origin> originOf, Map<String, ToLongFunction<C>> counts) {
    this.inbox = inbox;
    this.originOf = originOf;
    this.counts = new HashMap<>(counts);
    this.counts.put("connections", connection -> 1);
  }

  /** Counts if that is due, and returns whether it was. */
  public boolean count(Collection<C> connections, long nowNanos) {
    if (nowNanos - dueNanos.orElse(nowNanos) < 0) {
      return false;
    }
    dueNanos =
        OptionalLong.of(nowNanos + INTERVAL_NANOS + NANOS_PER_CONNECTION * connections.size());
    Map<Flow, Amount> rows = new HashMap<>();
    int stride = 1 + connections.size() / MAX_EXACT;
    counts.forEach((name, countOf) -> {
      int seen = 0;
      for (C connection : connections) {
        long count = countOf.applyAsLong(connection);
        if (count >= LITTLE || count > 0 && ++seen % stride == 0) {
          rows.merge(
              new Flow(originOf.apply(connection), Flow.Kind.HELD, name, ""),
              Amount.exactly((double) count, 0).scaled(count >= LITTLE ? 1 : stride),
              Amount::plus);
        }
      }
    });
    inbox.held(this, rows);
    return true;
  }
}
