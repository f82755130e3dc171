package conclave.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The children of a znode, with their descendants. Their sizes are read without a lock, so that a
 * znode with many children doesn't delay writes.
 */
public final class Subtrees {
  /**
   * @param znodes including the one at {@code path}
   * @param bytes approximate memory, without ACLs
   */
  public record Size(String path, int znodes, long bytes, int children) {
    static Size of(String path, Znode top) {
      return new Size(path, 1 + top.descendants(), top.subtreeBytes(), top.childCount());
    }
  }

  /** Longer names are abbreviated or left out of metrics, which repeat them on many lines. */
  public static final int MAX_NAME_LENGTH = 255;

  private final @Nullable Znode[] slots;

  private final String prefix;

  Subtrees(String path, Znode parent) {
    prefix = path.endsWith("/") ? path : path + "/";
    Branch branch = parent.branch;
    slots = branch == null ? new Znode[0] : branch.copyOfSlots();
  }

  private String label(Znode top) {
    String name = top.name();
    return prefix
        + (name.length() <= MAX_NAME_LENGTH
            ? name
            : name.substring(0, MAX_NAME_LENGTH) + "..." + Integer.toHexString(top.hash));
  }

  /** Returns the mean length of some of the children's names; any thread. */
  public double meanNameLength() {
    return Arrays.stream(slots)
        .filter(Objects::nonNull)
        .limit(100)
        .mapToInt(child -> child.name().length())
        .average()
        .orElse(0);
  }

  /** Returns the subtrees that occupy the most memory, the largest first; any thread. */
  public List<Size> largest(int most) {
    return largest(most, true);
  }

  /** As {@link #largest(int)}, with or without the znodes that have no children. */
  public List<Size> largest(int most, boolean hasLeaves) {
    Comparator<Size> byBytes = Comparator.comparingLong(Size::bytes);
    PriorityQueue<Size> largest = new PriorityQueue<>(byBytes);
    for (Znode top : slots) {
      if (top != null
          && (hasLeaves || top.childCount() > 0)
          && (largest.size() < most || top.subtreeBytes() > largest.element().bytes())) {
        largest.add(Size.of(label(top), top));
        if (largest.size() > most) {
          largest.remove();
        }
      }
    }
    return largest.stream().sorted(byBytes.reversed().thenComparing(Size::path)).toList();
  }
}
