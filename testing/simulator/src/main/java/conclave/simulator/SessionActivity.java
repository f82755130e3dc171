package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import java.util.HashMap;
import java.util.Map;

/**
 * When one server process last heard of each session: from its own connections, and from its
 * learners with their answers to PINGs. A leader must not expire a session within its timeout after
 * that. The simulator passes this beside the packets, so that it doesn't depend on their content.
 */
final class SessionActivity {

  private record Heard(long atMs, int timeoutMs) {}

  private final Map<Long, Heard> heard = new HashMap<>();

  /** Timeouts of the sessions that were active since the last answer to a PING. */
  private Map<Long, Integer> unreported = new HashMap<>();

  /** A session of this server's own clients was active. */
  void heard(long session, int timeoutMs, long nowMs) {
    heard.put(session, new Heard(nowMs, timeoutMs));
    unreported.put(session, timeoutMs);
  }

  /** This server has begun to lead, which gives each session its whole timeout. */
  void leads(Map<Long, Integer> sessions, long nowMs) {
    sessions.forEach((session, timeoutMs) -> heard.put(session, new Heard(nowMs, timeoutMs)));
  }

  /** Returns the sessions for an answer to a PING. */
  Map<Long, Integer> takeUnreported() {
    Map<Long, Integer> taken = unreported;
    unreported = new HashMap<>();
    return taken;
  }

  /** This server has lost its leader. The next one gives each session its whole timeout. */
  void lostLeader() {
    unreported = new HashMap<>();
  }

  /** A learner has answered a PING. */
  void reported(Map<Long, Integer> sessions, long nowMs) {
    sessions.forEach((session, timeoutMs) -> heard(session, timeoutMs, nowMs));
  }

  /** This server expires a session. */
  void checkExpiry(SimulatedHost host, long session) {
    Heard last = heard.get(session);
    if (last != null && host.turnMs() < last.atMs() + last.timeoutMs()) {
      throw new Violation(
          "an active session does not expire",
          "session=%s heardMs=%s timeoutMs=%s nowMs=%s server=%s"
              .formatted(
                  hex(session), last.atMs(), last.timeoutMs(), host.turnMs(), host.member.sid()));
    }
  }
}
