package conclave.failover;

/**
 * The result of one health check.
 *
 * @param role the role that the service reports; UNKNOWN without {@code reportsRole}
 */
record Probe(Result result, ServiceState role, String detail) {
  enum Result {
    WELL,
    /** The check reports failure. */
    ILL,
    /** The check gets no response. */
    SILENT,
    /** The check can't run. */
    IMPOSSIBLE
  }
}
