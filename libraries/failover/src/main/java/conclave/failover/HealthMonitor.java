package conclave.failover;

/**
 * Derives the health state from check results. The state changes only after several equal results,
 * so that a single lost packet causes no failover.
 */
final class HealthMonitor {
  private final int wellChecks;
  private final int illChecks;
  private HealthState state = HealthState.INITIALIZING;
  private int well;
  private int ill;

  /**
   * @param wellChecks the number of consecutive successes after which the service is healthy
   * @param illChecks the number of consecutive failures after which the service is unhealthy
   */
  HealthMonitor(int wellChecks, int illChecks) {
    this.wellChecks = wellChecks;
    this.illChecks = illChecks;
  }

  HealthState on(Probe.Result result) {
    if (result == Probe.Result.WELL) {
      ill = 0;
      if (++well >= wellChecks) {
        state = HealthState.SERVICE_HEALTHY;
      }
      return state;
    }
    well = 0;
    boolean bad = state != HealthState.SERVICE_HEALTHY && state != HealthState.INITIALIZING;
    if (++ill >= illChecks || bad) {
      state = stateOf(result);
    }
    return state;
  }

  private static HealthState stateOf(Probe.Result result) {
    return switch (result) {
      case ILL -> HealthState.SERVICE_UNHEALTHY;
      case SILENT -> HealthState.SERVICE_NOT_RESPONDING;
      case IMPOSSIBLE -> HealthState.HEALTH_MONITOR_FAILED;
      case WELL -> throw new IllegalArgumentException("result=" + result);
    };
  }
}
