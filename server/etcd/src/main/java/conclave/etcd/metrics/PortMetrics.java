package conclave.etcd.metrics;

import conclave.etcd.host.EtcdHost;
import conclave.etcd.rpc.RpcMethod;
import conclave.etcd.values.EtcdVersions;
import conclave.http.PrometheusText;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The page {@code /metrics} of etcd's port. Thread-safe. */
public final class PortMetrics {
  private final KeyspaceService service;
  private final EtcdHost host;
  private final LongSupplier watchers;
  private final LongSupplier firstUnsentRevision;
  private final LongAdder ranges = new LongAdder();
  private final LongAdder txns = new LongAdder();
  private final Map<String, MethodMetrics> methods = new ConcurrentHashMap<>();

  public PortMetrics(
      KeyspaceService service,
      EtcdHost host,
      LongSupplier watchers,
      LongSupplier firstUnsentRevision) {
    this.service = service;
    this.host = host;
    this.watchers = watchers;
    this.firstUnsentRevision = firstUnsentRevision;
  }

  /** Counts the reads of a request. As in etcd, a comparison is a read. */
  public void count(Request request, Reply reply) {
    if (reply instanceof Reply.Txn) {
      txns.increment();
    }
    int reads = reads(request, reply);
    if (reads > 0) {
      ranges.add(reads);
    }
  }

  private static int reads(Request request, Reply reply) {
    if (!(request instanceof Request.Txn txn && reply instanceof Reply.Txn result)) {
      return reply instanceof Reply.Range ? 1 : 0;
    }
    List<Request.Operation> branch = result.succeeded() ? txn.success() : txn.failure();
    int reads = txn.compares().size();
    for (int i = 0; i < result.replies().size(); i++) {
      reads += reads(branch.get(i), result.replies().get(i));
    }
    return reads;
  }

  public MethodMetrics of(RpcMethod<?> method) {
    MethodMetrics known = methods.get(method.path());
    return known != null
        ? known
        : methods.computeIfAbsent(method.path(), path -> new MethodMetrics(method));
  }

  public String text() {
    PrometheusText text = new PrometheusText();
    writeState(text);
    writeCalls(text);
    host.metrics().accept(text);
    return text.toString();
  }

  private void writeState(PrometheusText text) {
    KeyspaceService.Status status = service.status();
    Keyspace keyspace = service.applied();
    long used = keyspace.sizeBytes();
    String version = EtcdVersions.SERVER;
    String id = Long.toHexString(status.member());

    text.single(EtcdMetric.ETCD_SERVER_VERSION, 1, "server_version", version);
    text.single(EtcdMetric.ETCD_SERVER_ID, 1, "server_id", id);
    text.single(EtcdMetric.ETCD_SERVER_HAS_LEADER, status.leader() == 0 ? 0 : 1);
    text.single(EtcdMetric.ETCD_SERVER_IS_LEADER, status.leader() == status.member() ? 1 : 0);
    text.single(EtcdMetric.ETCD_SERVER_QUOTA_BACKEND_BYTES, service.quotaBytes());
    text.single(EtcdMetric.ETCD_MVCC_DB_TOTAL_SIZE_IN_BYTES, used + keyspace.historyBytes());
    text.single(EtcdMetric.ETCD_MVCC_DB_TOTAL_SIZE_IN_USE_IN_BYTES, used);
    text.single(EtcdMetric.ETCD_DEBUGGING_MVCC_KEYS_TOTAL, keyspace.keyCount());
    text.single(EtcdMetric.ETCD_DEBUGGING_MVCC_CURRENT_REVISION, keyspace.revision());
    text.single(EtcdMetric.ETCD_DEBUGGING_MVCC_COMPACT_REVISION, keyspace.compactRevision());
    text.single(EtcdMetric.ETCD_DEBUGGING_MVCC_WATCHER_TOTAL, watchers.getAsLong());
    text.single(
        EtcdMetric.ETCD_DEBUGGING_MVCC_PENDING_EVENTS_TOTAL,
        keyspace.eventsFrom(firstUnsentRevision.getAsLong()));
    text.single(
        EtcdMetric.ETCD_DEBUGGING_MVCC_DB_COMPACTION_KEYS_TOTAL, keyspace.compactedEvents());
    text.single(EtcdMetric.ETCD_MVCC_RANGE_TOTAL, ranges.sum());
    text.single(EtcdMetric.ETCD_MVCC_TXN_TOTAL, txns.sum());

    boolean isLearner =
        service.members().stream()
            .anyMatch(member -> member.id() == status.member() && member.isLearner());
    text.single(EtcdMetric.ETCD_SERVER_IS_LEARNER, isLearner ? 1 : 0);
  }

  private void writeCalls(PrometheusText text) {
    writeSum(text, EtcdMetric.ETCD_SERVER_PROPOSALS_PENDING, method -> method.pendingWrites);
    writeSum(text, EtcdMetric.ETCD_SERVER_PROPOSALS_FAILED_TOTAL, method -> method.failedWrites);
    writeSum(
        text,
        EtcdMetric.ETCD_NETWORK_CLIENT_GRPC_RECEIVED_BYTES_TOTAL,
        method -> method.receivedBytes);
    writeSum(
        text, EtcdMetric.ETCD_NETWORK_CLIENT_GRPC_SENT_BYTES_TOTAL, method -> method.sentBytes);
    writeEach(text, EtcdMetric.GRPC_SERVER_STARTED_TOTAL, method -> method.started);
    writeEach(text, EtcdMetric.GRPC_SERVER_MSG_RECEIVED_TOTAL, method -> method.received);
    writeEach(text, EtcdMetric.GRPC_SERVER_MSG_SENT_TOTAL, method -> method.sent);
    text.family(EtcdMetric.GRPC_SERVER_HANDLED_TOTAL);
    methods.values().forEach(method -> method.writeHandled(text));
    text.family(EtcdMetric.GRPC_SERVER_HANDLING_SECONDS);
    for (MethodMetrics method : methods.values()) {
      text.histogram(EtcdMetric.GRPC_SERVER_HANDLING_SECONDS, method.duration, method.labels());
    }
  }

  private void writeSum(
      PrometheusText text, EtcdMetric metric, Function<MethodMetrics, LongAdder> count) {
    text.single(metric, methods.values().stream().map(count).mapToLong(LongAdder::sum).sum());
  }

  private void writeEach(
      PrometheusText text, EtcdMetric metric, Function<MethodMetrics, LongAdder> count) {
    text.family(metric);
    for (MethodMetrics method : methods.values()) {
      text.sample(metric, count.apply(method).sum(), method.labels());
    }
  }
}
