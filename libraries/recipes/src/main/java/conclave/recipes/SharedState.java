package conclave.recipes;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A znode's value, which is changed by read-modify-write. A write succeeds only if the value is
 * unchanged since it was read; otherwise the change is repeated after a random pause. Each change
 * is applied once, even if connections are lost.
 */
final class SharedState<T> {
  static final int ABSENT = -1;

  /** Returns the new value, or empty to leave the value as it is. */
  @FunctionalInterface
  interface Step<T> {
    Optional<T> from(T value, int version);
  }

  /**
   * A value with its version in the znode.
   *
   * @param exists whether there is a znode. After 2<sup>32</sup> changes its version can equal
   *     {@link #ABSENT}.
   */
  record At<T>(T value, int version, boolean exists) {}

  private record Change<T>(Step<T> step, CompletableFuture<At<T>> future) {}

  private final ConclaveClient client;
  private final String path;
  private final T initial;
  private final Function<T, byte[]> encode;
  private final Function<byte[], T> decode;
  private final int maxBatch;
  private final Journal journal;
  private final Deque<Change<T>> waiting = new ArrayDeque<>();
  private final Trampoline nextWrite = new Trampoline(this::beginNext);
  private CompletableFuture<Void> allMade = CompletableFuture.completedFuture(null);
  private boolean busy;

  /** The last known value, which may be old. */
  private @Nullable At<T> known;

  /**
   * @param initial the value while the znode does not exist
   * @param maxBatch how many changes may share one write, and so one version
   */
  SharedState(
      ConclaveClient client,
      String path,
      T initial,
      Function<T, byte[]> encode,
      Function<byte[], T> decode,
      int maxBatch) {
    this.client = client;
    this.path = path;
    this.initial = initial;
    this.encode = encode;
    this.decode = decode;
    this.maxBatch = maxBatch;
    this.journal = new Journal(client, path);
  }

  CompletableFuture<At<T>> read() {
    return RetriedReads.node(client, path).thenApply(this::at);
  }

  At<T> at(Optional<Node> found) {
    return found
        .map(node -> new At<>(decode.apply(RetriedReads.data(node)), node.stat().version(), true))
        .orElseGet(() -> new At<>(initial, ABSENT, false));
  }

  /**
   * Changes the newest value.
   *
   * @param step may be called several times, and must not have side effects
   * @param result receives the new value
   * @return the caller's future, whose cancellation drops a change that isn't sent yet
   */
  <R> CompletableFuture<R> change(Step<T> step, Function<At<T>, R> result) {
    CompletableFuture<At<T>> future = client.newFuture();
    CompletableFuture<R> call = future.thenApply(result);
    call.whenComplete((done, failure) -> future.cancel(false));
    RecipeCalls.onClientThread(
        client,
        future,
        () -> {
          allMade = allMade.isDone() ? new CompletableFuture<>() : allMade;
          waiting.add(new Change<>(step, future));
          nextWrite.run();
        });
    return call;
  }

  CompletableFuture<Void> close() {
    RecipeCalls.delayClose(client, () -> allMade);
    return journal.close();
  }

  private void beginNext() {
    if (busy) {
      return;
    }
    List<Change<T>> batch = new ArrayList<>();
    while (!waiting.isEmpty() && batch.size() < maxBatch) {
      Change<T> change = waiting.remove();
      if (!change.future().isDone()) {
        batch.add(change);
      }
    }
    if (batch.isEmpty()) {
      allMade.complete(null);
      return;
    }
    busy = true;
    At<T> last = known;
    (last == null ? readAndChange(batch, 0) : change(batch, last, false, 0))
        .whenComplete((done, failure) -> {
          busy = false;
          if (failure != null) {
            known = null;
            Throwable cause = ConclaveException.causeOf(failure);
            batch.forEach(change -> change.future().completeExceptionally(cause));
          }
          nextWrite.run();
        });
  }

  private CompletableFuture<Void> readAndChange(List<Change<T>> batch, int conflicts) {
    return RecipeCalls.untilAnswered(client, () -> client.sync(path))
        .thenCompose(synced -> read())
        .thenCompose(now -> change(batch, now, true, conflicts));
  }

  /**
   * Applies changes and writes the result.
   *
   * @param fresh whether the base was read for this attempt
   * @param conflicts how often in a row another client has written first
   */
  private CompletableFuture<Void> change(
      List<Change<T>> batch, At<T> base, boolean fresh, int conflicts) {
    List<At<T>> results = new ArrayList<>();
    List<Change<T>> applied = new ArrayList<>();
    At<T> now = base;
    for (Change<T> change : batch) {
      if (change.future().isDone()) {
        continue;
      }
      Optional<T> next;
      try {
        next = change.step().from(now.value(), now.version());
      } catch (Throwable mistake) {
        // A mistake of the caller.
        change.future().completeExceptionally(mistake);
        continue;
      }
      if (next.isEmpty() && !fresh) {
        // The known value may be outdated, so read the current one first.
        return readAndChange(batch, conflicts);
      }
      now = next.isPresent() ? new At<>(next.get(), base.version() + 1, true) : now;
      applied.add(change);
      results.add(now);
    }
    At<T> last = now;
    return (last.version() == base.version()
            ? CompletableFuture.completedFuture(NOTHING)
            : write(base, last.value(), applied))
        .thenCompose(outcome -> {
          if (outcome instanceof TransactionOutcome.RolledBack refused) {
            return refused(applied, refused, conflicts + 1);
          }
          known = last;
          for (int i = 0; i < applied.size(); i++) {
            applied.get(i).future().complete(results.get(i));
          }
          return CompletableFuture.<Void>completedFuture(null);
        })
        .exceptionallyCompose(failure ->
            ConclaveException.causeOf(failure) instanceof CancellationException
                    && applied.stream().anyMatch(change -> change.future().isDone())
                ? readAndChange(applied, conflicts)
                : CompletableFuture.failedFuture(failure));
  }

  private static final TransactionOutcome NOTHING = new TransactionOutcome.Committed(List.of());

  private CompletableFuture<TransactionOutcome> write(
      At<T> base, T value, List<Change<T>> changes) {
    byte[] data = encode.apply(value);
    CompletableFuture<?> givenUp =
        CompletableFuture.anyOf(
            changes.stream().map(Change::future).toArray(CompletableFuture<?>[]::new));
    return RecipeCalls.below(
        client,
        () ->
            journal.makeUnless(
                givenUp,
                transaction -> {
                  if (base.exists()) {
                    transaction.setData(path, data, base.version());
                  } else {
                    transaction.create(path, data, CreateMode.PERSISTENT);
                  }
                }),
        outcome -> !base.exists() && outcome.was(Refusal.NO_NODE),
        () -> RecipeCalls.untilAnswered(client, () -> client.ensurePath(Paths.parent(path))));
  }

  private CompletableFuture<Void> refused(
      List<Change<T>> batch, TransactionOutcome.RolledBack refused, int conflicts) {
    if (refused.because(Refusal.BAD_VERSION)
        || refused.because(Refusal.NODE_EXISTS)
        || refused.because(Refusal.NO_NODE) && conflicts < Backoff.MOST_ATTEMPTS) {
      return Backoff.pause(client, Backoff.afterConflict(client.runtime(), conflicts))
          .thenCompose(paused -> readAndChange(batch, conflicts));
    }
    return CompletableFuture.completedFuture(refused).thenAccept(TransactionOutcome::orThrow);
  }
}
