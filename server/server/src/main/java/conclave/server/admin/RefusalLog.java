package conclave.server.admin;

import conclave.server.activity.ActivityInbox;
import conclave.server.activity.Event;
import java.net.SocketAddress;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs refused requests and closed connections, at most one line a second, so that a flood of
 * requests doesn't flood the log. The next line has the number of those that were left out.
 */
public final class RefusalLog {
  private final Logger log;
  private final LogRate rate;
  private final LongSupplier nanos;
  private final ActivityInbox activity;

  /**
   * @param nanos monotonic time
   */
  public RefusalLog(Logger log, LongSupplier nanos, ActivityInbox activity) {
    this.nanos = nanos;
    this.activity = activity;
    this.log = log;
    this.rate = new LogRate(nanos);
  }

  public void refused(String what, SocketAddress remote) {
    long others = rate.next();
    if (others >= 0) {
      log.warn("Closed connection from {}: {}.{}", remote, what, LogRate.andMore(others));
      list("Closed a connection", what, remote, others);
    }
  }

  /** A request failed; the connection stays open. */
  public void answered(String what, SocketAddress remote) {
    long others = rate.next();
    if (others >= 0) {
      log.warn("Refused a request from {}: {}.{}", remote, what, LogRate.andMore(others));
      list("Refused a request", what, remote, others);
    }
  }

  private void list(String action, String what, SocketAddress remote, long others) {
    String text =
        action + " from " + String.valueOf(remote).replaceFirst("^[^/]*/", "") + ": " + what;
    activity.happened(Event.at(Event.Kind.REFUSAL, nanos.getAsLong(), 1 + others, text));
  }

  public void failed(Throwable cause, SocketAddress remote) {
    long others = rate.next();
    if (others >= 0) {
      log.error(
          "Internal error; closed connection from {}.{}", remote, LogRate.andMore(others), cause);
    }
  }
}
