package conclave.recipes;

import conclave.client.ConclaveClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link Lock} that its owner may acquire again while holding it. It becomes free after as many
 * releases as acquisitions. The owner is any object, or the thread for the blocking method. For
 * other clients and other objects of this class it is an ordinary lock.
 *
 * <p><b>Guarantee</b> and <b>fencing token</b> are those of {@link Lock}. Acquiring it again
 * returns the same token and doesn't check the session, which may be suspended. Only after a loss
 * does the owner queue up again. Thread-safe.
 */
public final class ReentrantLock {
  private final ConclaveClient client;
  private final Lock lock;
  private final Map<Object, Ownership> owners = new HashMap<>();

  public ReentrantLock(ConclaveClient client, String path) {
    this.client = client;
    this.lock = new Lock(client, path);
  }

  /**
   * An owner's acquisition of the lock, with the number of releases that it needs. Guarded by
   * {@link #owners}.
   */
  private static final class Ownership {
    private final CompletableFuture<Held> acquiring;

    /** Calls that wait for the lock. As stages of {@link #acquiring}, cancelled ones would stay. */
    private final Set<CompletableFuture<Held>> waiting = new LinkedHashSet<>();

    private int times;

    Ownership(CompletableFuture<Held> acquiring) {
      this.acquiring = acquiring;
    }

    boolean isOver() {
      return acquiring.isDone()
          && (acquiring.isCompletedExceptionally() || acquiring.join().lost().isDone());
    }
  }

  /** Acquires the lock for an owner, like {@link Lock#acquire}. */
  public CompletableFuture<Held> acquire(Object owner) {
    CompletableFuture<Held> result = client.newFuture();
    Ownership its;
    boolean waits;
    synchronized (owners) {
      Ownership before = owners.get(owner);
      its = before == null || before.isOver() ? begin(owner) : before;
      its.times++;
      owners.put(owner, its);
      waits = !its.acquiring.isDone() && its.waiting.add(result);
    }
    result.whenComplete((held, failure) -> {
      if (held == null) {
        synchronized (owners) {
          its.waiting.remove(result);
        }
        giveBack(owner, its);
      }
    });
    if (!waits) {
      share(owner, its, result);
    }
    return result;
  }

  private Ownership begin(Object owner) {
    Ownership its = new Ownership(lock.acquire());
    its.acquiring.whenComplete((held, failure) -> {
      List<CompletableFuture<Held>> calls;
      synchronized (owners) {
        calls = List.copyOf(its.waiting);
        its.waiting.clear();
      }
      calls.forEach(call -> share(owner, its, call));
    });
    return its;
  }

  private void share(Object owner, Ownership its, CompletableFuture<Held> call) {
    RecipeCalls.follow(its.acquiring.thenApply(held -> new Share(owner, its, held)), call);
  }

  /**
   * Acquires the lock for the calling thread and blocks until then. An interrupt withdraws the
   * request.
   */
  public Held lock() throws InterruptedException {
    return client.blocking().awaitInterruptibly(() -> acquire(Thread.currentThread()));
  }

  private CompletableFuture<Void> giveBack(Object owner, Ownership ownership) {
    synchronized (owners) {
      if (--ownership.times > 0) {
        return CompletableFuture.completedFuture(null);
      }
      owners.remove(owner, ownership);
    }
    return ownership.acquiring.cancel(false) || ownership.acquiring.isCompletedExceptionally()
        ? CompletableFuture.completedFuture(null)
        : ownership.acquiring.thenCompose(Held::release);
  }

  private final class Share implements Held {
    private final Object owner;
    private final Ownership ownership;
    private final Held held;
    private final AtomicBoolean released = new AtomicBoolean();
    private final CompletableFuture<Void> gone = client.newFuture();

    Share(Object owner, Ownership ownership, Held held) {
      this.owner = owner;
      this.ownership = ownership;
      this.held = held;
    }

    @Override
    public long token() {
      return held.token();
    }

    @Override
    public boolean isHeld() {
      return !released.get() && held.isHeld();
    }

    @Override
    public Duration certainFor() {
      return released.get() ? Duration.ZERO : held.certainFor();
    }

    @Override
    public CompletableFuture<Loss> lost() {
      return held.lost();
    }

    @Override
    public CompletableFuture<Void> verify() {
      return held.verify();
    }

    @Override
    public CompletableFuture<Void> release() {
      if (released.compareAndSet(false, true)) {
        RecipeCalls.follow(giveBack(owner, ownership), gone);
      }
      return gone;
    }

    @Override
    public void close() {
      RecipeCalls.awaitElsewhere(client, release());
    }
  }
}
