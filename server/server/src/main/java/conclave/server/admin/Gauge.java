package conclave.server.admin;

import conclave.http.Metric;

/** Current values, with their names in {@code mntr}. {@link Monitor} reads them. */
public enum Gauge implements Metric {
  UPTIME("milliseconds since the start"),
  ZNODE_COUNT("znodes"),
  APPROXIMATE_DATA_SIZE("bytes of all paths and data"),
  EPHEMERALS_COUNT("ephemerals"),
  WATCH_COUNT("watches"),
  OPEN_FILE_DESCRIPTOR_COUNT("files and sockets that the process has open"),
  MAX_FILE_DESCRIPTOR_COUNT("the limit for open files and sockets"),
  DATA_DIR_FREE_BYTES("free space on the disk of dataDir"),
  DATA_DIR_TOTAL_BYTES("size of the disk of dataDir"),
  LOG_DIR_FREE_BYTES("free space on the disk of a separate dataLogDir"),
  LOG_DIR_TOTAL_BYTES("size of the disk of a separate dataLogDir"),
  UNSYNCED_WRITE_AGE_MS("how long the oldest unsynced write has waited for the disk"),
  DROPPED_LOG_LINES("log lines dropped since the start, because their output was blocked"),
  AUDIT_QUEUE_FULL("1 while writes wait for the audit log"),
  PURGE_INTERVAL_HOURS("autopurge.purgeInterval; 0 if the server keeps all files"),
  DISK_FULL_IN_SECONDS("without autopurge, while files grow: time until a disk is full"),
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      "with TLS: Unix time at which the first of this server's certificates expires"),
  APPLIED_EPOCH("epoch of the last applied transaction"),
  APPLIED_COUNTER("number of the last applied transaction in its epoch"),
  ETCD_KEYS("keys"),
  ETCD_LEASES("leases"),
  ETCD_REVISION("the last revision"),
  ETCD_WATCHERS("watchers on this server"),
  ETCD_USED_BYTES("memory for keys"),
  ETCD_QUOTA_BYTES("this server's quota of memory for keys"),
  ETCD_SPACE_ALARM("1 while writes are refused"),
  NUM_ALIVE_CONNECTIONS("connections of clients"),
  GLOBAL_SESSIONS("sessions of the ensemble"),
  LOCAL_SESSIONS("local sessions of this server"),
  CONNECTION_DROP_PROBABILITY("probability that a new connection is dropped"),
  OUTSTANDING_TLS_HANDSHAKE("TLS handshakes in progress"),
  RECENT_P99_LATENCY("99th percentile of recent requests for znodes; absent without any"),
  RECENT_P99_ETCD_LATENCY("99th percentile of recent calls for keys; absent without any"),
  RECENT_P99_FSYNCTIME("99th percentile of recent syncs of the log; absent without any"),
  AVG_LATENCY("mean time from the arrival of a request to its answer"),
  MIN_LATENCY("shortest time from the arrival of a request to its answer"),
  MAX_LATENCY("longest time from the arrival of a request to its answer"),
  LAST_CLIENT_RESPONSE_SIZE("bytes of the last reply; -1 before the first"),
  MIN_CLIENT_RESPONSE_SIZE("bytes of the smallest reply; -1 before the first"),
  MAX_CLIENT_RESPONSE_SIZE("bytes of the largest reply; -1 before the first"),
  OUTSTANDING_REQUESTS("in-flight requests"),
  UNREAD_BYTES("memory that counts towards maxUnreadBytes"),
  MAX_UNREAD_BYTES("the limit maxUnreadBytes"),
  REQUEST_BYTES("memory that counts towards maxRequestBytes"),
  MAX_REQUEST_BYTES("the limit maxRequestBytes"),
  MEMORY_BYTES("memory that counts towards maxMemoryBytes"),
  MAX_MEMORY_BYTES("the limit maxMemoryBytes"),
  TREE_BYTES("memory of all znodes and ACLs, which counts towards maxTreeBytes"),
  MAX_TREE_BYTES("the limit maxTreeBytes"),
  QUOTA_COUNT_LIMIT_PER_NAMESPACE("the quota of znodes"),
  QUOTA_COUNT_USAGE_PER_NAMESPACE("znodes that count towards the quota"),
  QUOTA_BYTES_LIMIT_PER_NAMESPACE("the quota of bytes"),
  QUOTA_BYTES_USAGE_PER_NAMESPACE("bytes that count towards the quota"),
  SUBTREE_ZNODES("znodes in each of the 20 largest children of the root"),
  SUBTREE_BYTES("bytes in each of the 20 largest children of the root"),
  QUORUM_SIZE("voters"),
  WANTED_VOTERS("voters that the Helm chart's release wants; only in its pods"),
  ENSEMBLE_CONFLICTS("servers with another ensemble id, history or digest; must stay 0"),
  CUT_OFF("1 while no quorum confirms this member's heartbeats"),
  LEADER_TIMEOUT_MS("how long a leader may be silent; 0 while syncLimit applies"),
  LEADER_UPTIME("leader: time since it began to serve clients"),
  LEARNERS("leader: connected followers and observers"),
  SYNCED_FOLLOWERS("leader: synchronised followers"),
  SYNCED_NON_VOTING_FOLLOWERS("leader: synchronised followers without a vote"),
  SILENT_VOTERS("leader: synchronised voters that have stopped answering heartbeats"),
  SYNCED_OBSERVERS("leader, or follower with observerMasterPort: synchronised observers"),
  ATTACHED_BACKUPS("leader: backups that receive its transactions"),
  PENDING_SYNCS("leader: sync requests that wait"),
  LAST_PROPOSAL_SIZE("leader: bytes of the last proposal"),
  MIN_PROPOSAL_SIZE("leader: bytes of the smallest proposal"),
  MAX_PROPOSAL_SIZE("leader: bytes of the largest proposal");

  private final String help;

  Gauge(String help) {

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
