package conclave.state;

import conclave.protocol.Acl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores each distinct ACL once, under a number, because most znodes share very few. Counts
 * references, and reuses a number that no znode refers to. {@link #OPEN} is neither counted nor
 * listed: ZooKeeper reads snapshots without an entry for it.
 */
final class AclTable {
  static final int OPEN = 0;

  /** A znode has 24 bits for the ACL's number. */
  private static final int MAX = (1 << 24) - 1;

  /** The objects of one entry, without their characters. */
  private static final int ENTRY_BYTES = 128;

  private Map<List<Acl>, Integer> numbers = new HashMap<>();
  private @Nullable List<Acl>[] lists;
  private int[] uses = new int[8];
  private int[] free = new int[8];
  private int freeCount;
  private int used = 1;
  private long bytes;

  AclTable() {
    this.lists = newLists(8);
    lists[OPEN] = Acl.OPEN;
  }

  @SuppressWarnings("unchecked") // Generic arrays can't be created directly.
  private static @Nullable List<Acl>[] newLists(int length) {
    return (@Nullable List<Acl>[]) new @Nullable List<?>[length];
  }

  /** The ACL with this number. */
  List<Acl> list(int number) {
    List<Acl> list = lists[number];
    if (list == null) {
      throw new IllegalStateException("no ACL with number " + number + ", used=" + used);
    }
    return list;
  }

  /** Returns the number of this ACL and adds a reference. */
  int acquire(List<Acl> acl) {
    if (acl.equals(Acl.OPEN)) {
      return OPEN;
    }
    Integer known = numbers.get(acl);
    if (known != null) {
      uses[known]++;
      return known;
    }
    int number = freeCount > 0 ? free[--freeCount] : append();
    List<Acl> copy = List.copyOf(acl);
    lists[number] = copy;
    uses[number] = 1;
    numbers.put(copy, number);
    bytes += bytesOf(copy);
    return number;
  }

  /** Removes a reference. */
  void release(int number) {
    if (number == OPEN || --uses[number] > 0) {
      return;
    }
    List<Acl> list = list(number);
    numbers.remove(list);
    bytes -= bytesOf(list);
    lists[number] = null;
    if (freeCount == free.length) {
      free = Arrays.copyOf(free, 2 * free.length);
    }
    free[freeCount++] = number;
  }

  /** Drops all ACLs but these. No reference may be added or removed afterwards. */
  void retain(BitSet kept) {
    numbers = new HashMap<>();
    lists = Arrays.copyOf(lists, Math.max(1, kept.length()));
    for (int number = OPEN + 1; number < lists.length; number++) {
      if (!kept.get(number)) {
        lists[number] = null;
      }
    }
  }

  /** Approximate memory of all ACLs. */
  long bytes() {
    return bytes;
  }

  /** The memory that a further use of this ACL needs. */
  long moreBytesFor(List<Acl> acl) {
    return acl.equals(Acl.OPEN) || numbers.containsKey(acl) ? 0 : bytesOf(acl);
  }

  private static long bytesOf(List<Acl> acl) {
    long sum = 0;
    for (Acl entry : acl) {
      sum += ENTRY_BYTES + entry.id().id().length();
    }
    return sum;
  }

  /** The number of ACLs in use, without the open one. */
  int size() {
    return numbers.size();
  }

  /** All ACLs in use, by number. */
  List<Numbered> inUse() {
    List<Numbered> all = new ArrayList<>(numbers.size());
    for (int number = 1; number < used; number++) {
      List<Acl> list = lists[number];
      if (list != null) {
        all.add(new Numbered(number, list));
      }
    }
    return all;
  }

  record Numbered(int number, List<Acl> acl) {}

  private int append() {
    if (used > MAX) {
      throw new IllegalStateException("too many distinct ACLs: " + used);
    }
    if (used == lists.length) {
      @Nullable List<Acl>[] more = newLists(2 * used);
      System.arraycopy(lists, 0, more, 0, used);
      uses = Arrays.copyOf(uses, 2 * used);
      lists = more;
    }
    return used++;
  }
}
