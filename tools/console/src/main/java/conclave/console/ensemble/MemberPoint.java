package conclave.console.ensemble;

import conclave.admin.member.MemberStatus;
import conclave.protocol.status.Figure;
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
        MemberGrowth.ratio(1000 * growth.of(Figure.PACKETS_RECEIVED), elapsedMs),
        now.figure(Figure.ETCD_KEYS) < 0
            ? null
            : MemberGrowth.ratio(1000 * growth.of(Figure.CNT_ETCD_LATENCY), elapsedMs),
        gauge(now, Figure.RECENT_P99_LATENCY),
        gauge(now, Figure.RECENT_P99_ETCD_LATENCY),
        gauge(now, Figure.RECENT_P99_FSYNCTIME),
        MemberGrowth.ratio(
            growth.of(Figure.SUM_READLATENCY, Figure.SUM_UPDATELATENCY),
            growth.of(Figure.CNT_READLATENCY, Figure.CNT_UPDATELATENCY)),
        MemberGrowth.ratio(growth.of(Figure.SUM_FSYNCTIME), growth.of(Figure.CNT_FSYNCTIME)),
        dataBytes(now));
  }

  private static @Nullable Long gauge(MemberStatus server, Figure figure) {
    return server.figure(figure) < 0 ? null : server.figure(figure);
  }

  /** Returns -1 for a member without metrics. */
  static long dataBytes(MemberStatus server) {
    long tree = server.figure(Figure.TREE_BYTES);
    return tree < 0
        ? server.figure(Figure.APPROXIMATE_DATA_SIZE)
        : tree + Math.max(0, server.figure(Figure.ETCD_USED_BYTES));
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
