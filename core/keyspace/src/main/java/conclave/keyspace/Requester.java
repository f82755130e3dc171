package conclave.keyspace;

/** The client on whose behalf a change is executed. Any thread may call its methods. */
public interface Requester {
  /** The server itself. Its changes wait for no turn. */
  Requester SERVER = () -> "";

  /** Requesters with equal tenants share their turns. */
  Object tenantKey();

  /** Whether the client has given up. Then its change isn't sent to a leader any more. */
  default boolean isCancelled() {
    return false;
  }

  /** The change has waited for its tenant's turn. Called before it is answered. */
  default void waited(long ms) {}

  /** The change has become this transaction. Called before it is answered. */
  default void committed(long zxid) {}
}
