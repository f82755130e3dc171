package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import java.util.concurrent.CompletableFuture;

/** One attempt at a task, as its {@link TaskWorker.Handler} sees it. Thread-safe. */
public final class Job {
  private final ConclaveClient client;
  private final TaskDistribution work;
  private final String task;
  private final int attempt;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private volatile byte[] payload = new byte[0];

  Job(ConclaveClient client, TaskDistribution work, String task, int attempt) {
    this.client = client;
    this.work = work;
    this.task = task;
    this.attempt = attempt;
  }

  /** The task's name. */
  public String task() {
    return task;
  }

  public byte[] payload() {
    return payload;
  }

  /**
   * The number of this attempt, from 1. It is greater for each later worker, so it is a fencing
   * token.
   */
  public int attempt() {
    return attempt;
  }

  /**
   * Completes when the task belongs to another worker, or will soon. Then the handler should stop.
   */
  public CompletableFuture<Void> cancelled() {
    return cancelled.copy();
  }

  public boolean isCancelled() {
    return cancelled.isDone();
  }

  /**
   * Reports progress, for {@link Task#progress}. No effect if the task belongs to another worker.
   */
  public CompletableFuture<Void> report(String progress) {
    if (isCancelled()) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .inThisSession()
        .setData(
            work.at(TaskDistribution.PROGRESS, task),
            progress.getBytes(UTF_8),
            ConclaveClient.ANY_VERSION)
        .thenAccept(outcome -> outcome.orNullIf(conclave.client.Refusal.NO_NODE));
  }

  void begin(byte[] its) {
    payload = its;
  }

  void cancel() {
    cancelled.complete(null);
  }
}
