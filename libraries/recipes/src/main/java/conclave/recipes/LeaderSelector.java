package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * A candidate in an election in which leaders take turns. The leader does its work, releases the
 * leadership and queues up again. Compatible with Curator's {@code LeaderSelector}.
 *
 * <p><b>Guarantee.</b> Same as {@link Lock}, for {@link Held#isHeld} of the term. When the term is
 * lost, work {@linkplain #onThread on a thread} is interrupted. The candidate queues up again only
 * when its work has ended, so its work for two terms never overlaps. The token is the term's.
 * Thread-safe.
 *
 * <p>{@code close()} waits for the thread of {@code onThread}. It cancels the future of other work,
 * and releases the leadership without waiting for the task behind that future. To let such work
 * finish, use {@code stop(limit)}.
 */
public final class LeaderSelector implements Registration {
  private final ConclaveClient client;
  private final ContenderQueue queue;
  private final Candidate candidate;

  @FunctionalInterface
  public interface Work {
    /**
     * Does the leader's work. Called on the client's thread; the term ends when the result
     * completes.
     */
    CompletionStage<?> lead(Held term);
  }

  /** The work of a leader as a blocking method. */
  @FunctionalInterface
  public interface BlockingWork {
    void lead(Held term) throws Exception;
  }

  /**
   * @param id the candidate's name for other clients
   */
  public LeaderSelector(ConclaveClient client, String path, String id, Work work) {
    this.client = client;
    // Curator's selector uses the layout of its lock.
    this.queue = Candidate.election(path, Contender.Kind.LOCK, id);
    this.candidate = new Candidate(client, queue, term -> lead(work, term), failure -> {});
  }

  private static CompletionStage<?> lead(Work work, Held term) {
    CompletionStage<?> begun = work.lead(term);
    if (begun instanceof Interruptible || !(term instanceof ContenderNode own)) {
      return begun;
    }
    // Cancelling a future doesn't end the task behind it, which may only watch lost().
    return new Interruptible(
        begun,
        () -> {
          own.abandon();
          begun.toCompletableFuture().cancel(true);
        });
  }

  /**
   * Does the work on a thread of its own, which is interrupted when the term is lost or given up.
   */
  public static Work onThread(BlockingWork work) {
    return onThread(
        task -> {
          Thread thread = new Thread(task, "conclave-leader");
          thread.setDaemon(true);
          return thread;
        },
        work);
  }

  public static Work onThread(ThreadFactory threads, BlockingWork work) {
    return term -> {
      CompletableFuture<Void> done = new CompletableFuture<>();
      Thread thread =
          threads.newThread(() -> {
            try {
              work.lead(term);
              done.complete(null);
            } catch (Throwable e) {
              // Also after an Error: a future that never completes would keep the leadership
              // without any work.
              done.completeExceptionally(e);
            }
          });
      thread.start();
      ReadOnlyFuture.atOnce(term.lost(), loss -> thread.interrupt());
      return new Interruptible(done, thread::interrupt);
    };
  }

  /** Cancelling it asks the work to end, and it completes when the work has ended. */
  private static final class Interruptible extends CompletableFuture<Void> {
    private final Runnable interrupt;

    Interruptible(CompletionStage<?> done, Runnable interrupt) {
      this.interrupt = interrupt;
      done.whenComplete((nothing, failure) -> {
        if (failure == null) {
          complete(null);
        } else {
          completeExceptionally(failure);
        }
      });
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      if (!isDone()) {
        interrupt.run();
      }
      return false;
    }
  }

  /**
   * Starts to compete. A refusal, such as missing permissions, is logged, and the candidate tries
   * again. Further calls have no effect.
   */
  public void start() {
    candidate.start();
  }

  /** Whether this candidate leads now, as far as this client can know. */
  public boolean isLeader() {
    Held term = candidate.term();
    return term != null && term.isHeld();
  }

  /** The current leader; empty when there is none. */
  public CompletableFuture<Optional<Leader>> leader() {
    return candidates().thenApply(all -> all.stream().findFirst());
  }

  /** All candidates, the leader first. */
  public CompletableFuture<List<Leader>> candidates() {
    return LeaderWatch.candidates(client, queue);
  }

  /**
   * Reports the current leader of an election and every change, on the client's thread; empty while
   * there is no leader.
   */
  public static Registration observe(
      ConclaveClient client, String path, Consumer<Optional<Leader>> listener) {
    return LeaderWatch.follow(client, Candidate.election(path, Contender.Kind.LOCK, ""), listener);
  }

  /**
   * Resigns. Work in progress is cancelled, which interrupts it {@linkplain #onThread on its
   * thread}. For other work, {@link Held#lost} completes. Completes when the work's future has
   * ended and the leadership is released.
   */
  public CompletableFuture<Void> resign() {
    return candidate.resign();
  }

  /**
   * Competes for no further term, lets the work in progress end, and releases the leadership. At
   * the limit it does what {@link #resign} does.
   */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    return Stopping.within(client, within, candidate.resignAfterWork(), candidate::cancelWork);
  }

  /** Resigns and blocks until that is done. */
  @Override
  public void close() {
    RecipeCalls.awaitElsewhere(client, resign());
  }
}
