package conclave.server.admin;

import conclave.protocol.Zxid;
import conclave.server.config.ServerConfig;
import conclave.state.QuotaUse;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Lists all metrics of a server in the order of {@code mntr}. */
public final class Monitor {

  private final ServerView view;
  private final ServerMetrics metrics;
  private final MetricSink sink;

  private Monitor(ServerView view, MetricSink sink) {
    this.view = view;
    this.metrics = view.metrics();
    this.sink = sink;
  }

  /** Passes all current metrics to {@code sink}. */
  public static void request(ServerView view, MetricSink sink) {
    Monitor monitor = new Monitor(view, sink);
    sink.word(TextMetric.VERSION, view.version());
    sink.word(TextMetric.SERVER_STATE, view.mode());
    monitor.member();
    monitor.gauges();
    monitor.condition();
    monitor.keys();
    monitor.counters();
    monitor.summaries();
    monitor.namespaces();
  }

  private void member() {
    ServerView.MemberView member = view.member();
    if (member == null) {
      return;
    }
    sink.word(TextMetric.PEER_STATE, member.state());
    sink.gauge(Gauge.QUORUM_SIZE, member.voters());
    int wantedVoters = view.assessment().wantedVoters();
    if (wantedVoters > 0) {
      sink.gauge(Gauge.WANTED_VOTERS, wantedVoters);
    }
    sink.gauge(Gauge.ENSEMBLE_CONFLICTS, view.conflicts().size());
    if (member.self().observer()) {
      sink.word(TextMetric.OBSERVER_MASTER_ID, member.leaderId());
    }
    List<Long> hosted = member.hostedObservers();
    if (hosted != null) {
      sink.gauge(Gauge.SYNCED_OBSERVERS, hosted.size());
    }
    ServerView.LeaderView leader = member.leader();
    if (leader != null) {
      sink.gauge(Gauge.LEADER_UPTIME, leader.uptimeMs());
      sink.gauge(Gauge.LEARNERS, leader.learners());
      sink.gauge(Gauge.SYNCED_FOLLOWERS, leader.syncedFollowers());
      sink.gauge(Gauge.SYNCED_NON_VOTING_FOLLOWERS, leader.syncedNonVotingFollowers());
      sink.gauge(Gauge.SYNCED_OBSERVERS, leader.syncedObservers());
      sink.gauge(Gauge.PENDING_SYNCS, leader.pendingSyncs());
      sink.gauge(Gauge.LAST_PROPOSAL_SIZE, leader.lastProposalBytes());
      sink.gauge(Gauge.MAX_PROPOSAL_SIZE, leader.maxProposalBytes());
      sink.gauge(Gauge.MIN_PROPOSAL_SIZE, leader.minProposalBytes());
      sink.gauge(Gauge.SILENT_VOTERS, leader.silentVoters());
      sink.gauge(Gauge.ATTACHED_BACKUPS, leader.attachedBackups());
    }
    sink.gauge(Gauge.CUT_OFF, view.isCutOff() ? 1 : 0);
    sink.gauge(Gauge.LEADER_TIMEOUT_MS, view.leaderTimeoutMs());
  }

  private void condition() {
    long zxid = view.lastProcessedZxid();
    sink.gauge(Gauge.APPLIED_EPOCH, Zxid.epoch(zxid));
    sink.gauge(Gauge.APPLIED_COUNTER, Zxid.counter(zxid));
    Path data = view.config().directories().dataDir();
    Path log = view.config().directories().dataLogDir();
    space(data, Gauge.DATA_DIR_FREE_BYTES, Gauge.DATA_DIR_TOTAL_BYTES);
    if (!log.equals(data)) {
      space(log, Gauge.LOG_DIR_FREE_BYTES, Gauge.LOG_DIR_TOTAL_BYTES);
    }
    sink.gauge(Gauge.UNSYNCED_WRITE_AGE_MS, view.unsyncedAgeMs());
    sink.gauge(Gauge.DROPPED_LOG_LINES, LogQueue.droppedLines());
    sink.gauge(Gauge.AUDIT_QUEUE_FULL, LogQueue.isAuditFull() ? 1 : 0);
    sink.gauge(Gauge.PURGE_INTERVAL_HOURS, view.config().purge().intervalHours());
    view.secondsUntilDiskIsFull()
        .ifPresent(seconds -> sink.gauge(Gauge.DISK_FULL_IN_SECONDS, seconds));
    view.certificateExpiry()
        .ifPresent(
            at -> sink.gauge(Gauge.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS, at.getEpochSecond()));
  }

  private void space(Path directory, Gauge free, Gauge total) {
    ServerView.Space space = view.space(directory);
    sink.gauge(free, space.freeBytes());
    sink.gauge(total, space.totalBytes());
  }

  private void keys() {
    ServerView.KeyView keys = view.keys();
    if (keys != null) {
      sink.gauge(Gauge.ETCD_KEYS, keys.keys());
      sink.gauge(Gauge.ETCD_LEASES, keys.leases());
      sink.gauge(Gauge.ETCD_WATCHERS, keys.watchers());
      sink.gauge(Gauge.ETCD_REVISION, keys.revision());
      sink.gauge(Gauge.ETCD_USED_BYTES, keys.usedBytes());
      sink.gauge(Gauge.ETCD_QUOTA_BYTES, keys.quotaBytes());
      sink.gauge(Gauge.ETCD_SPACE_ALARM, keys.hasSpaceAlarm() ? 1 : 0);
    }
  }

  private void gauges() {
    SummaryValues latency = metrics.read(Summary.LATENCY);
    sink.gauge(Gauge.AVG_LATENCY, latency.average());
    sink.gauge(Gauge.MAX_LATENCY, latency.max());
    sink.gauge(Gauge.MIN_LATENCY, latency.min());
    metrics.recentLatencies().read(view.uptimeMs()).forEach(sink::gauge);
    counterAsGauge(Counter.PACKETS_RECEIVED);
    counterAsGauge(Counter.PACKETS_SENT);
    sink.gauge(Gauge.NUM_ALIVE_CONNECTIONS, view.admission().connections());
    sink.gauge(Gauge.OUTSTANDING_REQUESTS, view.outstandingRequests());
    sink.gauge(Gauge.UPTIME, view.uptimeMs());
    sink.gauge(Gauge.ZNODE_COUNT, view.nodeCount());
    sink.gauge(Gauge.WATCH_COUNT, view.watchCount());
    sink.gauge(Gauge.EPHEMERALS_COUNT, view.ephemeralsCount());
    sink.gauge(Gauge.APPROXIMATE_DATA_SIZE, view.approximateDataSizeBytes());
    sink.gauge(Gauge.GLOBAL_SESSIONS, view.globalSessionCount());
    List<SessionView> local = view.localSessions();
    sink.gauge(Gauge.LOCAL_SESSIONS, local == null ? 0 : local.size());
    sink.gauge(Gauge.OPEN_FILE_DESCRIPTOR_COUNT, view.environment().openFileDescriptors());
    sink.gauge(Gauge.MAX_FILE_DESCRIPTOR_COUNT, view.environment().maxFileDescriptors());
    sink.gauge(Gauge.CONNECTION_DROP_PROBABILITY, view.admission().dropProbability());
    responseSizes(metrics.read(Summary.CLIENT_RESPONSE_SIZE));
    sink.gauge(Gauge.OUTSTANDING_TLS_HANDSHAKE, view.admission().handshakes());
    ServerConfig.Limits limits = view.config().limits();
    sink.gauge(Gauge.UNREAD_BYTES, view.admission().unread().bytes());
    sink.gauge(Gauge.MAX_UNREAD_BYTES, limits.maxUnreadBytes());
    sink.gauge(Gauge.REQUEST_BYTES, view.requestBytes());
    sink.gauge(Gauge.MAX_REQUEST_BYTES, limits.clientMemory().requestBytes());
    sink.gauge(Gauge.MEMORY_BYTES, view.admission().memory().usedBytes());
    sink.gauge(Gauge.MAX_MEMORY_BYTES, view.admission().memory().maxBytes());
    sink.gauge(Gauge.TREE_BYTES, view.treeBytes());
    sink.gauge(Gauge.MAX_TREE_BYTES, limits.growth().treeBytes());
    counterAsGauge(Counter.AUTH_FAILED_COUNT);
    counterAsGauge(Counter.NON_MTLS_REMOTE_CONN_COUNT);
    counterAsGauge(Counter.NON_MTLS_LOCAL_CONN_COUNT);
  }

  private void counterAsGauge(Counter counter) {
    sink.gauge(counter, metrics.read(counter));
  }

  /** Adds the sizes of responses, which are -1 before the first response, as in ZooKeeper. */
  private void responseSizes(SummaryValues sizes) {
    boolean none = sizes.count() == 0;
    sink.gauge(Gauge.LAST_CLIENT_RESPONSE_SIZE, none ? -1 : sizes.last());
    sink.gauge(Gauge.MAX_CLIENT_RESPONSE_SIZE, none ? -1 : sizes.max());
    sink.gauge(Gauge.MIN_CLIENT_RESPONSE_SIZE, none ? -1 : sizes.min());
  }

  private void counters() {
    for (Counter counter : Counter.values()) {
      if (!counter.isGauge()) {
        sink.counter(counter, metrics.read(counter));
      }
    }
  }

  private void summaries() {
    for (Summary summary : Summary.values()) {
      if (!summary.isGauge()) {
        sink.summary(summary, metrics.read(summary), summary.hasPercentiles());
      }
    }
  }

  private void namespaces() {
    NamespaceMetric quota = NamespaceMetric.QUOTA_EXCEEDED_ERROR_PER_NAMESPACE;
    sink.counters(quota, metrics.read(quota));
    for (NamespaceMetric metric :
        List.of(NamespaceMetric.READ_PER_NAMESPACE, NamespaceMetric.WRITE_PER_NAMESPACE)) {
      sink.summaries(metric, metrics.read(metric));
    }
    SortedMap<String, QuotaUse> quotas = view.quotas();
    quotas(Gauge.QUOTA_COUNT_LIMIT_PER_NAMESPACE, quotas, QuotaUse::countLimit);
    quotas(Gauge.QUOTA_BYTES_LIMIT_PER_NAMESPACE, quotas, QuotaUse::bytesLimit);
    quotas(Gauge.QUOTA_COUNT_USAGE_PER_NAMESPACE, quotas, QuotaUse::count);
    quotas(Gauge.QUOTA_BYTES_USAGE_PER_NAMESPACE, quotas, QuotaUse::bytes);
  }

  private void quotas(
      Gauge gauge, SortedMap<String, QuotaUse> quotas, ToLongFunction<QuotaUse> figure) {
    SortedMap<String, Long> values = new TreeMap<>();
    quotas.forEach((name, use) -> values.put(name, figure.applyAsLong(use)));
    sink.gauges(gauge, values);
  }
}
