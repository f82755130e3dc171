package conclave.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An open-addressed set of znodes, compared by identity; one slot for a single one. */
final class ZnodeSet {
  /** Searching a table of this length is faster than hashing a path. */
  private static final int SEARCHED_SLOTS = 64;

  private @Nullable Znode[] table = new @Nullable Znode[1];
  private int size;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(Znode node) {
    if (indexOf(node) >= 0) {
      return;
    }
    if (size >= limit()) {
      resize(2 * table.length);
    }
    put(node);
    size++;
  }

  void remove(Znode node) {
    int hole = indexOf(node);
    if (hole < 0) {
      return;
    }
    @Nullable Znode[] t = table;
    int mask = t.length - 1;
    int start = hole;
    for (int i = 1; i <= mask; i++) {
      int at = start + i & mask;
      Znode next = t[at];
      if (next == null) {
        break;
      }
      if ((at - slot(next) & mask) >= (at - hole & mask)) {
        t[hole] = next;
        hole = at;
      }
    }
    t[hole] = null;
    size--;
    if (size < t.length / 4) {
      resize(t.length / 2);
    }
  }

  void clear() {
    table = new @Nullable Znode[1];
    size = 0;
  }

  /** The members, unordered. */
  Znode[] toArray() {
    @Nullable Znode[] t = table;
    Znode[] all = new Znode[size];
    int n = 0;
    for (Znode node : t) {
      if (node != null && n < all.length) {
        all[n++] = node;
      }
    }
    return n == all.length ? all : Arrays.copyOf(all, n);
  }

  private int limit() {
    return table.length < 4 ? table.length : table.length / 4 * 3;
  }

  private int indexOf(Znode node) {
    @Nullable Znode[] t = table;
    int mask = t.length - 1;
    int first = slot(node);
    for (int i = 0; i <= mask; i++) {
      int at = first + i & mask;
      if (t[at] == node) {
        return at;
      }
      if (t[at] == null) {
        return -1;
      }
    }
    return -1;
  }

  private void put(Znode node) {
    int mask = table.length - 1;
    int at = slot(node);
    while (table[at] != null) {
      at = at + 1 & mask;
    }
    table[at] = node;
  }

  private void resize(int length) {
    @Nullable Znode[] old = table;
    table = new @Nullable Znode[length];
    for (Znode node : old) {
      if (node != null) {
        put(node);
      }
    }
  }

  /**
   * One multi can create thousands of znodes with the same zxid, and with equal names or hashes.
   */
  private int slot(Znode node) {
    if (table.length <= SEARCHED_SLOTS) {
      return 0;
    }
    long hash = Hashes.add(node.czxid, node.ctimeMs);
    for (Znode at = node; at != null; at = at.parent) {
      hash = Hashes.add(at.addNameTo(hash), '/');
    }
    return Hashes.slot(hash, table.length);
  }
}
