package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the tree has memory for a write. Only the server that prepares a transaction
 * asks, so members may count differently.
 *
 * <p>Beyond the limit, only writes in {@link LargeBranches} are refused, and the others continue in
 * the reserve of {@link MemoryLimit}. What an application needs to elect a leader that cleans up is
 * accepted in large branches, too: see {@link Growth}.
 */
final class TreeLimit {
  /**
   * A session's writes in a full tree.
   *
   * @param part the only subtree of a large branch that it has written in; null if it has written
   *     in several, or was refused
   * @param bytes what it has added since then
   */
  private record Writer(@Nullable Znode part, long bytes) {}

  /** Sessions may come and go for as long as the tree is full. */
  private static final int MAX_WRITERS = 10_000;

  private final TenantSpace tenants;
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

  /** What large branches have added as containers and ACLs since the tree has become full. */
  private long electionBytes;

  /** By session, for the same time. */
  private final Map<Long, Writer> writers = new HashMap<>();

  TreeLimit(
      StateLimits limits,
      Tree tree,
      Overlay overlay,
      TenantSpace tenants,
      Supplier<Keyspace> keys,
      Notices notices) {
    this.tenants = tenants;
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
      freed(caller, -moreBytes);
      return false;
    }
    Keyspace keyspace = keys.get();
    long total = tree.memoryBytes() + overlay.growthBytes() + moreBytes;
    long limit = limits.treeBytesBeside(keyspace.compactedBytes());
    if (total <= limit) {
      electionBytes = 0;
      writers.clear();
      tenants.forgetLargest();
      return false;
    }
    Znode large =
        replacesFreed(moreBytes) ? null : refusing(path, moreBytes, growth, caller, total);
    if (large == null) {
      return false;
    }
    Writer before = writers.get(caller.sessionId());
    remember(caller, new Writer(null, before == null ? 0 : before.bytes));
    String what =
        limit == limits.maxTreeBytes()
            ? "bytes of all znodes (maxTreeBytes)"
            : "bytes of all znodes (maxTreeBytes, less the memory of etcd's keys, within maxMemoryBytes)";
    notices.treeRefused(caller.sessionId(), large.path(), what, total, limit);
    return true;
  }

  /** Returns the branch whose size forbids a write beyond the limit, or null. */
  private @Nullable Znode refusing(
      String path, long moreBytes, Growth growth, Caller caller, long total) {
    // Without the history: one large deletion of keys must not use up the reserve.
    long limit = limits.treeBytesBeside(keys.get().sizeBytes() / 8 * 9);
    long excess = total - limit;
    Znode large;
    if (excess > MemoryLimit.reserveBytes(limit)) {
      large = tree.root();
    } else if (tenants.hasReserve(overlay.tenantUse.accountOf(path))) {
      return null;
    } else if (excess > MemoryLimit.reserveBytes(limit) / 4 * 3 && tenants.anyHasBytes()) {
      // Many small branches, each with a session of its own, would leave the tenants nothing.
      large = tree.root();
    } else {
      large = largeAbove(path, moreBytes, limit, excess, caller);
    }
    long ownExcess = Math.min(excess, electionBytes + moreBytes);
    long sessionBytes = overlay.ephemeralMemoryOf(caller.sessionId()) + moreBytes;
    if (large == null || !growth.passes(moreBytes, limit, excess, ownExcess, sessionBytes)) {
      return large;
    }
    electionBytes += growth == Growth.EPHEMERAL ? 0 : moreBytes;
    return null;
  }

  /** Returns the large branch that a write would enlarge, or null. */
  private @Nullable Znode largeAbove(
      String path, long moreBytes, long limit, long excess, Caller caller) {
    Znode root = tree.root();
    tree.largeBranches.track(root, MemoryLimit.thresholdBytes(limit, limit));
    long threshold = MemoryLimit.thresholdBytes(limit, excess);
    Znode grown = tree.nearest(path);
    LargeBranches.Large large = tree.largeBranches.above(grown, moreBytes, threshold);
    if (large == null) {
      return keepsFilling(caller, null, moreBytes, limit) ? grown : null;
    }
    if (large.top() == root && path.lastIndexOf('/') == 0) {
      // One application may have created all its siblings.
      long bytes = moreBytes + (grown == root ? 0 : grown.bytes());
      return MemoryLimit.isSmall(limit, bytes * (root.childCount() + 1)) ? null : root;
    }
    // If each subtree has a writer of its own, they may still be one queue. It leaves the second
    // half of the reserve to the other children of the root.
    Znode part = large.part();
    boolean mayBeShared =
        part != null && (large.top() == root || excess <= MemoryLimit.reserveBytes(limit) / 2);
    if (mayBeShared && !keepsFilling(caller, part, moreBytes, limit)) {
      return null;
    }
    return part != null && part.subtreeBytes() > threshold / 2 ? part : large.top();
  }

  /**
   * Counts a write, and returns whether its session has had its share of the reserve. Sizes can't
   * tell the applications below {@code /svc} from a queue with many parents, or with a new parent
   * for each day. But the queue's session moves between these parents.
   *
   * @param part the subtree of a large branch that the write is in, or null
   */
  private boolean keepsFilling(Caller caller, @Nullable Znode part, long moreBytes, long limit) {
    Writer before = writers.get(caller.sessionId());
    if (before == null && part != null) {
      remember(caller, new Writer(part, 0));
    }
    if (before == null || before.part != null && (part == null || part == before.part)) {
      return false;
    }
    boolean fits = MemoryLimit.isSmall(limit, before.bytes + moreBytes);
    remember(caller, new Writer(null, before.bytes + (fits ? moreBytes : 0)));
    return !fits;
  }

  /** Credits a session with what it deletes, so that it can keep replacing its own data. */
  void freed(Caller caller, long bytes) {
    if (!writers.isEmpty()) {
      writers.computeIfPresent(
          caller.sessionId(),
          (_, before) -> new Writer(before.part, Math.max(0, before.bytes - bytes)));
    }
  }

  /** Whether {@link #freed} has any effect. */
  boolean countsSessions() {
    return !writers.isEmpty();
  }

  private void remember(Caller caller, Writer writer) {
    if (writers.size() >= MAX_WRITERS) {
      writers.clear();
    }
    writers.put(caller.sessionId(), writer);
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
