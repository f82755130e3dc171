package conclave.admin.activity;

import conclave.report.Api;
import conclave.report.Client;
import conclave.report.Lists;

/** What a row of a member's table is about, as a key for grouping; see {@link Lists.Subject}. */
record Columns(
    Api api,
    String kind,
    String operation,
    String path,
    String result,
    boolean isFailure,
    Client client) {
  static Columns of(Lists.Subject row) {
    return new Columns(
        row.api(),
        row.kind(),
        row.operation(),
        row.path(),
        row.result(),
        row.failure(),
        row.client());
  }

  boolean isLevel() {
    return kind.equals("held") || kind.equals("stored");
  }

  /** Whether all members have the same row, so that only one of them counts. */
  boolean isReplicated() {
    return kind.equals("history") || kind.equals("stored");
  }

  boolean isRequest() {
    return kind.equals("read") || kind.equals("write");
  }

  /** Whether it counts the calls by which tools find a port of etcd, and a visitor's rights. */
  boolean isProbeOfRights() {
    // KeyPorts reads the first possible key to find a member that serves.
    boolean isFailedProbe = isFailure && operation.equals("get") && path.equals("\\x00");
    return api == Api.KEYS
        && (isFailedProbe || operation.matches("authStatus|userList|leaseLeases"));
  }
}
