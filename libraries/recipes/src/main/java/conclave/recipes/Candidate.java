package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.UserCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate in an election until it resigns. After each term, lost session, failed work and
 * refusal it competes again. Confined to the client's thread, unless a method says otherwise.
 */
final class Candidate {
  private static final Logger LOG = LoggerFactory.getLogger(Candidate.class);

  private final ConclaveClient client;
  private final ContenderQueue queue;
  private final Function<Held, CompletionStage<?>> lead;
  private final Consumer<Throwable> failed;
  private final Retries retries;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile @Nullable Held term;
  private volatile boolean resigning;
  private boolean cancelsWork;
  private @Nullable AttemptLoop<Held, Held> standing;
  private @Nullable CompletionStage<?> work;

  /**
   * @param lead begins a term, which ends when the result completes; resigning cancels the result
   * @param failed receives each refusal, and the client's end
   */
  Candidate(
      ConclaveClient client,
      ContenderQueue queue,
      Function<Held, CompletionStage<?>> lead,
      Consumer<Throwable> failed) {
    this.client = client;
    this.queue = queue;
    this.lead = lead;
    this.failed = failed;
    this.retries = new Retries(client, "the candidate at " + queue.path());
  }

  /** The queue of an election with candidates of that kind. */
  static ContenderQueue election(String path, Contender.Kind kind, String id) {
    return ContenderQueue.inTurn(path, kind, id.getBytes(UTF_8));
  }

  /** Starts to compete. May be called from any thread; further calls have no effect. */
  void start() {
    client
        .executor()
        .execute(() -> {
          if (standing == null) {
            stand();
          }
        });
  }

  private void stand() {
    if (resigning) {
      return;
    }
    AttemptLoop<Held, Held> next = queue.acquire(client);
    standing = next;
    next.call()
        .whenComplete((held, failure) -> {
          if (held != null) {
            lead(held);
          } else if (!resigning) {
            failed.accept(ConclaveException.causeOf(failure));
            retries.later(failure, this::stand);
          }
        });
  }

  private void lead(Held held) {
    term = held;
    CompletionStage<?> begun = UserCode.call(() -> lead.apply(held));
    work = begun;
    begun.whenComplete(
        (result, failure) -> client.executor().execute(() -> termEnded(held, failure)));
    if (cancelsWork) {
      cancel(begun);
    }
  }

  private void termEnded(Held held, @Nullable Throwable failure) {
    boolean workFailed = failure != null && !held.lost().isDone() && !cancelsWork;
    if (workFailed) {
      LOG.warn("The leader's work at {} failed; releasing leadership", queue.path(), failure);
    }
    term = null;
    work = null;
    held.release()
        .whenComplete((released, problem) -> {
          if (resigning) {
            ended.complete(null);
          } else if (workFailed) {
            retries.later(this::stand);
          } else {
            retries.succeeded();
            stand();
          }
        });
  }

  /** The term in which this candidate leads, even if its session is suspended; from any thread. */
  @Nullable Held term() {
    Held current = term;
    return current == null || current.lost().isDone() ? null : current;
  }

  /** Resigns; from any thread. Completes when the work has ended and the znode is deleted. */
  CompletableFuture<Void> resign() {
    CompletableFuture<Void> resigned = resignAfterWork();
    client.executor().execute(this::cancelWork);
    return resigned;
  }

  /** Cancels the work of the current term; returns whether there is any. */
  boolean cancelWork() {
    cancelsWork = true;
    CompletionStage<?> current = work;
    if (current != null) {
      cancel(current);
    }
    return current != null;
  }

  /** Like {@link #resign}, but lets the work of the current term end by itself. */
  CompletableFuture<Void> resignAfterWork() {
    resigning = true;
    CompletableFuture<Void> resigned = client.newFuture();
    client.delayClose(resigned);
    client
        .executor()
        .execute(() -> {
          retries.cancel();
          AttemptLoop<Held, Held> last = standing;
          if (term != null) {
            RecipeCalls.follow(ended, resigned);
          } else if (last != null) {
            RecipeCalls.follow(last.leave(), resigned);
          } else {
            resigned.complete(null);
          }
        });
    return resigned;
  }

  private static void cancel(CompletionStage<?> work) {
    UserCode.run(() -> work.toCompletableFuture().cancel(true));
  }
}
