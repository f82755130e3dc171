package conclave.server.admin;

import java.util.Locale;

/** Metrics by namespace. */
public enum NamespaceMetric {
  READ_PER_NAMESPACE,
  WRITE_PER_NAMESPACE,
  QUOTA_EXCEEDED_ERROR_PER_NAMESPACE;

  /** The name in {@code mntr}, without {@code zk_} and the namespace. */
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }
}
