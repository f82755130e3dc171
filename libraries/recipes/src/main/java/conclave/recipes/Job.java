package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.TooLargeException;
import conclave.recipes.Assignments.Assignment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt at a task, as its {@link TaskWorker.Handler} sees it. Thread-safe. */
public final class Job {
  private static final Logger LOG = LoggerFactory.getLogger(Job.class);

  private final Assignments assignments;
  private final Assignment assignment;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

  /** Set by the thread that calls the handler, or by the worker to prevent that call. */
  private final AtomicBoolean isClaimed = new AtomicBoolean();

  private volatile byte[] payload = new byte[0];
  private volatile String latestProgress = "";

  /**
   * @param assignments with a client that is bound to the worker's session
   */
  Job(Assignments assignments, Assignment assignment) {
    this.assignments = assignments;
    this.assignment = assignment;
  }

  /** The task's name. */
  public String task() {
    return assignment.task();
  }

  public byte[] payload() {
    return payload;
  }

  /**
   * The number of this attempt, from 1. It is greater for each later worker, so it is a fencing
   * token.
   */
  public int attempt() {
    return assignment.version() + 1;
  }

  /**
   * Completes when the task belongs to another worker, or will soon. Then the handler should stop.
   */
  public CompletableFuture<Void> cancelled() {
    return cancelled.copy();
  }

  /** Also true if the session is lost, and a blocked callback still delays {@link #cancelled}. */
  public boolean isCancelled() {
    return cancelled.isDone() || RecipeCalls.hasLostItsSession(assignments.client());
  }

  /**
   * Reports progress, for {@link Task#progress}. No effect if the task belongs to another worker.
   * The report is repeated after a lost connection. It fails only if the text is too large, so that
   * a handler can wait for it without failing its task.
   */
  public CompletableFuture<Void> report(String progress) {
    if (isCancelled()) {
      return CompletableFuture.completedFuture(null);
    }
    latestProgress = progress;
    ConclaveClient client = assignments.client();
    // A repetition sends the latest text, because it may follow a later report.
    return RecipeCalls.untilAnswered(client, () -> assignments.report(assignment, latestProgress))
        .<Void>thenApply(outcome -> null)
        .exceptionally(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          if (cause instanceof TooLargeException tooLarge) {
            throw tooLarge;
          }
          if (Failure.of(client, cause) == Failure.REFUSED) {
            LOG.warn("Cannot report the progress of task {}: {}", task(), cause.getMessage());
          }
          return null;
        });
  }

  Assignment assignment() {
    return assignment;
  }

  /** Stores the result; completes with whether the attempt has ended, with or without it. */
  CompletableFuture<Boolean> finish(TaskResult result) {
    return RecipeCalls.untilAnswered(
            assignments.client(), () -> assignments.finish(assignment, result))
        .thenApply(outcome -> outcome.isCommitted() || assignments.hasEnded(assignment, outcome));
  }

  void setPayload(byte[] its) {
    payload = its;
  }

  /** Returns true for the first caller, which decides whether the handler is called. */
  boolean claim() {
    return isClaimed.compareAndSet(false, true);
  }

  void cancel() {
    claim();
    cancelled.complete(null);
  }
}
