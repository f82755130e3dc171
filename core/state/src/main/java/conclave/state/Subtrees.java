package conclave.state;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The children of the root, each of which usually belongs to one application. Their sizes are read
 * without a lock, so that a root with many children doesn't delay writes.
 */
public final class Subtrees {

  /**
   * @param znodes including the one at {@code path}
   * @param bytes approximate memory, without ACLs
   */
  public record Size(String path, int znodes, long bytes) {}

  /** Longer names are abbreviated or left out of metrics, which repeat them on many lines. */
  public static final int MAX_NAME_LENGTH = 255;

  private final @Nullable Znode[] slots;

  Subtrees(Znode root) {
    Branch branch = root.branch;
    slots = branch == null ? new Znode[0] : branch.copyOfSlots();
  }

  private static String label(Znode top) {
    String name = top.name();
    return "/"
        + (name.length() <= MAX_NAME_LENGTH
            ? name
            : name.substring(0, MAX_NAME_LENGTH) + "..." + Integer.toHexString(top.hash));
  }

  /** Returns the subtrees that occupy the most memory, the largest first; any thread. */
  public List<Size> largest(int most) {
    Comparator<Size> byBytes = Comparator.comparingLong(Size::bytes);
    PriorityQueue<Size> largest = new PriorityQueue<>(byBytes);
    for (Znode top : slots) {
      if (top != null
          && (largest.size() < most || top.subtreeBytes() > largest.element().bytes())) {
        largest.add(new Size(label(top), 1 + top.descendants(), top.subtreeBytes()));
        if (largest.size() > most) {
          largest.remove();
        }
      }
    }
    return largest.stream().sorted(byBytes.reversed().thenComparing(Size::path)).toList();
  }
}
