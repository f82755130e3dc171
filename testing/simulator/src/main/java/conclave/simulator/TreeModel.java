package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.EphemeralOwner;
import conclave.protocol.EventType;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Txn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A simple model of the tree, with its whole history: each znode as it was after each transaction.
 * The replies of servers are compared with it.
 */
final class TreeModel {

  /** A znode between two changes. A change replaces it by a copy. */
  static final class Node implements Cloneable {
    long czxid;
    long mzxid;
    long pzxid;
    int version;
    int aversion;

    /** How many children were ever created. */
    int creates;

    /** The session, or the marker of a container or TTL znode. */
    long owner;

    int dataLength;
    int dataHash;
    int children;

    /** The sum of the hashes of the children's names. */
    int childrenHash;

    Node copy() {
      try {
        return (Node) clone();
      } catch (CloneNotSupportedException e) {
        throw new IllegalStateException(e);
      }
    }

    private void setData(byte @Nullable [] data) {
      dataLength = data == null ? 0 : data.length;
      dataHash = Arrays.hashCode(data);
    }

    /** The owner in the znode's Stat. */
    long ephemeralOwner() {
      return EphemeralOwner.isSession(owner, true) ? owner : 0;
    }

    int cversion() {
      return 2 * creates - children;
    }

    @Override
    public String toString() {
      return "czxid=%s mzxid=%s pzxid=%s version=%s children=%s"
          .formatted(hex(czxid), hex(mzxid), hex(pzxid), version, children);
    }
  }

  /** The history of one path, by zxids. A node is null while there is no znode. */
  private static final class History {
    final TreeMap<Long, @Nullable Node> nodes = new TreeMap<>();
    final TreeSet<Long> dataChanges = new TreeSet<>();
    final TreeSet<Long> childChanges = new TreeSet<>();
  }

  /** A change that persistent watches report. */
  record Change(long zxid, EventType type, String path) {}

  /** All changes, in the order of their transactions. */
  private final List<Change> changes = new ArrayList<>();

  private final Map<String, History> histories = new HashMap<>();
  private final Map<Long, Integer> sessions = new LinkedHashMap<>();
  private final Map<Long, Set<String>> ephemerals = new HashMap<>();

  TreeModel() {
    history("/").nodes.put(-1L, new Node());
    history(Paths.ZOOKEEPER).nodes.put(-1L, new Node());
    history(Paths.QUOTA).nodes.put(-1L, new Node());
  }

  private History history(String path) {
    return histories.computeIfAbsent(path, p -> new History());
  }

  // --- questions

  /** The znode after that transaction, or null. */
  @Nullable Node at(String path, long zxid) {
    // Not computeIfAbsent: it can resize the map under a caller's iteration, also for a known key.
    History history = histories.get(path);
    Map.Entry<Long, @Nullable Node> latest =
        history == null ? null : history.nodes.floorEntry(zxid);
    return latest == null ? null : latest.getValue();
  }

  @Nullable Node now(String path) {
    return at(path, Long.MAX_VALUE);
  }

  /** The next transaction after which a data watch fires; {@code Long.MAX_VALUE} if none. */
  long dataChangeAfter(String path, long zxid) {
    return Objects.requireNonNullElse(history(path).dataChanges.higher(zxid), Long.MAX_VALUE);
  }

  /** The next transaction after which a child watch fires; {@code Long.MAX_VALUE} if none. */
  long childChangeAfter(String path, long zxid) {
    return Objects.requireNonNullElse(history(path).childChanges.higher(zxid), Long.MAX_VALUE);
  }

  int changeCount() {
    return changes.size();
  }

  Change change(int index) {
    return changes.get(index);
  }

  /** The timeouts of the existing sessions, by their ids. */
  Map<Long, Integer> sessions() {
    return sessions;
  }

  /** A znode and its descendants after that transaction, by path. */
  TreeMap<String, Node> subtreeAt(String top, long zxid) {
    TreeMap<String, Node> nodes = new TreeMap<>();
    String prefix = top + "/";
    for (String path : histories.keySet()) {
      Node node = path.equals(top) || path.startsWith(prefix) ? at(path, zxid) : null;
      if (node != null) {
        nodes.put(path, node);
      }
    }
    return nodes;
  }

  /** The paths of all existing znodes. */
  Set<String> paths() {
    Set<String> paths = new TreeSet<>(histories.keySet());
    paths.removeIf(path -> now(path) == null);
    return paths;
  }

  // --- changes

  /** Applies the next transaction. */
  void apply(LoggedTxn logged) {
    long client = logged.header().clientId();
    long zxid = logged.zxid();
    Txn txn = logged.txn();
    if (txn instanceof Txn.CreateSession create) {
      sessions.put(client, create.timeoutMs());
    } else if (txn instanceof Txn.CloseSession) {
      close(client, zxid);
    } else if (txn instanceof Txn.Multi multi) {
      if (multi.txns().stream().noneMatch(Txn.Error.class::isInstance)) {
        multi.txns().forEach(one -> change(one, client, zxid));
      }
    } else {
      change(txn, client, zxid);
    }
  }

  private void change(Txn txn, long client, long zxid) {
    if (txn.type() == OpCode.RECONFIG) {
      // Changes only /zookeeper/config, which members also write without transactions.
      return;
    }
    if (txn instanceof Txn.CreateNode create) {
      create(create, client, zxid);
    } else if (txn instanceof Txn.Delete delete) {
      delete(delete.path(), zxid);
    } else if (txn instanceof Txn.SetData set) {
      Node node = nextVersion(set.path(), zxid);
      node.setData(set.data());
      node.version = set.version();
      node.mzxid = zxid;
      history(set.path()).dataChanges.add(zxid);
      changes.add(new Change(zxid, EventType.NODE_DATA_CHANGED, set.path()));
    } else if (txn instanceof Txn.SetAcl set) {
      nextVersion(set.path(), zxid).aversion = set.version();
    }
  }

  /** Adds a copy of the znode to its history, and returns it for that transaction to change. */
  private Node nextVersion(String path, long zxid) {
    Node node = existing(path).copy();
    history(path).nodes.put(zxid, node);
    return node;
  }

  private void create(Txn.CreateNode create, long client, long zxid) {
    String path = create.path();
    long owner = 0;
    if (create instanceof Txn.CreateTtl ttl) {
      owner = EphemeralOwner.ofTtl(ttl.ttlMs());
    } else if (create instanceof Txn.CreateContainer) {
      owner = EphemeralOwner.CONTAINER;
    } else if (((Txn.Create) create).ephemeral()) {
      owner = client;
      ephemerals.computeIfAbsent(client, c -> new TreeSet<>()).add(path);
    }
    if (now(path) != null) {
      throw new Violation("create applies to missing znodes", path + " zxid=" + hex(zxid));
    }
    Node node = new Node();
    node.czxid = zxid;
    node.mzxid = zxid;
    node.pzxid = zxid;
    node.owner = owner;
    node.setData(create.data());
    History history = history(path);
    history.nodes.put(zxid, node);
    history.dataChanges.add(zxid);
    changes.add(new Change(zxid, EventType.NODE_CREATED, path));
    changeParent(path, zxid, 1).creates = create.parentCVersion();
  }

  private void delete(String path, long zxid) {
    Node node = existing(path);
    Set<String> owned = ephemerals.get(node.owner);
    if (owned != null) {
      owned.remove(path);
    }
    History history = history(path);
    history.nodes.put(zxid, null);
    history.dataChanges.add(zxid);
    history.childChanges.add(zxid);
    changes.add(new Change(zxid, EventType.NODE_DELETED, path));
    changeParent(path, zxid, -1);
  }

  /** Counts a created (1) or deleted (-1) znode in its parent, and returns the changed parent. */
  private Node changeParent(String path, long zxid, int by) {
    String parent = Paths.parent(path);
    Node node = nextVersion(parent, zxid);
    node.pzxid = zxid;
    node.children += by;
    node.childrenHash += by * Paths.name(path).hashCode();
    history(parent).childChanges.add(zxid);
    changes.add(new Change(zxid, EventType.NODE_CHILDREN_CHANGED, parent));
    return node;
  }

  private void close(long client, long zxid) {
    sessions.remove(client);
    Set<String> owned = ephemerals.remove(client);
    if (owned != null) {
      owned.forEach(path -> delete(path, zxid));
    }
  }

  private Node existing(String path) {
    Node node = now(path);
    if (node == null) {
      throw new Violation("a transaction changes existing znodes", path);
    }
    return node;
  }
}
