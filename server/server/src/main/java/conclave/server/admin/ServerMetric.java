package conclave.server.admin;

import conclave.http.Metric;

/** The declaration of a metric in {@code mntr} or in the server's {@code /metrics}. */
public interface ServerMetric extends Metric {
  /** The sections of the metrics reference. */
  enum Topic {
    SERVER,
    KEYS,
    SESSIONS,
    REQUESTS,
    NAMESPACES,
    TENANTS,
    LOG,
    ENSEMBLE,
    /** The metric exists only for the sake of ZooKeeper's dashboards. */
    ALWAYS_ZERO
  }

  Topic topic();
}
