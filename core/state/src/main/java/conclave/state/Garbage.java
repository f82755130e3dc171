package conclave.state;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what a tree has deleted or replaced, which a captured reply may still refer to. The writer
 * reports changes. Any thread may ask, without a lock.
 */
final class Garbage {
  /** Marks deleted znodes, which have no room for a flag. */
  private final Branch ofDeleted = new Branch(0);

  private final AtomicLong totalBytes = new AtomicLong();
  private volatile boolean isWholeTree;

  void deleted(Znode node) {
    int bytes = node.bytes();
    node.branch = ofDeleted;
    add(bytes);
  }

  void replaced(byte[] content) {
    add(Znode.bytes(content.length, false));
  }

  void released(long treeBytes) {
    isWholeTree = true;
    add(treeBytes);
  }

  private void add(long bytes) {
    totalBytes.setRelease(totalBytes.getPlain() + bytes);
  }

  /** Begins to measure references that were just captured. See {@link RetainedBytes}. */
  LongSupplier retainedBy(LongSupplier count, long referenceBytes) {
    // One znode of a released tree keeps its relatives alive.
    return new RetainedBytes(
        totalBytes::get, () -> isWholeTree ? Long.MAX_VALUE : count.getAsLong(), referenceBytes);
  }

  /** The memory of a znode and its ancestors, as far as they are deleted. */
  @SuppressWarnings("ReferenceEquality")
  long bytesOf(@Nullable Znode node) {
    long bytes = 0;
    for (Znode at = node; at != null && at.branch == ofDeleted; at = at.parent) {
      bytes += Znode.bytes(at.content.length, false);
    }
    return bytes;
  }

  /** The same, and that of an earlier content of the znode. */
  @SuppressWarnings("ReferenceEquality")
  long bytesOf(Znode node, byte[] content) {
    return bytesOf(node) + (content == node.content ? 0 : Znode.bytes(content.length, false));
  }
}
