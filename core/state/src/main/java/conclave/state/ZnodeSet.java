package conclave.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An open-addressed set of znodes, compared by identity; one slot for a single one. A large set
 * consists of parts, so that no change rebuilds a large table.
 */
final class ZnodeSet {
  /** Searching a table of this length is faster than hashing a path. */
  private static final int SEARCHED_SLOTS = 64;

  private static final int PARTS = 256;

  /** A set of this size is divided into parts, and joined again at a quarter of it. */
  static final int DIVIDED_SIZE = 3072;

  private @Nullable Znode[] table = new @Nullable Znode[1];

  /** If not null, these have the members instead of {@link #table}. */
  private ZnodeSet @Nullable [] parts;

  private int size;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(Znode node) {
    if (parts == null && size == DIVIDED_SIZE) {
      divide();
    }
    if (parts == null) {
      addToTable(node);
    } else if (partOf(node, parts).addToTable(node)) {
      size++;
    }
  }

  void remove(Znode node) {
    if (parts == null) {
      removeFromTable(node);
    } else if (partOf(node, parts).removeFromTable(node) && --size == DIVIDED_SIZE / 4) {
      Znode[] members = toArray();
      clear();
      Arrays.stream(members).forEach(this::addToTable);
    }
  }

  /** The number of pieces in which {@link #part} returns the members. */
  int partCount() {
    return parts == null ? 1 : parts.length;
  }

  /** Some of the members, unordered. */
  Znode[] part(int index) {
    return parts == null ? toArray() : parts[index].toArray();
  }

  private void divide() {
    ZnodeSet[] divided = new ZnodeSet[PARTS];
    Arrays.setAll(divided, i -> new ZnodeSet());
    for (Znode node : toArray()) {
      partOf(node, divided).addToTable(node);
    }
    parts = divided;
    table = new @Nullable Znode[1];
  }

  private static ZnodeSet partOf(Znode node, ZnodeSet[] parts) {
    return parts[(int) (hashOf(node) >>> 32) & PARTS - 1];
  }

  /** Returns whether the znode is new. */
  private boolean addToTable(Znode node) {
    if (indexOf(node) >= 0) {
      return false;
    }
    if (size >= limit()) {
      resize(2 * table.length);
    }
    put(node);
    size++;
    return true;
  }

  /** Returns whether the znode was a member. */
  private boolean removeFromTable(Znode node) {
    int hole = indexOf(node);
    if (hole < 0) {
      return false;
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
    return true;
  }

  void clear() {
    parts = null;
    table = new @Nullable Znode[1];
    size = 0;
  }

  /** The members, unordered. */
  Znode[] toArray() {
    Znode[] all = new Znode[size];
    int n = copyTable(all, 0);
    ZnodeSet[] divided = parts;
    if (divided != null) {
      for (ZnodeSet part : divided) {
        n = part.copyTable(all, n);
      }
    }
    return n == all.length ? all : Arrays.copyOf(all, n);
  }

  /** Copies as many members as fit, and returns the index after them. */
  private int copyTable(Znode[] into, int from) {
    int n = from;
    for (Znode node : table) {
      if (node != null && n < into.length) {
        into[n++] = node;
      }
    }
    return n;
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

  private int slot(Znode node) {
    return table.length <= SEARCHED_SLOTS ? 0 : Hashes.slot(hashOf(node), table.length);
  }

  /**
   * One multi can create thousands of znodes with the same zxid, and with equal names or hashes.
   */
  private static long hashOf(Znode node) {
    long hash = Hashes.add(node.czxid, node.ctimeMs);
    for (Znode at = node; at != null; at = at.parent) {
      byte[] content = at.content;
      hash = Hashes.add(hash, content, Content.nameStart(content), Content.nameLength(content));
    }
    return hash;
  }
}
