package conclave.state;

import conclave.protocol.ChildOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Children of one znode, in an open-addressed hash table by name.
 *
 * <p>Tables of up to four slots may be full, larger ones up to three quarters. Every loop is
 * bounded by the table's length, so that it ends even if a writer changes the table meanwhile.
 *
 * <p>Names can form a long cluster: if they arrive in the order of a larger table, as from a
 * snapshot or a copy, or if a client chooses names with equal hashes. The table then gets a salt
 * and is rebuilt.
 */
class ChildTable {
  private static final Znode[] EMPTY = {};
  private static final int MAY_BE_FULL = 4;
  private static final Comparator<Znode> ORDER =
      Comparator.<Znode>comparingInt(node -> node.hash).thenComparing(Znode::name);

  /** Practically never reached by well-spread hashes. */
  private static final int MAX_PROBES = 1024;

  private @Nullable Znode[] table = EMPTY;

  /**
   * 0 at first. An even salt is mixed with the znodes' hashes. If that doesn't help, because they
   * are equal, an odd one is mixed with the names.
   */
  private int salt;

  /** The current number of children. */
  int count;

  /** A table for a part of a wide parent's children. Its slots have an order of their own. */
  static ChildTable of(List<Znode> children, int length) {
    ChildTable part = new ChildTable();
    part.table = new @Nullable Znode[length];
    part.changeSalt(children.get(children.size() / 2));
    children.forEach(part::add);
    return part;
  }

  /** A copy of the slots, null where free. */
  @Nullable Znode[] copyOfSlots() {
    return table.clone();
  }

  int slotCount() {
    return table.length;
  }

  /** Returns up to {@code limit} children that follow a name in {@link ChildOrder}. */
  List<Znode> after(String name, int limit) {
    int hash = ChildOrder.hash(name);
    long[] hashAndSlot = new long[count];
    int found = 0;
    for (int slot = 0; slot < table.length; slot++) {
      Znode node = table[slot];
      if (node != null
          && (node.hash > hash || node.hash == hash && node.name().compareTo(name) > 0)) {
        hashAndSlot[found++] = (long) node.hash << 32 | slot;
      }
    }
    Arrays.sort(hashAndSlot, 0, found);
    List<Znode> sorted = new ArrayList<>(found);
    for (int i = 0; i < found; i++) {
      sorted.add(table[(int) hashAndSlot[i]]);
    }
    // Moves only znodes with equal hashes.
    sorted.sort(ORDER);
    return sorted.subList(0, Math.min(limit, found));
  }

  @Nullable Znode find(String path, int from, int to, int hash) {
    @Nullable Znode[] t = table;
    int mask = t.length - 1;
    int first = isSaltForNames() ? (int) Hashes.add(salt, path, from, to) : salted(hash);
    for (int i = 0; i <= mask; i++) {
      Znode node = t[first + i & mask];
      if (node == null) {
        return null;
      }
      if (node.hash == hash && Content.isNamed(node.content, path, from, to)) {
        return node;
      }
    }
    return null;
  }

  /** Whether there is a child with the same name. */
  boolean containsNameOf(Znode node) {
    @Nullable Znode[] t = table;
    int mask = t.length - 1;
    int first = hashOf(node);
    for (int i = 0; i <= mask; i++) {
      Znode other = t[first + i & mask];
      if (other == null) {
        return false;
      }
      if (other.hash == node.hash && Content.sameName(other.content, node.content)) {
        return true;
      }
    }
    return false;
  }

  /** Adds a child, whose name must be new. */
  void add(Znode node) {
    if (count == limit(table.length)) {
      resize(Math.max(1, 2 * table.length));
    }
    count++;
    if (!put(table, node)) {
      changeSalt(node);
      resize(table.length);
    }
  }

  void remove(Znode node) {
    @Nullable Znode[] t = table;
    int mask = t.length - 1;
    int hole = -1;
    int first = hashOf(node);
    for (int i = 0; i <= mask && hole < 0; i++) {
      int at = first + i & mask;
      if (t[at] == node) {
        hole = at;
      }
    }
    if (hole < 0) {
      throw new IllegalStateException("not a child: " + node.path() + " count=" + count);
    }
    close(t, hole);
    count--;
    if (count == 0) {
      table = EMPTY;
      salt = 0;
    } else if (count < t.length / 4) {
      resize(t.length / 2);
    }
  }

  /** Removes all children, and leaves the other counters as they are. */
  void clear() {
    table = EMPTY;
    count = 0;
  }

  /** Closes the gap at {@code start}: moves later entries that a lookup would no longer find. */
  private void close(@Nullable Znode[] t, int start) {
    int mask = t.length - 1;
    int hole = start;
    for (int i = 1; i <= mask; i++) {
      int at = start + i & mask;
      Znode node = t[at];
      if (node == null) {
        break;
      }
      if ((at - hashOf(node) & mask) >= (at - hole & mask)) {
        t[hole] = node;
        hole = at;
      }
    }
    t[hole] = null;
  }

  private static int limit(int length) {
    return length <= MAY_BE_FULL ? length : length / 4 * 3;
  }

  private void resize(int length) {
    while (!rebuild(length)) {
      // The next attempt has another salt.
    }
  }

  /** Returns false, and changes the salt, if the new table would have a long cluster. */
  private boolean rebuild(int length) {
    @Nullable Znode[] rebuilt = new @Nullable Znode[length];
    for (Znode node : table) {
      if (node != null && !put(rebuilt, node)) {
        changeSalt(node);
        return false;
      }
    }
    table = rebuilt;
    return true;
  }

  /** Adds a znode in any case; returns whether its slot was found quickly. */
  private boolean put(@Nullable Znode[] t, Znode node) {
    int mask = t.length - 1;
    int first = hashOf(node);
    int probes = 0;
    while (t[first + probes & mask] != null) {
      probes++;
    }
    t[first + probes & mask] = node;
    return probes < MAX_PROBES;
  }

  /** The salt depends on a znode's creation, which clients don't know when they choose names. */
  private void changeSalt(Znode cause) {
    int next =
        (int) Hashes.add(Hashes.add(Hashes.add(salt, cause.hash), cause.czxid), cause.ctimeMs);
    salt = salt == 0 ? next & ~1 | 2 : next | 1;
  }

  private boolean isSaltForNames() {
    return (salt & 1) != 0;
  }

  private int hashOf(Znode node) {
    return isSaltForNames() ? (int) node.addNameTo(salt) : salted(node.hash);
  }

  private int salted(int hash) {
    return salt == 0 ? hash : (int) Hashes.add((long) salt << 32, hash);
  }

  long count(Predicate<Znode> filter) {
    return Arrays.stream(table).filter(node -> node != null && filter.test(node)).count();
  }

  /** The children, unordered. */
  final Znode[] children() {
    Znode[] children = new Znode[count];
    int n = copyChildren(children, 0);
    return n == children.length ? children : Arrays.copyOf(children, n);
  }

  /** Copies as many children as fit, and returns the index after them. */
  int copyChildren(Znode[] into, int from) {
    int n = from;
    for (Znode node : table) {
      if (node != null && n < into.length) {
        into[n++] = node;
      }
    }
    return n;
  }
}
