package conclave.console.ensemble;

import conclave.admin.MemberStatus;
import conclave.recipes.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * One member's figures in a point of the charts; null where it has reported none. ZooKeeper has no
 * recent percentiles, only means.
 *
 * @param latencyMs the mean of the requests for znodes
 * @param syncMs the mean of the syncs
 */
record MemberPoint(
    String server,
    @Nullable Double znodeRequestsPerS,
    @Nullable Double keyCallsPerS,
    @Nullable Long znodeP99Ms,
    @Nullable Long keyP99Ms,
    @Nullable Long syncP99Ms,
    @Nullable Double latencyMs,
    @Nullable Double syncMs,
    long dataBytes) {

  static MemberPoint of(MemberGrowth growth, long elapsedMs) {
    MemberStatus now = growth.now();
    return new MemberPoint(
        now.address(),
        MemberGrowth.ratio(1000 * growth.of("packets_received"), elapsedMs),
        now.monitored("etcd_keys") < 0
            ? null
            : MemberGrowth.ratio(1000 * growth.of("cnt_etcd_latency"), elapsedMs),
        gauge(now, "recent_p99_latency"),
        gauge(now, "recent_p99_etcd_latency"),
        gauge(now, "recent_p99_fsynctime"),
        MemberGrowth.ratio(
            growth.of("sum_readlatency", "sum_updatelatency"),
            growth.of("cnt_readlatency", "cnt_updatelatency")),
        MemberGrowth.ratio(growth.of("sum_fsynctime"), growth.of("cnt_fsynctime")),
        dataBytes(now));
  }

  private static @Nullable Long gauge(MemberStatus server, String name) {
    return server.monitored(name) < 0 ? null : server.monitored(name);
  }

  /** Returns -1 for a member without metrics. */
  static long dataBytes(MemberStatus server) {
    long tree = server.monitored("tree_bytes");
    return tree < 0
        ? server.monitored("approximate_data_size")
        : tree + Math.max(0, server.monitored("etcd_used_bytes"));
  }

  Object json() {
    return Json.object(
        "server",
        server,
        "znodeRequestsPerS",
        znodeRequestsPerS,
        "keyCallsPerS",
        keyCallsPerS,
        "znodeP99Ms",
        znodeP99Ms,
        "keyP99Ms",
        keyP99Ms,
        "syncP99Ms",
        syncP99Ms,
        "latencyMs",
        latencyMs,
        "syncMs",
        syncMs,
        "dataBytes",
        dataBytes);
  }
}
