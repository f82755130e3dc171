package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.Acl;
import conclave.protocol.JuteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The state after one transaction, read in pieces while the writer continues.
 *
 * <p>Each znode has the mark of the last snapshot that contains it. The image walks the tree and
 * returns znodes without the current mark. Before the writer changes such a znode, it saves the old
 * version and its unmarked ancestors in a queue. New znodes get the mark at creation. So each znode
 * that existed at the start is returned exactly once, unchanged, and after its parent.
 *
 * <p>Threads: created under the owner's exclusive lock; {@link #next} and {@link #close} belong to
 * one thread, under the shared lock.
 */
public final class SnapshotImage {

  /** The open ACL's number in snapshots, which need no map entry for it. */
  public static final long OPEN_ACL = -1;

  private final Tree tree;
  private final int mark;
  private final long zxid;
  private final long digest;
  private final int nodeCount;
  private final @Nullable Keyspace keyspace;
  private final Map<Long, Integer> sessions;
  private final Map<Long, List<Acl>> acls;
  private final ArrayDeque<Saved> saved = new ArrayDeque<>();
  private final ArrayList<Frame> walk = new ArrayList<>();
  private final SnapshotNode node = new SnapshotNode();
  private boolean started;
  private boolean done;
  private long savedBytes;
  private long maxSavedBytes = Long.MAX_VALUE;

  /** Why the rest can't be read, or null. */
  private @Nullable String invalidity;

  SnapshotImage(
      Tree tree,
      int mark,
      long zxid,
      long digest,
      Map<Long, Integer> sessions,
      Map<Long, List<Acl>> acls,
      @Nullable Keyspace keyspace) {
    this.tree = tree;
    this.mark = mark;
    this.zxid = zxid;
    this.digest = digest;
    this.nodeCount = tree.nodeCount();
    this.keyspace = keyspace;
    this.sessions = Collections.unmodifiableMap(sessions);
    this.acls = acls;
  }

  /** The zxid of the last transaction in it. */
  public long zxid() {
    return zxid;
  }

  /** The tree's digest; 0 if digests are disabled. */
  public long digest() {
    return digest;
  }

  /** The total number of znodes that {@link #next} returns. */
  public int nodeCount() {
    return nodeCount;
  }

  /** The keys of the etcd API, or null if they were never used. */
  public @Nullable Keyspace keyspace() {
    return keyspace;
  }

  /** Session timeouts in milliseconds, by session id. */
  public Map<Long, Integer> sessions() {
    return sessions;
  }

  /** The ACLs by number, without {@link #OPEN_ACL}. */
  public Map<Long, List<Acl>> acls() {
    return acls;
  }

  /**
   * Passes more znodes to {@code sink}, parents before children.
   *
   * @param maxNodes the maximum number of znodes to visit, which bounds the duration
   * @return whether there are more; otherwise the image is closed
   */
  public boolean next(NodeSink sink, int maxNodes) {
    if (invalidity != null) {
      throw new CancellationException(invalidity);
    }
    if (done) {
      return false;
    }
    int budget = maxNodes;
    for (; budget > 0 && !saved.isEmpty(); budget--) {
      Saved old = saved.remove();
      savedBytes -= old.bytes();
      emit(sink, old.node, old.content, old.acl, old.creates, old.pzxid);
    }
    if (!started && budget > 0) {
      started = true;
      visit(sink, tree.root());
      budget--;
    }
    for (; budget > 0 && !walk.isEmpty(); budget--) {
      Frame top = walk.get(walk.size() - 1);
      Znode child = top.next();
      if (child != null) {
        visit(sink, child);
      } else {
        walk.remove(walk.size() - 1);
      }
    }
    if (started && walk.isEmpty() && saved.isEmpty()) {
      finish(true);
    }
    return !done;
  }

  /** Cancels the snapshot if it is unfinished. */
  public void close() {
    if (!done) {
      finish(false);
    }
  }

  /**
   * Limits the memory for old versions of znodes that change before they are read. Beyond it the
   * image ends, and {@link #next} throws a {@link CancellationException}. For the writer's thread.
   */
  public void limitMemory(long bytes) {
    maxSavedBytes = bytes;
  }

  /** Ends the image before it is read completely. */
  void invalidate(String why) {
    invalidity = why;
    finish(false);
  }

  private void finish(boolean complete) {
    done = true;
    tree.endSnapshot(this, complete);
    saved.clear();
    walk.clear();
  }

  private void visit(NodeSink sink, Znode visited) {
    if (visited.mark() != mark) {
      visited.mark(mark);
      emit(sink, visited, visited.content, visited.acl(), visited.creates(), visited.pzxid());
    }
    // Children that existed at the start are still here, or were saved before their removal.
    Branch branch = visited.branch;
    if (branch != null && branch.count > 0) {
      walk.add(new Frame(visited));
    }
  }

  private void emit(NodeSink sink, Znode of, byte[] content, int acl, int creates, long pzxid) {
    node.set(of, content, acl == AclTable.OPEN ? OPEN_ACL : acl, creates, pzxid);
    sink.node(node);
  }

  /** Called by the writer before it changes a znode without the current mark. */
  void saveBeforeChange(Znode changing) {
    Znode parent = changing.parent;
    if (parent == null || parent.mark() == mark) {
      save(changing);
      return;
    }
    ArrayDeque<Znode> path = new ArrayDeque<>();
    for (Znode up = changing; up != null && up.mark() != mark; up = up.parent) {
      path.push(up);
    }
    path.forEach(this::save);
  }

  private void save(Znode old) {
    if (done) {
      return;
    }
    old.mark(mark);
    Saved version = new Saved(old, old.content, old.acl(), old.creates(), old.pzxid());
    saved.add(version);
    savedBytes += version.bytes();
    if (savedBytes > maxSavedBytes) {
      invalidate(
          "znodes change faster than the snapshot is written, and their old versions take more than "
              + maxSavedBytes
              + " bytes");
    }
  }

  private record Saved(Znode node, byte[] content, int acl, int creates, long pzxid) {
    int bytes() {
      return Znode.bytes(content.length, false);
    }
  }

  /** The children that are left to visit. A wide parent's are copied a page at a time. */
  private static final class Frame {
    private static final int PAGE_CHILDREN = 4 * WideBranch.PART_CHILDREN;

    private final Znode parent;
    private List<Znode> children;
    private boolean hasMorePages;
    private int at;

    Frame(Znode parent) {
      this.parent = parent;
      this.children = parent.branch instanceof WideBranch ? page("") : List.of(parent.children());
    }

    @Nullable Znode next() {
      if (at == children.size() && hasMorePages) {
        children = page(children.get(at - 1).name());
        at = 0;
      }
      return at < children.size() ? children.get(at++) : null;
    }

    private List<Znode> page(String after) {
      List<Znode> page = Objects.requireNonNull(parent.branch).after(after, PAGE_CHILDREN);
      hasMorePages = page.size() == PAGE_CHILDREN;
      return page;
    }
  }

  /** One znode of a snapshot; valid only during the call that receives it. */
  public static final class SnapshotNode {
    private byte[] path = new byte[256];
    private int pathLength;
    private byte[] content = {};
    private long acl;
    private long czxid;
    private long ctimeMs;
    private int creates;
    private long pzxid;

    private void set(Znode of, byte[] content, long acl, int creates, long pzxid) {
      int length = of.pathBytes();
      if (length > path.length) {
        path = new byte[Math.max(length, 2 * path.length)];
      }
      this.pathLength = of.putPath(path);
      this.content = content;
      this.acl = acl;
      this.czxid = of.czxid;
      this.ctimeMs = of.ctimeMs;
      this.creates = creates;
      this.pzxid = pzxid;
    }

    /** The path; empty for the root, as in ZooKeeper's snapshots. */
    public String path() {
      return new String(path, 0, pathLength, StandardCharsets.UTF_8);
    }

    public byte @Nullable [] data() {
      return Content.data(content);
    }

    /** The ACL's number. */
    public long acl() {
      return acl;
    }

    public StoredStat stat() {
      return new StoredStat(
          czxid,
          Content.mzxid(content, czxid),
          ctimeMs,
          Content.mtimeMs(content, ctimeMs),
          Content.version(content),
          creates,
          Content.aversion(content),
          Content.owner(content),
          pzxid);
    }

    /** Writes path, data, ACL number and metadata in the format of ZooKeeper's snapshots. */
    public void write(JuteWriter out) {
      byte[] c = content;
      out.writeBuffer(path, 0, pathLength);
      Content.writeData(c, out);
      out.writeLong(acl);
      out.writeLong(czxid);
      out.writeLong(Content.mzxid(c, czxid));
      out.writeLong(ctimeMs);
      out.writeLong(Content.mtimeMs(c, ctimeMs));
      out.writeInt(Content.version(c));
      out.writeInt(creates);
      out.writeInt(Content.aversion(c));
      out.writeLong(Content.owner(c));
      out.writeLong(pzxid);
    }
  }

  /** Receives the znodes of a snapshot. */
  @FunctionalInterface
  public interface NodeSink {
    void node(SnapshotNode node);
  }
}
