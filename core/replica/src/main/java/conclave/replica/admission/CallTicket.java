package conclave.replica.admission;

import conclave.keyspace.Requester;
import org.jspecify.annotations.Nullable;

/**
 * What one call of an etcd client occupies, and what it waits for. Belongs to the event loop,
 * except for the methods of {@link Requester}.
 */
public final class CallTicket implements Waiter, Requester {
  /** The last part of the port's memory is reserved for tenants that occupy little of it. */
  private static final int RESERVE_DIVISOR = 4;

  private static final int LITTLE_DIVISOR = 16;

  /** A scan of fewer keys takes about as long as a few small calls. */
  private static final int SHORT_SCAN_KEYS = 1_000;

  private final CallAdmission admission;
  private final CallAccount account;

  /** The tenant when the call began. */
  private final Tenant owner;

  private UploadQueue.@Nullable Upload upload;
  private @Nullable Runnable afterQuota;
  private @Nullable Runnable scan;
  private boolean isOverQuota;
  private long sinceNanos;
  private int messageBytes;
  private volatile long waitedMs;
  private volatile long zxid;
  private volatile boolean hasEnded;
  private long turnNanos;

  CallTicket(CallAdmission admission, CallAccount account) {
    this.admission = admission;
    this.account = account;
    this.owner = account.tenant();
  }

  public CallAccount account() {
    return account;
  }

  @Override
  public Tenant tenant() {
    return account.tenant();
  }

  private long nowNanos() {
    return admission.loop().nowNanos();
  }

  // --- memory

  /** Counts the memory of requests; negative when it is released. */
  public void occupy(long bytes) {
    owner.requestBytes += bytes;
  }

  /** Whether the call must get no more of the port's memory, so that other tenants find some. */
  public boolean exceedsShare(long usedBytes, long maxBytes) {
    boolean hasTurn = upload != null && upload.hasTurn();
    return !hasTurn
        && usedBytes > maxBytes - maxBytes / RESERVE_DIVISOR
        && owner.requestBytes > maxBytes / LITTLE_DIVISOR;
  }

  /** Runs a task, always later, when the client may send the rest of a large request. */
  public void awaitUpload(long bytes, Runnable onTurn) {
    long startNanos = nowNanos();
    upload =
        admission.uploads.add(
            owner,
            account,
            bytes,
            () -> {
              tenant().waited(nowNanos() - startNanos);
              admission.loop().runAfter(0, onTurn);
            });
  }

  /** The large request, if any, has been executed or dropped. */
  public void endUpload() {
    if (upload != null) {
      admission.uploads.remove(upload);
      upload = null;
    }
  }

  // --- quotas

  /** Counts a message that waits for no quota. */
  public void startAtOnce(int bytes) {
    tenant().received(bytes);
    tenant().answered();
  }

  /** Runs the task for a message, at once or when the tenant is within its quota. */
  public void start(int bytes, Runnable task) {
    admission.updateQuotas();
    messageBytes = bytes;
    sinceNanos = nowNanos();
    if (owner.callsOverQuota == 0 && !tenant().exceedsQuota(sinceNanos)) {
      count(sinceNanos);
      task.run();
    } else {
      afterQuota = task;
      isOverQuota = true;
      owner.callsOverQuota++;
      admission.awaitQuota(this);
    }
  }

  private void count(long nowNanos) {
    tenant().started(messageBytes, nowNanos);
    tenant().received(messageBytes);
    tenant().answered();
  }

  @Override
  public void waitEnded(WaitReason reason) {
    long nowNanos = nowNanos();
    isOverQuota = false;
    owner.callsOverQuota--;

    tenant().waitedForQuota(nowNanos - sinceNanos);
    turnNanos += nowNanos - sinceNanos;
    count(nowNanos);
  }

  void proceed() {
    Runnable task = afterQuota;
    afterQuota = null;
    if (task != null) {
      task.run();
    }
  }

  /** Runs a task that may visit so many keys, at once or in its tenant's turn. */
  public void scan(long keys, Runnable task) {
    if (keys < SHORT_SCAN_KEYS) {
      task.run();
    } else if (!hasEnded) {
      scan =
          () -> {
            scan = null;
            admission.scans.charge(owner, keys);
            task.run();
          };
      admission.scans.add(owner, scan);
      admission.scheduleScan();
    }
  }

  /** The call has ended. Its requests that wait are dropped, also in the replica. */
  public void end() {
    hasEnded = true;
    if (scan != null) {
      admission.scans.remove(owner, scan);
      scan = null;
    }
    afterQuota = null;
    if (isOverQuota) {
      isOverQuota = false;
      owner.callsOverQuota--;
      admission.stopAwaitingQuota(this);
    }
  }

  // --- changes

  /** The replica has answered a change of this call. */
  public void executed() {
    if (waitedMs > 0) {
      tenant().waited(waitedMs * 1_000_000);
      turnNanos += waitedMs * 1_000_000;
      waitedMs = 0;
    }
  }

  @Override
  public Object tenantKey() {
    return owner.name();
  }

  @Override
  public boolean isCancelled() {
    return hasEnded;
  }

  @Override
  public void waited(long ms) {
    waitedMs = ms;
  }

  @Override
  public void committed(long txnZxid) {
    zxid = txnZxid;
  }

  /** The call's last transaction; 0 without one. */
  public long zxid() {
    return zxid;
  }

  /** How long the call has waited for its quota and its turn. */
  public long turnNanos() {
    return turnNanos;
  }
}
