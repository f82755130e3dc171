package conclave.state;

import conclave.protocol.ChildOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The children of a wide parent, in small hash tables that each hold a range of {@link ChildOrder}.
 * So a page reads only the tables of its range, and no create or delete rebuilds a large table.
 *
 * <p>With an index by name, each create among a million children would compare about twenty names.
 */
final class WideBranch extends Branch {
  private static final int PART_SLOTS = 2048;

  /** A table with so many children is split. */
  static final int PART_CHILDREN = PART_SLOTS / 4 * 3;

  /**
   * @param firstName with the part's first hash, the start of its range; empty unless the previous
   *     part has names with that hash
   */
  private record Part(String firstName, ChildTable table) {}

  private final List<Part> parts = new ArrayList<>();

  /** Separate from {@link #parts}, so that a search stays in the processor's cache. */
  private int[] firstHashes = {Integer.MIN_VALUE};

  WideBranch(Branch full) {
    super(full.pzxid);
    count = full.count;
    creates = full.creates;
    descendants = full.descendants;
    descendantBytes = full.descendantBytes;
    parts.add(new Part("", full));
    split(0);
  }

  @Override
  boolean isFull() {
    return false;
  }

  @Override
  @Nullable Znode find(String path, int from, int to, int hash) {
    return table(indexOf(hash, () -> path.substring(from, to))).find(path, from, to, hash);
  }

  @Override
  boolean containsNameOf(Znode node) {
    return table(indexOf(node.hash, node::name)).containsNameOf(node);
  }

  @Override
  void add(Znode node) {
    int index = indexOf(node.hash, node::name);
    table(index).add(node);
    count++;
    if (table(index).count == PART_CHILDREN) {
      split(index);
    }
  }

  @Override
  void remove(Znode node) {
    int index = indexOf(node.hash, node::name);
    table(index).remove(node);
    count--;
    if (table(index).count == 0 && index > 0) {
      parts.remove(index);
      System.arraycopy(firstHashes, index + 1, firstHashes, index, parts.size() - index);
    }
  }

  @Override
  void clear() {
    parts.subList(1, parts.size()).clear();
    table(0).clear();
    count = 0;
  }

  @Override
  List<Znode> after(String name, int limit) {
    List<Znode> page = new ArrayList<>();
    for (int i = indexOf(ChildOrder.hash(name), () -> name);
        i < parts.size() && page.size() < limit;
        i++) {
      page.addAll(table(i).after(name, limit - page.size()));
    }
    return page;
  }

  @Override
  long count(Predicate<Znode> filter) {
    return parts.stream().mapToLong(part -> part.table.count(filter)).sum();
  }

  @Override
  int slotCount() {
    return parts.stream().mapToInt(part -> part.table.slotCount()).sum();
  }

  @Override
  @Nullable Znode[] copyOfSlots() {
    @Nullable Znode[] all = new @Nullable Znode[slotCount()];
    int at = 0;
    for (Part part : parts) {
      @Nullable Znode[] slots = part.table.copyOfSlots();
      System.arraycopy(slots, 0, all, at, slots.length);
      at += slots.length;
    }
    return all;
  }

  @Override
  int copyChildren(Znode[] into, int from) {
    int n = from;
    for (Part part : parts) {
      n = part.table.copyChildren(into, n);
    }
    return n;
  }

  private ChildTable table(int index) {
    return parts.get(index).table;
  }

  /** The part whose range contains a name. The name itself is rarely needed. */
  private int indexOf(int hash, Supplier<String> name) {
    int[] hashes = firstHashes;
    int low = 0;
    int high = parts.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (hashes[middle] < hash
          || hashes[middle] == hash && parts.get(middle).firstName.compareTo(name.get()) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private void split(int index) {
    List<Znode> sorted = table(index).after("", Integer.MAX_VALUE);
    int half = sorted.size() / 2;
    Znode first = sorted.get(half);
    if (parts.size() == firstHashes.length) {
      firstHashes = Arrays.copyOf(firstHashes, 2 * firstHashes.length);
    }
    System.arraycopy(firstHashes, index + 1, firstHashes, index + 2, parts.size() - index - 1);
    firstHashes[index + 1] = first.hash;
    parts.set(
        index,
        new Part(parts.get(index).firstName, ChildTable.of(sorted.subList(0, half), PART_SLOTS)));
    parts.add(
        index + 1,
        new Part(
            sorted.get(half - 1).hash == first.hash ? first.name() : "",
            ChildTable.of(sorted.subList(half, sorted.size()), PART_SLOTS)));
  }
}
