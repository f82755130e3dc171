package conclave.server.admin;

import conclave.server.config.ServerConfig;
import conclave.state.QuotaUse;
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
    sink.word("version", view.version());
    sink.word("server_state", view.mode());
    monitor.member();
    monitor.gauges();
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
    sink.word("peer_state", member.state());
    sink.gauge("quorum_size", member.voters());
    if (member.self().observer()) {
      sink.word("observer_master_id", member.leaderId());
    }
    List<Long> hosted = member.hostedObservers();
    if (hosted != null) {
      sink.gauge("synced_observers", hosted.size());
    }
    ServerView.LeaderView leader = member.leader();
    if (leader != null) {
      sink.gauge("leader_uptime", leader.uptimeMs());
      sink.gauge("learners", leader.learners());
      sink.gauge("synced_followers", leader.syncedFollowers());
      sink.gauge("synced_non_voting_followers", leader.syncedNonVotingFollowers());
      sink.gauge("synced_observers", leader.syncedObservers());
      sink.gauge("pending_syncs", leader.pendingSyncs());
      sink.gauge("last_proposal_size", leader.lastProposalBytes());
      sink.gauge("max_proposal_size", leader.maxProposalBytes());
      sink.gauge("min_proposal_size", leader.minProposalBytes());
    }
  }

  private void keys() {
    ServerView.KeyView keys = view.keys();
    if (keys != null) {
      sink.gauge("etcd_keys", keys.keys());
      sink.gauge("etcd_leases", keys.leases());
      sink.gauge("etcd_watchers", keys.watchers());
      sink.gauge("etcd_revision", keys.revision());
      sink.gauge("etcd_used_bytes", keys.usedBytes());
      sink.gauge("etcd_quota_bytes", keys.quotaBytes());
      sink.gauge("etcd_space_alarm", keys.hasSpaceAlarm() ? 1 : 0);
    }
  }

  private void gauges() {
    SummaryValues latency = metrics.read(Summary.LATENCY);
    sink.gauge("avg_latency", latency.average());
    sink.gauge("max_latency", latency.max());
    sink.gauge("min_latency", latency.min());
    sink.gauge("packets_received", metrics.read(Counter.PACKETS_RECEIVED));
    sink.gauge("packets_sent", metrics.read(Counter.PACKETS_SENT));
    sink.gauge("num_alive_connections", view.admission().connections());
    sink.gauge("outstanding_requests", view.outstandingRequests());
    sink.gauge("uptime", view.uptimeMs());
    sink.gauge("znode_count", view.nodeCount());
    sink.gauge("watch_count", view.watchCount());
    sink.gauge("ephemerals_count", view.ephemeralsCount());
    sink.gauge("approximate_data_size", view.approximateDataSizeBytes());
    sink.gauge("global_sessions", view.globalSessionCount());
    List<SessionView> local = view.localSessions();
    sink.gauge("local_sessions", local == null ? 0 : local.size());
    sink.gauge("open_file_descriptor_count", view.environment().openFileDescriptors());
    sink.gauge("max_file_descriptor_count", view.environment().maxFileDescriptors());
    sink.gauge("connection_drop_probability", view.admission().dropProbability());
    responseSizes(metrics.read(Summary.CLIENT_RESPONSE_SIZE));
    sink.gauge("outstanding_tls_handshake", view.admission().handshakes());
    ServerConfig.Limits limits = view.config().limits();
    sink.gauge("unread_bytes", view.admission().unread().bytes());
    sink.gauge("max_unread_bytes", limits.maxUnreadBytes());
    sink.gauge("request_bytes", view.requestBytes());
    sink.gauge("max_request_bytes", limits.clientMemory().requestBytes());
    sink.gauge("tree_bytes", view.treeBytes());
    sink.gauge("max_tree_bytes", limits.growth().treeBytes());
    sink.gauge("auth_failed_count", metrics.read(Counter.AUTH_FAILED_COUNT));
    sink.gauge("non_mtls_remote_conn_count", metrics.read(Counter.NON_MTLS_REMOTE_CONN_COUNT));
    sink.gauge("non_mtls_local_conn_count", metrics.read(Counter.NON_MTLS_LOCAL_CONN_COUNT));
  }

  /** Adds the sizes of responses, which are -1 before the first response, as in ZooKeeper. */
  private void responseSizes(SummaryValues sizes) {
    boolean none = sizes.count() == 0;
    sink.gauge("last_client_response_size", none ? -1 : sizes.last());
    sink.gauge("max_client_response_size", none ? -1 : sizes.max());
    sink.gauge("min_client_response_size", none ? -1 : sizes.min());
  }

  private void counters() {
    for (Counter counter : Counter.values()) {
      if (!counter.isGauge()) {
        sink.counter(counter.key(), metrics.read(counter));
      }
    }
  }

  private void summaries() {
    for (Summary summary : Summary.values()) {
      if (!summary.isGauge()) {
        sink.summary(summary.key(), metrics.read(summary), summary.hasPercentiles());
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
    quotas("quota_count_limit_per_namespace", quotas, QuotaUse::countLimit);
    quotas("quota_bytes_limit_per_namespace", quotas, QuotaUse::bytesLimit);
    quotas("quota_count_usage_per_namespace", quotas, QuotaUse::count);
    quotas("quota_bytes_usage_per_namespace", quotas, QuotaUse::bytes);
  }

  private void quotas(
      String key, SortedMap<String, QuotaUse> quotas, ToLongFunction<QuotaUse> figure) {
    SortedMap<String, Long> values = new TreeMap<>();
    quotas.forEach((name, use) -> values.put(name, figure.applyAsLong(use)));
    sink.gauges(key, values);
  }
}
