package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import java.util.List;

/**
 * Checks from the clients' side that load and slow disks let no session expire. It ends with the
 * first fault of another kind, which can keep heartbeats from the leader; {@link SessionActivity}
 * applies then.
 */
final class HeartbeatChecker {
  private List<SimulatedClient> clients = List.of();

  void begin(List<SimulatedClient> checked) {
    clients = checked;
  }

  void end() {
    clients = List.of();
  }

  /** This server expires a session. */
  void checkExpiry(SimulatedHost host, long session) {
    for (SimulatedClient client : clients) {
      if (client.sessionId() == session && client.hasSentHeartbeats()) {
        throw new Violation(
            "a session whose client sends its heartbeats doesn't expire",
            "session=%s client=%s timeoutMs=%s server=%s"
                .formatted(hex(session), client.address(), client.timeoutMs(), host.member.sid()));
      }
    }
  }
}
