package conclave.replica.admission;

import conclave.state.MemoryLimit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * The memory that all kinds of use share ({@code maxMemoryBytes}). Their own limits add up to more
 * than the heap, so each kind also gets only what the others leave. Thread-safe.
 *
 * <p>When the budget is used up but for a reserve, the largest kind stops growing, and the others
 * continue. Within a kind, its own rule refuses the largest subtrees, tenants or connections.
 */
public final class MemoryBudget {
  /** The heap for a session without a connection. */
  public static final int SESSION_BYTES = 200;

  /** The heap for an idle connection. */
  public static final int CONNECTION_BYTES = 2_000;

  private static final int RESERVE_DIVISOR = 16;

  /** Each kind can have this fraction of the budget, whatever the others use. */
  private static final int LEAST_SHARE_DIVISOR = 32;

  /** Room for a request and a reply of the usual maximum size, also in a small heap. */
  private static final long LEAST_BUFFER_BYTES = 4 << 20;

  private static final List<Use> USES = List.of(Use.values());

  /** A kind of use. */
  public enum Use {
    /** Znodes and keys. */
    STATE(true),
    WATCHES(true),
    SESSIONS(true),
    /** Watchers and replies of etcd's port. */
    ETCD_PORT(true),
    /** Requests to a console inside the server. */
    CONSOLE(false),
    /** Unsent replies, unanswered requests and identities. */
    UNREAD(false);

    /** Whether it lowers every other limit. A burst of requests must not make writes fail. */
    private final boolean isLasting;

    Use(boolean isLasting) {
      this.isLasting = isLasting;
    }
  }

  private final long maxBytes;
  private final AtomicReferenceArray<LongSupplier> meters = new AtomicReferenceArray<>(USES.size());

  /** Written only by the replica's thread. */
  private volatile long stateLimitBytes = Long.MAX_VALUE;

  public MemoryBudget(long maxBytes) {
    // Leaves room to add the reserves.
    this.maxBytes = Math.min(maxBytes, Long.MAX_VALUE / 2);
    USES.forEach(use -> measure(use, () -> 0));
  }

  /** Sets the source of a kind's present bytes. Any thread may ask it, so it must take no lock. */
  public void measure(Use use, LongSupplier bytes) {
    meters.set(use.ordinal(), bytes);
  }

  private long bytesOf(Use use) {
    return meters.get(use.ordinal()).getAsLong();
  }

  public long maxBytes() {
    return maxBytes;
  }

  public long usedBytes() {
    return USES.stream().mapToLong(this::bytesOf).sum();
  }

  /** Returns how much one kind may occupy beside the others. */
  public long limitBytes(Use use) {
    long others = 0;
    long largestOther = 0;
    for (Use other : USES) {
      if (other != use && other.isLasting) {
        long bytes = bytesOf(other);
        others += bytes;
        largestOther = Math.max(largestOther, bytes);
      }
    }
    long left = maxBytes - others;
    long unlessLargest = Math.min(largestOther, left);
    return Math.max(
        maxBytes / LEAST_SHARE_DIVISOR, Math.max(left - maxBytes / RESERVE_DIVISOR, unlessLargest));
  }

  /** Like {@link #limitBytes}, for the kinds through which whole messages pass. */
  public long bufferLimitBytes(Use use) {
    return Math.max(LEAST_BUFFER_BYTES, limitBytes(use));
  }

  /**
   * Returns the limit for znodes and keys, on the replica's thread. It doesn't fall below what it
   * has admitted, so that a full tree keeps its reserve for locks and elections.
   */
  public long stateLimitBytes() {
    long limit = peekStateLimitBytes();
    if (limit != stateLimitBytes) {
      stateLimitBytes = limit;
    }
    return limit;
  }

  /**
   * Returns what {@link #stateLimitBytes} would, on any thread and without changing later limits.
   */
  public long peekStateLimitBytes() {
    return Math.max(limitBytes(Use.STATE), Math.min(stateLimitBytes, bytesOf(Use.STATE)));
  }

  /**
   * Whether a kind has so much more than its limit that clients must move to other members. That
   * happens on a learner, whose tree grows by the leader's budget.
   */
  public boolean isOverdrawn(Use use) {
    return bytesOf(use) > limitBytes(use) + MemoryLimit.reserveBytes(maxBytes);
  }

  /** Names the budget in a refusal. */
  public String setting() {
    return "maxMemoryBytes=" + maxBytes;
  }
}
