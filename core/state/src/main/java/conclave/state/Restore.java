package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.BigEndian;
import conclave.protocol.ChildOrder;
import conclave.protocol.Id;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Paths;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state machine from a snapshot: first sessions and ACLs, then the znodes, parents before
 * children, then {@link #finish}.
 *
 * <p>Accepts ZooKeeper's fuzzy snapshots, which contain effects of transactions after the
 * snapshot's zxid. {@link #digest} says where these end.
 */
public final class Restore {

  /**
   * The ACL of znodes whose own ACL is missing from a fuzzy snapshot: only the superuser has access
   * until the log is replayed.
   */
  private static final List<Acl> UNKNOWN_ACL = List.of(new Acl(0, Id.ANYONE));

  private static final byte[] END_MARK = {0, 0, 0, 1, '/'};

  private static final byte[] SYSTEM_PATH = Paths.ZOOKEEPER.getBytes(StandardCharsets.US_ASCII);

  private final StateConfig config;
  private final Notices notices;
  private final Tree tree;
  private final Sessions sessions = new Sessions();
  private final LongMap<List<Acl>> acls = new LongMap<>();
  private LoadedDigests digests = new LoadedDigests(UnaryOperator.identity());
  private boolean isOutline;
  private @Nullable Consumer<StoredStat> observer;
  private long maxTreeBytes = Long.MAX_VALUE;
  private boolean rooted;
  private boolean ended;
  private byte[] lastParentPath = {};
  private @Nullable Znode lastParent;
  private @Nullable ZxidDigest digest;

  public Restore(StateConfig config, Notices notices) {
    this.config = config;
    this.notices = notices;
    this.tree = new Tree(config.extendedTypesEnabled(), config.digestEnabled());
    acls.put(SnapshotImage.OPEN_ACL, Acl.OPEN);
  }

  /**
   * Returns a restore that needs little memory, because it keeps only the root, {@code /zookeeper}
   * and its children, without their ACLs.
   */
  public static Restore outline(StateConfig config) {
    Restore restore = new Restore(config, Notices.NONE);
    restore.isOutline = true;
    return restore;
  }

  /** Refuses a tree that needs more memory, with a {@link MalformedRecordException}. */
  public Restore within(long treeBytes) {
    maxTreeBytes = treeBytes;
    return this;
  }

  /**
   * Lets the caller compute the digests of a large tree while the next znodes are loaded. Call
   * before the first znode.
   *
   * @param starter starts a computation on any thread, and returns what waits for its result
   */
  public Restore computingBy(UnaryOperator<LongSupplier> starter) {
    digests = new LoadedDigests(starter);
    return this;
  }

  /** Passes on the metadata of each znode, also of those that an outline omits. */
  public Restore reportingTo(Consumer<StoredStat> receiver) {
    observer = receiver;
    return this;
  }

  public boolean isOutline() {
    return isOutline;
  }

  public void session(long id, int timeoutMs) {
    if (!isOutline) {
      sessions.put(id, timeoutMs);
    }
  }

  /** Adds an ACL under its number. */
  public void acl(long number, List<Acl> acl) {
    if (!isOutline || AclRules.isReserved(acl)) {
      // The tree shares an immutable list instead of copying it.
      acls.put(number, List.copyOf(acl));
    }
  }

  /**
   * Reads all complete znodes (path, data, ACL number, metadata) between the two indexes, up to the
   * end mark.
   *
   * @return the index after the last byte that was used
   * @throws MalformedRecordException if they don't form a tree
   */
  public int nodes(byte[] bytes, int from, int to) {
    int at = from;
    while (!ended && to - at >= END_MARK.length) {
      if (Arrays.equals(bytes, at, at + END_MARK.length, END_MARK, 0, END_MARK.length)) {
        ended = true;
        return at + END_MARK.length;
      }
      int pathLength = BigEndian.getInt(bytes, at);
      if (pathLength < 0) {
        throw new MalformedRecordException("path length=" + pathLength);
      }
      if (pathLength > to - at - 8) {
        return at;
      }
      int dataLengthAt = at + 4 + pathLength;
      int dataLength = BigEndian.getInt(bytes, dataLengthAt);
      if (dataLength < -1) {
        throw new MalformedRecordException("data length=" + dataLength);
      }
      int aclAt = dataLengthAt + 4 + Math.max(0, dataLength);
      if (aclAt < 0 || to - aclAt < 8 + StoredStat.LENGTH) {
        return at;
      }
      node(
          bytes,
          at + 4,
          pathLength,
          bytes,
          dataLengthAt + 4,
          dataLength,
          BigEndian.getLong(bytes, aclAt),
          StoredStat.read(bytes, aclAt + 8));
      at = aclAt + 8 + StoredStat.LENGTH;
    }
    return at;
  }

  /** Whether the end mark was read. */
  public boolean ended() {
    return ended;
  }

  /** Whether an image of the etcd API's keys belongs to the snapshot. */
  public boolean hasKeys() {
    return ReplicatedKeys.existIn(tree);
  }

  /**
   * The digest in the snapshot: that of the tree after {@code zxid}, which may follow the
   * snapshot's own zxid.
   */
  public void digest(long zxid, int version, long value) {
    digest = new ZxidDigest(zxid, version, value);
  }

  /** Returns the state machine, which contains all transactions up to {@code zxid}. */
  public StateMachine finish(long zxid) {
    if (!rooted) {
      throw new MalformedRecordException("snapshot has no root");
    }
    tree.addLoadedDigests(digests.take());
    tree.addMissingInitialZnodes();
    return new StateMachine(config, notices, tree, sessions, zxid, digest);
  }

  private void node(
      byte[] path,
      int pathAt,
      int pathLength,
      byte[] data,
      int dataAt,
      int dataLength,
      long acl,
      StoredStat stat) {
    List<Acl> list = Objects.requireNonNullElse(acls.get(acl), UNKNOWN_ACL);
    if (pathLength == 0) {
      if (rooted) {
        throw new MalformedRecordException("duplicate root");
      }
      rooted = true;
      tree.loadRoot(stat, list, data, dataAt, dataLength);
      lastParent = null;
      return;
    }
    int end = pathAt + pathLength;
    int slash = end - 1;
    while (slash > pathAt && path[slash] != '/') {
      slash--;
    }
    if (path[slash] != '/' || slash == end - 1 || slash > pathAt && path[slash - 1] == '/') {
      throw new MalformedRecordException("path=" + text(path, pathAt, end));
    }
    if (observer != null) {
      observer.accept(stat);
    }
    if (isOutline && !isSystemPath(path, pathAt, slash == pathAt ? end : slash)) {
      return;
    }
    Znode parent = parent(path, pathAt, slash);
    int nameAt = slash + 1;
    byte[] content = Content.load(path, nameAt, end - nameAt, data, dataAt, dataLength, stat);
    int hash = hash(path, nameAt, end);
    Znode loaded = tree.load(parent, chars(path, pathAt, end), hash, content, list, stat);
    if (loaded == null) {
      throw new MalformedRecordException("duplicate path=" + text(path, pathAt, end));
    }
    if (config.digestEnabled()) {
      digests.add(loaded);
    }
    if (tree.memoryBytes() > maxTreeBytes) {
      throw new MalformedRecordException(
          "the znodes need more than " + maxTreeBytes + " bytes of memory; increase -Xmx");
    }
  }

  private static boolean isSystemPath(byte[] path, int from, int to) {
    return Arrays.equals(path, from, to, SYSTEM_PATH, 0, SYSTEM_PATH.length);
  }

  /** The znode with this path. Siblings are mostly adjacent, so the last parent is cached. */
  private Znode parent(byte[] path, int from, int to) {
    Znode known = lastParent;
    if (known != null && Arrays.equals(path, from, to, lastParentPath, 0, lastParentPath.length)) {
      return known;
    }
    Znode parent = tree.find(text(path, from, to));
    if (parent == null || !rooted) {
      throw new MalformedRecordException("missing parent, path=" + text(path, from, to));
    }
    lastParent = parent;
    lastParentPath = Arrays.copyOfRange(path, from, to);
    return parent;
  }

  private static int hash(byte[] path, int from, int to) {
    int h = 0;
    for (int i = from; i < to; i++) {
      if (path[i] < 0) {
        String name = text(path, from, to);
        return Znode.hash(name, 0, name.length());
      }
      h = 31 * h + path[i];
    }
    return ChildOrder.mix(h);
  }

  /** The path's length in characters, which is how ZooKeeper counts its data size. */
  private static int chars(byte[] path, int from, int to) {
    int chars = 0;
    for (int i = from; i < to; i++) {
      if ((path[i] & 0xc0) != 0x80) {
        chars++;
      }
    }
    return chars;
  }

  private static String text(byte[] path, int from, int to) {
    return new String(path, from, to - from, StandardCharsets.UTF_8);
  }
}
