package conclave.server.admin;

/**
 * Counters, with their names in {@code mntr}. Those without a help text belong to parts that this
 * server doesn't have. They stay at zero, because monitoring tools may expect them.
 */
public enum Counter implements ServerMetric {
  ADD_DEAD_WATCHER_STALL_TIME,
  BYTES_RECEIVED_COUNT(Topic.REQUESTS, "bytes received from clients"),
  CNXN_CLOSED_WITHOUT_ZK_SERVER_RUNNING(
      Topic.SESSIONS, "connections closed because there is no leader"),
  COMMIT_COUNT(Topic.ENSEMBLE, "leader: committed transactions"),
  CONNECTION_DROP_COUNT(Topic.SESSIONS, "closed connections"),
  CONNECTION_REJECTED(Topic.SESSIONS, "refused connections"),
  CONNECTION_REQUEST_COUNT(Topic.SESSIONS, "handshakes"),
  CONNECTION_REVALIDATE_COUNT(Topic.SESSIONS, "handshakes of existing sessions"),
  DEAD_WATCHERS_CLEARED,
  DEAD_WATCHERS_QUEUED,
  DIFF_COUNT(Topic.ENSEMBLE, "leader: servers synchronised from the log"),
  DIGEST_MISMATCHES_COUNT(
      Topic.SERVER, "transactions after which the tree differs from the leader's; must stay 0"),
  ENSEMBLE_AUTH_FAIL(Topic.SESSIONS, "failed checks of ensembleAuthName"),
  ENSEMBLE_AUTH_SKIP(Topic.SESSIONS, "skipped checks of ensembleAuthName"),
  ENSEMBLE_AUTH_SUCCESS(Topic.SESSIONS, "successful checks of ensembleAuthName"),
  INSECURE_ADMIN_COUNT,
  LARGE_REQUESTS_REJECTED(Topic.REQUESTS, "requests refused because of their size"),
  LEARNER_COMMIT_RECEIVED_COUNT(Topic.ENSEMBLE, "follower, observer: commits received"),
  LEARNER_PROPOSAL_RECEIVED_COUNT(Topic.ENSEMBLE, "follower, observer: proposals received"),
  LOOKING_COUNT(Topic.ENSEMBLE, "elections"),
  OUTSTANDING_CHANGES_QUEUED,
  OUTSTANDING_CHANGES_REMOVED,
  PREP_PROCESSOR_REQUEST_QUEUED(Topic.LOG, "requests passed to the replica's thread"),
  PROPOSAL_COUNT(Topic.ENSEMBLE, "leader: proposed transactions"),
  QUIT_LEADING_DUE_TO_DISLOYAL_VOTER,
  REQUEST_COMMIT_QUEUED,
  REQUEST_THROTTLE_WAIT_COUNT(Topic.REQUESTS, "requests that had to wait"),
  REQUESTS_NOT_FORWARDED_TO_COMMIT_PROCESSOR,
  RESPONSE_BYTES(Topic.REQUESTS, "bytes of replies"),
  RESPONSE_PACKET_CACHE_HITS,
  RESPONSE_PACKET_CACHE_MISSES,
  RESPONSE_PACKET_GET_CHILDREN_CACHE_HITS,
  RESPONSE_PACKET_GET_CHILDREN_CACHE_MISSES,
  RESTORE_ERROR_COUNT(Topic.LOG, "failed restore commands"),
  RESTORE_RATE_LIMITED_COUNT(Topic.LOG, "restore commands refused by the rate limit"),
  REVALIDATE_COUNT,
  SESSIONLESS_CONNECTIONS_EXPIRED(
      Topic.SESSIONS, "connections closed because they opened no session in time"),
  SKIP_LEARNER_REQUEST_TO_NEXT_PROCESSOR_COUNT,
  SNAP_COUNT(Topic.ENSEMBLE, "leader: servers synchronised by a snapshot"),
  SNAPSHOT_ERROR_COUNT(Topic.LOG, "failed snapshot commands"),
  SNAPSHOT_RATE_LIMITED_COUNT(Topic.LOG, "snapshot commands refused by the rate limit"),
  STALE_REPLIES,
  STALE_REQUESTS(Topic.REQUESTS, "requests that waited longer than their session's timeout"),
  STALE_REQUESTS_DROPPED(
      Topic.REQUESTS, "waiting requests that were dropped without being executed"),
  STALE_SESSIONS_EXPIRED(Topic.SESSIONS, "expired sessions"),
  SYNC_PROCESSOR_REQUEST_QUEUED(Topic.LOG, "logged transactions"),
  THROTTLED_OPS(Topic.REQUESTS, "requests refused under load, because they waited too long"),
  TLS_HANDSHAKE_EXCEEDED(Topic.SESSIONS, "TLS handshakes over the limit, or shed in an overload"),
  UNRECOVERABLE_ERROR_COUNT,
  UNSUCCESSFUL_HANDSHAKE(Topic.SESSIONS, "failed TLS handshakes"),
  SLOW_REQUESTS(Topic.REQUESTS, "requests and calls that took slowRequestMs or longer"),
  FAILED_REQUESTS(
      Topic.REQUESTS,
      "failed requests, calls and connections; without ordinary answers such as NONODE"),
  WATCH_BYTES(Topic.REQUESTS, "bytes of watch events"),

  // Listed among the gauges, as in ZooKeeper.
  PACKETS_RECEIVED(Topic.REQUESTS, "frames received from clients so far"),
  PACKETS_SENT(Topic.REQUESTS, "frames sent to clients so far"),
  AUTH_FAILED_COUNT(Topic.SESSIONS, "failed authentications since the start"),
  NON_MTLS_LOCAL_CONN_COUNT(
      Topic.SESSIONS, "connections from this host without a client certificate, since the start"),
  NON_MTLS_REMOTE_CONN_COUNT(
      Topic.SESSIONS, "connections from other hosts without a client certificate, since the start"),

  // Only in the AdminServer, as in ZooKeeper.
  FSYNC_THRESHOLD_EXCEED_COUNT(
      Topic.LOG, "syncs so far over fsync.warningthresholdms; AdminServer only");

  /** The help text of a metric that exists only for the sake of ZooKeeper's dashboards. */
  static final String ALWAYS_ZERO = "always 0; not measured by Conclave";

  private final Topic topic;
  private final String help;

  /** Declares a metric that is always zero. */
  Counter() {
    this(Topic.ALWAYS_ZERO, Counter.ALWAYS_ZERO);
  }

  Counter(Topic topic, String help) {
    this.topic = topic;
    this.help = help;
  }

  @Override
  public Topic topic() {
    return topic;
  }

  @Override
  public Type type() {
    return isGauge() ? Type.GAUGE : Type.COUNTER;
  }

  @Override
  public String help() {
    return help;
  }

  /** Whether {@code srst} resets it. */
  boolean isResettable() {
    return this != AUTH_FAILED_COUNT
        && this != NON_MTLS_LOCAL_CONN_COUNT
        && this != NON_MTLS_REMOTE_CONN_COUNT;
  }

  /** Whether it is listed among the gauges. */
  boolean isGauge() {
    return ordinal() >= PACKETS_RECEIVED.ordinal();
  }
}
