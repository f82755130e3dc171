package conclave.replica.admission;

/**
 * What the clients of one tenant have and have used.
 *
 * @param operations answered reads and writes, and sessions that were created or renewed
 * @param receivedBytes from the clients, {@code sentBytes} to them
 * @param waitedMs the total time that requests have waited for their turn, and that sockets weren't
 *     read because of too many requests
 * @param quotaMs the total time that requests have waited because the tenant exceeded its quota
 * @param refusals the sessions, watches and ephemerals that its quota has refused
 * @param sessions those that are connected
 * @param ephemerals of these sessions, as of the last second
 */
public record TenantUsage(
    long operations,
    long receivedBytes,
    long sentBytes,
    long waitedMs,
    long quotaMs,
    long refusals,
    int connections,
    int sessions,
    int watches,
    int ephemerals) {

  public static final TenantUsage NONE = new TenantUsage(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  /** An operation's share of the work, in addition to its bytes. */
  private static final int BYTES_PER_OPERATION = 256;

  public TenantUsage plus(TenantUsage other) {
    return new TenantUsage(
        operations + other.operations,
        receivedBytes + other.receivedBytes,
        sentBytes + other.sentBytes,
        waitedMs + other.waitedMs,
        quotaMs + other.quotaMs,
        refusals + other.refusals,
        connections + other.connections,
        sessions + other.sessions,
        watches + other.watches,
        ephemerals + other.ephemerals);
  }

  /** What was used since an earlier moment; the numbers of objects are the present ones. */
  public TenantUsage since(TenantUsage earlier) {
    return new TenantUsage(
        Math.max(0, operations - earlier.operations),
        Math.max(0, receivedBytes - earlier.receivedBytes),
        Math.max(0, sentBytes - earlier.sentBytes),
        Math.max(0, waitedMs - earlier.waitedMs),
        Math.max(0, quotaMs - earlier.quotaMs),
        Math.max(0, refusals - earlier.refusals),
        connections,
        sessions,
        watches,
        ephemerals);
  }

  /** The load that the tenant has caused, in bytes. */
  public long cost() {
    return receivedBytes + sentBytes + BYTES_PER_OPERATION * operations;
  }
}
