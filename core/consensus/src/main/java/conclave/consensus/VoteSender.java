package conclave.consensus;

import conclave.protocol.Notification;
import java.util.HashMap;
import java.util.Map;

/** Sends this server's vote: to all voters at growing intervals, and in answer to other votes. */
final class VoteSender {
  static final long NEVER = Long.MAX_VALUE;

  /** An answer isn't repeated within this time. Servers resend their votes less often. */
  static final int SAME_ANSWER_MS = 100;

  private record Answered(Notification asked, Notification answer, long atMs) {}

  private final ElectionSettings settings;
  private final ElectionPort port;
  private final Map<Long, Answered> answers = new HashMap<>();
  private long resendAtMs = NEVER;
  private long intervalMs;

  VoteSender(ElectionSettings settings, ElectionPort port) {
    this.settings = settings;
    this.port = port;
  }

  void start(long nowMs) {
    intervalMs = settings.minNotificationIntervalMs();
    resendAtMs = nowMs + intervalMs;
  }

  void stop() {
    resendAtMs = NEVER;
  }

  long resendAtMs() {
    return resendAtMs;
  }

  /** Doubles the interval after a vote was sent again. */
  void resent(long nowMs) {
    intervalMs = Math.min(2 * intervalMs, settings.maxNotificationIntervalMs());
    resendAtMs = nowMs + intervalMs;
  }

  /** Begins with the shortest interval again, because another server may have news. */
  void resendSoon(long nowMs) {
    resendWithin(settings.minNotificationIntervalMs(), nowMs);
  }

  /** Limits the interval while answers are expected that may end the election. */
  void resendWithinASecond(long nowMs) {
    resendWithin(1000, nowMs);
  }

  private void resendWithin(int limitMs, long nowMs) {
    intervalMs = Math.min(intervalMs, limitMs);
    resendAtMs = Math.min(resendAtMs, nowMs + intervalMs);
  }

  /**
   * Two servers that disagree on the voters could answer each other for ever, so the same answer is
   * not repeated at once.
   */
  void answer(long to, Notification asked, Notification answer, long nowMs) {
    Answered last = answers.get(to);
    if (last == null
        || nowMs - last.atMs >= SAME_ANSWER_MS
        || !last.asked.equals(asked)
        || !last.answer.equals(answer)) {
      answers.put(to, new Answered(asked, answer, nowMs));
      port.send(to, answer);
    }
  }

  void disconnected(long server) {
    answers.remove(server);
  }
}
