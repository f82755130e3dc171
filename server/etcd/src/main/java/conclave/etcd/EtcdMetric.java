package conclave.etcd;

import conclave.http.Metric;

/** The metrics on etcd's port, with the names that dashboards for etcd expect. */
enum EtcdMetric implements Metric {
  ETCD_SERVER_VERSION("1, with the version of etcd's API as a label"),
  ETCD_SERVER_ID("1, with this member's id as a label"),
  ETCD_SERVER_HAS_LEADER("1 while there is a leader"),
  ETCD_SERVER_IS_LEADER("1 on the leader"),
  ETCD_SERVER_QUOTA_BACKEND_BYTES("this server's quota of memory for keys"),
  ETCD_MVCC_DB_TOTAL_SIZE_IN_BYTES("memory for keys and their history"),
  ETCD_MVCC_DB_TOTAL_SIZE_IN_USE_IN_BYTES("memory for keys"),
  ETCD_DEBUGGING_MVCC_KEYS_TOTAL("keys"),
  ETCD_DEBUGGING_MVCC_CURRENT_REVISION("the last revision"),
  ETCD_DEBUGGING_MVCC_COMPACT_REVISION("the revision of the last compaction"),
  ETCD_DEBUGGING_MVCC_WATCHER_TOTAL("watchers on this server");

  private final String help;

  EtcdMetric(String help) {

    this.help = help;
  }

  @Override
  public Type type() {
    return Type.GAUGE;
  }

  @Override
  public String help() {
    return help;
  }
}
