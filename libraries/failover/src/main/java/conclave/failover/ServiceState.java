package conclave.failover;

/** The role that the controller has given its service. */
public enum ServiceState {
  /** No hook has succeeded since the controller started or the health last changed. */
  UNKNOWN,
  STANDBY,
  ACTIVE
}
