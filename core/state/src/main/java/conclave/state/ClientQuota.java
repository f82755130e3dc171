package conclave.state;

import conclave.protocol.tenant.TenantLimit;
import java.util.function.ToLongFunction;

/**
 * What the clients of one tenant may use on each server. &minus;1 means no limit.
 *
 * @param sessions that are connected at the same time
 * @param sessionsPerSecond new ones
 * @param ephemerals of the connected sessions
 */
public record ClientQuota(
    long operationsPerSecond,
    long bytesPerSecond,
    long sessions,
    long watches,
    long sessionsPerSecond,
    long ephemerals) {
  public static final ClientQuota NONE = new ClientQuota(-1, -1, -1, -1);

  /** A quota without limits for new sessions and ephemerals. */
  public ClientQuota(long operationsPerSecond, long bytesPerSecond, long sessions, long watches) {
    this(operationsPerSecond, bytesPerSecond, sessions, watches, -1, -1);
  }

  /** Returns a limit, or &minus;1 for none. */
  public long limit(TenantLimit limit) {
    return switch (limit) {
      case OPERATIONS_PER_SECOND -> operationsPerSecond;
      case BYTES_PER_SECOND -> bytesPerSecond;
      case SESSIONS -> sessions;
      case WATCHES -> watches;
      case SESSIONS_PER_SECOND -> sessionsPerSecond;
      case EPHEMERALS -> ephemerals;
      case BYTES, ENTRIES -> -1;
    };
  }

  /** Whether anything is limited by the second. */
  public boolean hasRates() {
    return operationsPerSecond > 0 || bytesPerSecond > 0 || sessionsPerSecond > 0;
  }

  /** Each limit is at least 1, so that a client can still correct the quota. */
  static ClientQuota of(ToLongFunction<TenantLimit> given) {
    long[] limits =
        TenantLimit.OF_CLIENTS.stream()
            .mapToLong(given)
            .map(value -> value < 0 ? -1 : Math.max(1, value))
            .toArray();
    return new ClientQuota(limits[0], limits[1], limits[2], limits[3], limits[4], limits[5]);
  }
}
