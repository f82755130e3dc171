package conclave.failover;

/** The health of the service; the names are those of Hadoop's HealthMonitor. */
public enum HealthState {
  /** There were not enough checks yet to determine the health. */
  INITIALIZING("The health of the service is not known yet"),
  /** The check succeeds. */
  SERVICE_HEALTHY("The service is healthy"),
  /** The check reports failure. */
  SERVICE_UNHEALTHY("The service is unhealthy"),
  /** The check gets no response. */
  SERVICE_NOT_RESPONDING("The service doesn't respond"),
  /** The check can't run, for example because its command doesn't exist. */
  HEALTH_MONITOR_FAILED("The health check can't run");

  private final String sentence;

  HealthState(String sentence) {
    this.sentence = sentence;
  }

  /** A sentence for the log, without a full stop. */
  String sentence() {
    return sentence;
  }
}
