package conclave.recipes;

import conclave.client.ClientFuture;
import conclave.client.ConclaveClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A future that callers can't complete, so that all callers can share one object. It can be done
 * before the client's thread is free to run its callbacks.
 */
final class ReadOnlyFuture<T> extends ClientFuture<T> {
  /**
   * The result, without callbacks of the application. Threads wait for this future, because a
   * thread that wakes from {@code get} helps to run the callbacks.
   */
  private final CompletableFuture<T> known;

  ReadOnlyFuture(ConclaveClient client) {
    super(client);
    this.known = client.newFuture();
  }

  /**
   * Runs an action as soon as a future such as {@link Held#lost} is done, on any thread. The action
   * must neither block nor run application code.
   */
  static <T> void atOnce(CompletableFuture<T> future, Consumer<T> action) {
    (future instanceof ReadOnlyFuture<T> own ? own.known : future).thenAccept(action);
  }

  /**
   * Completes the future and runs its callbacks. Callers see a {@link CompletableFuture}, without
   * this method.
   */
  void give(T value) {
    known.complete(value);
    super.complete(known.join());
  }

  /** Makes the future done, from any thread. The caller must let {@link #give} follow. */
  void giveAhead(T value) {
    known.complete(value);
  }

  @Override
  public boolean isDone() {
    return known.isDone();
  }

  @Override
  public T getNow(T valueIfAbsent) {
    return known.getNow(valueIfAbsent);
  }

  @Override
  public T join() {
    return known.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    return known.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return known.get(timeout, unit);
  }

  @Override
  public boolean complete(T value) {
    return false;
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return false;
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return false;
  }

  /** Returns a copy, since the time limit applies to one caller. */
  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    return copy().orTimeout(timeout, unit);
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    return copy().completeOnTimeout(value, timeout, unit);
  }
}
