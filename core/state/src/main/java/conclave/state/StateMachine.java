package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.KeeperFlag;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.SequenceCounter;
import conclave.protocol.Stat;
import conclave.protocol.Txn;
import conclave.protocol.TxnDigest;
import conclave.protocol.TxnHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state (znodes, sessions, quotas, tenants) and the rules for changing it. The
 * package's description says which threads may call what.
 */
public final class StateMachine {
  private static final int DIGEST_LOG_INTERVAL = 128;
  private static final int DIGEST_LOG_LIMIT = 1024;
  private static final String CONFIGURATION_VERSION = "version=";

  private final StateConfig config;
  private final Notices notices;
  final Tree tree;
  private final Sessions sessions;
  private final ClientTable clients = new ClientTable();
  private final Quotas quotas;
  private final TenantTable tenants;
  private final Overlay overlay;
  private final Ancestors ancestors;
  private final Preparer preparer;
  private final ReplicatedKeys keys;
  private final Applier applier;
  private final Reader reader;
  private final Stats stats;
  private final List<WatchTable> watches = new ArrayList<>();
  private final ArrayDeque<ZxidDigest> digestLog = new ArrayDeque<>();

  /**
   * Set while the tree comes from a fuzzy snapshot: the transaction after which it is consistent.
   */
  private @Nullable ZxidDigest fuzzyUntil;

  /** The snapshot's digest if the tree didn't match it, until a transaction's digest decides. */
  private @Nullable ZxidDigest unmatchedSnapshot;

  private Lineage lineage = Lineage.NONE;

  /** The mzxid of the znode that {@link #lineage} was parsed from. */
  private long lineageZxid = -1;

  private long digestMismatches;
  private boolean hasLastDigestDiffered;
  private boolean isReleased;
  private volatile long lastAppliedZxid;
  private volatile boolean announcesKeeperWrites = true;

  /** Creates a state machine with the initial znodes and without sessions. */
  public StateMachine(StateConfig config) {
    this(config, Notices.NONE);
  }

  public StateMachine(StateConfig config, Notices notices) {
    this(
        config,
        notices,
        Tree.withInitialZnodes(config.extendedTypesEnabled(), config.digestEnabled()),
        new Sessions(),
        0,
        null);
  }

  StateMachine(
      StateConfig config,
      Notices notices,
      Tree tree,
      Sessions sessions,
      long zxid,
      @Nullable ZxidDigest snapshotDigest) {
    this.config = config;
    this.notices = notices;
    this.tree = tree;
    this.sessions = sessions;
    this.quotas = new Quotas(tree, clients, config.enforceQuota(), notices);
    this.tenants = new TenantTable(tree, clients);
    this.overlay =
        new Overlay(
            tree,
            config.digestEnabled(),
            new InFlightUse(tenants::ofPath),
            new InFlightUse(quotas::markedAbove));
    StateLimits limits = config.limits();
    TenantSpace space = new TenantSpace(tenants, tree, overlay, this::pendingKeys, notices);
    TreeLimit memory = new TreeLimit(limits, tree, overlay, space, this::keyspace, notices);
    this.ancestors = new Ancestors(config, tree);
    this.preparer = new Preparer(config, tree, overlay, sessions, quotas, memory, space, notices);
    this.keys =
        new ReplicatedKeys(
            limits,
            tree,
            preparer,
            quotaBytes -> new KeySpaceRule(quotaBytes, limits, tree, tenants, space, notices),
            this::logged);
    this.applier = new Applier(tree, sessions, quotas, tenants, keys, ancestors);
    this.reader = new Reader(config, tree, this::keeperFlags);
    this.stats = new Stats(tree);
    this.lastAppliedZxid = zxid;
    this.fuzzyUntil = snapshotDigest;
    quotas.recount();
    tenants.loadAll();
    checkSnapshotDigest(zxid);
  }

  // --- the writer

  /**
   * Turns a request into a transaction, checked against the tree and all in-flight transactions.
   *
   * @param zxid the transaction's zxid; a refused request uses it up, too
   * @param timeMs milliseconds since 1970
   * @return a transaction whose txn is a {@link Txn.Error} if the request is refused, or a {@link
   *     Txn.Multi} of errors
   */
  public LoggedTxn prepare(Request request, Caller caller, long zxid, long timeMs) {
    return logged(preparer.decide(request, caller, zxid, timeMs), caller, zxid, timeMs);
  }

  /**
   * Like {@link #prepare}, for a reconfiguration.
   *
   * @param decided returns the transaction for {@code /zookeeper/config}, or a refusal. As in
   *     ZooKeeper, it is called after the session is checked and before the znode's ACL is.
   */
  public LoggedTxn prepareReconfig(Caller caller, long zxid, long timeMs, Supplier<Txn> decided) {
    return logged(preparer.reconfig(caller, zxid, timeMs, decided), caller, zxid, timeMs);
  }

  /** Returns OK if the caller may change the members, whether that is enabled or not. */
  public ErrorCode checkOperator(Caller caller) {
    return preparer.checkOperator(caller);
  }

  private LoggedTxn logged(Txn txn, Caller caller, long zxid, long timeMs) {
    // In place of missing paths, ZooKeeper's servers would read the digest as paths.
    boolean lacksPaths =
        config.closeSessionPaths()
            && txn instanceof Txn.CloseSession close
            && close.paths() == null;
    TxnDigest digest =
        config.digestEnabled() && !(txn instanceof Txn.Error) && !lacksPaths
            ? new TxnDigest(TxnDigest.VERSION, overlay.digest())
            : null;
    TxnHeader header = new TxnHeader(caller.sessionId(), caller.cxid(), zxid, timeMs);
    return new LoggedTxn(header, txn, digest);
  }

  /**
   * Prepares the transaction that begins a term, and gives the tree an ensemble id if it has none.
   *
   * @param token random, and not 0
   * @return null if an application stores data of its own in {@code /zookeeper}
   */
  public @Nullable LoggedTxn prepareTerm(long token, long zxid, long timeMs) {
    return prepareTerm(lineage(), token, zxid, timeMs);
  }

  /** Like {@link #prepareTerm}, with a new ensemble id and without earlier terms. */
  public @Nullable LoggedTxn prepareNewEnsemble(long token, long zxid, long timeMs) {
    return prepareTerm(Lineage.NONE, token, zxid, timeMs);
  }

  private @Nullable LoggedTxn prepareTerm(Lineage before, long token, long zxid, long timeMs) {
    if (Lineage.isPreventedBy(data(Paths.ZOOKEEPER))) {
      return null;
    }
    // Half of the limit, because other members may have a lower one.
    long fitting = config.limits().maxTxnBytes() / 2 / Lineage.TERM_BYTES;
    int maxTerms = (int) Math.max(1, Math.min(Lineage.MAX_TERMS, fitting));
    Lineage next = before.with(new Lineage.Term(zxid, lastAppliedZxid, token), maxTerms);
    Caller server = new Caller(0, 0, List.of());
    return logged(preparer.setLineage(next, zxid, timeMs), server, zxid, timeMs);
  }

  /** The ensemble's id and terms, as of the last applied transaction. Writer only. */
  public Lineage lineage() {
    Znode node = tree.find(Paths.ZOOKEEPER);
    long mzxid = node == null ? 0 : Content.mzxid(node.content, node.czxid);
    if (mzxid != lineageZxid) {
      lineage = Lineage.parse(data(Paths.ZOOKEEPER)).storedAt(mzxid);
      lineageZxid = mzxid;
    }
    return lineage;
  }

  /**
   * Discards all in-flight transactions: their leader has stepped down, so they will never be
   * applied.
   */
  public void discardPrepared() {
    overlay.clear();
    keys.discardPrepared();
  }

  /**
   * Applies a transaction, whether it was prepared here, by another server or before a restart.
   * Call in the order of zxids.
   *
   * @param events receives the events of the triggered watches
   */
  public Outcome apply(LoggedTxn logged, EventSink events) {
    checkNotReleased();
    TxnHeader header = logged.header();
    Outcome outcome = applier.apply(header, logged.txn(), events);
    overlay.applied(header.zxid());
    lastAppliedZxid = Math.max(lastAppliedZxid, header.zxid());
    if (config.digestEnabled()) {
      checkDigest(header.zxid(), logged.digest());
    }
    return outcome;
  }

  /**
   * Sets {@code /zookeeper/config}. An ensemble agrees on its configuration when a leader is
   * established, without a transaction. As in ZooKeeper, each member then writes it into its own
   * tree, with version &minus;1 and the configuration's version as mzxid.
   *
   * @param text ends with the line {@code version=} and a hexadecimal number
   * @param timeMs milliseconds since 1970
   */
  public void configuration(String text, long timeMs) {
    Znode node = tree.find(Paths.CONFIG);
    if (node != null) {
      byte[] data = text.getBytes(StandardCharsets.UTF_8);
      tree.setData(Paths.CONFIG, node, data, -1, versionOf(text), timeMs);
    }
  }

  private static long versionOf(String configuration) {
    int at = configuration.lastIndexOf(CONFIGURATION_VERSION);
    if (at < 0) {
      throw new IllegalArgumentException("configuration without version: " + configuration);
    }
    return Long.parseUnsignedLong(
        configuration.substring(at + CONFIGURATION_VERSION.length()).strip(), 16);
  }

  /**
   * Marks this state as a fuzzy snapshot: its leader applied transactions while writing it, so it
   * may contain some of the next ones. Digests aren't checked until {@link #endCatchingUp}.
   */
  public void beginCatchingUp() {
    fuzzyUntil = new ZxidDigest(Long.MAX_VALUE, 0, 0);
  }

  /**
   * Ends {@link #beginCatchingUp}: all transactions that the snapshot may contain have been
   * applied.
   */
  public void endCatchingUp() {
    if (fuzzyUntil != null) {
      fuzzyUntil = null;
      quotas.recount();
    }
  }

  /**
   * Ends a recovery: reports a snapshot that didn't match its digest and that no transaction has
   * completed, and recounts the quotas.
   */
  public void endReplay() {
    if (unmatchedSnapshot != null) {
      mismatch(unmatchedSnapshot.zxid(), unmatchedSnapshot.digest());
      unmatchedSnapshot = null;
    }
    recountQuotas();
  }

  /** Recounts the use of all quotas. A replay on a fuzzy snapshot counts some changes twice. */
  public void recountQuotas() {
    quotas.recount();
  }

  /**
   * Continues a search for empty containers and expired TTL znodes.
   *
   * @param nowMs milliseconds since 1970
   * @return the requests that delete what this step has found
   */
  public List<Request.DeleteContainer> collectable(Sweep sweep, long nowMs) {
    return sweep.next(tree, nowMs);
  }

  /**
   * Frees the memory of znodes and keys for the state that replaces this one. The root, {@code
   * /zookeeper} and its children, the sessions, etcd's users and the figures remain. Afterwards
   * nothing may be prepared or applied, and reads fail with CONNECTION_LOSS.
   */
  public void release() {
    isReleased = true;
    discardPrepared();
    tree.release();
    keys.release();
  }

  public boolean isReleased() {
    return isReleased;
  }

  private void checkNotReleased() {
    if (isReleased) {
      throw new IllegalStateException("the state is released, lastAppliedZxid=" + lastAppliedZxid);
    }
  }

  /**
   * Sets a task that runs every few thousand deleted znodes, also in the middle of {@link #prepare}
   * and {@link #apply}. It must not use this state.
   */
  public void onProgress(Runnable task) {
    tree.progress.listener(task);
  }

  /** The keys of the etcd API. */
  public ReplicatedKeys keys() {
    return keys;
  }

  private Keyspace keyspace() {
    return keys.keyspace();
  }

  private Keyspace pendingKeys() {
    return keys.pending();
  }

  /**
   * Sets whether {@link #keeperFlags} include writes. That isn't replicated, and is true at first.
   */
  public void announceKeeperWrites(boolean areOffered) {
    announcesKeeperWrites = areOffered;
  }

  /** The flags that ClickHouse reads on this server. Any thread. */
  public Set<KeeperFlag> keeperFlags() {
    return KeeperFlag.offered(announcesKeeperWrites, config.extendedTypesEnabled());
  }

  // --- snapshots

  /** Limits and use of all quotas, summed by the first segment of their paths. */
  public SortedMap<String, QuotaUse> quotas() {
    return quotas.byNamespace();
  }

  public List<String> quotaPaths() {
    return quotas.paths();
  }

  /** Returns the limits and use of those of these paths that have a quota. */
  public SortedMap<String, QuotaUse> quotasAt(List<String> paths) {
    return quotas.at(paths);
  }

  /** Returns the limits for clients; another object after each change. Any thread. */
  public ClientQuotas clientQuotas() {
    return clients.current();
  }

  /** Returns the tenants with their sizes, by name. */
  public List<TenantUse> tenants() {
    Keyspace keyspace = keyspace();
    return tenants.all().stream()
        .map(tenant -> new TenantUse(tenant.spec(), tenants.useOf(tenant, keyspace)))
        .sorted(Comparator.comparing(each -> each.tenant().name()))
        .toList();
  }

  /** Returns the name of the tenant that has a path, or null. */
  public @Nullable String tenantOf(String path) {
    return tenants.ofPath(path);
  }

  /**
   * Starts a snapshot of the current state, which can be read while the state changes. Only one at
   * a time.
   */
  public SnapshotImage beginSnapshot() {
    checkNotReleased();
    return tree.beginSnapshot(
        lastAppliedZxid, sessions.toMap(), keys.exist() ? keys.keyspace() : null);
  }

  /** Builds a state machine from a snapshot. */
  public static Restore restore(StateConfig config, Notices notices) {
    return new Restore(config, notices);
  }

  // --- watches

  /** Adds a table, whose watches will fire for all further changes. */
  public void attach(WatchTable table) {
    watches.add(table);
    applier.watches(watches);
  }

  public void detach(WatchTable table) {
    watches.remove(table);
    applier.watches(watches);
  }

  /**
   * Restores the watches of a reconnected client. Changes that it missed cause an event
   * immediately; the other watches are added to {@code table}. Persistent watches are added without
   * events for missed changes. So are all watches on paths that the client doesn't reach.
   */
  public void setWatches(
      Request.SetWatches request, Watcher watcher, WatchTable table, EventSink events) {
    if (isReleased) {
      // The connection is about to be closed.
      return;
    }
    long seen = request.relativeZxid();
    long bytesBefore = table.bytes();
    for (String path : request.data()) {
      Znode node = tree.find(path);
      if (!reaches(path, watcher.ids())) {
        table.add(path, watcher, WatchTable.Mode.DATA);
      } else if (node == null) {
        notifyWatcher(EventType.NODE_DELETED, path, List.of(), watcher, events);
      } else if (Content.mzxid(node.content, node.czxid) > seen) {
        notifyWatcher(EventType.NODE_DATA_CHANGED, path, tree.acl(node), watcher, events);
      } else {
        table.add(path, watcher, WatchTable.Mode.DATA);
      }
    }
    for (String path : request.exist()) {
      Znode node = tree.find(path);
      if (node != null && reaches(path, watcher.ids())) {
        notifyWatcher(EventType.NODE_CREATED, path, tree.acl(node), watcher, events);
      } else {
        table.add(path, watcher, WatchTable.Mode.DATA);
      }
    }
    for (String path : request.child()) {
      Znode node = tree.find(path);
      if (!reaches(path, watcher.ids())) {
        table.add(path, watcher, WatchTable.Mode.CHILD);
      } else if (node == null) {
        notifyWatcher(EventType.NODE_DELETED, path, List.of(), watcher, events);
      } else if (node.pzxid() > seen || SequenceCounter.isExhausted(node.creates())) {
        // At the end of the counter, pzxid doesn't show new children.
        notifyWatcher(EventType.NODE_CHILDREN_CHANGED, path, tree.acl(node), watcher, events);
      } else {
        table.add(path, watcher, WatchTable.Mode.CHILD);
      }
    }
    for (String path : request.persistent()) {
      table.add(path, watcher, WatchTable.Mode.PERSISTENT);
    }
    for (String path : request.persistentRecursive()) {
      table.add(path, watcher, WatchTable.Mode.PERSISTENT_RECURSIVE);
    }
    table.renewed(watcher, table.bytes() - bytesBefore);
  }

  private static void notifyWatcher(
      EventType type, String path, List<Acl> acl, Watcher watcher, EventSink events) {
    events.event(new WatchEvent(type, path, WatchEvent.REPLAYED, acl), watcher);
  }

  // --- readers

  /** Whether no ancestor closes the path to these ids ({@code protect.subtrees}). */
  public boolean reaches(String path, List<Id> ids) {
    return ancestors.admit(path, ids);
  }

  /** Whether a znode's ACL grants the ids any permission, or the znode is missing. */
  public boolean admits(String path, List<Id> ids) {
    List<Acl> acl = acl(path);
    return acl == null
        || config.skipAcl()
        || AclRules.permits(acl, Acl.ALL, ids, config.authSchemes());
  }

  /** Whether the ids are those of one of the {@link Administrators}. */
  public boolean isAdministrator(List<Id> ids) {
    return Administrators.include(ids, tree.acl(tree.root()), config.authSchemes());
  }

  /**
   * Writes the reply to a read of the tree. The caller sets the watches.
   *
   * @return the error for the reply's header; unless it is OK, nothing was written
   */
  public ErrorCode read(Request request, Caller caller, JuteWriter out) {
    int start = out.length();
    ErrorCode error = isReleased ? ErrorCode.CONNECTION_LOSS : reader.read(request, caller, out);
    if (error != ErrorCode.OK) {
      out.truncate(start);
    }
    return error;
  }

  /** Estimates how many descendants the recursive removals of a request visit. */
  public int descendantsRemovedBy(Request request) {
    long znodes = 0;
    for (Request op : request.parts()) {
      if (op instanceof Request.RemoveRecursive removal) {
        Znode top = tree.find(removal.path());
        znodes +=
            top == null ? 0 : Math.min(top.descendants(), Integer.toUnsignedLong(removal.limit()));
      }
    }
    return (int) Math.min(znodes, KeeperWrites.MAX_REMOVED_ZNODES);
  }

  /** Estimates the memory that {@link #capture} allocates, so that it can be reserved first. */
  public long captureBytes(Request request, Caller caller) {
    return isReleased ? 0 : reader.captureBytes(request, caller);
  }

  /** The number of a znode's children; 0 if it doesn't exist. */
  public int childCount(String path) {
    Znode node = tree.find(path);
    return node == null ? 0 : node.childCount();
  }

  /** Like {@link #read}, for a reply that is encoded after the shared lock is released. */
  public CapturedReply capture(Request request, Caller caller) {
    return isReleased
        ? new CapturedReply(tree.garbage, 0, 0).end(ErrorCode.CONNECTION_LOSS)
        : reader.capture(request, caller);
  }

  Znode root() {
    return tree.root();
  }

  /** A znode's metadata, or null if it doesn't exist. */
  public @Nullable Stat stat(String path) {
    Znode node = tree.find(path);
    return node == null ? null : stats.of(node);
  }

  /** A znode's data, or null if the znode doesn't exist or its data is null. */
  public byte @Nullable [] data(String path) {
    Znode node = tree.find(path);
    return node == null ? null : Content.data(node.content);
  }

  /** A znode's ACL, or null if it doesn't exist. */
  public @Nullable List<Acl> acl(String path) {
    Znode node = tree.find(path);
    return node == null ? null : tree.acl(node);
  }

  /** The zxid of the last applied transaction. Needs no lock. */
  public long lastAppliedZxid() {
    return lastAppliedZxid;
  }

  // --- figures, under the shared lock

  /** Session timeouts in milliseconds, by session id. */
  public Map<Long, Integer> sessions() {
    return sessions.toMap();
  }

  public int sessionCount() {
    return sessions.size();
  }

  /** A session's timeout in milliseconds, or null if it doesn't exist. */
  public @Nullable Integer sessionTimeoutMs(long sessionId) {
    return sessions.timeoutMs(sessionId);
  }

  /** The paths of ephemerals, by session id. */
  public Map<Long, List<String>> ephemerals() {
    return captureEphemerals().paths();
  }

  /** Like {@link #ephemerals}, for a long answer. */
  public PathsBySession captureEphemerals() {
    return PathsBySession.ofEphemerals(tree);
  }

  /** The number of paths that have a quota. */
  public int quotaCount() {
    return quotas.size();
  }

  /** The number of one session's ephemerals. */
  public int ephemeralCount(long sessionId) {
    ZnodeSet owned = tree.ephemeralsOf(sessionId);
    return owned == null ? 0 : owned.size();
  }

  public int ephemeralCount() {
    return tree.ephemeralCount();
  }

  /**
   * The number of znodes; ZooKeeper reports one more, because it stores the root under two names.
   */
  public int nodeCount() {
    return tree.nodeCount();
  }

  /** Characters of all paths plus bytes of all data; counts the root's path as ZooKeeper does. */
  public long approximateDataSize() {
    return tree.dataSize() + 1;
  }

  /** Approximate memory of all znodes and ACLs, which {@code maxTreeBytes} limits. */
  public long treeBytes() {
    return tree.memoryBytes();
  }

  /** Approximate memory of all znodes, ACLs and keys, with the history of the keys. */
  public long stateBytes() {
    return treeBytes() + keyspace().sizeBytes() + keyspace().historyBytes();
  }

  public Subtrees subtrees() {
    return new Subtrees(Paths.ROOT, tree.root());
  }

  /** Returns the children of a znode with their sizes; null if it doesn't exist. */
  public @Nullable Subtrees subtrees(String path) {
    Znode node = tree.find(path);
    return node == null ? null : new Subtrees(path, node);
  }

  /** Returns the size of the subtree at a path; null if it doesn't exist. */
  public Subtrees.@Nullable Size sizeOf(String path) {
    Znode node = tree.find(path);
    return node == null ? null : Subtrees.Size.of(path, node);
  }

  /** The highest sequence counters that have used half of their range, in descending order. */
  public List<HighCounter> highCounters(int limit) {
    return tree.highCounters(limit, config.authSchemes());
  }

  // --- digests, under the shared lock

  /** The tree's digest. */
  public long digest() {
    return tree.digest();
  }

  /** Whether the tree has a digest ({@code digest.enabled}). */
  public boolean hasDigest() {
    return config.digestEnabled();
  }

  /**
   * Whether the digest in the next transaction shows that it was prepared for another tree. Changes
   * nothing. Writer only.
   *
   * <p>Nothing follows from the digest after a wrong one, because ZooKeeper carries the error over
   * to the transactions that it prepares meanwhile.
   */
  public boolean isContradictedBy(LoggedTxn next) {
    TxnDigest expected = next.digest();
    return config.digestEnabled()
        && fuzzyUntil == null
        && !hasLastDigestDiffered
        && expected != null
        && expected.version() == TxnDigest.VERSION
        && !DigestPreview.fits(tree, next.header(), next.txn(), expected.treeDigest());
  }

  /** The digest after every 128th transaction, the newest last. */
  public List<ZxidDigest> digestLog() {
    return List.copyOf(digestLog);
  }

  /** The number of transactions after which the tree's digest differed from the leader's. */
  public long digestMismatches() {
    return digestMismatches;
  }

  /** Whether the tree's digest differed from the leader's at the last comparison. */
  public boolean hasLastDigestDiffered() {
    return hasLastDigestDiffered;
  }

  /** Whether the tree differs from its snapshot's digest, and no transaction has followed. */
  public boolean differsFromSnapshotDigest() {
    return unmatchedSnapshot != null;
  }

  private void checkDigest(long zxid, @Nullable TxnDigest expected) {
    if (fuzzyUntil != null) {
      checkSnapshotDigest(zxid);
      return;
    }
    long actual = tree.digest();
    if (zxid % DIGEST_LOG_INTERVAL == 0) {
      digestLog.addLast(new ZxidDigest(zxid, TxnDigest.VERSION, actual));
      if (digestLog.size() > DIGEST_LOG_LIMIT) {
        digestLog.removeFirst();
      }
    }
    if (expected != null && expected.version() == TxnDigest.VERSION) {
      unmatchedSnapshot = null;
      hasLastDigestDiffered = false;
      if (expected.treeDigest() != actual) {
        mismatch(zxid, expected.treeDigest());
      }
    }
  }

  /**
   * Checks the digest of a fuzzy snapshot, which is valid only after the transaction that it names.
   * A difference proves nothing yet. ZooKeeper updates this digest at the end of a transaction, so
   * its snapshot may also contain a part of the next one.
   */
  private void checkSnapshotDigest(long zxid) {
    ZxidDigest until = fuzzyUntil;
    if (until == null || zxid < until.zxid()) {
      return;
    }
    fuzzyUntil = null;
    if (config.digestEnabled()
        && zxid == until.zxid()
        && until.version() == TxnDigest.VERSION
        && until.digest() != tree.digest()) {
      unmatchedSnapshot = until;
    }
  }

  private void mismatch(long zxid, long expected) {
    digestMismatches++;
    hasLastDigestDiffered = true;
    notices.digestMismatch(zxid, expected, tree.digest());
  }

  /** Whether any znode of this tree, also a deleted one, has had an ACL that hides its children. */
  public boolean hasHadClosedAcls() {
    return tree.acls.hasHiddenNames();
  }
}
