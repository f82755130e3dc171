package conclave.failover;

import conclave.http.Metric;

/** The metrics of a controller. */
enum FailoverMetric implements Metric {
  ELECTOR_STATE(Type.GAUGE, "1 for the node's state: init, active, standby, neutral"),
  SERVICE_STATE(Type.GAUGE, "1 for the service's role: unknown, standby, active"),
  HEALTHY(Type.GAUGE, "1 while the service is healthy"),
  PAUSED(Type.GAUGE, "1 while automatic failover is paused"),
  BLOCKED(Type.GAUGE, "1 while this node can't take over, because fencing has failed"),
  TOKEN(Type.GAUGE, "the fencing token, while this node holds the lock"),
  SESSIONS_TOTAL(Type.COUNTER, "sessions opened with the ensemble"),
  HOOK_SECONDS(Type.SUMMARY, "number and duration of hooks"),
  FENCING_SECONDS(Type.SUMMARY, "number and duration of fencing attempts"),
  CHECK_SECONDS(Type.SUMMARY, "number and duration of health checks");

  private final Type type;
  private final String help;

  FailoverMetric(Type type, String help) {
    this.type = type;
    this.help = help;
  }

  @Override
  public String key() {
    return "conclave_failover_" + Metric.super.key();
  }

  @Override
  public Type type() {
    return type;
  }

  @Override
  public String help() {
    return help;
  }
}
