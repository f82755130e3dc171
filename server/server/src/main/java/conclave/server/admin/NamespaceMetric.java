package conclave.server.admin;

/** Measurements by namespace, with their names in {@code mntr} without the namespace. */
public enum NamespaceMetric implements ServerMetric {
  READ_PER_NAMESPACE(Type.SUMMARY, "bytes of one read"),
  WRITE_PER_NAMESPACE(Type.SUMMARY, "bytes of one write"),
  QUOTA_EXCEEDED_ERROR_PER_NAMESPACE(Type.COUNTER, "writes refused because of the quota");

  private final Type type;
  private final String help;

  NamespaceMetric(Type type, String help) {
    this.type = type;
    this.help = help;
  }

  @Override
  public Topic topic() {
    return Topic.NAMESPACES;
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
