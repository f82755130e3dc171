package conclave.state;

import conclave.protocol.PathMap;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import conclave.protocol.TxnLength;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state after all in-flight changes, which are prepared but not yet applied: the newest version
 * of each changed znode, by path.
 */
final class Overlay {
  /** Ancestors up to this length are looked up one by one, so that short paths need no index. */
  private static final int SHORT_PATH = 128;

  /** In place of the length of data, for a znode that doesn't exist. */
  private static final int ABSENT = Integer.MIN_VALUE;

  private final Tree tree;
  private final boolean digestEnabled;
  private final Map<String, PendingZnode> byPath = new HashMap<>();

  /** The entries of {@link #byPath} with longer paths. */
  private final PathMap<PendingZnode> byLongPath = new PathMap<>();

  private final ArrayDeque<PendingZnode> queue = new ArrayDeque<>();

  /** Sessions with a creation or an end in flight. */
  private final Map<Long, PendingSession> sessions = new HashMap<>();

  private final ArrayDeque<PendingSession> sessionQueue = new ArrayDeque<>();

  /** The sum of {@link PendingZnode#ephemeralBytes} by owner, without zeros. */
  private final Map<Long, Long> ephemeralBytes = new HashMap<>();

  /** To undo the current change: the previous value for each {@link #put}. */
  private final ArrayList<@Nullable PendingZnode> undo = new ArrayList<>();

  /** The sum of {@link PendingZnode#growthBytes}. */
  private long growthBytes;

  /** The same by owner, without zeros and without persistent znodes. */
  private final Map<Long, Long> growthByOwner = new HashMap<>();

  /**
   * The paths in {@link #byPath} by parent, and possibly more. Only recursive removals need it, so
   * it is null from the next applied transaction on.
   */
  private @Nullable Map<String, Set<String>> byParent;

  /** By tenant, in memory. */
  final InFlightUse tenantUse;

  /** By the path of a quota, in bytes of data. */
  final InFlightUse quotaUse;

  private long digest;
  private long digestBefore;

  private record PendingSession(long id, long zxid, boolean open) {}

  /** An overlay that counts for no tenant and no quota. */
  Overlay(Tree tree, boolean digestEnabled) {
    this(tree, digestEnabled, new InFlightUse(path -> null), new InFlightUse(path -> null));
  }

  Overlay(Tree tree, boolean digestEnabled, InFlightUse tenantUse, InFlightUse quotaUse) {
    this.tenantUse = tenantUse;
    this.quotaUse = quotaUse;
    this.tree = tree;
    this.digestEnabled = digestEnabled;
  }

  /** The znode, or null. Modify only the result of {@link #change}. */
  @Nullable PendingZnode find(String path) {
    if (!byPath.isEmpty()) {
      PendingZnode pending = byPath.get(path);
      if (pending != null) {
        return pending.exists ? pending : null;
      }
    }
    Znode node = tree.find(path);
    return node == null ? null : read(path, node);
  }

  private PendingZnode read(String path, Znode node) {
    PendingZnode read = new PendingZnode(path, node, tree.acl(node));
    if (digestEnabled) {
      read.digest = tree.digestOf(path, node);
    }
    return read;
  }

  /** Whether no change of a znode is in flight. */
  boolean isEmpty() {
    return byPath.isEmpty();
  }

  /**
   * The newest in-flight versions of a znode's ancestors below the root, the nearest first. A
   * version may be a deletion.
   */
  List<PendingZnode> inFlightAbove(String path) {
    List<PendingZnode> found = byLongPath.atAndAbove(path);
    found.removeIf(pending -> pending.path.length() == path.length());
    for (int end = path.lastIndexOf('/', SHORT_PATH);
        end > 0;
        end = path.lastIndexOf('/', end - 1)) {
      PendingZnode pending = byPath.get(path.substring(0, end));
      if (pending != null) {
        found.add(pending);
      }
    }
    return found;
  }

  /** Follows each change of {@link #byPath}. */
  private void updateIfLong(String path) {
    if (path.length() > SHORT_PATH) {
      PendingZnode newest = byPath.get(path);
      if (newest == null) {
        byLongPath.remove(path);
      } else {
        byLongPath.put(path, newest);
      }
    }
  }

  /** The children of a znode, sorted by path. */
  Collection<PendingZnode> childrenOf(PendingZnode parent) {
    if (parent.children == 0) {
      return List.of();
    }
    Map<String, PendingZnode> children = new TreeMap<>();
    Znode applied = tree.find(parent.path);
    if (applied != null && applied.branch != null) {
      for (Znode child : applied.branch.children()) {
        children.computeIfAbsent(Paths.child(parent.path, child.name()), this::find);
      }
    }
    if (children.size() < parent.children) {
      for (String path : byParent().getOrDefault(parent.path, Set.of())) {
        children.computeIfAbsent(path, this::find);
      }
    }
    if (children.size() != parent.children) {
      throw new IllegalStateException(
          "path=" + parent.path + " children=" + parent.children + " found=" + children.size());
    }
    return children.values();
  }

  private Map<String, Set<String>> byParent() {
    if (byParent == null) {
      byParent = new HashMap<>();
      byPath.keySet().forEach(this::index);
    }
    return byParent;
  }

  private void index(String path) {
    if (byParent != null) {
      byParent.computeIfAbsent(Paths.parent(path), parent -> new HashSet<>()).add(path);
    }
  }

  /** Whether an in-flight change before the current one has deleted the znode. */
  boolean wasDeleted(String path) {
    PendingZnode pending = byPath.get(path);
    return pending != null
        && !pending.exists
        && (undo.isEmpty() || pending.zxid != queue.getLast().zxid);
  }

  /** Starts a change. {@link #rollBack} undoes every {@link #put} after this. */
  void begin() {
    undo.clear();
    tenantUse.begin();
    quotaUse.begin();
    if (queue.isEmpty()) {
      digest = tree.digest();
    }
    digestBefore = digest;
  }

  /** A copy of the znode to modify and then {@link #put}. */
  PendingZnode change(PendingZnode found) {
    return found.zxid == 0 ? found : found.copy();
  }

  void put(PendingZnode changed, long zxid) {
    if (digestEnabled) {
      long before = changed.digest;
      changed.digest = changed.exists ? tree.digester().of(changed) : 0;
      digest += changed.digest - before;
    }
    changed.zxid = zxid;
    addEphemeralBytes(changed.owner, changed.ephemeralBytes);
    undo.add(byPath.put(changed.path, changed));
    updateIfLong(changed.path);
    queue.addLast(changed);
  }

  void create(PendingZnode parent, Txn.CreateNode txn, long sessionId, long zxid, long timeMs) {
    PendingZnode changed = change(parent);
    // Every server applies pzxid only together with a new counter, and the digest includes both.
    changed.pzxid = changed.creates == txn.parentCVersion() ? changed.pzxid : zxid;
    changed.creates = txn.parentCVersion();
    changed.children++;
    put(changed, zxid);
    PendingZnode node = new PendingZnode(txn.path());
    node.exists = true;
    node.acl = txn.acl();
    node.owner = Applier.ownerOf(txn, sessionId);
    node.czxid = zxid;
    node.mzxid = zxid;
    node.pzxid = zxid;
    node.ctimeMs = timeMs;
    node.mtimeMs = timeMs;
    node.setData(txn.data());
    boolean isEphemeral = txn instanceof Txn.Create create && create.ephemeral();
    node.ephemeralBytes = isEphemeral ? TxnLength.of(txn.path()) : 0;
    put(node, zxid);
    index(node.path);
    count(node, ABSENT, node.dataLength, zxid);
  }

  /** Counts the change of a znode from one length of data to another, or from or to none. */
  private void count(PendingZnode node, int before, int after, long zxid) {
    if (before == after) {
      return;
    }
    long entries = before == ABSENT ? 1 : after == ABSENT ? -1 : 0;
    String tenant = tenantUse.accountOf(node.path);
    if (tenant != null) {
      Use more = new Use(memoryBytes(node, after) - memoryBytes(node, before), entries);
      Growth growth = before == ABSENT ? Growth.of(node.owner, tree) : Growth.ORDINARY;
      tenantUse.add(new InFlightUse.Change(zxid, tenant, node.path, more, growth));
    }
    String quota = quotaUse.accountOf(node.path);
    if (quota != null) {
      Use more = new Use((long) Math.max(0, after) - Math.max(0, before), entries);
      quotaUse.add(new InFlightUse.Change(zxid, quota, node.path, more, Growth.ORDINARY));
    }
  }

  /** Returns the memory of a znode with so much data, without its ACL and children. */
  static long memoryBytes(PendingZnode node, int dataLength) {
    boolean hasOwner = node.owner != 0;
    return dataLength == ABSENT
        ? 0
        : Znode.bytes(Content.lengthOfNew(node.path, Math.max(0, dataLength), hasOwner), hasOwner);
  }

  void remove(PendingZnode parent, PendingZnode node, long zxid) {
    PendingZnode changed = change(parent);
    changed.children--;
    changed.pzxid = zxid;
    put(changed, zxid);
    putDeletion(node, zxid);
  }

  /** Removes those of these znodes that exist, and changes each of their parents only once. */
  void removeAll(Collection<String> paths, long zxid) {
    removeAll(paths, Map.of(), zxid);
  }

  /** Removes a session's ephemerals, and returns their paths. */
  List<String> removeEphemerals(long sessionId, long zxid) {
    Map<String, @Nullable Znode> owned = ephemeralsOf(sessionId);
    removeAll(owned.keySet(), owned, zxid);
    return new ArrayList<>(owned.keySet());
  }

  /**
   * @param known znodes of the tree by their paths, which saves their look-up
   */
  private void removeAll(Collection<String> paths, Map<String, @Nullable Znode> known, long zxid) {
    Map<String, Integer> removedByParent = new LinkedHashMap<>();
    for (String path : paths) {
      Znode applied = byPath.containsKey(path) ? null : known.get(path);
      PendingZnode node = applied == null ? find(path) : read(path, applied);
      if (node != null) {
        putDeletion(node, zxid);
        removedByParent.merge(Paths.parent(path), 1, Integer::sum);
      }
    }
    removedByParent.forEach((path, removed) -> {
      PendingZnode parent = find(path);
      if (parent != null) {
        PendingZnode changed = change(parent);
        changed.children -= removed;
        changed.pzxid = zxid;
        put(changed, zxid);
      }
    });
  }

  private void putDeletion(PendingZnode node, long zxid) {
    PendingZnode gone = new PendingZnode(node.path);
    gone.digest = node.digest;
    if (tree.shownOwner(node.owner) != 0) {
      gone.owner = node.owner;
      gone.ephemeralBytes = -TxnLength.of(node.path);
    }
    put(gone, zxid);
    count(node, node.dataLength, ABSENT, zxid);
    tree.progress.step();
  }

  void setData(PendingZnode node, byte @Nullable [] data, int version, long zxid, long timeMs) {
    count(node, node.dataLength, data == null ? -1 : data.length, zxid);
    PendingZnode changed = change(node);
    changed.version = version;
    changed.mzxid = zxid;
    changed.mtimeMs = timeMs;
    changed.setData(data);
    put(changed, zxid);
  }

  /** Undoes everything since {@link #begin}. */
  void rollBack() {
    for (int i = undo.size() - 1; i >= 0; i--) {
      PendingZnode undone = queue.removeLast();
      addEphemeralBytes(undone.owner, -undone.ephemeralBytes);
      addGrowth(undone.owner, -undone.growthBytes);
      PendingZnode before = undo.get(i);
      if (before == null) {
        byPath.remove(undone.path);
      } else {
        byPath.put(undone.path, before);
      }
      updateIfLong(undone.path);
    }
    undo.clear();
    tenantUse.rollBack();
    quotaUse.rollBack();
    digest = digestBefore;
  }

  /** Removes the changes up to this zxid, because they have been applied. */
  void applied(long zxid) {
    tenantUse.applied(zxid);
    quotaUse.applied(zxid);
    byParent = null;
    for (PendingZnode first = queue.peekFirst();
        first != null && first.zxid <= zxid;
        first = queue.peekFirst()) {
      queue.removeFirst();
      addEphemeralBytes(first.owner, -first.ephemeralBytes);
      addGrowth(first.owner, -first.growthBytes);
      byPath.remove(first.path, first);
      if (!first.exists) {
        tree.progress.step();
      }
      updateIfLong(first.path);
    }
    for (PendingSession first = sessionQueue.peekFirst();
        first != null && first.zxid <= zxid;
        first = sessionQueue.peekFirst()) {
      sessionQueue.removeFirst();
      sessions.remove(first.id, first);
    }
  }

  /** Discards all in-flight changes, because they will never be applied. */
  void clear() {
    byPath.clear();
    byLongPath.clear();
    byParent = null;
    queue.clear();
    sessions.clear();
    sessionQueue.clear();
    ephemeralBytes.clear();
    growthBytes = 0;
    growthByOwner.clear();
    tenantUse.clear();
    quotaUse.clear();
    undo.clear();
  }

  /** Records the memory that the last {@link #put} adds to the tree. */
  void grows(long bytes) {
    PendingZnode last = queue.getLast();
    last.growthBytes = bytes;
    addGrowth(last.owner, bytes);
  }

  private void addGrowth(long owner, long delta) {
    growthBytes += delta;
    if (owner != 0 && delta != 0) {
      growthByOwner.merge(owner, delta, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  /** Approximate memory of a session's ephemerals, with those in flight. */
  long ephemeralMemoryOf(long sessionId) {
    return tree.ephemeralMemoryOf(sessionId) + growthByOwner.getOrDefault(sessionId, 0L);
  }

  /** The memory that in-flight changes will add, regardless of what they delete. */
  long growthBytes() {
    return growthBytes;
  }

  /** The tree's digest after all in-flight changes. */
  long digest() {
    return queue.isEmpty() ? tree.digest() : digest;
  }

  // --- sessions

  void putSession(long id, boolean open, long zxid) {
    PendingSession pending = new PendingSession(id, zxid, open);
    sessions.put(id, pending);
    sessionQueue.addLast(pending);
  }

  /** Whether the session will be open; null if no in-flight change concerns it. */
  @Nullable Boolean session(long id) {
    if (sessions.isEmpty()) {
      return null;
    }
    PendingSession pending = sessions.get(id);
    return pending == null ? null : pending.open;
  }

  private void addEphemeralBytes(long owner, long delta) {
    if (delta != 0) {
      ephemeralBytes.merge(owner, delta, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  /** The encoded length of the paths that {@link #ephemeralsOf} returns. */
  long ephemeralBytesOf(long sessionId) {
    return tree.ephemeralBytesOf(sessionId) + ephemeralBytes.getOrDefault(sessionId, 0L);
  }

  /** The session's ephemerals after all in-flight changes, by path; null for one in flight. */
  Map<String, @Nullable Znode> ephemeralsOf(long sessionId) {
    Map<String, @Nullable Znode> paths = new LinkedHashMap<>();
    ZnodeSet applied = tree.ephemeralsOf(sessionId);
    if (applied != null) {
      for (Znode node : applied.toArray()) {
        paths.put(node.path(), node);
        tree.progress.step();
      }
    }
    for (PendingZnode pending : queue) {
      if (pending.exists && pending.owner == sessionId) {
        paths.put(pending.path, null);
      } else if (!pending.exists && !paths.isEmpty()) {
        paths.remove(pending.path);
      }
    }
    return paths;
  }
}
