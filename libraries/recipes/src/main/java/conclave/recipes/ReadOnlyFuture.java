package conclave.recipes;

import conclave.client.ClientFuture;
import conclave.client.ConclaveClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A future that callers can't complete, so that all callers can share one object. */
final class ReadOnlyFuture<T> extends ClientFuture<T> {
  ReadOnlyFuture(ConclaveClient client) {
    super(client);
  }

  /** Completes the future. Callers see a {@link CompletableFuture}, without this method. */
  void give(T value) {
    super.complete(value);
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
