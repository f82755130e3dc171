package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.Acl;
import conclave.protocol.ChildOrder;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.Paths;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The znodes, with their ACLs, ephemerals, digest and counters. Changes single znodes and keeps all
 * of that consistent, independently of requests, transactions, quotas and watches.
 *
 * <p>There is no map of paths: a lookup goes through the path's segments.
 */
final class Tree {
  private static final byte[] NO_DATA = {};

  /** The memory of an {@link Ephemerals} and of its place in the map. */
  private static final int OWNER_BYTES = 96;

  final AclTable acls = new AclTable();
  final Garbage garbage = new Garbage();
  final Progress progress = new Progress();
  final LargeBranches largeBranches = new LargeBranches();
  private final boolean extendedTypes;
  private final boolean digestEnabled;
  private final Digester digester = new Digester();
  private final LongMap<Ephemerals> ephemerals = new LongMap<>();
  private final ZnodeSet containers = new ZnodeSet();
  private final ZnodeSet ttls = new ZnodeSet();

  /** The persistent znodes with {@link Acl#disposable}. */
  private final ZnodeSet disposables = new ZnodeSet();

  private final ZnodeSet highCounters = new ZnodeSet();
  private Znode root;
  private int ephemeralCount;
  private long dataSize;
  private long digest;

  /** The mark of the current or last snapshot. */
  private int mark;

  /** The ephemerals of one session. */
  private static final class Ephemerals {
    final ZnodeSet nodes = new ZnodeSet();

    /** The encoded length of their paths in a transaction. */
    long pathBytes;

    /** Their approximate memory, without ACLs. */
    long memoryBytes;
  }

  private long indexBytes;
  private int unfinishedSnapshots;
  private @Nullable SnapshotImage snapshot;

  /** An empty tree, without even a root. */
  Tree(boolean extendedTypes, boolean digestEnabled) {
    this.extendedTypes = extendedTypes;
    this.digestEnabled = digestEnabled;
    this.root = newRoot(StoredStat.ZERO, AclTable.OPEN, new byte[0], 0, 0);
  }

  /** A tree with the initial znodes. */
  static Tree withInitialZnodes(boolean extendedTypes, boolean digestEnabled) {
    Tree tree = new Tree(extendedTypes, digestEnabled);
    tree.countRoot();
    tree.addInitial(Paths.ZOOKEEPER, AclTable.OPEN);
    tree.addInitial(Paths.QUOTA, AclTable.OPEN);
    tree.addConfig();
    return tree;
  }

  private static Znode newRoot(StoredStat stat, int acl, byte[] data, int dataAt, int dataLength) {
    byte[] content = Content.load(new byte[0], 0, 0, data, dataAt, dataLength, stat);
    Znode node = new Znode(null, 0, stat.czxid(), stat.ctimeMs(), content, acl, 0);
    Branch branch = node.ensureBranch();
    branch.creates = stat.cversion();
    branch.pzxid = stat.pzxid();
    return node;
  }

  /**
   * Adds {@code /zookeeper/config}: readable for everyone, with aversion &minus;1 as in ZooKeeper.
   */
  private void addConfig() {
    Znode config = addInitial(Paths.CONFIG, acls.acquire(Acl.READ_ONLY));
    byte[] content = Content.withAversion(config.content, -1, config.czxid, config.ctimeMs);
    setContent(config, content);
  }

  /** Adds an initial znode: all metadata is 0, and its parent's counters stay the same. */
  private Znode addInitial(String path, int acl) {
    int slash = path.lastIndexOf('/');
    Znode parent = get(Paths.parent(path));
    byte[] content = Content.create(path, slash + 1, path.length(), NO_DATA, 0);
    Znode node =
        new Znode(parent, Znode.hash(path, slash + 1, path.length()), 0, 0, content, acl, mark);
    link(node);
    register(node, path.length());
    digest += digestOf(path, node);
    return node;
  }

  // --- looking up: any thread

  Znode root() {
    return root;
  }

  /** The znode at a path, or null; the empty path is the root, as in ZooKeeper. */
  @Nullable Znode find(String path) {
    int length = path.length();
    if (length == 0) {
      return root;
    }
    if (path.charAt(0) != '/') {
      return null;
    }
    Znode node = root;
    int from = 1;
    if (length == 1) {
      return node;
    }
    while (true) {
      int h = 0;
      int to = from;
      for (; to < length; to++) {
        char c = path.charAt(to);
        if (c == '/') {
          break;
        }
        h = 31 * h + c;
      }
      if (to == from) {
        return null;
      }
      node = node.child(path, from, to, ChildOrder.mix(h));
      if (node == null || to == length) {
        return node;
      }
      from = to + 1;
    }
  }

  /** Returns the znode at a valid path, or else its nearest ancestor that exists. */
  Znode nearest(String path) {
    Znode node = root;
    for (int from = 1, to; from < path.length(); from = to + 1) {
      to = path.indexOf('/', from);
      to = to < 0 ? path.length() : to;
      Znode child = node.child(path, from, to, Znode.hash(path, from, to));
      if (child == null) {
        break;
      }
      node = child;
    }
    return node;
  }

  private Znode get(String path) {
    Znode node = find(path);
    if (node == null) {
      throw new IllegalStateException("no znode " + path);
    }
    return node;
  }

  /** Like {@link #find}, as clients see the znode. */
  @Nullable Znode findShown(String path) {
    Znode node = find(path);
    return node == null ? null : shown(node);
  }

  /** Returns the znode, or an empty one that never changes in place of one of the servers' own. */
  Znode shown(Znode node) {
    if (!isReserved(node)) {
      return node;
    }
    String name = node.name();
    byte[] empty = Content.create(name, 0, name.length(), NO_DATA, 0);
    return new Znode(node.parent, node.hash, node.czxid, node.ctimeMs, empty, AclTable.OPEN, 0);
  }

  boolean isReserved(Znode node) {
    return node.acl() != AclTable.OPEN && AclRules.isReserved(acl(node));
  }

  List<Acl> acl(Znode node) {
    return acls.list(node.acl());
  }

  /** The {@code ephemeralOwner} that clients see: 0 unless it is a session. */
  long shownOwner(long owner) {
    return EphemeralOwner.isSession(owner, extendedTypes) ? owner : 0;
  }

  @Nullable ZnodeSet ephemeralsOf(long sessionId) {
    Ephemerals owned = ephemerals.get(sessionId);
    return owned == null ? null : owned.nodes;
  }

  /** The encoded length of a session's ephemeral paths in a transaction. */
  long ephemeralBytesOf(long sessionId) {
    Ephemerals owned = ephemerals.get(sessionId);
    return owned == null ? 0 : owned.pathBytes;
  }

  /** Approximate memory of a session's ephemerals, without their ACLs. */
  long ephemeralMemoryOf(long sessionId) {
    Ephemerals owned = ephemerals.get(sessionId);
    return owned == null ? 0 : owned.memoryBytes;
  }

  long[] ephemeralOwners() {
    return ephemerals.keys();
  }

  ZnodeSet containers() {
    return containers;
  }

  ZnodeSet ttls() {
    return ttls;
  }

  ZnodeSet disposables() {
    return disposables;
  }

  private boolean isDisposable(Znode node) {
    return node.acl() != AclTable.OPEN
        && Content.owner(node.content) == 0
        && Acl.hasDisposable(acl(node));
  }

  /**
   * Returns the highest of the counters that have used half of their range, in descending order.
   */
  List<HighCounter> highCounters(int limit, AuthSchemes schemes) {
    return Arrays.stream(highCounters.toArray())
        .sorted((one, other) -> Integer.compareUnsigned(other.creates(), one.creates()))
        .limit(limit)
        .map(node ->
            new HighCounter(
                node.path(), Integer.toUnsignedLong(node.creates()), isPublic(node, schemes)))
        .toList();
  }

  private boolean isPublic(Znode node, AuthSchemes schemes) {
    for (Znode up = node.parent; up != null; up = up.parent) {
      if (!AclRules.permits(acl(up), Acl.READ, List.of(), schemes)) {
        return false;
      }
    }
    return true;
  }

  /** Keeps {@link #highCounters} current. A znode that isn't in the tree has the counter 0. */
  private void trackCounter(Znode node, int before, int after) {
    if (HighCounter.isHigh(after) && !HighCounter.isHigh(before)) {
      highCounters.add(node);
    } else if (HighCounter.isHigh(before) && !HighCounter.isHigh(after)) {
      highCounters.remove(node);
    }
  }

  int ephemeralCount() {
    return ephemeralCount;
  }

  /** The number of znodes, including the root. */
  int nodeCount() {
    return 1 + root.descendants();
  }

  /** Characters of all paths plus bytes of all data. */
  long dataSize() {
    return dataSize;
  }

  /** Counts the memory that quotas and tenants need beside their znodes. */
  void countIndex(long moreBytes) {
    indexBytes += moreBytes;
  }

  /** Approximate memory of all znodes, ACLs, quotas and tenants. */
  long memoryBytes() {
    return root.subtreeBytes() + acls.bytes() + (long) OWNER_BYTES * ephemerals.size() + indexBytes;
  }

  long digest() {
    return digest;
  }

  long digestOf(String path, Znode node) {
    return digestEnabled ? digester.of(path, node) : 0;
  }

  Digester digester() {
    return digester;
  }

  // --- changing: the writer

  Znode create(
      Znode parent,
      String path,
      byte @Nullable [] data,
      List<Acl> acl,
      long owner,
      long zxid,
      long timeMs) {
    int from = path.lastIndexOf('/') + 1;
    byte[] content = Content.create(path, from, path.length(), data, owner);
    int hash = Znode.hash(path, from, path.length());
    Znode node = new Znode(parent, hash, zxid, timeMs, content, acls.acquire(acl), mark);
    beforeChange(parent);
    link(node);
    register(node, path.length());
    digest += digestOf(path, node);
    return node;
  }

  void delete(String path, Znode node) {
    Znode parent = node.parent;
    if (parent == null) {
      throw new IllegalStateException("cannot delete the root");
    }
    beforeChange(node);
    beforeChange(parent);
    unregister(path, node);
    Branch branch = parent.ensureBranch();
    branch.remove(node);
    countInAncestors(node, -1, -node.bytes());
    acls.release(node.acl());
    digester.forget(node);
    garbage.deleted(node);
    progress.step();
  }

  void setData(
      String path, Znode node, byte @Nullable [] data, int version, long zxid, long timeMs) {
    replaceContent(path, node, Content.withData(node.content, data, zxid, timeMs, version));
  }

  /** Changes a quota's statistics, which aren't part of any transaction. */
  void setDataOnly(String path, Znode node, byte[] data) {
    byte[] old = node.content;
    replaceContent(
        path,
        node,
        Content.withData(
            old,
            data,
            Content.mzxid(old, node.czxid),
            Content.mtimeMs(old, node.ctimeMs),
            Content.version(old)));
  }

  void setAcl(String path, Znode node, List<Acl> acl, int aversion) {
    setAclOnly(node, acl);
    replaceContent(
        path, node, Content.withAversion(node.content, aversion, node.czxid, node.ctimeMs));
  }

  /** Changes the ACL without changing the znode's metadata. */
  void setAclOnly(Znode node, List<Acl> acl) {
    int old = node.acl();
    beforeChange(node);
    if (isDisposable(node)) {
      disposables.remove(node);
    }
    node.acl(acls.acquire(acl));
    acls.release(old);
    if (isDisposable(node)) {
      disposables.add(node);
    }
  }

  /** Sets a parent's cversion and pzxid. */
  void setChildrenChange(String path, Znode parent, int creates, long pzxid) {
    beforeChange(parent);
    long before = digestOf(path, parent);
    Branch branch = branchOf(parent);
    trackCounter(parent, branch.creates, creates);
    branch.creates = creates;
    branch.pzxid = pzxid;
    digest += digestOf(path, parent) - before;
  }

  private void replaceContent(String path, Znode node, byte[] content) {
    beforeChange(node);
    long before = digestOf(path, node);
    dataSize -= Math.max(0, Content.dataLength(node.content));
    setContent(node, content);
    dataSize += Math.max(0, Content.dataLength(content));
    digest += digestOf(path, node) - before;
  }

  private void setContent(Znode node, byte[] content) {
    int moreBytes =
        Znode.aligned(Content.reservedLength(content))
            - Znode.aligned(Content.reservedLength(node.content));
    if (moreBytes != 0) {
      countInAncestors(node, 0, moreBytes);
      Ephemerals owned = ephemerals.get(Content.owner(content));
      if (owned != null) {
        owned.memoryBytes += moreBytes;
      }
    }
    // A CapturedReply reads names without a lock, and must not find an array that is still empty.
    VarHandle.storeStoreFence();
    byte[] old = node.content;
    node.content = content;
    garbage.replaced(old);
  }

  /** The branch of a znode that is in the tree. It stays when the last child is deleted. */
  private Branch branchOf(Znode node) {
    if (node.branch == null) {
      countInAncestors(node, 0, Branch.BYTES);
    }
    return node.ensureBranch();
  }

  private void link(Znode node) {
    Znode parent = node.parent;
    if (parent == null) {
      throw new IllegalStateException("the root has no parent");
    }
    if (branchOf(parent).isFull()) {
      parent.branch = new WideBranch(branchOf(parent));
    }
    branchOf(parent).add(node);
    countInAncestors(node, 1, node.bytes());
  }

  private void countInAncestors(Znode node, int znodes, int bytes) {
    for (Znode up = node.parent; up != null; up = up.parent) {
      Branch branch = up.ensureBranch();
      branch.descendants += znodes;
      branch.descendantBytes += bytes;
      largeBranches.resized(up, branch.descendantBytes - bytes, branch.descendantBytes);
    }
  }

  private void register(Znode node, int pathChars) {
    trackCounter(node, 0, node.creates());
    dataSize += pathChars + Math.max(0, Content.dataLength(node.content));
    long owner = Content.owner(node.content);
    if (owner == 0) {
      if (isDisposable(node)) {
        disposables.add(node);
      }
    } else if (EphemeralOwner.isContainer(owner)) {
      containers.add(node);
    } else if (EphemeralOwner.isTtl(owner, extendedTypes)) {
      ttls.add(node);
    } else {
      Ephemerals owned = ephemerals.get(owner);
      if (owned == null) {
        owned = new Ephemerals();
        ephemerals.put(owner, owned);
      }
      owned.nodes.add(node);
      owned.pathBytes += Integer.BYTES + node.pathBytes();
      owned.memoryBytes += node.bytes();
      ephemeralCount++;
    }
  }

  private void unregister(String path, Znode node) {
    trackCounter(node, node.creates(), 0);
    dataSize -= path.length() + Math.max(0, Content.dataLength(node.content));
    digest -= digestOf(path, node);
    long owner = Content.owner(node.content);
    if (owner == 0) {
      if (isDisposable(node)) {
        disposables.remove(node);
      }
    } else if (EphemeralOwner.isContainer(owner)) {
      containers.remove(node);
    } else if (EphemeralOwner.isTtl(owner, extendedTypes)) {
      ttls.remove(node);
    } else {
      Ephemerals owned = ephemerals.get(owner);
      if (owned != null) {
        owned.nodes.remove(node);
        owned.pathBytes -= Integer.BYTES + node.pathBytes();
        owned.memoryBytes -= node.bytes();
        ephemeralCount--;
        if (owned.nodes.isEmpty()) {
          ephemerals.remove(owner);
        }
      }
    }
  }

  private void countRoot() {
    trackCounter(root, 0, root.creates());
    dataSize += Math.max(0, Content.dataLength(root.content));
    digest += digestOf(Paths.ROOT, root);
  }

  /** See {@link StateMachine#release}. The counters keep their values. */
  void release() {
    if (snapshot != null) {
      snapshot.invalidate("the tree is being replaced");
    }
    garbage.released(memoryBytes());
    Znode system = get(Paths.ZOOKEEPER);
    root.ensureBranch().clear();
    root.ensureBranch().add(system);
    BitSet keptAcls = new BitSet();
    keptAcls.set(root.acl());
    keptAcls.set(system.acl());
    for (Znode child : system.ensureBranch().children()) {
      child.ensureBranch().clear();
      keptAcls.set(child.acl());
    }
    acls.retain(keptAcls);
    ephemerals.clear();
    containers.clear();
    ttls.clear();
    disposables.clear();
    highCounters.clear();
    largeBranches.clear();
    digester.forgetAll();
  }

  // --- snapshots

  /** Call before every change or removal of a znode. */
  private void beforeChange(Znode node) {
    SnapshotImage image = snapshot;
    if (image != null && node.mark() != mark) {
      image.saveBeforeChange(node);
    }
  }

  SnapshotImage beginSnapshot(long zxid, Map<Long, Integer> sessions, @Nullable Keyspace keyspace) {
    if (snapshot != null) {
      throw new IllegalStateException("another snapshot is in progress, zxid=" + snapshot.zxid());
    }
    if (unfinishedSnapshots >= Znode.MAX_MARK - 1) {
      // All marks are used up, and cancelled snapshots have left old ones behind.
      remarkAll();
      unfinishedSnapshots = 0;
    }
    mark = mark == Znode.MAX_MARK ? 0 : mark + 1;
    SnapshotImage image =
        new SnapshotImage(this, mark, zxid, digest, sessions, acls.inUse(), keyspace);
    snapshot = image;
    return image;
  }

  void endSnapshot(SnapshotImage image, boolean complete) {
    if (snapshot == image) {
      snapshot = null;
      unfinishedSnapshots = complete ? 0 : unfinishedSnapshots + 1;
    }
  }

  private void remarkAll() {
    ArrayDeque<Znode> todo = new ArrayDeque<>();
    todo.add(root);
    for (Znode node = todo.poll(); node != null; node = todo.poll()) {
      node.mark(mark);
      Branch branch = node.branch;
      if (branch != null) {
        todo.addAll(Arrays.asList(branch.children()));
      }
    }
  }

  // --- loading, before other threads use the tree

  void loadRoot(StoredStat stat, List<Acl> acl, byte[] data, int dataAt, int dataLength) {
    Branch children = root.ensureBranch();
    if (children.count > 0) {
      throw new IllegalStateException("the root must be loaded first");
    }
    root = newRoot(stat, acls.acquire(acl), data, dataAt, dataLength);
    countRoot();
  }

  /**
   * Adds a znode from a snapshot, but not its digest: see {@link #addLoadedDigests}.
   *
   * @return null if it is a duplicate
   */
  @Nullable Znode load(
      Znode parent, int pathChars, int hash, byte[] content, List<Acl> acl, StoredStat stat) {
    Znode node =
        new Znode(parent, hash, stat.czxid(), stat.ctimeMs(), content, acls.acquire(acl), mark);
    if (branchOf(parent).containsNameOf(node)) {
      return null;
    }
    if (stat.cversion() != 0 || stat.pzxid() != stat.czxid()) {
      Branch branch = node.ensureBranch();
      branch.creates = stat.cversion();
      branch.pzxid = stat.pzxid();
    }
    link(node);
    register(node, pathChars);
    return node;
  }

  void addLoadedDigests(long sum) {
    digest += sum;
  }

  /** Adds initial znodes that old snapshots lack, as ZooKeeper does. */
  void addMissingInitialZnodes() {
    if (find(Paths.ZOOKEEPER) == null) {
      addInitial(Paths.ZOOKEEPER, AclTable.OPEN);
    }
    if (find(Paths.QUOTA) == null) {
      addInitial(Paths.QUOTA, AclTable.OPEN);
    }
    if (find(Paths.CONFIG) == null) {
      addConfig();
    }
  }
}
