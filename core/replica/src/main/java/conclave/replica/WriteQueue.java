package conclave.replica;

import conclave.protocol.Request;
import conclave.replica.fairness.FairQueue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets tenants take turns with writes when these arrive faster than the ensemble can execute them.
 * The bytes in flight are limited, so that a small write never waits for many megabytes of other
 * clients. A tenant that is alone may have more in flight, which uses the disks better.
 */
final class WriteQueue {
  /** An operation's share of the work, in addition to its length. */
  private static final long BYTES_PER_OPERATION = 256;

  /** For so many bytes of the limit, one small request may exceed it. */
  private static final int BYTES_PER_EXCEPTION = 64 * 1024;

  /** The events of one request count if they exceed the limit divided by this. */
  private static final int EVENTS_DIVISOR = 256;

  /** A tenant is alone if no other one has written for so long. */
  private static final long ALONE_AFTER_MS = 1000;

  private final long maxBytes;
  private final long sharedBytes;
  private final boolean countsEachOperation;
  private final LongSupplier clockMs;
  private final FairQueue<Object, Runnable> waiting = new FairQueue<>();
  private final Set<Submission> beyondLimit = new HashSet<>();

  /** Answered requests with many events, which stay in flight until these have been passed on. */
  private final List<Submission> undelivered = new ArrayList<>();

  private long bytesInFlight;
  private @Nullable Object lastTenant;
  private long sharedUntilMs = Long.MIN_VALUE;

  /**
   * @param maxBytes in flight; exceeded by one request, and by a few small ones
   * @param sharedBytes the same while several tenants write
   * @param countsEachOperation of a multi; otherwise the multi counts as one operation
   * @param clockMs monotonic milliseconds
   */
  WriteQueue(long maxBytes, long sharedBytes, boolean countsEachOperation, LongSupplier clockMs) {
    this.maxBytes = maxBytes;
    this.sharedBytes = sharedBytes;
    this.countsEachOperation = countsEachOperation;
    this.clockMs = clockMs;
  }

  private boolean hasRoom() {
    boolean isShared = clockMs.getAsLong() < sharedUntilMs;
    return bytesInFlight < (isShared ? sharedBytes : maxBytes);
  }

  /**
   * Lets a request pass if it can be executed at once. Otherwise it must be {@link #add added}. A
   * few small requests pass beyond the limit, because they would wait for a large one twice: here
   * and in the log.
   */
  boolean admit(Submission submission) {
    if (waiting.isEmpty() && hasRoom()) {
      return true;
    }
    return submission.requestBytes() == 0
        && beyondLimit.size() <= maxBytes / BYTES_PER_EXCEPTION
        && !waiting.contains(submission.client().tenantKey())
        && beyondLimit.add(submission);
  }

  /** A write was executed that this queue hasn't seen, for example of another member's client. */
  void share() {
    sharedUntilMs = clockMs.getAsLong() + ALONE_AFTER_MS;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Lets an input of one connection wait. It stays behind the earlier ones of its tenant. */
  void add(Object tenant, Runnable input) {
    waiting.add(tenant, input);
  }

  /** A client's request is being executed. */
  void started(Submission submission) {
    long bytes = bytes(submission);
    bytesInFlight += bytes;
    Object tenant = submission.client().tenantKey();
    if (!tenant.equals(lastTenant)) {
      if (lastTenant != null) {
        share();
      }
      lastTenant = tenant;
    }
    if (submission.requestBytes() > 0 || !waiting.isEmpty()) {
      waiting.charge(tenant, bytes);
    }
  }

  /** A client's request has an outcome. */
  void answered(Submission submission) {
    bytesInFlight -= bytes(submission);
    if (!beyondLimit.isEmpty()) {
      beyondLimit.remove(submission);
    }
    if (eventBytes(submission) > maxBytes / EVENTS_DIVISOR) {
      bytesInFlight += eventBytes(submission);
      undelivered.add(submission);
    }
  }

  private static long eventBytes(Submission submission) {
    return (long) Delivery.WORK_BYTES * submission.events();
  }

  private void releaseDelivered() {
    for (int i = undelivered.size() - 1; i >= 0; i--) {
      if (undelivered.get(i).isDelivered()) {
        bytesInFlight -= eventBytes(undelivered.remove(i));
      }
    }
  }

  /** When {@link #proceed} must be called, because event loops don't report their progress. */
  long nextWakeMs() {
    return undelivered.isEmpty() || waiting.isEmpty() ? Long.MAX_VALUE : clockMs.getAsLong() + 1;
  }

  private long bytes(Submission submission) {
    int operations =
        countsEachOperation && submission.request() instanceof Request.Multi multi
            ? Math.max(1, multi.ops().size())
            : 1;
    return submission.requestBytes() + operations * BYTES_PER_OPERATION;
  }

  /** Processes the inputs that have their turn. Returns whether there were any. */
  boolean proceed() {
    releaseDelivered();
    boolean any = false;
    while (hasRoom()) {
      Runnable next = waiting.poll();
      if (next == null) {
        break;
      }
      next.run();
      any = true;
    }
    return any;
  }
}
