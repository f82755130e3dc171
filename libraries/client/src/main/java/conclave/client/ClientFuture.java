package conclave.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future that refuses to block the client's own thread: {@code join} and {@code get} throw an
 * {@link IllegalStateException} there unless the result exists. So do all futures derived from it.
 * Libraries on top of the client create one with {@link ConclaveClient#newFuture}, or extend this
 * class.
 */
public class ClientFuture<T> extends CompletableFuture<T> {
  private final ConclaveClient client;

  /**
   * @param client the client whose thread must not block on the future
   */
  protected ClientFuture(ConclaveClient client) {
    this.client = client;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new ClientFuture<>(client);
  }

  @Override
  public T join() {
    checkMayBlock();
    try {
      return super.join();
    } catch (CompletionException e) {
      // A derived future throws the wrapper that it has stored, with the stack of another thread.
      throw e.getCause() == null ? e : new CompletionException(e.getCause());
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    checkMayBlock();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    checkMayBlock();
    return super.get(timeout, unit);
  }

  private void checkMayBlock() {
    if (!isDone()) {
      client.checkMayBlock();
    }
  }
}
