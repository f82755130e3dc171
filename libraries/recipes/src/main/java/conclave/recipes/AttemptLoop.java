package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats attempts until one is granted: the next one begins after a lost session or a deleted
 * znode. When anything else completes the caller's future, such as a cancellation or a time limit,
 * the current attempt is cancelled. Confined to the client's thread.
 *
 * @param <R> what an attempt is granted
 * @param <T> the result for the caller
 */
final class AttemptLoop<R, T> {
  /** How long after its time limit a call waits for the result of {@link Attempt#withdraw}. */
  static final Duration WITHDRAWAL_LIMIT = Duration.ofSeconds(2);

  private final ConclaveClient client;
  private final Supplier<? extends Attempt<R>> attempts;
  private final Function<R, T> result;
  private final @Nullable T nothing;
  private final CompletableFuture<T> call;
  private @Nullable Attempt<R> current;
  private volatile @Nullable R granted;
  private boolean withdrawing;

  private AttemptLoop(
      ConclaveClient client,
      Supplier<? extends Attempt<R>> attempts,
      Function<R, T> result,
      @Nullable T nothing) {
    this.client = client;
    this.attempts = attempts;
    this.result = result;
    this.nothing = nothing;
    this.call = client.newFuture();
    call.whenComplete((given, failure) -> client.executor().execute(this::leaveUnlessGranted));
    client.executor().execute(this::attempt);
  }

  /**
   * Repeats attempts without a time limit.
   *
   * @param attempts begins an attempt, on the client's thread
   */
  static <R, T> AttemptLoop<R, T> start(
      ConclaveClient client, Supplier<? extends Attempt<R>> attempts, Function<R, T> result) {
    return new AttemptLoop<>(client, attempts, result, null);
  }

  /**
   * Repeats attempts for a limited time.
   *
   * @param nothing the result when the time limit ends first
   */
  static <R, T> AttemptLoop<R, T> startWithin(
      ConclaveClient client,
      Supplier<? extends Attempt<R>> attempts,
      Function<R, T> result,
      T nothing,
      Duration within) {
    AttemptLoop<R, T> started = new AttemptLoop<>(client, attempts, result, nothing);
    if (RecipeCalls.isZero(within)) {
      RecipeCalls.limit(client, started.call, within, nothing);
    } else {
      started.withdrawAfter(within, nothing);
    }
    return started;
  }

  private void withdrawAfter(Duration within, T otherwise) {
    CompletableFuture<Boolean> timeIsUp = new CompletableFuture<>();
    call.whenComplete((given, failure) -> timeIsUp.complete(false));
    timeIsUp.whenComplete((isUp, failure) -> {
      if (failure != null) {
        call.completeExceptionally(failure);
      } else if (isUp) {
        withdraw(otherwise);
      }
    });
    RecipeCalls.limit(client, timeIsUp, within, true);
  }

  private void withdraw(T otherwise) {
    Attempt<R> last = current;
    withdrawing = true;
    if (last != null && client.state().isConnected() && last.withdraw()) {
      RecipeCalls.limit(client, call, WITHDRAWAL_LIMIT, otherwise);
    } else {
      call.complete(otherwise);
    }
  }

  CompletableFuture<T> call() {
    return call;
  }

  private void attempt() {
    if (withdrawing) {
      call.complete(nothing);
    } else if (!call.isDone()) {
      RecipeCalls.whenConnected(client, call, this::begin);
    }
  }

  private void begin() {
    Attempt<R> next = attempts.get();
    current = next;
    next.granted().whenComplete((done, failure) -> ended(next, done, failure));
  }

  private void ended(Attempt<R> attempt, @Nullable R done, @Nullable Throwable failure) {
    if (done != null) {
      granted = done;
      if (!call.complete(result.apply(done))) {
        attempt.leave();
      }
      return;
    }
    Throwable cause = ConclaveException.causeOf(failure);
    if (cause instanceof Attempt.SetbackException setback
        && setback.setback == Attempt.Setback.WOULD_WAIT
        && nothing != null) {
      // Otherwise the attempt's znode could still decide another client's later call.
      attempt.leave().whenComplete((gone, problem) -> call.complete(nothing));
    } else if (cause instanceof Attempt.SetbackException
        || Failure.of(client, cause) == Failure.SESSION_LOST) {
      attempt();
    } else {
      call.completeExceptionally(cause);
    }
  }

  boolean hasFailed() {
    return call.isDone() && granted == null;
  }

  @Nullable R granted() {
    return granted;
  }

  private void leaveUnlessGranted() {
    if (granted == null) {
      leave();
    }
  }

  /**
   * Cancels the current attempt, or releases what was granted. Completes when the znodes are
   * deleted.
   */
  CompletableFuture<Void> leave() {
    call.cancel(false);
    Attempt<R> last = current;
    return last == null ? CompletableFuture.completedFuture(null) : last.leave();
  }
}
