package conclave.client;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to ping the server and when to disconnect from it. It has no clock: times are
 * arguments, in nanoseconds.
 *
 * <p>The client pings a server that was silent for a sixth of the session timeout, and disconnects
 * if there is no answer for another sixth. So two thirds of the timeout remain for two more silent
 * servers. ZooKeeper's client pings after a third and disconnects after two thirds, so it loses the
 * session if the next server is silent, too.
 *
 * <p>Disconnecting too early is harmful, too: a short pause of a server would disconnect all its
 * clients at once, and suspend the holders of locks. So a server has at least a second to answer,
 * but not more than half the timeout. That matters for timeouts below six seconds.
 */
final class Heartbeat {
  /** ZooKeeper's client pings at least this often, whatever the session timeout. */
  private static final long MAX_PING_INTERVAL_MS = 10_000;

  private static final long MIN_ANSWER_MS = 1_000;

  private final long pingAfterSilenceNanos;
  private final long answerWithinNanos;
  private final long sendAtLeastEveryNanos;
  private final long disconnectAfterNanos;
  private long receivedNanos;
  private long sentNanos;
  private long pingedNanos;

  /** Whether a ping was sent since the last received bytes. */
  private boolean pinging;

  Heartbeat(int sessionTimeoutMs, long nowNanos) {
    long timeout = TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs);
    long mostBetweenPings = TimeUnit.MILLISECONDS.toNanos(MAX_PING_INTERVAL_MS);
    this.pingAfterSilenceNanos = Math.min(timeout / 6, mostBetweenPings);
    this.answerWithinNanos =
        Math.min(
            Math.max(
                timeout / 3 - pingAfterSilenceNanos, TimeUnit.MILLISECONDS.toNanos(MIN_ANSWER_MS)),
            timeout / 2);
    this.sendAtLeastEveryNanos = Math.min(timeout / 3, mostBetweenPings);
    this.disconnectAfterNanos = timeout * 2 / 3;
    this.receivedNanos = nowNanos;
    this.sentNanos = nowNanos;
  }

  /** Records that bytes were received. */
  void received(long nowNanos) {
    receivedNanos = nowNanos;
    pinging = false;
  }

  /** Records that bytes were sent at that time, unless a later time is known. */
  void sent(long atNanos) {
    if (atNanos - sentNanos > 0) {
      sentNanos = atNanos;
    }
  }

  /** Records that a ping was sent. */
  void pinged(long nowNanos) {
    if (!pinging) {
      pinging = true;
      pingedNanos = nowNanos;
    }
    sent(nowNanos);
  }

  long silentMs(long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
  }

  /**
   * Whether to disconnect from the server. The time counts from the ping, so that a pause of the
   * client isn't taken for silence of the server. The result is true at the latest after two thirds
   * of the session timeout.
   */
  boolean isTimeToDisconnect(long nowNanos) {
    return nowNanos - receivedNanos >= disconnectAfterNanos
        || pinging && nowNanos - pingedNanos >= answerWithinNanos;
  }

  /**
   * Whether a ping is due, because the server is silent or the client hasn't sent anything for a
   * while.
   */
  boolean isTimeToPing(long nowNanos) {
    return !pinging && nowNanos - receivedNanos >= pingAfterSilenceNanos
        || nowNanos - sentNanos >= sendAtLeastEveryNanos;
  }

  /** The time in nanoseconds until a ping or a disconnection can be due; at least 1. */
  long nextCheckNanos(long nowNanos) {
    long silence =
        pinging ? pingedNanos + answerWithinNanos : receivedNanos + pingAfterSilenceNanos;
    long next =
        Math.min(
            Math.min(silence - nowNanos, sentNanos + sendAtLeastEveryNanos - nowNanos),
            receivedNanos + disconnectAfterNanos - nowNanos);
    return Math.max(next, 1);
  }
}
