package conclave.client;

import java.util.concurrent.CompletableFuture;

/**
 * A value with a one-shot watch.
 *
 * @param value what was read
 * @param event completes with the first change after the read, before any reply that shows the
 *     change. Changes during a lost connection complete it, too. Fails with a {@link
 *     SessionEndedException} when the session ends first. Cancelling it removes the watch.
 */
public record Watched<T>(T value, CompletableFuture<WatchEvent> event) {
  /** Returns the event. From this call on, the client keeps the future until it is complete. */
  @Override
  public CompletableFuture<WatchEvent> event() {
    if (event instanceof OneShotWatch.Event ofWatch) {
      ofWatch.subscribe();
    }
    return event;
  }
}
