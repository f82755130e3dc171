package conclave.server.status;

import conclave.replica.admission.ConnectionCount;
import conclave.report.Api;
import conclave.server.activity.Limit;
import conclave.server.activity.Origin;
import conclave.server.activity.Size;
import conclave.server.admin.ServerView;
import conclave.server.capacity.LimitKey;
import conclave.server.capacity.LimitUse;
import conclave.server.config.ServerConfig;
import conclave.server.loop.SharedTree;
import conclave.server.transport.IoLoops;
import conclave.state.Subtrees;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** Lists the sums of this member that are near their limits. Belongs to the activity thread. */
record NearLimits(ServerView view, SharedTree tree, IoLoops loops) {
  private static final int FEW_CHILDREN = 1_000;

  /** Copying more children would hold the tree's lock for milliseconds. */
  private static final int MAX_COPIED_CHILDREN = 100_000;

  /** More would displace the events of other limits. */
  private static final int LISTED_LIMITS = 10;

  /** The digits of a sequential name. */
  private static final int SHORT_NAME_LENGTH = 10;

  void check(Map<Api, List<Size>> sizes) {
    ServerConfig.Limits limits = view.config().limits();
    List<Size> znodes = sizes.getOrDefault(Api.ZNODES, List.of());
    check(
        Api.ZNODES,
        "maxTreeBytes",
        view.treeLimitBytes(),
        view.treeBytes(),
        "znodes" + mostly(znodes));
    check(
        Api.KEYS,
        "etcdQuotaBackendBytes",
        view.keyLimitBytes(),
        tree.keyspace().sizeBytes(),
        2 * tree.keyspace().leaseBytes() > tree.keyspace().sizeBytes()
            ? "leases"
            : "keys" + mostly(sizes.getOrDefault(Api.KEYS, List.of())));
    check(
        Api.ZNODES,
        "maxSessions",
        limits.clientMemory().sessions(),
        tree.sessionCount(),
        "sessions");
    check(
        Api.ZNODES,
        "maxWatchBytes",
        limits.clientMemory().watchBytes(),
        loops.watchBytes(),
        "watches");
    check(
        Api.ZNODES,
        "maxUnreadBytes",
        limits.maxUnreadBytes(),
        view.admission().unread().bytes(),
        "replies that clients leave unread");
    for (ConnectionCount port : view.admission().ports()) {
      check(Api.ZNODES, "maxCnxns", limits.maxCnxns(), port.connections(), "connections");
      port.fullestAddress()
          .ifPresent(most ->
              check(
                  Api.ZNODES,
                  "maxClientCnxns",
                  limits.maxClientCnxns(),
                  most.getValue(),
                  "connections from " + ((InetAddress) most.getKey()).getHostAddress()));
    }
    view.limits().uses().stream()
        .filter(use -> use.isNear() && !use.key().name().isEmpty())
        .limit(LISTED_LIMITS)
        .forEach(this::check);
    for (Size size : znodes) {
      if (size.count() > FEW_CHILDREN) {
        // Java clients refuse a longer reply.
        check(
            Api.ZNODES,
            "jute.maxbuffer",
            limits.juteMaxBufferBytes(),
            listBytes(size.path()),
            "the list of the children of " + size.path());
      }
    }
  }

  private void check(LimitUse use) {
    LimitKey key = use.key();
    String name = key.name();
    if (key.owner() == LimitKey.Owner.QUOTA) {
      check(Api.ZNODES, "the quota " + key.limit(), use.most(), use.used(), "znodes in " + name);
    } else if (key.owner() == LimitKey.Owner.TENANT) {
      check(Api.ZNODES, "the limit " + key.limit(), use.most(), use.used(), "tenant " + name);
    }
  }

  private long listBytes(String path) {
    return tree.look(state -> {
      int children = state.childCount(path);
      Subtrees below =
          children > FEW_CHILDREN && children <= MAX_COPIED_CHILDREN ? state.subtrees(path) : null;
      return Math.round(
          children
              * (Integer.BYTES + (below == null ? SHORT_NAME_LENGTH : below.meanNameLength())));
    });
  }

  /** Names the smallest part that has more than half of the bytes. */
  private static String mostly(List<Size> sizes) {
    return sizes.stream()
        .skip(1)
        .filter(each -> 2 * each.bytes() > sizes.get(0).bytes())
        .map(each -> ", mostly in " + each.path())
        .reduce("", (larger, smaller) -> smaller);
  }

  private void check(Api api, String setting, long most, long used, String user) {
    new Limit(setting, most)
        .check(view.metrics().activity(), used, Origin.other(api), user, System.nanoTime());
  }
}
