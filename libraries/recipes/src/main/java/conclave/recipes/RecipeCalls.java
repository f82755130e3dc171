package conclave.recipes;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.SessionState;
import conclave.protocol.Paths;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules that all recipes share for failures, time limits and the client's end, in addition to
 * {@link Failure}:
 *
 * <ul>
 *   <li>Requests are repeated by {@link #untilAnswered} or {@link Retries}, which pause as in
 *       {@link Backoff}.
 *   <li>{@link #limit} ends a call with a time limit by completing the caller's future. If the
 *       future doesn't take a result, the recipe releases it.
 *   <li>Tasks for the client's thread or a timer are started by {@link #onClientThread} and {@link
 *       #later}, with the future that fails when the client ends. So no call waits for ever.
 *   <li>Blocking methods call {@link conclave.client.BlockingClient#awaitInterruptibly}, and
 *       application code is called by {@link conclave.client.UserCode}.
 * </ul>
 */
final class RecipeCalls {
  private static final Duration LONGEST = Duration.ofDays(36_500);

  /** How late the client's timer may be before another thread ends a blocking call. */
  private static final long TIMER_GRACE_MS = 200;

  private RecipeCalls() {}

  /** Whether a later attempt may succeed. The failed attempt may have been executed. */
  static boolean isPassing(Throwable cause) {
    return Backoff.helps(cause);
  }

  /**
   * Completes a call with {@code otherwise} at its time limit, even without a connection.
   *
   * <p>With a limit of zero a call doesn't wait for other clients, but it needs answers. It waits
   * for them for a third of the session timeout, as the client does before it leaves a silent
   * server.
   *
   * @param call the caller's future. The recipe releases a result that it doesn't take.
   */
  static <T> void limit(
      ConclaveClient client, CompletableFuture<T> call, Duration within, T otherwise) {
    Duration time = timeFor(client, within);
    onClientThread(
        client,
        call,
        () -> {
          if (client.isEnded()) {
            failWithEnd(client, call);
            return;
          }
          Registration timer = client.schedule(() -> call.complete(otherwise), time);
          call.whenComplete((result, failure) -> timer.close());
        });
  }

  private static Duration timeFor(ConclaveClient client, Duration within) {
    return isZero(within)
        ? Duration.ofMillis(client.sessionTimeoutMs() / 3)
        : within.compareTo(LONGEST) > 0 ? LONGEST : within;
  }

  /**
   * Blocks for a call with a {@link #limit}, which holds also while the client's thread is busy.
   */
  static <T> Optional<T> awaitWithin(
      ConclaveClient client, Duration within, Supplier<CompletableFuture<Optional<T>>> call)
      throws InterruptedException {
    long limitMs = timeFor(client, within).toMillis() + TIMER_GRACE_MS;
    return client
        .blocking()
        .awaitInterruptibly(
            () -> call.get().completeOnTimeout(Optional.empty(), limitMs, TimeUnit.MILLISECONDS));
  }

  /**
   * Starts a write that isn't sent once its caller has given up.
   *
   * @param write receives the caller's future, and sends nothing more when that is done
   */
  static <T> CompletableFuture<T> cancellable(
      ConclaveClient client, Function<CompletableFuture<?>, CompletableFuture<T>> write) {
    CompletableFuture<T> call = client.newFuture();
    write
        .apply(call)
        .whenComplete((result, failure) -> {
          if (failure == null) {
            call.complete(result);
          } else {
            // Unlike in follow(), it keeps its wrapper: callers' handlers may rely on that.
            call.completeExceptionally(failure);
          }
        });
    return call;
  }

  /**
   * Runs a step of a call when the client has a connection or has ended, unless the call has ended
   * by then. Otherwise a caller that retries during an outage would queue the requests of all its
   * calls for the next connection. On the client's thread.
   */
  static void whenConnected(ConclaveClient client, CompletableFuture<?> call, Runnable step) {
    if (client.state().isConnected() || client.isEnded()) {
      step.run();
      return;
    }
    CompletableFuture<Void> connected = new CompletableFuture<>();
    Registration session =
        client.onSession(event -> {
          if (event.state().isConnected() || client.isEnded()) {
            connected.complete(null);
          }
        });
    connected.whenComplete((done, failure) -> session.close());
    connected.thenRun(step);
    call.whenComplete((result, failure) -> connected.cancel(false));
  }

  /**
   * Lets the client's close wait for a recipe's writes so far. From any thread.
   *
   * @param written called on the client's thread; completes when the recipe has no more writes
   */
  static void delayClose(ConclaveClient client, Supplier<CompletableFuture<Void>> written) {
    client.delayClose(
        CompletableFuture.supplyAsync(written, client.executor()).thenCompose(all -> all));
  }

  /**
   * Whether the session is lost or closed, even if that event still waits for the client's thread.
   * After a blocked callback, earlier replies of that session must grant nothing.
   */
  static boolean hasLostItsSession(ConclaveClient client) {
    SessionState state = client.currentState();
    return !state.isConnected() && state != SessionState.SUSPENDED;
  }

  static boolean isZero(Duration within) {
    return within.isZero() || within.isNegative();
  }

  /** Repeats an idempotent step until it is answered or fails permanently. */
  static <T> CompletableFuture<T> untilAnswered(
      ConclaveClient client, Supplier<CompletableFuture<T>> step) {
    CompletableFuture<T> answer = client.newFuture();
    attempt(client, step, answer, 1);
    return answer;
  }

  private static <T> void attempt(
      ConclaveClient client,
      Supplier<CompletableFuture<T>> step,
      CompletableFuture<T> answer,
      int number) {
    step.get()
        .whenComplete((result, failure) -> {
          if (failure == null) {
            answer.complete(result);
            return;
          }
          Throwable cause = ConclaveException.causeOf(failure);
          if (answer.isDone() || !isPassing(cause)) {
            answer.completeExceptionally(cause);
          } else {
            Backoff.pause(client, number).thenRun(() -> attempt(client, step, answer, number + 1));
          }
        });
  }

  /**
   * Creates a znode, and first its parent if that is missing. Returns the refusal if the parent is
   * still missing after several attempts.
   *
   * @param create may be called several times
   * @param isMissing whether the answer says that the parent is missing
   */
  static <T> CompletableFuture<T> below(
      ConclaveClient client,
      Supplier<CompletableFuture<T>> create,
      Predicate<T> isMissing,
      Supplier<CompletableFuture<Void>> makeParent) {
    return below(client, create, isMissing, makeParent, 0);
  }

  private static <T> CompletableFuture<T> below(
      ConclaveClient client,
      Supplier<CompletableFuture<T>> create,
      Predicate<T> isMissing,
      Supplier<CompletableFuture<Void>> makeParent,
      int failures) {
    return create
        .get()
        .thenCompose(answer ->
            isMissing.test(answer) && failures < Backoff.MOST_ATTEMPTS
                ? makeParent
                    .get()
                    .thenCompose(made -> Backoff.pause(client, failures))
                    .thenCompose(
                        paused -> below(client, create, isMissing, makeParent, failures + 1))
                : CompletableFuture.completedFuture(answer));
  }

  /**
   * Creates a znode in a container, which is created if it is missing, with disposable parents. Not
   * for a plain creation, whose repetition would create a second znode.
   */
  static CompletableFuture<Created> createBelow(
      ConclaveClient client,
      String container,
      Supplier<CompletableFuture<Outcome<Created>>> creation) {
    return below(
            client,
            () -> untilAnswered(client, creation),
            outcome -> outcome.was(Refusal.NO_NODE),
            () ->
                untilAnswered(client, () -> client.ensureContainerWithDisposableParents(container)))
        .thenApply(Outcome::orThrow);
  }

  /**
   * The client, bound to its current session, with requests that end only with that session: an
   * earlier end could leave a znode behind that no client knows of.
   */
  static ConclaveClient inOneSession(ConclaveClient client) {
    return withoutDeadline(client.inThisSession());
  }

  /**
   * The client with requests that have no time limit. For creations that are recognised by a mark:
   * after a deadline the next attempt has another mark.
   */
  static ConclaveClient withoutDeadline(ConclaveClient client) {
    return client.within(LONGEST);
  }

  /**
   * Deletes an ephemeral znode. Completes when it is deleted or its session has ended. A refusal is
   * logged, and the deletion repeated until the server allows it, so that nothing stays locked.
   *
   * @param session the client, bound to the session that created the znode
   */
  static void remove(ConclaveClient session, String path, CompletableFuture<Void> gone) {
    remove(session, path, gone, new Retries(session, "the deletion of " + path));
  }

  private static void remove(
      ConclaveClient session, String path, CompletableFuture<Void> gone, Retries retries) {
    session
        .deleteSurely(path)
        .whenComplete((deleted, failure) -> {
          if (failure == null || Failure.of(session, failure) != Failure.REFUSED) {
            gone.complete(null);
          } else {
            gone.completeExceptionally(ConclaveException.causeOf(failure));
            retries.later(failure, () -> remove(session, path, gone, retries));
          }
        });
  }

  /**
   * Runs the deletion of ephemeral znodes on the client's thread. When the client has ended there
   * are none.
   */
  static CompletableFuture<Void> giveBack(
      ConclaveClient client, Supplier<CompletableFuture<Void>> deletion) {
    CompletableFuture<Void> gone = client.newFuture();
    client.executor().execute(() -> follow(deletion.get(), gone));
    if (client.isEnded()) {
      gone.complete(null);
    }
    return gone;
  }

  static <T> void follow(CompletableFuture<T> leader, CompletableFuture<T> follower) {
    leader.whenComplete((result, failure) -> {
      if (failure == null) {
        follower.complete(result);
      } else {
        follower.completeExceptionally(ConclaveException.causeOf(failure));
      }
    });
  }

  /** For {@code close()}: blocks until the future is complete, except on the client's thread. */
  static void awaitElsewhere(ConclaveClient client, CompletableFuture<?> future) {
    if (!client.isOnItsThread()) {
      future.join();
    }
  }

  static void close(@Nullable Registration registration) {
    if (registration != null) {
      registration.close();
    }
  }

  /** Runs a task after a pause that grows with the failures in a row, see {@link Backoff}. */
  static void later(
      ConclaveClient client, int failures, Runnable task, CompletableFuture<?> waiting) {
    later(client, Backoff.after(client.runtime(), failures), task, waiting);
  }

  /**
   * Runs a task after a pause. When the client ends meanwhile, the task runs immediately and its
   * requests fail. When the client has already ended, the future fails instead.
   */
  static void later(
      ConclaveClient client, Duration delay, Runnable task, CompletableFuture<?> waiting) {
    if (client.isEnded()) {
      failWithEnd(client, waiting);
    } else {
      Backoff.pause(client, delay).thenRun(task);
    }
  }

  /**
   * Runs a task on the client's thread. When the client has ended, the future fails as every
   * request does.
   */
  static void onClientThread(ConclaveClient client, CompletableFuture<?> waiting, Runnable task) {
    client.executor().execute(task);
    if (client.isEnded()) {
      failWithEnd(client, waiting);
    }
  }

  /** Sends a request, which fails with the reason why the client has ended. */
  private static void failWithEnd(ConclaveClient client, CompletableFuture<?> waiting) {
    client
        .sync(Paths.ROOT)
        .whenComplete(
            (synced, failure) -> waiting.completeExceptionally(ConclaveException.causeOf(failure)));
  }
}
