package conclave.consensus;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;

/** The actions of an {@link Election}. Called from its methods, on their thread. */
public interface ElectionPort {

  /**
   * Sends a vote over the election connection. Only the last one must arrive. Must not call the
   * election.
   */
  void send(long server, Notification notification);

  /**
   * The election has ended for this server. May call the election.
   *
   * @param state LEADING, FOLLOWING or OBSERVING
   * @param leader may not know yet that it leads, or may not lead. It may still wait for a better
   *     vote ({@link ElectionSettings#finalizeWaitMs}). So a learner must try to connect for longer
   *     than that, since a new round makes the leader wait again
   */
  void decided(ServerState state, long leader, Vote vote);
}
