package conclave.state;

import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Quotas on subtrees: {@code /zookeeper/quota<path>/zookeeper_limits} contains the limits for
 * {@code <path>} and everything below it, {@code zookeeper_stats} the current use. Of nested
 * quotas, only the nearest one counts, as in ZooKeeper.
 *
 * <p>Transactions don't contain the statistics: every server counts while it applies them.
 * ZooKeeper's counts can be wrong after a restart; {@link #recount} corrects them after recovery.
 */
final class Quotas {
  private static final String LIMITS = "zookeeper_limits";
  private static final String STATS = "zookeeper_stats";

  /** Quotas below this path, which has no znode, limit clients by identity or address. */
  private static final String CLIENTS = "/zookeeper/clients/";

  private static final String DEFAULT = "default";

  /** The limits of a path. */
  private record Quota(String prefix, QuotaText limits) {
    /** Its path is here, in {@link #limited}, and possibly in the clients' table. */
    static long bytesOf(String prefix) {
      return 1_000 + 4L * prefix.length();
    }
  }

  private final Tree tree;
  private final ClientTable clients;
  private final boolean enforcesAll;
  private final Notices notices;
  private final PathMap<Quota> limited = new PathMap<>();

  /**
   * @param enforcesAll whether hard limits without a mark are enforced ({@code enforceQuota})
   */
  Quotas(Tree tree, ClientTable clients, boolean enforcesAll, Notices notices) {
    this.tree = tree;
    this.clients = clients;
    this.enforcesAll = enforcesAll;
    this.notices = notices;
  }

  /** Returns by how much the tables grow if this znode is created. */
  static long indexBytesOf(String path) {
    String prefix = prefixOf(path, LIMITS);
    return prefix == null ? 0 : Quota.bytesOf(prefix);
  }

  // --- current usage

  void created(String path, int bytes) {
    loadLimits(path);
    String prefix = prefixOf(path, STATS);
    if (prefix != null) {
      recount(prefix);
    }
    add(path, bytes, 1);
  }

  void deleted(String path, int bytes) {
    loadLimits(path);
    add(path, -bytes, -1);
  }

  void changed(String path, int moreBytes) {
    loadLimits(path);
    add(path, moreBytes, 0);
  }

  /** Does nothing unless the path is that of a quota's limits. */
  private void loadLimits(String path) {
    String prefix = prefixOf(path, LIMITS);
    if (prefix == null) {
      return;
    }
    Znode node = tree.find(path);
    QuotaText limits = QuotaText.parse(node == null ? null : Content.data(node.content));
    Quota before = limited.get(prefix);
    tree.countIndex(before == null ? 0 : -Quota.bytesOf(prefix));
    if (node == null) {
      limited.remove(prefix);
    } else {
      limited.put(prefix, new Quota(prefix, limits.onlyLimits()));
      tree.countIndex(Quota.bytesOf(prefix));
    }
    String name = clientOf(prefix);
    ClientQuota quota = ClientQuota.of(limit -> limits.get(limit.key()));
    if (name != null
        && !quota.equals(clients.current().byName().getOrDefault(name, ClientQuota.NONE))) {
      clients.change(table ->
          table.byName().compute(name, (_, _) -> quota.equals(ClientQuota.NONE) ? null : quota));
    }
  }

  private void add(String path, long bytes, long count) {
    Quota quota = governing(path);
    if (quota == null) {
      return;
    }
    String statsPath = path(quota.prefix, STATS);
    Znode stats = tree.find(statsPath);
    if (stats != null) {
      QuotaText text = QuotaText.parse(Content.data(stats.content));
      text.set(text.count() + count, text.bytes() + bytes);
      tree.setDataOnly(statsPath, stats, text.encode());
    }
  }

  /** Finds all quotas and counts their current use. */
  void recount() {
    Znode quota = tree.find(Paths.QUOTA);
    if (quota != null) {
      recountBelow(quota);
    }
  }

  private void recountBelow(Znode quota) {
    ArrayDeque<Znode> todo = new ArrayDeque<>();
    todo.add(quota);
    for (Znode node = todo.poll(); node != null; node = todo.poll()) {
      Branch branch = node.branch;
      if (branch != null && branch.count > 0) {
        todo.addAll(Arrays.asList(branch.children()));
      } else {
        String path = node.path();
        loadLimits(path);
        String prefix = prefixOf(path, STATS);
        if (prefix != null) {
          recount(prefix);
        }
      }
    }
  }

  private void recount(String prefix) {
    String statsPath = path(prefix, STATS);
    Znode stats = tree.find(statsPath);
    if (stats == null) {
      return;
    }
    long count = 0;
    long bytes = 0;
    ArrayDeque<Znode> todo = new ArrayDeque<>();
    Znode top = tree.find(prefix);
    if (top != null) {
      todo.add(top);
    }
    for (Znode node = todo.poll(); node != null; node = todo.poll()) {
      count++;
      bytes += Math.max(0, Content.dataLength(node.content));
      Branch branch = node.branch;
      if (branch != null) {
        todo.addAll(Arrays.asList(branch.children()));
      }
    }
    tree.setDataOnly(statsPath, stats, new QuotaText().set(count, bytes).encode());
  }

  // --- clients

  /** The name of the clients that a quota limits, or null if it can't limit any. */
  private static @Nullable String clientOf(String prefix) {
    if (!prefix.startsWith(CLIENTS)) {
      return prefix;
    }
    String name = prefix.substring(CLIENTS.length()).replace("%2F", "/");
    return name.equals(DEFAULT) || name.startsWith("/") || name.contains(":") ? name : null;
  }

  /** Whether the data for a znode has a limit for clients that would have no effect. */
  static boolean isMalformed(String path, byte @Nullable [] data) {
    String prefix = prefixOf(path, LIMITS);
    if (prefix == null) {
      return false;
    }
    QuotaText text = QuotaText.parse(data);
    return prefix.startsWith(CLIENTS)
        ? clientOf(prefix) == null || !text.limitsOnlyClients()
        : text.hasMisspeltLimit();
  }

  // --- limits

  /** Returns the path of the quota for a znode, if that quota counts writes in flight. */
  @Nullable String markedAbove(String path) {
    Quota quota = governing(path);
    return quota != null && (quota.limits.enforcesCount() || quota.limits.enforcesBytes())
        ? quota.prefix
        : null;
  }

  /** Whether a hard limit forbids this growth at a path; other exceeded limits are reported. */
  boolean forbids(String path, Use more, InFlightUse inFlight) {
    Quota quota = governing(path);
    Znode statsNode = quota == null ? null : tree.find(path(quota.prefix, STATS));
    if (quota == null || statsNode == null) {
      return false;
    }
    QuotaText stats = QuotaText.parse(Content.data(statsNode.content));
    Use total = new Use(stats.bytes(), stats.count()).plus(inFlight.of(quota.prefix)).plus(more);
    return forbids(quota, true, more.entries(), total.entries())
        || forbids(quota, false, more.bytes(), total.bytes());
  }

  private boolean forbids(Quota quota, boolean isCount, long more, long wouldBe) {
    QuotaText limits = quota.limits;
    long soft = isCount ? limits.count() : limits.bytes();
    long hard = isCount ? limits.countHardLimit() : limits.byteHardLimit();
    boolean isMarked = isCount ? limits.enforcesCount() : limits.enforcesBytes();
    boolean exceedsHard = hard > -1 && wouldBe > hard;
    // ZooKeeper also refuses a write that shrinks a subtree, but not enough.
    boolean isRefused = exceedsHard && (isMarked ? more > 0 : enforcesAll && more != 0);
    if (isRefused || more > 0 && (exceedsHard || soft > -1 && wouldBe > soft)) {
      notices.quotaExceeded(
          quota.prefix, isCount ? "count" : "bytes", isRefused, wouldBe, exceedsHard ? hard : soft);
    }
    return isRefused;
  }

  /** All quotas, summed by the first segment of their paths. */
  SortedMap<String, QuotaUse> byNamespace() {
    SortedMap<String, QuotaUse> all = new TreeMap<>();
    at(paths())
        .forEach((path, use) -> {
          int end = path.indexOf('/', 1);
          all.merge(path.substring(1, end < 0 ? path.length() : end), use, QuotaUse::plus);
        });
    return all;
  }

  List<String> paths() {
    return limited.values().stream().map(Quota::prefix).toList();
  }

  SortedMap<String, QuotaUse> at(List<String> paths) {
    SortedMap<String, QuotaUse> all = new TreeMap<>();
    for (String prefix : paths) {
      Quota quota = limited.get(prefix);
      Znode statsNode = tree.find(path(prefix, STATS));
      if (quota != null && statsNode != null) {
        QuotaText limits = quota.limits;
        QuotaText stats = QuotaText.parse(Content.data(statsNode.content));
        boolean hasUnmarked =
            limits.countHardLimit() > -1 && !limits.enforcesCount()
                || limits.byteHardLimit() > -1 && !limits.enforcesBytes();
        QuotaUse use =
            new QuotaUse(
                limits.countHardLimit() > -1 ? limits.countHardLimit() : limits.count(),
                limits.byteHardLimit() > -1 ? limits.byteHardLimit() : limits.bytes(),
                stats.count(),
                stats.bytes(),
                hasUnmarked && !enforcesAll);
        all.put(quota.prefix, use);
      }
    }
    return all;
  }

  int size() {
    return limited.size();
  }

  /** The nearest quota, at or above a path. */
  private @Nullable Quota governing(String path) {
    List<Quota> above = limited.size() == 0 ? List.of() : limited.atAndAbove(path);
    return above.isEmpty() ? null : above.getFirst();
  }

  /**
   * The path whose quota a znode describes, or null for other znodes. A limits znode directly below
   * {@code /zookeeper/quota} has no effect (and crashes a ZooKeeper server that applies it).
   */
  private static @Nullable String prefixOf(String path, String name) {
    int end = path.length() - name.length() - 1;
    if (end > Paths.QUOTA.length()
        && path.startsWith(Paths.QUOTA)
        && path.charAt(Paths.QUOTA.length()) == '/'
        && path.charAt(end) == '/'
        && path.endsWith(name)) {
      return path.substring(Paths.QUOTA.length(), end);
    }
    return null;
  }

  private static String path(String prefix, String name) {
    return Paths.QUOTA + prefix + '/' + name;
  }
}
