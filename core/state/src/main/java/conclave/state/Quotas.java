package conclave.state;

import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  private final Tree tree;
  private final Notices notices;

  /** The paths with a quota. */
  private final PathMap<String> limited = new PathMap<>();

  /** The quotas of clients by name. Replaced, never changed, because any thread may read them. */
  private volatile Map<String, ClientQuota> clients = Map.of();

  Quotas(Tree tree, Notices notices) {
    this.tree = tree;
    this.notices = notices;
  }

  // --- current usage

  void created(String path, int bytes) {
    if (path.startsWith(Paths.QUOTA)) {
      String prefix = prefixOf(path, LIMITS);
      if (prefix != null) {
        limited.put(prefix, prefix);
        findClients(prefix);
      }
      prefix = prefixOf(path, STATS);
      if (prefix != null) {
        recount(prefix);
      }
    }
    add(path, bytes, 1);
  }

  void deleted(String path, int bytes) {
    String prefix = prefixOf(path, LIMITS);
    if (prefix != null) {
      limited.remove(prefix);
      findClients(prefix);
    }
    add(path, -bytes, -1);
  }

  void changed(String path, int moreBytes) {
    String prefix = prefixOf(path, LIMITS);
    if (prefix != null) {
      findClients(prefix);
    }
    add(path, moreBytes, 0);
  }

  private void add(String path, long bytes, long count) {
    String prefix = governing(path);
    if (prefix == null) {
      return;
    }
    String statsPath = path(prefix, STATS);
    Znode stats = tree.find(statsPath);
    if (stats != null) {
      QuotaText text = QuotaText.parse(Content.data(stats.content));
      text.set(text.count() + count, text.bytes() + bytes);
      tree.setDataOnly(statsPath, stats, text.encode());
    }
  }

  /** Finds all quotas and counts their current use. */
  void recount() {
    limited.clear();
    Znode quota = tree.find(Paths.QUOTA);
    if (quota != null) {
      recountBelow(quota);
    }
    findClients(null);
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
        String prefix = prefixOf(path, LIMITS);
        if (prefix != null) {
          limited.put(prefix, prefix);
        }
        prefix = prefixOf(path, STATS);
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

  /**
   * The quotas of clients, by {@code scheme:id}, {@code /path} or {@code default}. The map is
   * replaced when one changes. Any thread.
   */
  Map<String, ClientQuota> clients() {
    return clients;
  }

  /**
   * @param changed the path whose quota has changed, or null after a load
   */
  private void findClients(@Nullable String changed) {
    Map<String, ClientQuota> found = new HashMap<>();
    for (String prefix : limited.values()) {
      String name = clientOf(prefix);
      Znode limits = name == null ? null : tree.find(path(prefix, LIMITS));
      if (name != null && limits != null) {
        QuotaText text = QuotaText.parse(Content.data(limits.content));
        if (prefix.equals(changed) && !text.hasOnly(ClientQuota.KEYS)) {
          notices.clientQuotaMalformed(name);
        }
        ClientQuota quota = ClientQuota.of(text);
        if (!quota.equals(ClientQuota.NONE)) {
          found.put(name, quota);
        }
      }
    }
    if (!found.equals(clients)) {
      clients = Map.copyOf(found);
    }
  }

  /** The name of the clients that a quota limits, or null if it can't limit any. */
  private static @Nullable String clientOf(String prefix) {
    if (prefix.startsWith(CLIENTS)) {
      return prefix.substring(CLIENTS.length()).replace("%2F", "/");
    }
    return prefix.indexOf('/', 1) < 0 ? prefix : null;
  }

  // --- limits

  /** Whether a hard limit forbids this growth at a path; exceeded soft limits are only reported. */
  boolean forbids(String path, long moreBytes, long moreCount) {
    String prefix = governing(path);
    if (prefix == null) {
      return false;
    }
    Znode limitsNode = tree.find(path(prefix, LIMITS));
    Znode statsNode = tree.find(path(prefix, STATS));
    if (limitsNode == null || statsNode == null) {
      return false;
    }
    QuotaText limits = QuotaText.parse(Content.data(limitsNode.content));
    QuotaText stats = QuotaText.parse(Content.data(statsNode.content));
    return moreCount != 0
            && exceeds(
                prefix, "count", stats.count() + moreCount, limits.count(), limits.countHardLimit())
        || moreBytes != 0
            && exceeds(
                prefix, "bytes", stats.bytes() + moreBytes, limits.bytes(), limits.byteHardLimit());
  }

  /** All quotas, summed by the first segment of their paths. */
  SortedMap<String, QuotaUse> byNamespace() {
    SortedMap<String, QuotaUse> all = new TreeMap<>();
    byPath()
        .forEach((path, use) -> {
          int end = path.indexOf('/', 1);
          all.merge(path.substring(1, end < 0 ? path.length() : end), use, QuotaUse::plus);
        });
    return all;
  }

  SortedMap<String, QuotaUse> byPath() {
    SortedMap<String, QuotaUse> all = new TreeMap<>();
    for (String prefix : limited.values()) {
      Znode limitsNode = tree.find(path(prefix, LIMITS));
      Znode statsNode = tree.find(path(prefix, STATS));
      if (limitsNode != null && statsNode != null) {
        QuotaText limits = QuotaText.parse(Content.data(limitsNode.content));
        QuotaText stats = QuotaText.parse(Content.data(statsNode.content));
        QuotaUse use =
            new QuotaUse(
                limits.countHardLimit() > -1 ? limits.countHardLimit() : limits.count(),
                limits.byteHardLimit() > -1 ? limits.byteHardLimit() : limits.bytes(),
                stats.count(),
                stats.bytes());
        all.put(prefix, use);
      }
    }
    return all;
  }

  int size() {
    return limited.size();
  }

  private boolean exceeds(String prefix, String what, long wouldBe, long soft, long hard) {
    boolean isHard = hard > -1;
    long limit = isHard ? hard : soft;
    if (limit <= -1 || wouldBe <= limit) {
      return false;
    }
    notices.quotaExceeded(prefix, what, isHard, wouldBe, limit);
    return isHard;
  }

  /** The nearest path with a quota, at or above this one. */
  private @Nullable String governing(String path) {
    if (limited.size() == 0) {
      return null;
    }
    List<String> above = limited.atAndAbove(path);
    return above.isEmpty() ? null : above.get(0);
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
