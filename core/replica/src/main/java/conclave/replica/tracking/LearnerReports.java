package conclave.replica.tracking;

import java.util.HashMap;
import java.util.Map;

/**
 * Knows which learners are late with their reports of active sessions.
 *
 * <p>A learner reports in its answer to a PING, and both packets wait behind the transactions on
 * the link. They can't overtake these, see {@link SessionTable#forgetEnded}. So the leader waits
 * for the report before it expires a session of that learner.
 */
public final class LearnerReports {
  private static final class Times {
    long packetMs;
    long reportMs;
  }

  private final int tickMs;
  private final Map<Long, Times> links = new HashMap<>();

  public LearnerReports(int tickMs) {
    this.tickMs = tickMs;
  }

  public void connected(long link, long nowMs) {
    Times times = new Times();
    times.packetMs = nowMs;
    times.reportMs = nowMs;
    links.put(link, times);
  }

  public void received(long link, boolean isReport, long nowMs) {
    Times times = links.get(link);
    if (times != null) {
      times.packetMs = nowMs;
      times.reportMs = isReport ? nowMs : times.reportMs;
    }
  }

  public void closed(long link) {
    links.remove(link);
  }

  /**
   * Whether two reports are missing, although other packets arrive. A silent learner isn't late: it
   * may have failed together with its clients, whose locks must be released in time.
   */
  public boolean isLate(long link, long nowMs) {
    Times times = links.get(link);
    return times != null && nowMs - times.reportMs > tickMs && nowMs - times.packetMs <= tickMs;
  }
}
