package conclave.state;

import conclave.protocol.ChildOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One znode: 48 bytes plus its content.
 *
 * <p>Name, data and optional fields (see {@link Content}) share one array, which is replaced, never
 * changed. So a reader that has loaded it once sees data and versions that belong together.
 * Children are in a {@link Branch}, which is created with the first child.
 *
 * <p>Written only by the thread that applies transactions, under the owner's exclusive lock.
 * Readers without a lock must tolerate inconsistent values.
 */
final class Znode {
  private static final int MARK_BITS = 8;

  /** The object and the header of its content, with compressed references. */
  private static final int OBJECT_BYTES = 64;

  /** The share of a hash table that is half full: the parent's, or a {@link ZnodeSet}. */
  private static final int SLOT_BYTES = 8;

  /** A compressed reference. */
  static final int REFERENCE_BYTES = 4;

  /** The highest snapshot mark. */
  static final int MAX_MARK = (1 << MARK_BITS) - 1;

  final @Nullable Znode parent;

  /** {@link #hash(String, int, int)} of the name. */
  final int hash;

  final long czxid;
  final long ctimeMs;
  byte[] content;
  @Nullable Branch branch;

  /**
   * The ACL's number, and in the low bits the mark of the last snapshot that contains this znode.
   */
  private int aclAndMark;

  Znode(
      @Nullable Znode parent,
      int hash,
      long czxid,
      long ctimeMs,
      byte[] content,
      int acl,
      int mark) {
    this.parent = parent;
    this.hash = hash;
    this.czxid = czxid;
    this.ctimeMs = ctimeMs;
    this.content = content;
    this.aclAndMark = acl << MARK_BITS | mark;
  }

  /** The hash of a name within a path. */
  static int hash(String path, int from, int to) {
    int h = 0;
    for (int i = from; i < to; i++) {
      h = 31 * h + path.charAt(i);
    }
    return ChildOrder.mix(h);
  }

  String name() {
    return Content.name(content);
  }

  int acl() {
    return aclAndMark >>> MARK_BITS;
  }

  void acl(int acl) {
    aclAndMark = acl << MARK_BITS | mark();
  }

  int mark() {
    return aclAndMark & MAX_MARK;
  }

  void mark(int mark) {
    aclAndMark = aclAndMark & ~MAX_MARK | mark;
  }

  /** The number of children ever created: the stored cversion. */
  int creates() {
    Branch b = branch;
    return b == null ? 0 : b.creates;
  }

  /** A new array of the children, unordered. */
  Znode[] children() {
    Branch b = branch;
    return b == null ? new Znode[0] : b.children();
  }

  int childCount() {
    Branch b = branch;
    return b == null ? 0 : b.count;
  }

  /** The number of znodes below this one, at any depth. */
  int descendants() {
    Branch b = branch;
    return b == null ? 0 : b.descendants;
  }

  /**
   * Approximate memory of this znode with room for its versions, without its ACL and its children.
   */
  int bytes() {
    return bytes(Content.reservedLength(content), Content.owner(content) != 0)
        + (branch == null ? 0 : Branch.BYTES);
  }

  /** Approximate memory of a znode without a {@link Branch}. */
  static int bytes(int contentLength, boolean hasOwner) {
    return OBJECT_BYTES + (hasOwner ? 2 : 1) * SLOT_BYTES + aligned(contentLength);
  }

  /** Objects take multiples of eight bytes. */
  static int aligned(int length) {
    return length + 7 & ~7;
  }

  /** Adds the name to a hash, see {@link Hashes}. */
  long addNameTo(long sum) {
    String name = name();
    return Hashes.add(sum, name, 0, name.length());
  }

  /** Approximate memory of this znode and all below it, without their ACLs. */
  long subtreeBytes() {
    Branch b = branch;
    return bytes() + (b == null ? 0 : b.descendantBytes);
  }

  long pzxid() {
    Branch b = branch;
    return b == null ? czxid : b.pzxid;
  }

  Branch ensureBranch() {
    Branch b = branch;
    if (b == null) {
      b = new Branch(czxid);
      branch = b;
    }
    return b;
  }

  @Nullable Znode child(String path, int from, int to, int hash) {
    Branch b = branch;
    return b == null ? null : b.find(path, from, to, hash);
  }

  String path() {
    byte[] bytes = new byte[pathBytes()];
    putPath(bytes);
    return bytes.length == 0 ? "/" : new String(bytes, StandardCharsets.UTF_8);
  }

  /** The encoded length of its path; 0 for the root, as in snapshots. */
  int pathBytes() {
    int length = 0;
    for (Znode at = this; at.parent != null; at = at.parent) {
      length += 1 + Content.nameLength(at.content);
    }
    return length;
  }

  /**
   * Writes its path to the start of an array. Like everything that walks a path, this uses a loop
   * instead of recursion, because clients choose the depth.
   *
   * @return the path's length
   */
  int putPath(byte[] into) {
    int length = pathBytes();
    int end = length;
    for (Znode at = this; at.parent != null; at = at.parent) {
      byte[] c = at.content;
      int name = Content.nameLength(c);
      end -= name + 1;
      into[end] = '/';
      System.arraycopy(c, Content.nameStart(c), into, end + 1, name);
    }
    return length;
  }
}
