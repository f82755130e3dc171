package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.WatchEvent;
import conclave.client.Watched;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads of a recipe, and the one event that it waits for. A watch that is no longer needed is
 * removed from the server. Confined to the client's thread.
 */
final class Watching {
  private final Consumer<@Nullable Throwable> failed;
  private @Nullable CompletableFuture<WatchEvent> event;
  private boolean closed;

  /**
   * @param failed receives refusals of reads, and the end of the session
   */
  Watching(Consumer<@Nullable Throwable> failed) {
    this.failed = failed;
  }

  /** Repeats a read until the server answers, then passes on the answer. */
  <T> void read(ConclaveClient client, Supplier<CompletableFuture<T>> read, Consumer<T> next) {
    RecipeCalls.untilAnswered(client, read)
        .whenComplete((answer, failure) -> {
          if (answer != null) {
            next.accept(answer);
          } else {
            failed.accept(failure);
          }
        });
  }

  /** Waits for the event of the last read, and no longer for that of an earlier one. */
  @SuppressWarnings("ReferenceEquality")
  void await(Watched<?> read, Consumer<WatchEvent> happened) {
    stop();
    CompletableFuture<WatchEvent> next = read.event();
    if (closed) {
      next.cancel(false);
      return;
    }
    event = next;
    next.whenComplete((fired, failure) -> {
      if (event != next) {
        return;
      }
      event = null;
      if (fired != null) {
        happened.accept(fired);
      } else {
        failed.accept(failure);
      }
    });
  }

  boolean isWaiting() {
    return event != null;
  }

  void stop() {
    CompletableFuture<WatchEvent> before = event;
    event = null;
    if (before != null) {
      before.cancel(false);
    }
  }

  /** Stops waiting, including for the event of an in-flight read. */
  void close() {
    closed = true;
    stop();
  }
}
