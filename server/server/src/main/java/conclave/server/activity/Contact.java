package conclave.server.activity;

/**
 * What this member has last seen of the client of a session or lease.
 *
 * @param heardNanos when it has last received something of the client
 * @param detail why the server has closed the connection; may be empty
 */
public record Contact(Origin client, State state, long heardNanos, String detail) {
  public enum State {
    /** The client has closed its session or revoked its lease. */
    CLOSED,
    /** The client's side has closed the connection. */
    DISCONNECTED,
    /** The client has granted a lease, and not renewed it. */
    GRANTED,
    /** The client has sent nothing more. */
    SILENT,
    /** The server has closed the connection. */
    DROPPED
  }

  public Contact {
    detail = Names.shortened(detail);
  }
}
