package conclave.etcd;

import conclave.keyspace.Evaluation;
import conclave.keyspace.Health;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Lease;
import conclave.keyspace.LeaseExpiry;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A keyspace in memory, changed by one thread. */
public final class MemoryKeyspace implements KeyspaceService, AutoCloseable {
  private static final long TICK_MS = 50;

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final List<Consumer<Keyspace>> listeners = new CopyOnWriteArrayList<>();
  private final LeaseExpiry expiry =
      new LeaseExpiry(List.of(), 1_000, (renewedMs, ttlMs) -> 0, nowMs());
  private volatile Keyspace keyspace = Keyspace.EMPTY;

  /** The id of the leader; 0 for none. */
  volatile long leader = 1;

  volatile boolean isLeaderOverdue;

  /** If set, it receives the answers of renewals, and the test completes them. */
  volatile Queue<CompletableFuture<Long>> heldRenewals;

  /** The same for linearizable reads. */
  volatile Queue<CompletableFuture<Keyspace>> heldReads;

  /** The same for changes. */
  volatile Queue<CompletableFuture<Reply>> heldChanges;

  /** If set, it receives each change, and the test decides when that commits. */
  volatile Queue<Runnable> delayedChanges;

  /** The health checks that fail, and why. */
  final Map<Health.Check, String> failures = new ConcurrentHashMap<>();

  private volatile Keyspace lagging;

  public MemoryKeyspace() {
    thread.scheduleWithFixedDelay(
        () ->
            expiry
                .expire(nowMs(), 0, lease -> false)
                .forEach(id -> change(new Request.As(null, new Request.LeaseRevoke(id)))),
        TICK_MS,
        TICK_MS,
        TimeUnit.MILLISECONDS);
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private Reply change(Request request) {
    Evaluation evaluation = keyspace.evaluate(request, Limits.DEFAULT, System.currentTimeMillis());
    keyspace = evaluation.next();
    if (evaluation.reply() instanceof Reply.LeaseGrant grant) {
      expiry.add(new Lease(grant.id(), grant.ttlSeconds()), nowMs());
    } else if (request.plain() instanceof Request.LeaseRevoke revoke) {
      expiry.remove(revoke.id());
    }
    listeners.forEach(listener -> listener.accept(keyspace));
    return evaluation.reply();
  }

  /** Makes changes of which listeners see only the result. */
  public void executeTogether(Request... requests) {
    ask(
            () -> {
              for (Request request : requests) {
                keyspace =
                    keyspace.evaluate(request, Limits.DEFAULT, System.currentTimeMillis()).next();
              }
              listeners.forEach(listener -> listener.accept(keyspace));
              return keyspace;
            })
        .toCompletableFuture()
        .join();
  }

  /** Releases the keys until the next change, as a server does that loads another state. */
  public void release() {
    ask(
            () -> {
              listeners.forEach(listener -> listener.accept(keyspace.released()));
              return keyspace;
            })
        .toCompletableFuture()
        .join();
  }

  /** Hides all later changes from {@link #applied}. */
  void lag() {
    lagging = keyspace;
  }

  private <T> CompletionStage<T> ask(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, thread);
  }

  @Override
  public Keyspace applied() {
    return lagging == null ? keyspace : lagging;
  }

  @Override
  public CompletionStage<Keyspace> latest() {
    Queue<CompletableFuture<Keyspace>> held = heldReads;
    return held == null ? ask(() -> keyspace) : hold(held);
  }

  private static <T> CompletionStage<T> hold(Queue<CompletableFuture<T>> held) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    held.add(answer);
    return answer;
  }

  @Override
  public CompletionStage<Reply> execute(Request request) {
    Queue<Runnable> delayed = delayedChanges;
    if (delayed != null) {
      return CompletableFuture.supplyAsync(
          () -> ask(() -> change(request)).toCompletableFuture().join(), delayed::add);
    }
    Queue<CompletableFuture<Reply>> held = heldChanges;
    return held == null ? ask(() -> change(request)) : hold(held);
  }

  @Override
  public CompletionStage<Long> keepAlive(long lease) {
    Queue<CompletableFuture<Long>> held = heldRenewals;
    if (held != null) {
      return hold(held);
    }
    return ask(() -> {
      Lease kept = expiry.keepAlive(lease, nowMs());
      return kept == null ? 0 : kept.ttlSeconds();
    });
  }

  @Override
  public CompletionStage<Long> remainingMs(long lease) {

    return ask(() -> expiry.remainingMs(lease, nowMs()));
  }

  @Override
  public Subscription subscribe(Consumer<Keyspace> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public Health health() {
    return check -> {
      boolean fails = check == Health.Check.LINEARIZABLE_READ && leader == 0;
      return CompletableFuture.completedFuture(
          new Health.Result(check, fails ? "no leader" : failures.get(check)));
    };
  }

  @Override
  public List<Member> members() {
    return List.of(
        new Member(
            1, "member1", List.of("http://127.0.0.1:1"), List.of("http://127.0.0.1:2"), false));
  }

  @Override
  public boolean isLeaderOverdue() {
    return isLeaderOverdue;
  }

  @Override
  public Status status() {
    return new Status(7, 1, leader, 1, keyspace.revision());
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
