package conclave.server.admin;

import conclave.http.Metric;

/** The declaration of a metric in {@code mntr} or in the server's {@code /metrics}. */
public interface ServerMetric extends Metric {
  /** The sections of the metrics reference. */
  enum Topic {
    SERVER("Server and tree"),
    KEYS("Clients of etcd"),
    SESSIONS("Clients and sessions"),
    REQUESTS("Requests"),
    NAMESPACES("Namespaces"),
    TENANTS("Clients by address"),
    LIMITS("Limits of tenants and quotas"),
    LOG("Log and snapshots"),
    ENSEMBLE("Ensemble"),
    /** The metric exists only for the sake of ZooKeeper's dashboards. */
    ALWAYS_ZERO("Always zero");

    private final String heading;

    Topic(String heading) {
      this.heading = heading;
    }

    public String heading() {
      return heading;
    }
  }

  Topic topic();
}
