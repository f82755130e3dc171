package conclave.protocol.status;

import java.util.ArrayList;
import java.util.List;

/** The prefixes by which members and tools sum the activity of paths and keys. */
public final class Prefixes {
  /** Follows a prefix that stands for several paths. */
  public static final String MORE = "…";

  public static final int MAX_DEPTH = 8;

  private Prefixes() {}

  /**
   * Returns the prefixes of a path up to each slash, the shortest first. The first one is {@code /}
   * or empty. A name at the top, such as {@code job-17}, also has the prefix up to its first
   * separator.
   */
  public static List<String> of(String path) {
    List<String> prefixes = new ArrayList<>();
    prefixes.add(path.startsWith("/") ? "/" : "");
    for (int slash = path.indexOf('/', 1);
        slash > 0 && prefixes.size() <= MAX_DEPTH;
        slash = path.indexOf('/', slash + 1)) {
      prefixes.add(path.substring(0, slash + 1));
    }
    for (int i = 1; i < path.length() && prefixes.size() == 1; i++) {
      if ("-_:.".indexOf(path.charAt(i)) >= 0) {
        prefixes.add(path.substring(0, i + 1));
      }
    }
    return prefixes;
  }

  /** Returns the path if both are equal, and otherwise their longest prefix with {@link #MORE}. */
  public static String common(String path, String other) {
    return path.equals(other)
        ? path
        : of(path).stream().filter(other::startsWith).reduce("", (shorter, longer) -> longer)
            + MORE;
  }
}
