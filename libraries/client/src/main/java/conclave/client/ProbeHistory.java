package conclave.client;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Concludes from committed probes, each sent after the answer to the last, from when the leader
 * counts a session's timeout. See docs/internals/decisions/sessions.md.
 */
final class ProbeHistory {
  /** Activity that had reached the server at {@code arrivedNanos} at the latest. */
  private record Activity(long sentNanos, long arrivedNanos) {}

  private final long pingIntervalNanos;
  private final Queue<Activity> unreported = new ArrayDeque<>();

  /** The activity that the server has reported before it forwards the next probe. */
  private long reportedNanos;

  /**
   * @param knownNanos activity that the first commit proves
   * @param pingIntervalNanos the longest time between two PINGs of the leader
   */
  ProbeHistory(long knownNanos, long pingIntervalNanos) {
    this.reportedNanos = knownNanos;
    this.pingIntervalNanos = pingIntervalNanos;
  }

  void add(long sentNanos, long arrivedNanos) {
    unreported.add(new Activity(sentNanos, arrivedNanos));
  }

  /** Records a committed probe, and returns the time that it proves. */
  long committed(long sentNanos, long answeredNanos) {
    long provenNanos = reportedNanos;
    while (!unreported.isEmpty()
        && sentNanos - unreported.element().arrivedNanos() >= pingIntervalNanos) {
      reportedNanos = unreported.remove().sentNanos();
    }
    add(sentNanos, answeredNanos);
    return provenNanos;
  }
}
