package conclave.admin.subtree;

import conclave.protocol.Paths;

/** Relates paths to the top of a subtree. */
public final class TreePaths {
  private static final char SEPARATOR = 1;
  private static final char AFTER_DESCENDANTS = 2;

  private TreePaths() {}

  /** Whether {@code path} is {@code top} or one of its descendants. */
  public static boolean contains(String top, String path) {
    return top.equals(Paths.ROOT)
        || path.startsWith(top)
            && (path.length() == top.length() || path.charAt(top.length()) == '/');
  }

  /** Converts a path to one that is relative to {@code top}, which becomes the root. */
  static String relative(String top, String path) {
    if (path.equals(top)) {
      return Paths.ROOT;
    }
    return top.equals(Paths.ROOT) ? path : path.substring(top.length());
  }

  /** The reverse of {@link #relative}. */
  static String absolute(String top, String relative) {
    if (relative.equals(Paths.ROOT)) {
      return top;
    }
    return top.equals(Paths.ROOT) ? relative : top + relative;
  }

  /** Keys sort depth first, with siblings in the order of their names. */
  static String sortKey(String path) {
    return path.equals(Paths.ROOT) ? "" : path.replace('/', SEPARATOR);
  }

  /** Returns a key between those of the znode's descendants and that of its next sibling. */
  static String sortKeyAfterDescendants(String path) {
    return sortKey(path) + AFTER_DESCENDANTS;
  }
}
