package conclave.state;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the branches that have filled the tree, without looking at all children of a parent.
 *
 * <p>A write is charged with the subtree that it enlarges. At each ancestor, the siblings are added
 * to the charge, but none with more than the charge so far. A child that exceeds the threshold
 * alone is never added. So a queue that is spread over many parents is charged with all of them,
 * and a small neighbour only with a few times its own size. Charging an ancestor's whole size would
 * stop the neighbours of a growing queue, because the ancestor reaches each threshold first.
 *
 * <p>The parents above a floor are few, and are known singly. The first question finds them, and
 * the tree then reports each parent that crosses the floor. The other children count by their
 * number and their sum. Writer only.
 */
final class LargeBranches {
  /** The parents with more than {@link #floorBytes} below them, by their own parent. */
  private final Map<Znode, Set<Znode>> heavyChildren = new IdentityHashMap<>();

  private long floorBytes = Long.MAX_VALUE;

  /** The descendants of a znode have grown or shrunk. */
  void resized(Znode node, long beforeBytes, long afterBytes) {
    Znode parent = node.parent;
    if (beforeBytes > floorBytes == afterBytes > floorBytes || parent == null) {
      return;
    }
    Set<Znode> siblings =
        heavyChildren.computeIfAbsent(
            parent, _ -> Collections.newSetFromMap(new IdentityHashMap<>(2)));
    if (afterBytes > floorBytes) {
      siblings.add(node);
    } else if (siblings.remove(node) && siblings.isEmpty()) {
      heavyChildren.remove(parent);
    }
  }

  void clear() {
    heavyChildren.clear();
    floorBytes = Long.MAX_VALUE;
  }

  /** Prepares for thresholds of at least this size. */
  void track(Znode root, long leastThresholdBytes) {
    if (floorBytes <= leastThresholdBytes) {
      return;
    }
    clear();
    // The limit varies with the memory of keys and watches.
    floorBytes = leastThresholdBytes / 2;
    ArrayDeque<Znode> todo = new ArrayDeque<>(List.of(root));
    for (Znode node = todo.poll(); node != null; node = todo.poll()) {
      // The items of a queue aren't worth a visit.
      if (node.descendants() > node.childCount()) {
        for (Znode child : node.children()) {
          if (child.branch != null && child.branch.descendantBytes > floorBytes) {
            resized(child, 0, child.branch.descendantBytes);
            todo.add(child);
          }
        }
      }
    }
  }

  /**
   * A branch whose charge exceeds the threshold.
   *
   * @param part the child on the write's path, if the branch is large only by subtrees that may
   *     belong to different applications; otherwise null
   */
  record Large(Znode top, @Nullable Znode part) {}

  /**
   * Returns the deepest large branch that contains a write, or null.
   *
   * @param grown the znode that the write changes, or the parent of the one that it creates
   */
  @Nullable Large above(Znode grown, long moreBytes, long thresholdBytes) {
    long chargeBytes = moreBytes;
    Znode below = null;
    for (Znode node = grown; node != null; below = node, node = node.parent) {
      chargeBytes = charge(node, below, chargeBytes, thresholdBytes);
      if (chargeBytes > thresholdBytes) {
        // Below the root, a parent of mostly leaves is one application's list.
        boolean isList = node.parent != null && node.descendants() < 2L * node.childCount();
        return new Large(node, isList ? null : below);
      }
    }
    return null;
  }

  /** Returns the charge at a znode, from that at one of its children or from the write itself. */
  private long charge(Znode node, @Nullable Znode below, long belowBytes, long thresholdBytes) {
    Set<Znode> heavy = heavyChildren.getOrDefault(node, Set.of());
    long lightBytes = node.subtreeBytes() - node.bytes();
    int lightCount = node.childCount() - heavy.size();
    for (Znode child : heavy) {
      lightBytes -= child.subtreeBytes();
    }
    if (below != null && !heavy.contains(below)) {
      lightBytes -= below.subtreeBytes();
      lightCount--;
    }
    long eachBytes = below == null ? Long.MAX_VALUE : belowBytes;
    long sum =
        node.bytes() + belowBytes + Math.min(lightBytes, (long) ((double) lightCount * eachBytes));
    for (Znode child : heavy) {
      if (child != below && child.subtreeBytes() <= thresholdBytes) {
        sum += Math.min(child.subtreeBytes(), eachBytes);
      }
    }
    return sum;
  }
}
