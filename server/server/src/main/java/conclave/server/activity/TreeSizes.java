package conclave.server.activity;

import conclave.state.Subtrees;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the largest subtrees from the sums that each znode has, without walking the tree. */
public final class TreeSizes {
  /** Copying the children of a larger znode would hold the tree's lock for milliseconds. */
  private static final int MAX_CHILDREN_WITHOUT_LEAVES = 100_000;

  /** Reads the tree, each time under its lock. */
  public interface Source {
    /** Returns null if the znode doesn't exist. */
    Subtrees.@Nullable Size sizeOf(String path);

    /** Returns null if the znode doesn't exist, or if its children must stay hidden. */
    @Nullable Subtrees below(String path);
  }

  private record Found(Subtrees.Size size, int depth) {}

  private TreeSizes() {}

  /** Returns the subtree at a path and then the largest ones in it; none if it doesn't exist. */
  public static List<Size> largest(Source tree, String path, SizeQuery query) {
    Subtrees.Size start = tree.sizeOf(path);
    if (start == null) {
      return List.of();
    }
    TreeSet<Found> candidates =
        new TreeSet<>(Comparator.comparing(found -> sizeOf(found.size()), Size.LARGEST_FIRST));
    candidates.add(new Found(start, 0));
    List<Size> sizes = new ArrayList<>();
    for (Found next = candidates.pollFirst(); next != null; next = candidates.pollFirst()) {
      sizes.add(sizeOf(next.size()));
      int room = query.limit() + 1 - sizes.size();
      Subtrees below =
          room > 0 && next.depth() < query.depth() && mayHaveMore(next.size(), query)
              ? tree.below(next.size().path())
              : null;
      if (below != null) {
        for (Subtrees.Size child : below.largest(room, query.hasLeaves())) {
          candidates.add(new Found(child, next.depth() + 1));
        }
      }
      while (candidates.size() > room) {
        candidates.pollLast();
      }
    }
    return sizes;
  }

  private static boolean mayHaveMore(Subtrees.Size size, SizeQuery query) {
    return query.hasLeaves()
        ? size.children() > 0
        : size.znodes() > size.children() + 1 && size.children() <= MAX_CHILDREN_WITHOUT_LEAVES;
  }

  private static Size sizeOf(Subtrees.Size size) {
    return new Size(size.path(), size.znodes(), size.bytes());
  }
}
