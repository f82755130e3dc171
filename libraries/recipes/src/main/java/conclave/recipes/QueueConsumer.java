package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import conclave.client.UserCode;
import conclave.recipes.ReliableQueue.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The result of {@link ReliableQueue#consume}. Thread-safe. */
final class QueueConsumer implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(ReliableQueue.class);
  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  private final ConclaveClient client;
  private final ReliableQueue queue;
  private final Function<Delivery, ? extends CompletionStage<?>> handler;
  private final List<Slot> slots;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private volatile boolean stopped;

  /** Why a finished item couldn't be removed during the stop, or null. */
  private @Nullable Throwable refusal;

  /**
   * @param atOnce how many items may be in progress at a time
   */
  QueueConsumer(
      ConclaveClient client,
      ReliableQueue queue,
      int atOnce,
      Function<Delivery, ? extends CompletionStage<?>> handler) {
    this.client = client;
    this.queue = queue;
    this.handler = handler;
    this.slots = Stream.generate(Slot::new).limit(Math.max(0, atOnce)).toList();
  }

  QueueConsumer start() {
    client.executor().execute(() -> slots.forEach(Slot::take));
    return this;
  }

  @Override
  public void close() {
    stopped = true;
    client.delayClose(finished);
    client
        .executor()
        .execute(() -> {
          slots.forEach(slot -> slot.taking.cancel(false));
          finishIfIdle();
        });
  }

  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    close();
    return Stopping.within(client, within, finished, this::abandonAll);
  }

  private boolean abandonAll() {
    boolean hasWork = !isIdle();
    slots.forEach(Slot::abandon);
    return hasWork;
  }

  private boolean isIdle() {
    return slots.stream().allMatch(slot -> slot.current == null);
  }

  private void finishIfIdle() {
    if (!stopped || !isIdle()) {
      return;
    }
    if (refusal == null) {
      finished.complete(null);
    } else {
      finished.completeExceptionally(refusal);
    }
  }

  /** Processes one item after the other. Confined to the client's thread. */
  private final class Slot {
    private final Retries retries = new Retries(client, "a consumer of " + queue.path());
    private CompletableFuture<Delivery> taking = new CompletableFuture<>();
    private @Nullable Delivery current;

    void take() {
      if (stopped || !queue.isOpen()) {
        return;
      }
      taking = queue.take();
      taking.whenComplete((delivery, failure) -> {
        if (failure == null) {
          handle(delivery);
        } else if (!stopped && queue.isOpen()) {
          retries.later(failure, this::take);
        }
      });
    }

    private void handle(Delivery delivery) {
      current = delivery;
      if (stopped) {
        abandon();
        return;
      }
      UserCode.call(() -> handler.apply(delivery).thenApply(done -> done))
          .whenComplete((result, failure) -> {
            if (failure == null) {
              continueAfter(delivery.done(), Duration.ZERO);
            } else {
              LOG.warn(
                  "The handler failed; item {} returns to the end of {}",
                  delivery.name(),
                  queue.path(),
                  failure);
              // The pause keeps an item that always fails from flooding the server.
              continueAfter(delivery.requeue(), RETRY_AFTER);
            }
          });
    }

    void abandon() {
      if (current != null) {
        continueAfter(current.abandon(), Duration.ZERO);
      }
    }

    private void continueAfter(CompletableFuture<Boolean> settled, Duration pause) {
      settled.whenCompleteAsync(
          (done, failure) -> {
            current = null;
            if (stopped && failure != null) {
              refusal = failure;
            }
            finishIfIdle();
            if (failure != null) {
              retries.later(failure, this::take);
            } else if (!stopped) {
              retries.succeeded();
              RecipeCalls.later(client, pause, this::take, client.newFuture());
            }
          },
          client.executor());
    }
  }
}
