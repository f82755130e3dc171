package conclave.replica.admission;

/**
 * The limits that all event loops of a server share.
 *
 * @param maxClientCnxns connections from one address at one port; 0 for no limit
 * @param maxCnxns connections at one port; 0 for no limit
 * @param maxHandshakes TLS handshakes in progress; -1 for no limit
 * @param maxSessionTimeoutMs for how long a session outlives its connection at most
 */
public record ServerLimits(
    int maxClientCnxns,
    int maxCnxns,
    int maxHandshakes,
    long maxSessions,
    int maxSessionTimeoutMs,
    ConnectionThrottle.Settings sessionRate,
    long maxUnreadBytes,
    long maxClientWatchBytes,
    long maxWatchBytes) {
  /** Limits nothing but the rate of new sessions. */
  public static ServerLimits of(ConnectionThrottle.Settings sessionRate) {
    return of(sessionRate, Long.MAX_VALUE);
  }

  /** Also limits the memory for replies. */
  public static ServerLimits of(ConnectionThrottle.Settings sessionRate, long maxUnreadBytes) {
    long none = Long.MAX_VALUE;
    return new ServerLimits(
        0, 0, -1, none, Integer.MAX_VALUE, sessionRate, maxUnreadBytes, none, none);
  }
}
