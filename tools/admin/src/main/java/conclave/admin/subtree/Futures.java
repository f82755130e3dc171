package conclave.admin.subtree;

import conclave.client.ConclaveException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Waits for replies. */
final class Futures {
  private Futures() {}

  /** Like {@link CompletableFuture#join}, but an interrupt is a {@link CancellationException}. */
  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw interrupted(e);
    } catch (ExecutionException e) {
      throw new CompletionException(ConclaveException.causeOf(e.getCause()));
    }
  }

  static CancellationException interrupted(Exception cause) {
    CancellationException interrupted = new CancellationException("interrupted");
    interrupted.initCause(cause);
    return interrupted;
  }
}
