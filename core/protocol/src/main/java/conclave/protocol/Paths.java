package conclave.protocol;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates znode paths and splits them. */
public final class Paths {
  public static final String ROOT = "/";
  public static final String ZOOKEEPER = "/zookeeper";
  public static final String QUOTA = "/zookeeper/quota";
  public static final String CONFIG = "/zookeeper/config";

  /** Its data is the last change of the etcd API's keys. Exists once there was one. */
  public static final String KEYS = "/zookeeper/keys";

  private Paths() {}

  /** The parent of any path except the root. */
  public static String parent(String path) {
    int slash = path.lastIndexOf('/');
    return slash <= 0 ? ROOT : path.substring(0, slash);
  }

  /** The last segment. */
  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** The path of a child. */
  public static String child(String parent, String name) {
    return parent.length() == 1 ? parent + name : parent + '/' + name;
  }

  public static boolean isValid(String path) {
    return problem(path) == null;
  }

  /**
   * Returns the reason why a path is invalid, or null if it is valid. A valid path starts with a
   * slash, does not end in one unless it is the root, has no empty, {@code .} or {@code ..}
   * segment, and no control characters, surrogates, private-use characters or specials
   * (U+0000–001F, 007F–009F, D800–F8FF, FFF0–FFFF).
   */
  public static @Nullable String problem(String path) {
    int length = path.length();
    if (length == 0) {
      return "path is empty";
    }
    if (path.charAt(0) != '/') {
      return "path must start with /";
    }
    if (length == 1) {
      return null;
    }
    if (path.charAt(length - 1) == '/') {
      return "path must not end with /";
    }
    int segment = 1;
    for (int i = 1; i <= length; i++) {
      char c = i == length ? '/' : path.charAt(i);
      if (c == '/') {
        String problem = segmentProblem(path, segment, i);
        if (problem != null) {
          return problem;
        }
        segment = i + 1;
      } else if (c < 0x20 || c >= 0x7f && isForbidden(c)) {
        return String.format(
            Locale.ROOT, "invalid character U+%04X in path at index %s", (int) c, i);
      }
    }
    return null;
  }

  private static boolean isForbidden(char c) {
    return c <= 0x9f || c >= 0xd800 && c <= 0xf8ff || c >= 0xfff0;
  }

  private static @Nullable String segmentProblem(String path, int from, int to) {
    if (from == to) {
      return "empty segment (//) in path at index " + from;
    }
    if (path.charAt(from) == '.'
        && (to - from == 1 || to - from == 2 && path.charAt(from + 1) == '.')) {
      return "relative segments (. and ..) are not allowed, at index " + from;
    }
    return null;
  }
}
