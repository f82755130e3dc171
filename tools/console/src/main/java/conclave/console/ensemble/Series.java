package conclave.console.ensemble;

import conclave.admin.member.QueriedServer;
import conclave.protocol.status.Figure;
import org.jspecify.annotations.Nullable;

/** What the charts show of each member. ZooKeeper has no recent percentiles, only means. */
enum Series {
  ZNODE_REQUESTS("znodeRequestsPerS", rate(Figure.PACKETS_RECEIVED)),
  KEY_CALLS(
      "keyCallsPerS",
      (growth, ms) ->
          growth.now().figure(Figure.ETCD_KEYS) < 0
              ? null
              : rate(Figure.CNT_ETCD_LATENCY).read(growth, ms)),
  FAILURES("failuresPerS", rate(Figure.FAILED_REQUESTS)),
  ZNODE_P99("znodeP99Ms", gauge(Figure.RECENT_P99_LATENCY)),
  KEY_P99("keyP99Ms", gauge(Figure.RECENT_P99_ETCD_LATENCY)),
  SYNC_P99("syncP99Ms", gauge(Figure.RECENT_P99_FSYNCTIME)),
  ZNODE_MEAN(
      "latencyMs",
      (growth, ms) ->
          MemberGrowth.ratio(
              growth.of(Figure.SUM_READLATENCY, Figure.SUM_UPDATELATENCY),
              growth.of(Figure.CNT_READLATENCY, Figure.CNT_UPDATELATENCY))),
  SYNC_MEAN(
      "syncMs",
      (growth, ms) ->
          MemberGrowth.ratio(growth.of(Figure.SUM_FSYNCTIME), growth.of(Figure.CNT_FSYNCTIME))),
  DATA("dataBytes", (growth, ms) -> dataBytes(growth.now())),
  TREE("treeBytes", gauge(Figure.TREE_BYTES)),
  TREE_LIMIT("maxTreeBytes", gauge(Figure.MAX_TREE_BYTES)),
  KEYS("keyBytes", gauge(Figure.ETCD_USED_BYTES)),
  KEYS_LIMIT("maxKeyBytes", gauge(Figure.ETCD_QUOTA_BYTES)),
  MEMORY("memoryBytes", gauge(Figure.MEMORY_BYTES)),
  MEMORY_LIMIT("maxMemoryBytes", gauge(Figure.MAX_MEMORY_BYTES));

  private interface Source {
    @Nullable Number read(MemberGrowth growth, long elapsedMs);
  }

  private final String jsonName;

  @SuppressWarnings("ImmutableEnumChecker") // The sources have no state.
  private final Source source;

  Series(String jsonName, Source source) {
    this.jsonName = jsonName;
    this.source = source;
  }

  String jsonName() {
    return jsonName;
  }

  /** Returns null if the member hasn't reported it. */
  @Nullable Number read(MemberGrowth growth, long elapsedMs) {
    return source.read(growth, elapsedMs);
  }

  private static Source rate(Figure counter) {
    return (growth, ms) -> MemberGrowth.ratio(1000 * growth.of(counter), ms);
  }

  private static Source gauge(Figure figure) {
    return (growth, ms) -> growth.now().figure(figure) < 0 ? null : growth.now().figure(figure);
  }

  /** Returns -1 for a member without metrics. */
  static long dataBytes(QueriedServer server) {
    long tree = server.figure(Figure.TREE_BYTES);
    return tree < 0
        ? server.figure(Figure.APPROXIMATE_DATA_SIZE)
        : tree + Math.max(0, server.figure(Figure.ETCD_USED_BYTES));
  }
}
