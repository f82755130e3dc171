package conclave.consensus;

/**
 * Time limits of an election.
 *
 * @param finalizeWaitMs how long to wait for a better vote once a quorum agrees
 * @param minNotificationIntervalMs the first interval at which a vote is sent again; it doubles
 * @param maxNotificationIntervalMs the longest interval
 */
public record ElectionSettings(
    int finalizeWaitMs, int minNotificationIntervalMs, int maxNotificationIntervalMs) {

  /** ZooKeeper's defaults. */
  public static final ElectionSettings DEFAULT = new ElectionSettings(200, 200, 60_000);

  public ElectionSettings {
    if (finalizeWaitMs < 0
        || minNotificationIntervalMs < 1
        || maxNotificationIntervalMs < minNotificationIntervalMs) {
      throw new IllegalArgumentException(toString());
    }
  }
}
