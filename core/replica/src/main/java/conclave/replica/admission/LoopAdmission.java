package conclave.replica.admission;

import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests that one event loop has in process, and decides which of its waiting clients
 * continues next. Belongs to the event loop's thread.
 */
public final class LoopAdmission<W extends Waiter> {
  /** Less work counts for a tenant only while clients wait. */
  private static final int COUNTED_BYTES = 16 * 1024;

  /** The limits of one event loop. */
  public interface Limits {
    /** Requests in process before no more are read. */
    int outstandingLimit();

    /** The same for their bytes. */
    long outstandingBytes();

    /** Replies of one turn, before the other reads wait until the sockets have been looked at. */
    long turnBytes();

    RequestThrottle throttle();
  }

  private final Supplier<? extends Limits> limits;

  /** Clients that can continue. */
  private final FairQueue<Object, W> ready = new FairQueue<>();

  private final ArrayDeque<W> overCapacity = new ArrayDeque<>();
  private final ArrayDeque<W> throttled = new ArrayDeque<>();
  private final ArrayDeque<W> withoutLeader = new ArrayDeque<>();
  private final ArrayDeque<W> behindAudit = new ArrayDeque<>();
  private final QuotaQueue<W> overQuota = new QuotaQueue<>();
  private long turnBytes;
  private volatile int inFlight;
  private volatile long requestBytes;
  private int tenantsInFlight;

  /** Requests that were answered since the oldest of {@link #overCapacity} was added. */
  private long answeredWhileFull;

  public LoopAdmission(Supplier<? extends Limits> limits) {
    this.limits = limits;
  }

  // --- waiting

  /** Keeps a client until the reason has ended. */
  public void await(WaitReason reason, W waiter) {
    switch (reason) {
      case CAPACITY -> {
        answeredWhileFull = overCapacity.isEmpty() ? 0 : answeredWhileFull;
        overCapacity.add(waiter);
      }
      case THROTTLE -> throttled.add(waiter);
      case NO_LEADER -> withoutLeader.add(waiter);
      case AUDIT -> behindAudit.add(waiter);
      case TURN -> ready(waiter);
      case QUOTA -> overQuota.add(waiter);
      case EVENTS, MEMORY -> {
        // The session ends these itself.
      }
    }
  }

  /** The client can continue in its tenant's turn. */
  public void ready(W waiter) {
    ready.add(waiter.tenant().name(), waiter);
  }

  public boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Returns the client whose turn it is, or null. */
  public @Nullable W pollReady() {
    return ready.poll();
  }

  /** Returns the next client that the request throttle lets pass, or null. */
  public @Nullable W pollThrottled() {
    W next = throttled.isEmpty() || isThrottling() ? null : throttled.removeFirst();
    if (next != null) {
      next.waitEnded(WaitReason.THROTTLE);
    }
    return next;
  }

  /** Releases all clients at once, because one without requests in process would wait for ever. */
  public void releaseIfCaughtUp() {
    if (!overCapacity.isEmpty() && hasCaughtUp()) {
      release(overCapacity, WaitReason.CAPACITY);
    }
  }

  /** The clients that wait for a leader. */
  public Iterable<W> withoutLeader() {
    return withoutLeader;
  }

  public void releaseAfterElection() {
    release(withoutLeader, WaitReason.NO_LEADER);
  }

  public boolean hasBehindAudit() {
    return !behindAudit.isEmpty();
  }

  public void releaseAfterAudit() {
    release(behindAudit, WaitReason.AUDIT);
  }

  /** The client's connection has ended. An audit log may stay blocked for many such clients. */
  public void leaveAudit(W waiter) {
    behindAudit.remove(waiter);
    waiter.waitEnded(WaitReason.AUDIT);
  }

  private void release(ArrayDeque<W> waiters, WaitReason reason) {
    for (W next = waiters.poll(); next != null; next = waiters.poll()) {
      next.waitEnded(reason);
      ready(next);
    }
  }

  /** Whether {@link #releaseWithinQuota} must be called some milliseconds later. */
  public boolean hasOverQuota() {
    return !overQuota.isEmpty();
  }

  public void releaseWithinQuota(long nowNanos) {
    overQuota.release(nowNanos, this::ready);
  }

  // --- turns

  /** The event loop has looked at its sockets. */
  public void beginTurn() {
    turnBytes = 0;
  }

  public boolean isTurnOver() {
    return turnBytes >= limits.get().turnBytes();
  }

  /**
   * Counts work towards the turn.
   *
   * @param bytes of a reply that takes as long
   */
  public void charge(Tenant tenant, long bytes) {
    turnBytes += bytes;
    if (bytes >= COUNTED_BYTES || hasReady()) {
      ready.charge(tenant.name(), bytes);
    }
  }

  // --- requests in process

  /** Requests that the replica hasn't answered; any thread. */
  public int inFlight() {
    return inFlight;
  }

  /** Bytes of these requests, without small ones; any thread. */
  public long requestBytes() {
    return requestBytes;
  }

  public void submitted(Tenant tenant, int bytes) {
    count(tenant, 1, bytes);
  }

  public void answered(Tenant tenant, int bytes) {
    count(tenant, -1, -bytes);
    answeredWhileFull++;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written by the event loop alone
  private void count(Tenant tenant, int requests, int bytes) {
    inFlight += requests;
    requestBytes += bytes;
    tenantsInFlight -= Integer.signum(tenant.inFlight);
    tenant.inFlight += requests;
    tenant.requestBytes += bytes;
    tenantsInFlight += Integer.signum(tenant.inFlight);
  }

  /** Whether the request throttle lets no more requests pass. */
  public boolean isThrottling() {
    return limits.get().throttle().isFull(inFlight);
  }

  public boolean hasTooManyBytes(Tenant tenant) {
    return exceeds(requestBytes, limits.get().outstandingBytes(), tenant.requestBytes);
  }

  public boolean exceedsCapacity(Tenant tenant) {
    return exceeds(inFlight, limits.get().outstandingLimit(), tenant.inFlight)
        || hasTooManyBytes(tenant);
  }

  /** Beyond a limit, tenants with less than the average continue, up to twice the limit. */
  private boolean exceeds(long total, long limit, long ofTenant) {
    return total > limit && (ofTenant * tenantsInFlight >= total || total / 2 > limit);
  }

  /** Small tenants may keep the load above half of the limits, but must not starve the others. */
  private boolean hasCaughtUp() {
    Limits most = limits.get();
    int divisor = answeredWhileFull > most.outstandingLimit() ? 1 : 2;
    return inFlight <= most.outstandingLimit() / divisor
        && requestBytes <= most.outstandingBytes() / divisor;
  }
}
