package conclave.state;

import org.jspecify.annotations.Nullable;

/**
 * Caches a few thousand recently computed digests. A change needs a znode's digest before and after
 * it, when it is prepared and again when it is applied, so most lookups hit.
 *
 * <p>An entry is valid while the znode has the same content array and counters: a digest depends on
 * these and on fields that never change.
 */
final class DigestCache {
  private static final int FIRST_SIZE = 128;
  private static final int MOST = 4096;

  private @Nullable Znode[] nodes = {};
  private byte[] @Nullable [] contents = {};
  private int[] creates = {};
  private long[] pzxids = {};
  private int[] digests = {};

  /** The number of entries added since the last resize. */
  private int puts;

  DigestCache() {
    resize(FIRST_SIZE);
  }

  void clear() {
    resize(FIRST_SIZE);
  }

  /** Discards all entries. */
  private void resize(int size) {
    nodes = new @Nullable Znode[size];
    contents = new byte[size] @Nullable [];
    creates = new int[size];
    pzxids = new long[size];
    digests = new int[size];
    puts = 0;
  }

  /** The cached digest, or &minus;1. */
  @SuppressWarnings("ReferenceEquality") // Content is never changed in place.
  long get(Znode node) {
    int at = slot(node);
    return nodes[at] == node
            && contents[at] == node.content
            && creates[at] == node.creates()
            && pzxids[at] == node.pzxid()
        ? digests[at] & 0xffffffffL
        : -1;
  }

  void put(Znode node, long digest) {
    if (++puts > nodes.length && nodes.length < MOST) {
      resize(4 * nodes.length > MOST ? MOST : 4 * nodes.length);
    }
    int at = slot(node);
    nodes[at] = node;
    contents[at] = node.content;
    creates[at] = node.creates();
    pzxids[at] = node.pzxid();
    digests[at] = (int) digest;
  }

  /** Releases a deleted znode to the garbage collector. */
  void remove(Znode node) {
    int at = slot(node);
    if (nodes[at] == node) {
      nodes[at] = null;
      contents[at] = null;
    }
  }

  private int slot(Znode node) {
    return node.hash + (int) node.czxid & nodes.length - 1;
  }
}
