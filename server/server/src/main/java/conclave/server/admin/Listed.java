package conclave.server.admin;

import java.util.Arrays;

/** What a {@link Report} can list, with the memory that its capture takes. */
public enum Listed {
  NOTHING,
  CONNECTIONS,
  /** Sessions with their connections and ephemerals. */
  SESSIONS,
  WATCHES,
  TENANTS,
  METRICS;

  private static final int CONNECTION_BYTES = 160;
  private static final int SESSION_BYTES = 240;
  private static final int TENANT_BYTES = 200;

  /** A reference in a list that grows by half. */
  private static final int PATH_BYTES = 6;

  /** The five lines of a namespace's metric, each as text and as bytes. */
  private static final int NAMESPACE_COPIES = 10;

  private static final int LINE_BYTES = 40;
  private static final int QUOTA_BYTES = 800;

  /** The three lines of a limit, each as text and as bytes. */
  private static final int LIMIT_BYTES = 400;

  public long memoryBytes(ServerView view) {
    long connections = view.admission().connections();
    return switch (this) {
      case NOTHING -> 0;
      case CONNECTIONS -> CONNECTION_BYTES * connections;
      case SESSIONS ->
          CONNECTION_BYTES * connections
              + SESSION_BYTES * Math.max(connections, view.globalSessionCount())
              + (long) PATH_BYTES * view.ephemeralsCount();
      case WATCHES -> CONNECTION_BYTES * connections + (long) PATH_BYTES * view.watchCount();
      case TENANTS -> TENANT_BYTES * (connections + view.tenantCount());
      case METRICS ->
          (long) QUOTA_BYTES * view.quotaCount()
              + (long) LIMIT_BYTES * view.limits().uses().size()
              + Arrays.stream(NamespaceMetric.values())
                  .flatMap(view.metrics()::namespaces)
                  .mapToLong(name -> (long) NAMESPACE_COPIES * (LINE_BYTES + name.length()))
                  .sum();
    };
  }
}
