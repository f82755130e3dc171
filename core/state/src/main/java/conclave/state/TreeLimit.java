package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the tree has memory for a write. Only the server that prepares a transaction
 * asks, so members may count differently.
 *
 * <p>Beyond the limit, small subtrees have the reserve of {@link MemoryLimit}. What an application
 * needs to elect a leader that cleans up is accepted in large subtrees, too: see {@link Growth}.
 */
final class TreeLimit {
  /** The largest ephemeral or container that a full tree accepts, with its ACL. */
  private static final int SMALL_ZNODE_BYTES = 4096;

  /** The memory for those beyond the limit, as a fraction of it. */
  private static final int ELECTION_DIVISOR = 64;

  /** Why a write needs memory. */
  enum Growth {
    ORDINARY,
    /** A clean-up may need other permissions first. Leaves half of their memory to containers. */
    ACL,
    /** Recipes create the parents of their ephemerals as containers. */
    CONTAINER,
    /** Accepted even when the reserve is used up, from sessions that have few. */
    EPHEMERAL
  }

  private final StateLimits limits;
  private final Tree tree;
  private final Overlay overlay;
  private final Supplier<Keyspace> keys;
  private final Notices notices;

  /** The multi that is being prepared, until {@link #deletedBytes} is needed. */
  private Request.@Nullable Multi uncounted;

  private long deletedBytes;

  /** By how much the operations so far have shortened data. */
  private long shortenedBytes;

  /** What they have added beyond the limit. */
  private long addedBytes;

  TreeLimit(
      StateLimits limits, Tree tree, Overlay overlay, Supplier<Keyspace> keys, Notices notices) {
    this.limits = limits;
    this.tree = tree;
    this.overlay = overlay;
    this.keys = keys;
    this.notices = notices;
  }

  /** The operations of this request follow. */
  void begin(Request request) {
    uncounted = request instanceof Request.Multi multi ? multi : null;
    deletedBytes = 0;
    shortenedBytes = 0;
    addedBytes = 0;
  }

  /** Decides an operation that adds {@code moreBytes} at a path, and reports a refusal. */
  boolean refuses(String path, long moreBytes, Growth growth, Caller caller) {
    if (moreBytes <= 0) {
      shortenedBytes -= moreBytes;
      return false;
    }
    Keyspace keyspace = keys.get();
    long total = tree.memoryBytes() + overlay.growthBytes() + moreBytes;
    long limit = limits.treeBytesBeside(keyspace.compactedBytes());
    if (total <= limit
        || replacesFreed(moreBytes)
        || fitsReserve(path, moreBytes, growth, caller, total)) {
      return false;
    }
    String what =
        limit == limits.maxTreeBytes()
            ? "bytes of all znodes (maxTreeBytes)"
            : "bytes of all znodes (maxTreeBytes, less the memory of etcd's keys, within maxMemoryBytes)";
    notices.limitExceeded(caller.sessionId(), what, total, limit);
    return true;
  }

  private boolean fitsReserve(
      String path, long moreBytes, Growth growth, Caller caller, long total) {
    // Without the history: one large deletion of keys must not use up the reserve.
    long limit = limits.treeBytesBeside(keys.get().sizeBytes() / 8 * 9);
    long excess = total - limit;
    long reserve = MemoryLimit.reserveBytes(limit);
    if (excess <= reserve && MemoryLimit.isSmall(limit, tree.applicationBytes(path, moreBytes))) {
      return true;
    }
    return switch (growth) {
      case ORDINARY -> false;
      case ACL -> moreBytes <= SMALL_ZNODE_BYTES && excess <= limit / ELECTION_DIVISOR / 2;
      case CONTAINER -> moreBytes <= SMALL_ZNODE_BYTES && excess <= limit / ELECTION_DIVISOR;
      case EPHEMERAL ->
          moreBytes <= SMALL_ZNODE_BYTES
              && excess <= reserve + limit / ELECTION_DIVISOR
              && MemoryLimit.isSmall(
                  limit, overlay.ephemeralMemoryOf(caller.sessionId()) + moreBytes);
    };
  }

  /** Applications often clean up with a multi that also records its progress. */
  private boolean replacesFreed(long moreBytes) {
    if (uncounted != null) {
      deletedBytes = bytesDeletedBy(uncounted);
      uncounted = null;
    }
    // Not their sum, because a multi can shorten and delete the same znode.
    if (addedBytes + moreBytes > Math.max(deletedBytes, shortenedBytes)) {
      return false;
    }
    addedBytes += moreBytes;
    return true;
  }

  /** A tryRemove doesn't count, because it may delete nothing. */
  private long bytesDeletedBy(Request.Multi multi) {
    long single = targets(multi, OpCode.DELETE).distinct().mapToLong(Znode::bytes).sum();
    // Subtrees can contain each other and the single znodes, so their sum may be too large.
    return targets(multi, OpCode.REMOVE_RECURSIVE)
        .filter(top -> !overlay.wasDeleted(top.path()))
        .mapToLong(Znode::subtreeBytes)
        .reduce(single, Math::max);
  }

  private Stream<Znode> targets(Request.Multi multi, OpCode type) {
    return multi.ops().stream()
        .filter(op -> op.op() == type)
        .map(op -> tree.find(((Request.OfPath) op).path()))
        .filter(Objects::nonNull);
  }
}
