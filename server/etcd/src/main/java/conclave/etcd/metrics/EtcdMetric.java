package conclave.etcd.metrics;

import conclave.http.Metric;

/** The metrics on etcd's port, with the names that dashboards for etcd expect. */
public enum EtcdMetric implements Metric {
  ETCD_SERVER_VERSION("1, with the version of etcd's API as a label"),
  ETCD_SERVER_ID("1, with this member's id as a label"),
  ETCD_SERVER_HAS_LEADER("1 while there is a leader"),
  ETCD_SERVER_IS_LEADER("1 on the leader"),
  ETCD_SERVER_QUOTA_BACKEND_BYTES(
      "the storage limit for keys that applies while this server leads"),
  ETCD_MVCC_DB_TOTAL_SIZE_IN_BYTES("memory for keys and their history"),
  ETCD_MVCC_DB_TOTAL_SIZE_IN_USE_IN_BYTES("memory for keys"),
  ETCD_DEBUGGING_MVCC_KEYS_TOTAL("keys"),
  ETCD_DEBUGGING_MVCC_CURRENT_REVISION("the last revision"),
  ETCD_DEBUGGING_MVCC_COMPACT_REVISION("the revision of the last compaction"),
  ETCD_DEBUGGING_MVCC_WATCHER_TOTAL("watchers on this server"),
  ETCD_DEBUGGING_MVCC_PENDING_EVENTS_TOTAL("events that the slowest watcher is behind"),
  ETCD_DEBUGGING_MVCC_DB_COMPACTION_KEYS_TOTAL(
      Type.COUNTER, "events that compactions have discarded"),
  ETCD_MVCC_PUT_TOTAL(Type.COUNTER, "applied puts"),
  ETCD_MVCC_DELETE_TOTAL(Type.COUNTER, "applied deletions that have found a key"),
  ETCD_MVCC_RANGE_TOTAL(Type.COUNTER, "reads and comparisons for this server's clients"),
  ETCD_MVCC_TXN_TOTAL(Type.COUNTER, "transactions of this server's clients"),
  ETCD_HISTORY_AGE_SECONDS("age of the oldest revision that can be watched"),
  ETCD_HISTORY_TOO_SHORT(
      "1 for ten minutes after a compaction for lack of memory has cancelled a watcher"),
  ETCD_SERVER_IS_LEARNER("1 on an observer"),
  ETCD_SERVER_LEADER_CHANGES_SEEN_TOTAL(Type.COUNTER, "leaders' terms that this server has joined"),
  ETCD_SERVER_PROPOSALS_COMMITTED_TOTAL("transactions committed since the start, also of znodes"),
  ETCD_SERVER_PROPOSALS_APPLIED_TOTAL("the same, because a commit applies them"),
  ETCD_SERVER_PROPOSALS_PENDING("writes of keys in flight on this server"),
  ETCD_SERVER_PROPOSALS_FAILED_TOTAL(
      Type.COUNTER, "writes of keys that failed for lack of a leader or by overload"),
  ETCD_DISK_WAL_FSYNC_DURATION_SECONDS(Type.HISTOGRAM, "time of a sync of the transaction log"),
  ETCD_DISK_BACKEND_COMMIT_DURATION_SECONDS(
      Type.HISTOGRAM, "time to apply a batch of committed transactions"),
  ETCD_NETWORK_CLIENT_GRPC_RECEIVED_BYTES_TOTAL(Type.COUNTER, "bytes of clients' messages"),
  ETCD_NETWORK_CLIENT_GRPC_SENT_BYTES_TOTAL(Type.COUNTER, "bytes of replies"),
  ETCD_NETWORK_PEER_RECEIVED_BYTES_TOTAL(
      Type.COUNTER, "bytes of packets from each member, without snapshots"),
  ETCD_NETWORK_PEER_SENT_BYTES_TOTAL(
      Type.COUNTER, "bytes of packets to each member, without snapshots"),
  ETCD_NETWORK_PEER_SENT_FAILURES_TOTAL(
      Type.COUNTER, "the leader's checks, two a second, that found a voter disconnected"),
  ETCD_NETWORK_PEER_ROUND_TRIP_TIME_SECONDS(
      Type.HISTOGRAM, "time until a follower or observer answers the leader's heartbeat"),
  GRPC_SERVER_STARTED_TOTAL(Type.COUNTER, "calls that have begun, by method; also those with JSON"),
  GRPC_SERVER_HANDLED_TOTAL(Type.COUNTER, "calls that have ended, by method and status"),
  GRPC_SERVER_MSG_RECEIVED_TOTAL(Type.COUNTER, "clients' messages, by method"),
  GRPC_SERVER_MSG_SENT_TOTAL(Type.COUNTER, "replies, by method"),
  GRPC_SERVER_HANDLING_SECONDS(Type.HISTOGRAM, "duration of calls, by method");

  private final Type type;
  private final String help;

  EtcdMetric(String help) {
    this(Type.GAUGE, help);
  }

  EtcdMetric(Type type, String help) {
    this.type = type;

    this.help = help;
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
