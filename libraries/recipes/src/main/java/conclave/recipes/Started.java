package conclave.recipes;

import java.util.concurrent.CompletableFuture;

/**
 * Closes recipes that run until they are closed, such as registrations, when the caller has
 * abandoned the future that would return them.
 */
final class Started {
  private Started() {}

  /**
   * Closes the recipe when its future fails, is cancelled or times out, since the caller then has
   * no object to close.
   *
   * @param future the same object that the caller receives: the cancellation of a derived future
   *     isn't noticed
   */
  static <T> CompletableFuture<T> orClosed(CompletableFuture<T> future, Runnable close) {
    future.whenComplete((started, failure) -> {
      if (failure != null) {
        close.run();
      }
    });
    return future;
  }
}
