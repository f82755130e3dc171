package conclave.replica;

import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.state.StoredSnapshot;

/** What happens on the connections with the other members. */
public interface PeerListener {

  /** A peer has sent its vote. */
  void notified(long sid, Notification notification);

  /**
   * Follows {@link #notified} if this member's configuration doesn't have the sender at that IP
   * address. The notification includes its configuration, which any host may have made up.
   */
  default void notifiedFromElsewhere(long sid, String address, Notification notification) {}

  /** A peer's election port is connected. */
  void peerLinkUp(long sid);

  /**
   * A server that isn't a peer has connected, so its configuration has this server's address. If it
   * has that under another id, no notification may follow.
   */
  default void calledByUnlisted(long sid) {}

  void peerLinkDown(long sid);

  /** A learner has connected to this member; such links have positive numbers. */
  void learnerConnected(long link);

  void learnerPacket(long link, QuorumPacket packet);

  /**
   * A part of a snapshot or of a packet has moved, or the link has {@link Peers#roomBytes} again.
   *
   * @param isIncoming whether the learner has sent it
   */
  void learnerProgress(long link, boolean isIncoming);

  void learnerClosed(long link);

  /** A process has accepted a connection of {@link Peers#connect}. TLS or SASL may follow. */
  default void leaderReached(long link) {}

  /** {@link Peers#connect} has succeeded. */
  void leaderConnected(long link);

  void leaderPacket(long link, QuorumPacket packet);

  /** A part of a snapshot or of a packet has arrived. */
  void leaderProgress(long link);

  /** The state behind a SNAP packet has arrived completely. The listener closes it. */
  void leaderSnapshot(long link, StoredSnapshot snapshot);

  void leaderClosed(long link, String why);
}
