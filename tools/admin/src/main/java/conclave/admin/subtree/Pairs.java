package conclave.admin.subtree;

import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Joins two subtrees by path. */
public final class Pairs {
  /** Returns znodes in the order of a {@link TreeWalk}, and then null. */
  public interface Source {
    @Nullable Znode next();

    static Source of(Iterable<Znode> znodes) {
      Iterator<Znode> rest = znodes.iterator();
      return () -> rest.hasNext() ? rest.next() : null;
    }

    /** Returns the same znodes, moved from one top to another. */
    default Source moved(String from, String to) {
      return () -> {
        Znode znode = next();
        return znode == null
            ? null
            : znode.at(TreePaths.absolute(to, TreePaths.relative(from, znode.path())));
      };
    }
  }

  /** Receives each path, with null for the side that lacks it. */
  public interface Visitor {
    void visit(String path, @Nullable Znode left, @Nullable Znode right);
  }

  private Pairs() {}

  public static void join(Source lefts, Source rights, Visitor visitor) {
    Znode left = lefts.next();
    Znode right = rights.next();
    while (left != null || right != null) {
      int order =
          left == null
              ? 1
              : right == null
                  ? -1
                  : TreePaths.sortKey(left.path()).compareTo(TreePaths.sortKey(right.path()));
      visitor.visit(
          requireNonNull(order <= 0 ? left : right).path(),
          order <= 0 ? left : null,
          order >= 0 ? right : null);
      left = order <= 0 ? lefts.next() : left;
      right = order >= 0 ? rights.next() : right;
    }
  }
}
