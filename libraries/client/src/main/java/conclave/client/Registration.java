package conclave.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A listener, a watch, or a recipe that runs until it is closed. Closing the registration removes
 * it; further calls have no effect.
 */
@FunctionalInterface
public interface Registration extends AutoCloseable {
  @Override
  void close();

  /**
   * Stops in order: takes no more work, lets the work that has begun finish, and then releases what
   * it holds. At the time limit it gives up the unfinished work, which other clients can then take.
   * A listener or watch has no such work, and is closed at once.
   *
   * @return completes within the limit: with true if all work has finished and all is released
   */
  default CompletableFuture<Boolean> stop(Duration within) {
    close();
    return CompletableFuture.completedFuture(true);
  }
}
