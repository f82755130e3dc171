package conclave.replica.peers;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides which quorum connection of a member the replica gets.
 *
 * <p>TCP doesn't prove a server's identity. So a learner that claims to be a connected member
 * doesn't replace the existing connection immediately, unlike in ZooKeeper. It waits until that one
 * has closed, or has been silent for longer than a healthy learner. The existing connection is
 * replaced at once only if it has never answered, or if only the new one comes from the member's
 * address.
 */
public final class LearnerAdmission {
  /** A connection from a learner, after its first packet. */
  public interface Link {
    /** The server id that the learner claims. */
    long sid();

    /** The learner's IP address. */
    String address();

    /** Grows whenever bytes arrive. */
    long reads();

    /** Whether the learner was sent something and hasn't answered since it identified itself. */
    boolean owesAnswer();

    /** Doesn't report the learner to the replica yet. */
    void hold();

    /** Reports the learner to the replica, which closes its previous connection. */
    void admit();

    /** Closes the connection for a reason that the log must name. */
    void refuse(String why);
  }

  private final PeerRuntime runtime;
  private final ElectionPeers peers;
  private final int heardWithinMs;
  private final Map<Long, Link> admitted = new HashMap<>();

  /** Connections that claim to be a member that is already connected. */
  private final Map<Long, Link> rivals = new HashMap<>();

  /**
   * @param heardWithinMs the longest silence of a healthy learner
   */
  public LearnerAdmission(PeerRuntime runtime, ElectionPeers peers, int heardWithinMs) {
    this.runtime = runtime;
    this.peers = peers;
    this.heardWithinMs = heardWithinMs;
  }

  /** A learner has sent its first packet, with the id of a member. */
  public void introduced(Link link) {
    Link current = admitted.get(link.sid());
    if (current == null || isReplacedBy(current, link)) {
      admit(link);
    } else {
      challenge(current, link);
    }
  }

  private boolean isReplacedBy(Link current, Link next) {
    return isAtItsAddress(current) == isAtItsAddress(next)
        ? current.owesAnswer()
        : isAtItsAddress(next);
  }

  private boolean isAtItsAddress(Link link) {
    return peers.location(link.sid()).isLikeliest(link.address());
  }

  private void admit(Link link) {
    admitted.put(link.sid(), link);
    link.admit();
  }

  private void challenge(Link current, Link rival) {
    Link before = rivals.get(rival.sid());
    if (before != null && isAtItsAddress(before) && !isAtItsAddress(rival)) {
      refuse(rival);
      return;
    }
    rival.hold();
    rivals.put(rival.sid(), rival);
    if (before != null) {
      refuse(before);
    }
    decideIn(heardWithinMs, current, rival);
  }

  @SuppressWarnings("ReferenceEquality")
  private void decideIn(int delayMs, Link challenged, Link rival) {
    long reads = challenged.reads();
    runtime.schedule(
        delayMs,
        () -> {
          if (!rivals.remove(rival.sid(), rival)) {
            return;
          }
          Link current = admitted.get(rival.sid());
          if (current == null || current == challenged && current.reads() == reads) {
            admit(rival);
          } else {
            refuse(rival);
          }
        });
  }

  private static void refuse(Link link) {
    link.refuse("it claims to be server " + link.sid() + ", which is already connected");
  }

  /** A learner's connection has ended. */
  public void closed(Link link) {
    rivals.remove(link.sid(), link);
    Link rival = rivals.get(link.sid());
    if (admitted.remove(link.sid(), link) && rival != null) {
      // After the report that this connection has closed.
      decideIn(0, link, rival);
    }
  }
}
