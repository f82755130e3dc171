package conclave.state;

import conclave.protocol.Acl;
import conclave.protocol.Id;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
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
  private static final int ENTRY_BYTES = 152;

  /** A list, and its entry in {@link #numbers}. */
  private static final int LIST_BYTES = 80;

  /** The arrays by number, which never shrink. */
  private static final int NUMBER_BYTES = 18;

  private static final int FIRST_NUMBERS = 8;

  private static final Comparator<Acl> ENTRY_ORDER =
      Comparator.comparingInt(Acl::perms)
          .thenComparing(entry -> entry.id().id())
          .thenComparing(entry -> entry.id().scheme());

  /** Sorted, because clients choose the ids, and a HashMap can't order colliding lists. */
  private final Map<List<Acl>, Integer> numbers = new TreeMap<>(AclTable::compare);

  private @Nullable List<Acl>[] lists;
  private int[] uses = new int[FIRST_NUMBERS];
  private int[] free = new int[8];
  private int freeCount;
  private int used = 1;
  private long bytes;

  /** Whether any ACL so far has denied reading to some clients. */
  private boolean hasHiddenNames;

  AclTable() {
    this.lists = newLists(FIRST_NUMBERS);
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
    hasHiddenNames |=
        !AclRules.isReserved(copy)
            && copy.stream()
                .noneMatch(
                    entry -> entry.id().equals(Id.ANYONE) && (entry.perms() & Acl.READ) != 0);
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
    numbers.clear();
    lists = Arrays.copyOf(lists, Math.max(1, kept.length()));
    for (int number = OPEN + 1; number < lists.length; number++) {
      if (!kept.get(number)) {
        lists[number] = null;
      }
    }
  }

  boolean hasHiddenNames() {
    return hasHiddenNames;
  }

  /** Approximate memory of all ACLs. */
  long bytes() {
    return bytes + (long) NUMBER_BYTES * Math.max(used, FIRST_NUMBERS);
  }

  /** The memory that a further use of this ACL needs. */
  long moreBytesFor(List<Acl> acl) {
    return acl.equals(Acl.OPEN) || numbers.containsKey(acl) ? 0 : NUMBER_BYTES + bytesOf(acl);
  }

  private static long bytesOf(List<Acl> acl) {
    long sum = LIST_BYTES;
    for (Acl entry : acl) {
      sum += ENTRY_BYTES + bytesOf(entry.id().id());
    }
    return sum;
  }

  /** A string takes two bytes for each character unless all are Latin-1. */
  private static int bytesOf(String text) {
    return text.chars().allMatch(c -> c <= 0xff) ? text.length() : 2 * text.length();
  }

  private static int compare(List<Acl> a, List<Acl> b) {
    int order = Integer.compare(a.size(), b.size());
    for (int i = 0; order == 0 && i < a.size(); i++) {
      order = ENTRY_ORDER.compare(a.get(i), b.get(i));
    }
    return order;
  }

  /** A copy of all ACLs in use, by ascending number, which takes only a reference for each. */
  Map<Long, List<Acl>> inUse() {
    return new NumberedAcls(Arrays.copyOf(lists, used), numbers.size());
  }

  private static final class NumberedAcls extends AbstractMap<Long, List<Acl>> {
    private final @Nullable List<Acl>[] lists;
    private final int size;

    NumberedAcls(@Nullable List<Acl>[] lists, int size) {
      this.lists = lists;
      this.size = size;
    }

    @Override
    public @Nullable List<Acl> get(Object key) {
      return key instanceof Long n && n > OPEN && n < lists.length ? lists[n.intValue()] : null;
    }

    @Override
    public Set<Entry<Long, List<Acl>>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public int size() {
          return size;
        }

        @Override
        public Iterator<Entry<Long, List<Acl>>> iterator() {
          return IntStream.range(OPEN + 1, lists.length)
              .filter(n -> lists[n] != null)
              .mapToObj(n -> Map.entry((long) n, Objects.requireNonNull(lists[n])))
              .iterator();
        }
      };
    }
  }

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
