package conclave.client;

import java.util.Set;

/**
 * The connection was lost before the answer. The client reconnects by itself, and the session may
 * survive. The server may still have executed a write.
 */
public final class ConnectionLostException extends ConclaveException {
  private static final long serialVersionUID = 1;

  /** A common reason why a server gave no session. */
  public enum Obstacle {
    /** Its name has no address. */
    NO_SUCH_HOST,
    /** Nothing listens on its port. */
    CONNECTION_REFUSED,
    /** Its port speaks HTTP, as that for etcd's clients does. */
    HTTP_PORT,
    /** It has closed the connection without an answer, as a server without a quorum does. */
    CLOSED
  }

  private final Set<Obstacle> obstacles;

  /** Whether several connections in a row ended while this request was the next to be answered. */
  final boolean isRepeated;

  ConnectionLostException(String message) {
    this(message, false);
  }

  ConnectionLostException(String message, boolean isRepeated) {
    this(message, isRepeated, Set.of());
  }

  ConnectionLostException(String message, boolean isRepeated, Set<Obstacle> obstacles) {
    super(message);
    this.isRepeated = isRepeated;
    this.obstacles = obstacles;
  }

  /** Whether an attempt to connect has met this obstacle, at any of the servers. */
  public boolean hasMet(Obstacle obstacle) {
    return obstacles.contains(obstacle);
  }
}
