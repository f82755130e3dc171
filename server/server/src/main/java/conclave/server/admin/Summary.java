package conclave.server.admin;

/**
 * Measurements with their names in {@code mntr}: times in milliseconds, sizes, lengths of queues.
 * As with {@link Counter}, those without a help text stay at zero.
 */
public enum Summary implements ServerMetric {
  COMMIT_COMMIT_PROC_REQ_QUEUED,
  COMMIT_PROCESS_TIME,
  CONCURRENT_REQUEST_PROCESSING_IN_COMMIT_PROCESSOR,
  CONNECTION_TOKEN_DEFICIT,
  DBINITTIME(Topic.SERVER, "time to read the data at the start"),
  ELECTION_TIME(Topic.ENSEMBLE, "time for an election"),
  FOLLOWER_SYNC_TIME(Topic.ENSEMBLE, "follower: time to synchronise with the leader"),
  FSYNCTIME(Topic.LOG, "time for one sync of the transaction log"),
  INFLIGHT_DIFF_COUNT,
  INFLIGHT_SNAP_COUNT,
  LEADER_UNAVAILABLE_TIME(
      Topic.ENSEMBLE, "leader: time without serving clients, recorded when service resumes"),
  LEARNER_REQUEST_PROCESSOR_QUEUE_SIZE,
  NETTY_QUEUED_BUFFER_CAPACITY,
  NODE_CHANGED_WATCH_COUNT(Topic.REQUESTS, "watches triggered by one change of data"),
  NODE_CHILDREN_WATCH_COUNT(Topic.REQUESTS, "watches triggered by one change of children"),
  NODE_CREATED_WATCH_COUNT(Topic.REQUESTS, "watches triggered by one creation"),
  NODE_DELETED_WATCH_COUNT(Topic.REQUESTS, "watches triggered by one deletion"),
  OBSERVER_SYNC_TIME(Topic.ENSEMBLE, "observer: time to synchronise with the leader"),
  PENDING_SESSION_QUEUE_SIZE,
  PREP_PROCESS_TIME,
  PREP_PROCESSOR_QUEUE_SIZE(Topic.LOG, "requests that wait for the replica's thread"),
  PROPOSAL_PROCESS_TIME,
  READ_COMMIT_PROC_ISSUED,
  READ_COMMIT_PROC_REQ_QUEUED,
  READS_AFTER_WRITE_IN_SESSION_QUEUE,
  READS_ISSUED_FROM_SESSION_QUEUE,
  REQUESTS_IN_SESSION_QUEUE,
  RESTORE_TIME(Topic.LOG, "time for a restore command"),
  SESSION_QUEUES_DRAINED,
  SNAPSHOTTIME(Topic.LOG, "time to write a snapshot"),
  SOCKET_CLOSING_TIME,
  STARTUP_SNAP_LOAD_TIME,
  STARTUP_TXNS_LOAD_TIME,
  STARTUP_TXNS_LOADED(Topic.SERVER, "transactions replayed at the start"),
  SYNC_PROCESS_TIME,
  SYNC_PROCESSOR_BATCH_SIZE(Topic.LOG, "transactions in one sync"),
  SYNC_PROCESSOR_QUEUE_SIZE,
  TIME_WAITING_EMPTY_POOL_IN_COMMIT_PROCESSOR_READ_MS,
  UNAVAILABLE_TIME(Topic.ENSEMBLE, "time without serving clients, recorded when service resumes"),
  WRITE_BATCH_TIME_IN_COMMIT_PROCESSOR,
  WRITE_COMMIT_PROC_ISSUED,
  WRITE_COMMIT_PROC_REQ_QUEUED,

  // With percentiles.
  CLOSE_SESSION_PREP_TIME,
  COMMIT_PROPAGATION_LATENCY,
  DEAD_WATCHERS_CLEANER_LATENCY,
  ETCD_LATENCY(Topic.REQUESTS, "time from the arrival of a call for keys or leases to its answer"),
  JVM_PAUSE_TIME_MS(Topic.REQUESTS, "pauses of the process, from 30 ms"),
  LOCAL_WRITE_COMMITTED_TIME_MS,
  OM_COMMIT_PROCESS_TIME_MS,
  OM_PROPOSAL_PROCESS_TIME_MS,
  PREP_PROCESSOR_QUEUE_TIME_MS(Topic.LOG, "time that a request waits for the replica's thread"),
  PROPAGATION_LATENCY,
  PROPOSAL_ACK_CREATION_LATENCY,
  PROPOSAL_LATENCY,
  QUORUM_ACK_LATENCY,
  READ_COMMITPROC_TIME_MS,
  READ_FINAL_PROC_TIME_MS,
  READLATENCY(Topic.REQUESTS, "time from the arrival of a read to its answer"),
  REQUEST_THROTTLE_QUEUE_TIME_MS(Topic.REQUESTS, "time that requests had to wait"),
  SERVER_WRITE_COMMITTED_TIME_MS,
  SYNC_PROCESSOR_QUEUE_AND_FLUSH_TIME_MS,
  SYNC_PROCESSOR_QUEUE_FLUSH_TIME_MS(
      Topic.LOG, "time for one sync of the transaction log, with percentiles"),
  SYNC_PROCESSOR_QUEUE_TIME_MS,
  UPDATELATENCY(Topic.REQUESTS, "time from the arrival of a write to its answer"),
  WRITE_COMMITPROC_TIME_MS,
  WRITE_FINAL_PROC_TIME_MS,

  // Listed among the gauges.
  LATENCY(Topic.REQUESTS, "time from the arrival of a request to its answer"),
  CLIENT_RESPONSE_SIZE(Topic.REQUESTS, "bytes of a reply");

  private final Topic topic;
  private final String help;

  /** Declares a metric that is always zero. */
  Summary() {
    this(Topic.ALWAYS_ZERO, Counter.ALWAYS_ZERO);
  }

  Summary(Topic topic, String help) {
    this.topic = topic;
    this.help = help;
  }

  @Override
  public Topic topic() {
    return topic;
  }

  @Override
  public Type type() {
    return Type.SUMMARY;
  }

  @Override
  public String help() {
    return help;
  }

  public boolean hasPercentiles() {
    return ordinal() >= CLOSE_SESSION_PREP_TIME.ordinal() && !isGauge();
  }

  /** Whether it is listed among the gauges. */
  public boolean isGauge() {
    return ordinal() >= LATENCY.ordinal();
  }
}
