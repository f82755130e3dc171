package conclave.server.activity;

import java.util.Comparator;

/**
 * A subtree of znodes, or the keys with a prefix.
 *
 * @param count znodes, including the one at the path; or keys
 * @param bytes approximate memory, without ACLs and without the history of keys
 */
public record Size(String path, long count, long bytes) {
  /** The largest comes first, and a parent before an equal child. */
  static final Comparator<Size> LARGEST_FIRST =
      Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::path);
}
