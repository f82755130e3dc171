package conclave.replica.liveness;

import conclave.protocol.QuorumPacket;
import java.util.List;

/** Gives {@code MemberPackets} access to the package-private {@link Heartbeat}. */
public final class HeartbeatPackets {
  private HeartbeatPackets() {}

  public static QuorumPacket sample() {
    return new Heartbeat(1, 2, 3, 4, false, true, List.of(3L), 5).toPacket();
  }

  /** Reads a leader's heartbeat, or with a zxid a learner's reply. */
  public static void read(QuorumPacket packet) {
    if (packet.zxid() == 0) {
      Heartbeat.read(packet);
    } else {
      Heartbeat.Reply.read(packet);
    }
  }
}
