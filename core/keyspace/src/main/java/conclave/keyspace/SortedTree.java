package conclave.keyspace;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted set: a B+ tree whose inner nodes know the number of elements below them. A
 * change returns a new tree that shares all but a few nodes with the old one.
 *
 * <p>A {@code Comparable<E>} is a position: an element, or a function that compares a key with an
 * element. Elements also have an index in their order, which makes counting and deleting a range
 * independent of its length. Nodes also know the memory of the keys below them, their weight.
 */
final class SortedTree<E extends Comparable<E>> {
  /** The maximum number of elements or children of a node. */
  private static final int MAX_WIDTH = 32;

  /** A node that a removal has made narrower than this is joined with a neighbour. */
  private static final int MIN_WIDTH = MAX_WIDTH / 4;

  private final @Nullable Node<E> root;

  private SortedTree(@Nullable Node<E> root) {
    this.root = root;
  }

  static <E extends Comparable<E>> SortedTree<E> empty() {
    return new SortedTree<>(null);
  }

  /** A tree of elements that are already in ascending order. */
  static <E extends Comparable<E>> SortedTree<E> of(List<E> elements) {
    List<Node<E>> nodes = new ArrayList<>();
    for (int i = 0; i < elements.size(); i += MAX_WIDTH) {
      int end = Math.min(i + MAX_WIDTH, elements.size());
      nodes.add(new Leaf<>(elements.subList(i, end).toArray()));
    }
    while (nodes.size() > 1) {
      List<Node<E>> parents = new ArrayList<>();
      for (int i = 0; i < nodes.size(); i += MAX_WIDTH) {
        int end = Math.min(i + MAX_WIDTH, nodes.size());
        parents.add(new Inner<E>(nodes.subList(i, end).toArray(Node.array(0))));
      }
      nodes = parents;
    }
    return new SortedTree<>(nodes.isEmpty() ? null : nodes.get(0));
  }

  int size() {
    return root == null ? 0 : root.size;
  }

  /** The memory of all keys; other elements weigh nothing. */
  long weight() {
    return root == null ? 0 : root.weight;
  }

  /** The weight of the elements before an index. */
  long weightBefore(int index) {
    if (root == null || index >= root.size) {
      return weight();
    }
    long weight = 0;
    Node<E> node = root;
    int left = index;
    while (node instanceof Inner<E> inner) {
      int i = 0;
      for (; left >= inner.children[i].size; i++) {
        left -= inner.children[i].size;
        weight += inner.children[i].weight;
      }
      node = inner.children[i];
    }
    return weight + weightOf(((Leaf<E>) node).elements, 0, left);
  }

  private static long weightOf(Object[] elements, int from, int to) {
    long weight = 0;
    for (int i = from; i < to; i++) {
      weight += elements[i] instanceof KeyValue kv ? Keys.sizeBytes(kv) : 0;
    }
    return weight;
  }

  /** The number of elements before a position. */
  int indexOf(Comparable<E> position) {
    return root == null ? 0 : root.indexOf(position);
  }

  /** The element at a position, or null. */
  @Nullable E find(Comparable<E> position) {
    Node<E> node = root;
    while (node instanceof Inner<E> inner) {
      node = inner.children[inner.childFor(position)];
    }
    return node instanceof Leaf<E> leaf ? leaf.find(position) : null;
  }

  E get(int index) {
    if (root == null || index < 0 || index >= root.size) {
      throw new IndexOutOfBoundsException("index=" + index + " size=" + size());
    }
    if (index == root.size - 1) {
      return root.last();
    }
    Node<E> node = root;
    int left = index;
    while (node instanceof Inner<E> inner) {
      int i = 0;
      while (left >= inner.children[i].size) {
        left -= inner.children[i++].size;
      }
      node = inner.children[i];
    }
    return ((Leaf<E>) node).element(left);
  }

  /** Passes the elements with the indexes {@code from} to {@code to - 1} in their order. */
  void forEach(int from, int to, Consumer<? super E> action) {
    if (root != null && from < to) {
      root.forEach(from, to, action);
    }
  }

  /** A view of the elements with the indexes {@code from} to {@code to - 1}. */
  List<E> list(int from, int to) {
    return new Slice(from, to);
  }

  /** Adds an element, or replaces the one at the same position. */
  SortedTree<E> with(E element) {
    if (root == null) {
      return new SortedTree<>(new Leaf<E>(new Object[] {element}));
    }
    Node<E> changed = root.with(element);
    if (changed.width() <= MAX_WIDTH) {
      return new SortedTree<>(changed);
    }
    return new SortedTree<>(new Inner<>(changed.split(element)));
  }

  /** Removes the elements with the indexes {@code from} to {@code to - 1}. */
  SortedTree<E> without(int from, int to) {
    if (root == null || from >= to) {
      return this;
    }
    return lowered(root.without(from, to));
  }

  /**
   * Removes the elements at some positions, and copies each node at most once for that.
   *
   * @param positions in ascending order, each with an element
   * @param removed receives the elements in their order
   */
  SortedTree<E> withoutAll(List<? extends Comparable<E>> positions, Consumer<E> removed) {
    return root == null || positions.isEmpty()
        ? this
        : lowered(root.withoutAll(positions, 0, positions.size(), removed));
  }

  private static <E extends Comparable<E>> SortedTree<E> lowered(@Nullable Node<E> root) {
    Node<E> top = root;
    while (top instanceof Inner<E> inner && inner.width() == 1) {
      top = inner.children[0];
    }
    return new SortedTree<>(top);
  }

  /** Finds each element from the root, but iterates over many at a time. */
  private final class Slice extends AbstractList<E> {
    private static final int CHUNK = 2 * MAX_WIDTH;

    private final int from;
    private final int to;

    Slice(int from, int to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public int size() {
      return to - from;
    }

    @Override
    public E get(int index) {
      return SortedTree.this.get(from + Objects.checkIndex(index, to - from));
    }

    @Override
    public List<E> subList(int start, int end) {
      Objects.checkFromToIndex(start, end, to - from);
      return new Slice(from + start, from + end);
    }

    @Override
    public Iterator<E> iterator() {
      return new Iterator<>() {
        private final List<E> chunk = new ArrayList<>();
        private int chunkEnd = from;
        private int next;

        @Override
        public boolean hasNext() {
          return next < chunk.size() || chunkEnd < to;
        }

        @Override
        public E next() {
          if (next == chunk.size()) {
            if (chunkEnd == to) {
              throw new NoSuchElementException();
            }
            int start = chunkEnd;
            chunkEnd = Math.min(to, start + CHUNK);
            chunk.clear();
            SortedTree.this.forEach(start, chunkEnd, chunk::add);
            next = 0;
          }
          return chunk.get(next++);
        }
      };
    }
  }

  private abstract static class Node<E extends Comparable<E>> {
    /** The number of elements in and below this node. */
    final int size;

    /** Kept in leaves, too, which saves a search one cache miss for each comparison. */
    final E first;

    final long weight;

    Node(int size, long weight, E first) {
      this.size = size;
      this.weight = weight;
      this.first = first;
    }

    abstract int width();

    abstract E last();

    abstract int indexOf(Comparable<E> position);

    abstract void forEach(int from, int to, Consumer<? super E> action);

    /** May return a node with one element or child too many, which the caller splits. */
    abstract Node<E> with(E element);

    /** Returns null if nothing remains. */
    abstract @Nullable Node<E> without(int from, int to);

    /** Removes the positions {@code from} to {@code to - 1}; returns null if nothing remains. */
    abstract @Nullable Node<E> withoutAll(
        List<? extends Comparable<E>> positions, int from, int to, Consumer<E> removed);

    /** The left or right part of this node, with the given elements or children. */
    abstract Node<E> part(int from, int to);

    /** The elements or children of this node and its right neighbour as one node. */
    abstract Node<E> joined(Node<E> right);

    /**
     * Splits in halves, or before the last element if that was just added: then elements that are
     * added in ascending order fill their nodes.
     */
    @SuppressWarnings("ReferenceEquality")
    Node<E>[] split(E added) {
      int width = width();
      int at = last() == added ? width - 1 : width / 2;
      Node<E>[] parts = array(2);
      parts[0] = part(0, at);
      parts[1] = part(at, width);
      return parts;
    }

    @SuppressWarnings("unchecked") // Java has no arrays of generic types.
    static <E extends Comparable<E>> Node<E>[] array(int length) {
      return (Node<E>[]) new Node<?>[length];
    }
  }

  private static final class Leaf<E extends Comparable<E>> extends Node<E> {
    private final Object[] elements;

    Leaf(Object[] elements) {
      this(elements, weightOf(elements, 0, elements.length));
    }

    @SuppressWarnings("unchecked") // Only elements are stored.
    Leaf(Object[] elements, long weight) {
      super(elements.length, weight, (E) elements[0]);
      this.elements = elements;
    }

    @SuppressWarnings("unchecked") // Only elements are stored.
    E element(int index) {
      return (E) elements[index];
    }

    @Override
    int width() {
      return elements.length;
    }

    @Override
    E last() {
      return element(elements.length - 1);
    }

    @Override
    int indexOf(Comparable<E> position) {
      int low = 0;
      int high = elements.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (position.compareTo(element(middle)) > 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    @Nullable E find(Comparable<E> position) {
      int index = indexOf(position);
      return holds(position, index) ? element(index) : null;
    }

    private boolean holds(Comparable<E> position, int index) {
      return index < elements.length && position.compareTo(element(index)) == 0;
    }

    @Override
    void forEach(int from, int to, Consumer<? super E> action) {
      for (int i = from; i < to; i++) {
        action.accept(element(i));
      }
    }

    @Override
    Node<E> with(E element) {
      int index = indexOf(element);
      int replaced = holds(element, index) ? 1 : 0;
      return replaced(index, index + replaced, element);
    }

    private Node<E> replaced(int from, int to, Object... inserted) {
      return new Leaf<>(
          replace(elements, from, to, inserted),
          weight - weightOf(elements, from, to) + weightOf(inserted, 0, inserted.length));
    }

    @Override
    @Nullable Node<E> without(int from, int to) {
      return to - from == elements.length ? null : replaced(from, to);
    }

    @Override
    @Nullable Node<E> withoutAll(
        List<? extends Comparable<E>> positions, int from, int to, Consumer<E> removed) {
      Object[] kept = new Object[elements.length - (to - from)];
      int read = 0;
      for (int i = from; i < to; i++) {
        Comparable<E> position = positions.get(i);
        int index = holds(position, read) ? read : indexOf(position);
        if (!holds(position, index)) {
          throw new IllegalArgumentException("no element at position=" + position);
        }
        System.arraycopy(elements, read, kept, read - (i - from), index - read);
        removed.accept(element(index));
        read = index + 1;
      }
      System.arraycopy(elements, read, kept, read - (to - from), elements.length - read);
      return kept.length == 0 ? null : new Leaf<>(kept);
    }

    @Override
    Node<E> part(int from, int to) {
      return new Leaf<>(Arrays.copyOfRange(elements, from, to));
    }

    @Override
    Node<E> joined(Node<E> right) {
      int end = elements.length;
      return new Leaf<>(replace(elements, end, end, ((Leaf<E>) right).elements));
    }
  }

  private static final class Inner<E extends Comparable<E>> extends Node<E> {
    private final Node<E>[] children;

    Inner(Node<E>[] children) {
      this(children, sizeOf(children));
    }

    Inner(Node<E>[] children, int size) {
      this(children, size, weightOf(children));
    }

    Inner(Node<E>[] children, int size, long weight) {
      super(size, weight, children[0].first);
      this.children = children;
    }

    private static <E extends Comparable<E>> int sizeOf(Node<E>[] nodes) {
      int size = 0;
      for (Node<E> node : nodes) {
        size += node.size;
      }
      return size;
    }

    private static <E extends Comparable<E>> long weightOf(Node<E>[] nodes) {
      long weight = 0;
      for (Node<E> node : nodes) {
        weight += node.weight;
      }
      return weight;
    }

    @Override
    int width() {
      return children.length;
    }

    @Override
    E last() {
      return children[children.length - 1].last();
    }

    /** The index of the last child that doesn't begin after the position, or 0. */
    int childFor(Comparable<E> position) {
      int low = 1;
      int high = children.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (position.compareTo(children[middle].first) >= 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low - 1;
    }

    @Override
    int indexOf(Comparable<E> position) {
      int child = childFor(position);
      int before = 0;
      for (int i = 0; i < child; i++) {
        before += children[i].size;
      }
      return before + children[child].indexOf(position);
    }

    @Override
    void forEach(int from, int to, Consumer<? super E> action) {
      int start = 0;
      for (int i = 0; i < children.length && start < to; i++) {
        Node<E> child = children[i];
        if (start + child.size > from) {
          child.forEach(Math.max(0, from - start), Math.min(child.size, to - start), action);
        }
        start += child.size;
      }
    }

    @Override
    Node<E> with(E element) {
      int index = childFor(element);
      Node<E> old = children[index];
      Node<E> changed = old.with(element);
      Node<E>[] parts;
      if (changed.width() <= MAX_WIDTH) {
        parts = Node.array(1);
        parts[0] = changed;
      } else {
        parts = changed.split(element);
      }
      return new Inner<>(
          replace(children, index, index + 1, parts),
          size - old.size + changed.size,
          weight - old.weight + changed.weight);
    }

    @Override
    @Nullable Node<E> without(int from, int to) {
      List<Node<E>> kept = new ArrayList<>(children.length);
      int firstChanged = -1;
      int start = 0;
      for (Node<E> child : children) {
        int fromInChild = Math.max(0, from - start);
        int toInChild = Math.min(child.size, to - start);
        start += child.size;
        if (fromInChild >= toInChild) {
          kept.add(child);
          continue;
        }
        Node<E> changed = child.without(fromInChild, toInChild);
        if (changed != null) {
          firstChanged = firstChanged < 0 ? kept.size() : firstChanged;
          kept.add(changed);
        }
      }
      if (kept.isEmpty()) {
        return null;
      }
      // At most two children were changed and not removed; they are neighbours.
      if (firstChanged >= 0) {
        widen(kept, Math.min(firstChanged + 1, kept.size() - 1));
        widen(kept, Math.min(firstChanged, kept.size() - 1));
      }
      return new Inner<E>(kept.toArray(Node.array(0)), size - (to - from));
    }

    @Override
    @Nullable Node<E> withoutAll(
        List<? extends Comparable<E>> positions, int from, int to, Consumer<E> removed) {
      List<Node<E>> kept = new ArrayList<>(children.length);
      int start = from;
      for (int i = 0; i < children.length; i++) {
        int end =
            i == children.length - 1 ? to : endBefore(children[i + 1].first, positions, start, to);
        Node<E> child =
            start == end ? children[i] : children[i].withoutAll(positions, start, end, removed);
        if (child != null) {
          kept.add(child);
        }
        start = end;
      }
      for (int i = kept.size() - 1; i >= 0; i--) {
        widen(kept, Math.min(i, kept.size() - 1));
      }
      return kept.isEmpty() ? null : new Inner<E>(kept.toArray(Node.array(0)), size - (to - from));
    }

    /** The index after the positions that precede an element. */
    private static <E extends Comparable<E>> int endBefore(
        E element, List<? extends Comparable<E>> positions, int from, int to) {
      int low = from;
      int high = to;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (positions.get(middle).compareTo(element) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Joins a narrow node with its left or right neighbour, and splits the result if needed. */
    private static <E extends Comparable<E>> void widen(List<Node<E>> nodes, int index) {
      if (nodes.get(index).width() >= MIN_WIDTH || nodes.size() == 1) {
        return;
      }
      int left = Math.max(0, index - 1);
      Node<E> joined = nodes.get(left).joined(nodes.remove(left + 1));
      int width = joined.width();
      if (width <= MAX_WIDTH) {
        nodes.set(left, joined);
      } else {
        nodes.set(left, joined.part(0, width / 2));
        nodes.add(left + 1, joined.part(width / 2, width));
      }
    }

    @Override
    Node<E> part(int from, int to) {
      return new Inner<>(Arrays.copyOfRange(children, from, to));
    }

    @Override
    Node<E> joined(Node<E> right) {
      int end = children.length;
      List<Node<E>> all =
          new ArrayList<>(List.of(replace(children, end, end, ((Inner<E>) right).children)));
      // An only child may be narrow, and now has a neighbour.
      widen(all, end);
      widen(all, Math.min(end, all.size()) - 1);
      return new Inner<E>(all.toArray(Node.array(0)));
    }
  }

  /** A copy of an array, with {@code inserted} in place of the items from {@code from}. */
  private static <T> T[] replace(T[] items, int from, int to, T[] inserted) {
    int length = items.length - (to - from) + inserted.length;
    T[] copy = Arrays.copyOf(items, length);
    System.arraycopy(inserted, 0, copy, from, inserted.length);
    if (length != items.length) {
      System.arraycopy(items, to, copy, from + inserted.length, items.length - to);
    }
    return copy;
  }
}
