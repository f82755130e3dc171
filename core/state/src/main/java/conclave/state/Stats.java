package conclave.state;

import conclave.protocol.JuteWriter;
import conclave.protocol.Stat;

/** Creates znodes' metadata as clients see it. */
final class Stats {
  private final Tree tree;

  Stats(Tree tree) {
    this.tree = tree;
  }

  Stat of(Znode node) {
    byte[] content = node.content;
    int children = node.childCount();
    return new Stat(
        node.czxid,
        Content.mzxid(content, node.czxid),
        node.ctimeMs,
        Content.mtimeMs(content, node.ctimeMs),
        Content.version(content),
        shownCversion(node.creates(), children),
        Content.aversion(content),
        tree.shownOwner(Content.owner(content)),
        Math.max(0, Content.dataLength(content)),
        children,
        node.pzxid());
  }

  Stat of(PendingZnode node) {
    return new Stat(
        node.czxid,
        node.mzxid,
        node.ctimeMs,
        node.mtimeMs,
        node.version,
        shownCversion(node.creates, node.children),
        node.aversion,
        tree.shownOwner(node.owner),
        Math.max(0, node.dataLength),
        node.children,
        node.pzxid);
  }

  /** Like {@code of(node).write(out)}, without allocating the record. */
  void write(Znode node, byte[] content, JuteWriter out) {
    write(node, content, node.creates(), node.childCount(), node.pzxid(), out);
  }

  /** Writes the metadata that a znode had with this content and these counters. Needs no lock. */
  void write(Znode node, byte[] content, int creates, int children, long pzxid, JuteWriter out) {
    out.writeLong(node.czxid);
    out.writeLong(Content.mzxid(content, node.czxid));
    out.writeLong(node.ctimeMs);
    out.writeLong(Content.mtimeMs(content, node.ctimeMs));
    out.writeInt(Content.version(content));
    out.writeInt(shownCversion(creates, children));
    out.writeInt(Content.aversion(content));
    out.writeLong(tree.shownOwner(Content.owner(content)));
    out.writeInt(Math.max(0, Content.dataLength(content)));
    out.writeInt(children);
    out.writeLong(pzxid);
  }

  /**
   * The cversion for clients, which counts creates and deletes: created minus existing children
   * were deleted.
   */
  private static int shownCversion(int creates, int children) {
    return 2 * creates - children;
  }
}
