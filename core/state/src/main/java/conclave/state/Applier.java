package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.EphemeralOwner;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.Reply.OpResult;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies transactions to the tree, the sessions and the quotas, and fires watches.
 *
 * <p>Transactions were checked when they were prepared, so they normally succeed. But a fuzzy
 * snapshot of ZooKeeper already contains effects of some transactions that the log then replays.
 * Existing or missing znodes are ignored then, as in ZooKeeper's replay.
 */
final class Applier {
  private final Tree tree;
  private final Sessions sessions;
  private final Quotas quotas;
  private final TenantTable tenants;
  private final ReplicatedKeys keys;
  private final Stats stats;
  private final Function<String, List<List<Acl>>> aclsAbove;
  private WatchTable[] watches = {};

  Applier(
      Tree tree,
      Sessions sessions,
      Quotas quotas,
      TenantTable tenants,
      ReplicatedKeys keys,
      Ancestors ancestors) {
    this.tree = tree;
    this.sessions = sessions;
    this.quotas = quotas;
    this.tenants = tenants;
    this.keys = keys;
    this.aclsAbove = ancestors::acls;
    this.stats = new Stats(tree);
  }

  void watches(List<WatchTable> tables) {
    watches = tables.toArray(new WatchTable[0]);
  }

  Outcome apply(TxnHeader header, Txn txn, EventSink events) {
    return switch (txn.type()) {
      case MULTI -> multi(header, (Txn.Multi) txn, events);
      case CREATE_SESSION -> {
        sessions.put(header.clientId(), ((Txn.CreateSession) txn).timeoutMs());
        yield Outcome.DONE;
      }
      case CLOSE_SESSION -> closeSession(header, (Txn.CloseSession) txn, events);
      default -> one(header, txn, events);
    };
  }

  private Outcome one(TxnHeader header, Txn txn, EventSink events) {
    return switch (txn.type()) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL ->
          create(header, (Txn.CreateNode) txn, events);
      case DELETE, DELETE_CONTAINER -> delete(header, ((Txn.Delete) txn).path(), events);
      case SET_DATA, RECONFIG -> setData(header, (Txn.SetData) txn, events);
      case SET_ACL -> setAcl(header, (Txn.SetAcl) txn);
      case CHECK -> Outcome.DONE;
      case ERROR -> Outcome.refused(((Txn.Error) txn).error());
      default -> throw new IllegalArgumentException("not a transaction: " + txn);
    };
  }

  static long ownerOf(Txn.CreateNode txn, long clientId) {
    if (txn instanceof Txn.CreateTtl ttl) {
      return EphemeralOwner.ofTtl(ttl.ttlMs());
    }
    if (txn instanceof Txn.CreateContainer) {
      return EphemeralOwner.CONTAINER;
    }
    return ((Txn.Create) txn).ephemeral() ? clientId : 0;
  }

  private Outcome create(TxnHeader header, Txn.CreateNode txn, EventSink events) {
    String path = txn.path();
    String parentPath = Paths.parent(path);
    Znode parent = find(parentPath, header.zxid());
    if (parent == null) {
      return Outcome.refused(ErrorCode.NO_NODE);
    }
    countCreate(parentPath, parent, txn.parentCVersion(), header.zxid());
    Znode existing = tree.find(path);
    if (existing != null) {
      // A fuzzy snapshot can contain the znode with an ACL that is missing from its own ACL map.
      tree.setAclOnly(existing, txn.acl());
      return Outcome.refused(ErrorCode.NODE_EXISTS);
    }
    Znode node =
        tree.create(
            parent,
            path,
            txn.data(),
            txn.acl(),
            ownerOf(txn, header.clientId()),
            header.zxid(),
            header.timeMs());
    quotas.created(path, length(txn.data()));
    tenants.changed(path);
    if (ReplicatedKeys.isStoredIn(path, txn.acl())) {
      keys.apply(header, txn.data());
    }
    if (isWatched()) {
      fire(EventType.NODE_CREATED, path, header.zxid(), txn.acl(), events);
      fire(EventType.NODE_CHILDREN_CHANGED, parentPath, header.zxid(), tree.acl(parent), events);
    }
    return Outcome.of(
        txn.type() == OpCode.CREATE
            ? new Reply.OfPath(path)
            : new Reply.OfPathAndStat(path, stats.of(node)));
  }

  /**
   * Updates the parent's cversion, which never decreases: a fuzzy snapshot may contain a later one.
   *
   * @param creates the cversion after this transaction, &minus;1 if the log is too old to contain
   *     it
   */
  private void countCreate(String path, Znode parent, int creates, long zxid) {
    int old = parent.creates();
    int now = creates == -1 ? old + 1 : creates;
    if (isLater(now, old)) {
      tree.setChildrenChange(path, parent, now, zxid);
    }
  }

  /** Leaders of ZooKeeper and of releases up to 0.7.0 log the smallest int after the greatest. */
  private static boolean isLater(int now, int old) {
    return now > old || old == Integer.MAX_VALUE && now == Integer.MIN_VALUE;
  }

  private Outcome delete(TxnHeader header, String path, EventSink events) {
    String parentPath = Paths.parent(path);
    Znode parent = find(parentPath, header.zxid());
    if (parent == null) {
      return Outcome.refused(ErrorCode.NO_NODE);
    }
    if (header.zxid() > parent.pzxid()) {
      tree.setChildrenChange(parentPath, parent, parent.creates(), header.zxid());
    }
    Znode node = find(path, header.zxid());
    if (node == null) {
      return Outcome.refused(ErrorCode.NO_NODE);
    }
    if (node.parent == null || !clear(node, header.zxid())) {
      return Outcome.refused(ErrorCode.NOT_EMPTY);
    }
    List<Acl> acl = tree.acl(node);
    remove(path, node);
    if (ReplicatedKeys.isStoredIn(path, acl)) {
      keys.deleted(header.zxid());
    }
    if (isWatched()) {
      fire(EventType.NODE_DELETED, path, header.zxid(), acl, events);
      fire(EventType.NODE_CHILDREN_CHANGED, parentPath, header.zxid(), tree.acl(parent), events);
    }
    return Outcome.DONE;
  }

  /**
   * Deletes the children of a znode that is about to be deleted. It had none when the transaction
   * was prepared, so they come from a fuzzy snapshot, and the log creates them again.
   *
   * @return false if a child is older than the transaction
   */
  private boolean clear(Znode node, long zxid) {
    Branch branch = node.branch;
    if (branch == null || branch.count == 0) {
      return true;
    }
    ArrayDeque<Znode> todo = new ArrayDeque<>();
    ArrayDeque<Znode> found = new ArrayDeque<>();
    todo.add(node);
    for (Znode next = todo.poll(); next != null; next = todo.poll()) {
      Branch below = next.branch;
      if (below != null) {
        for (Znode child : below.children()) {
          if (child.czxid <= zxid) {
            return false;
          }
          todo.add(child);
          found.push(child);
        }
      }
    }
    // Descendants precede their ancestors here.
    for (Znode gone : found) {
      remove(gone.path(), gone);
    }
    return true;
  }

  private void remove(String path, Znode node) {
    int bytes = Math.max(0, Content.dataLength(node.content));
    tree.delete(path, node);
    quotas.deleted(path, bytes);
    tenants.changed(path);
  }

  /** The znode at a path, unless it was created after this transaction. */
  private @Nullable Znode find(String path, long zxid) {
    Znode node = tree.find(path);
    return node == null || node.czxid > zxid ? null : node;
  }

  private Outcome setData(TxnHeader header, Txn.SetData txn, EventSink events) {
    Znode node = find(txn.path(), header.zxid());
    if (node == null) {
      return Outcome.refused(ErrorCode.NO_NODE);
    }
    int bytes = Math.max(0, Content.dataLength(node.content));
    tree.setData(txn.path(), node, txn.data(), txn.version(), header.zxid(), header.timeMs());
    quotas.changed(txn.path(), length(txn.data()) - bytes);
    tenants.changed(txn.path());
    if (ReplicatedKeys.isStoredIn(txn.path(), tree.acl(node))) {
      keys.apply(header, txn.data());
    } else if (isWatched()) {
      fire(EventType.NODE_DATA_CHANGED, txn.path(), header.zxid(), tree.acl(node), events);
    }
    return Outcome.of(
        txn.type() == OpCode.RECONFIG
            ? new Reply.OfData(txn.data(), stats.of(node))
            : new Reply.OfStat(stats.of(node)));
  }

  private Outcome setAcl(TxnHeader header, Txn.SetAcl txn) {
    Znode node = find(txn.path(), header.zxid());
    if (node == null) {
      return Outcome.refused(ErrorCode.NO_NODE);
    }
    tree.setAcl(txn.path(), node, txn.acl(), txn.version());
    return Outcome.of(new Reply.OfStat(stats.of(node)));
  }

  private Outcome closeSession(TxnHeader header, Txn.CloseSession txn, EventSink events) {
    sessions.remove(header.clientId());
    List<String> named = txn.paths();
    if (named != null) {
      named.forEach(path -> delete(header, path, events));
    }
    ZnodeSet owned = tree.ephemeralsOf(header.clientId());
    if (owned != null) {
      for (Znode node : owned.toArray()) {
        delete(header, node.path(), events);
      }
    }
    return Outcome.DONE;
  }

  // --- multi

  private Outcome multi(TxnHeader header, Txn.Multi txn, EventSink events) {
    List<OpResult> results = new ArrayList<>(txn.txns().size());
    if (txn.isRefused()) {
      boolean behind = false;
      for (Txn part : txn.txns()) {
        // As in ZooKeeper, operations before the failed one have the code OK, though they were
        // rolled back.
        ErrorCode error = behind ? ErrorCode.RUNTIME_INCONSISTENCY : ErrorCode.OK;
        if (part instanceof Txn.Error refusal) {
          error = refusal.error();
          behind |= error != ErrorCode.OK;
        }
        results.add(OpResult.refused(error));
      }
    } else {
      for (Txn part : txn.txns()) {
        Outcome outcome = one(header, part, events);
        results.add(
            outcome.error() == ErrorCode.OK
                ? new OpResult(replyOp(part.type()), ErrorCode.OK, outcome.reply())
                : OpResult.refused(outcome.error()));
      }
    }
    return Outcome.of(new Reply.OfMulti(results));
  }

  /** Creates that return a Stat have the reply of create2. */
  private static OpCode replyOp(OpCode type) {
    return type == OpCode.CREATE_CONTAINER || type == OpCode.CREATE_TTL ? OpCode.CREATE2 : type;
  }

  // --- watches

  private boolean isWatched() {
    for (WatchTable table : watches) {
      if (!table.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void fire(EventType type, String path, long zxid, List<Acl> acl, EventSink events) {
    ZnodeChange change = new ZnodeChange(type, path, zxid, acl, aclsAbove);
    for (WatchTable table : watches) {
      table.fire(change, events);
    }
  }

  private static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }
}
