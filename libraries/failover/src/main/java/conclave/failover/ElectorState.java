package conclave.failover;

/** The state of a node in the election; the names are those of Hadoop's ActiveStandbyElector. */
public enum ElectorState {
  /** The node doesn't take part in the election. */
  INIT,
  /** The node holds the lock, and its service is active. */
  ACTIVE,
  /** The node waits for the lock, or holds it and is about to become active. */
  STANDBY,
  /** The node takes part, but is disconnected from the ensemble. */
  NEUTRAL
}
