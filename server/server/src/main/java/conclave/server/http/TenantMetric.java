package conclave.server.http;

import conclave.server.admin.ServerMetric;

/** The metrics that {@link TenantSeries} writes for each tenant. */
enum TenantMetric implements ServerMetric {
  TENANT_OPERATIONS(Type.COUNTER, "reads, writes and connected sessions"),
  TENANT_RECEIVED_BYTES(Type.COUNTER, "bytes from the clients"),
  TENANT_SENT_BYTES(Type.COUNTER, "bytes to the clients"),
  TENANT_WAITED_MS(Type.COUNTER, "time that requests have waited for their turn"),
  TENANT_QUOTA_MS(Type.COUNTER, "time that requests have waited because of a limit on rates"),
  TENANT_CONNECTIONS(Type.GAUGE, "open connections"),
  TENANT_SESSIONS(Type.GAUGE, "sessions"),
  TENANT_WATCHES(Type.GAUGE, "watches"),
  TENANT_EPHEMERALS(Type.GAUGE, "ephemerals");

  private final Type type;
  private final String help;

  TenantMetric(Type type, String help) {
    this.type = type;
    this.help = help;
  }

  @Override
  public Topic topic() {
    return Topic.TENANTS;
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
