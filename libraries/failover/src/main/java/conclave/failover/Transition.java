package conclave.failover;

/** A change of the service's role, executed by a hook. */
public enum Transition {
  BECOME_ACTIVE("becomeActive"),
  BECOME_STANDBY("becomeStandby"),
  /** The service stays standby, and another node has become active. */
  FOLLOW("follow");

  private final String key;

  Transition(String key) {
    this.key = key;
  }

  /** The name in configurations, environment variables and logs. */
  public String key() {
    return key;
  }
}
