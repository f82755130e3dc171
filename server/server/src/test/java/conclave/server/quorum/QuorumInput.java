package conclave.server.quorum;

import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.state.StateMachine;
import java.util.List;

/** A call of {@link conclave.replica.PeerListener}, as a value. */
sealed interface QuorumInput {

  record Notified(long sid, Notification notification) implements QuorumInput {}

  record PeerLinkUp(long sid) implements QuorumInput {}

  record PeerLinkDown(long sid) implements QuorumInput {}

  record LearnerConnected(long link) implements QuorumInput {}

  /** The packets of one event. */
  record LearnerPackets(long link, List<QuorumPacket> packets) implements QuorumInput {}

  record LearnerProgress(long link, boolean isIncoming) implements QuorumInput {}

  record LearnerClosed(long link) implements QuorumInput {}

  record LeaderConnected(long link) implements QuorumInput {}

  /** The packets of one event. */
  record LeaderPackets(long link, List<QuorumPacket> packets) implements QuorumInput {}

  record LeaderProgress(long link) implements QuorumInput {}

  record LeaderSnapshot(long link, StateMachine state) implements QuorumInput {}

  record LeaderClosed(long link, String why) implements QuorumInput {}
}
