package conclave.server.activity;

/** Where a request has spent its time. */
public enum Wait {
  /** Behind other requests, or because of a quota. */
  TURN,
  /** For the leader to order or confirm it, or for a leader to be elected. */
  LEADER,
  /** For this member's log. */
  DISK,
  /** For the other members' logs, and the network to them. */
  QUORUM,
  /** The process didn't run. */
  PAUSE,
  /** For the client to read its replies. */
  CLIENT,
  /** The server built or applied it. */
  WORK
}
