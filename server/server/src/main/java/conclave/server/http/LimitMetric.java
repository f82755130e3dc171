package conclave.server.http;

import conclave.server.admin.ServerMetric;

/** The metrics that {@link LimitSeries} writes. */
enum LimitMetric implements ServerMetric {
  TENANT_USE(
      Type.GAUGE,
      "a tenant's bytes and entries; if they are limited, its sessions, watches and ephemerals on this server"),
  TENANT_LIMIT(Type.GAUGE, "each limit of a tenant"),
  TENANT_REFUSALS(Type.COUNTER, "requests that a tenant's limit has refused"),
  QUOTA_USE(Type.GAUGE, "the znodes or bytes that count towards a quota"),
  QUOTA_LIMIT(Type.GAUGE, "a quota's hard limit, or else its soft one"),
  QUOTA_REFUSALS(Type.COUNTER, "writes that a quota has refused"),
  QUOTA_NOT_ENFORCED(Type.GAUGE, "1 for a quota with a hard limit that isn't enforced"),
  TREE_REFUSING(
      Type.GAUGE,
      "1 for a branch that the full tree has refused in the last minute; without a path for keys"),
  FULL_IN_SECONDS(
      Type.GAUGE,
      "while the tree, the keys or a tenant will soon be full: the time left, with the path or prefix that grows");

  private final Type type;
  private final String help;

  LimitMetric(Type type, String help) {
    this.type = type;
    this.help = help;
  }

  @Override
  public Topic topic() {
    return Topic.LIMITS;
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
