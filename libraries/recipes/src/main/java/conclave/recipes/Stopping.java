package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The time limit and the result of {@link Registration#stop}, for all recipes. */
final class Stopping {
  private Stopping() {}

  /**
   * Waits for a recipe that has begun to stop. With a limit of zero it waits only for the server's
   * answers, as in {@link RecipeCalls#limit}.
   *
   * @param released completes when the work has ended and the recipe holds nothing
   * @param abandon gives up the unfinished work, on the client's thread; returns whether there was
   *     any
   */
  static CompletableFuture<Boolean> within(
      ConclaveClient client,
      Duration within,
      CompletableFuture<?> released,
      BooleanSupplier abandon) {
    CompletableFuture<Boolean> inOrder = client.newFuture();
    client
        .executor()
        .execute(() -> RecipeCalls.follow(await(client, within, released, abandon), inOrder));
    return inOrder;
  }

  /** Waits for a recipe that runs no work of the application. */
  static CompletableFuture<Boolean> within(
      ConclaveClient client, Duration within, CompletableFuture<?> released) {
    return within(client, within, released, () -> false);
  }

  private static CompletableFuture<Boolean> await(
      ConclaveClient client,
      Duration within,
      CompletableFuture<?> released,
      BooleanSupplier abandon) {
    if (released.isDone()) {
      return CompletableFuture.completedFuture(!released.isCompletedExceptionally());
    }
    boolean hadWork = RecipeCalls.isZero(within) && abandon.getAsBoolean();
    CompletableFuture<Boolean> inTime = new CompletableFuture<>();
    Registration end = client.onEnd(inTime::completeExceptionally);
    // The end of the session releases everything, too, but not in order.
    AtomicBoolean hasLostWork = new AtomicBoolean(hadWork);
    Registration alarm = client.onSessionEndAtOnce(how -> hasLostWork.set(true));
    RecipeCalls.limit(client, inTime, within, false);
    released.whenComplete((done, failure) -> inTime.complete(failure == null && !client.isEnded()));
    return inTime.handle((isInTime, failure) -> {
      end.close();
      alarm.close();
      boolean hasWork = !released.isDone() && abandon.getAsBoolean();
      return failure == null && isInTime && !hasLostWork.get() && !hasWork;
    });
  }
}
