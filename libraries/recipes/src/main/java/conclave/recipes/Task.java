package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Refusal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A submitted task. It belongs to no session and no process: any client that knows the name can
 * read it. Thread-safe.
 */
public final class Task {
  private final ConclaveClient client;
  private final TaskDistribution work;
  private final String name;

  Task(ConclaveClient client, TaskDistribution work, String name) {
    this.client = client;
    this.work = work;
    this.name = name;
  }

  public String name() {
    return name;
  }

  /** Completes when there is a result, even if connections or sessions are lost. */
  public CompletableFuture<TaskResult> result() {
    return RetriedReads.first(
        client,
        work.at(TaskDistribution.RESULTS, name),
        found -> found.map(node -> TaskResult.parse(RetriedReads.data(node))));
  }

  /** The latest progress report of its worker; empty if there is none. */
  public CompletableFuture<Optional<String>> progress() {
    return RetriedReads.node(client, work.at(TaskDistribution.PROGRESS, name))
        .thenApply(found -> found.map(RetriedReads::text).filter(text -> !text.isEmpty()));
  }

  /** The worker of the task; empty while none is assigned, and when the task is finished. */
  public CompletableFuture<Optional<String>> worker() {
    return RetriedReads.node(client, work.at(TaskDistribution.ASSIGNMENTS, name))
        .thenApply(found -> found.map(node -> Assignments.Assignee.of(node).worker()));
  }

  /** Deletes the result, which is kept until then. */
  public CompletableFuture<Void> forget() {
    return RecipeCalls.untilAnswered(
            client,
            () ->
                client.delete(work.at(TaskDistribution.RESULTS, name), ConclaveClient.ANY_VERSION))
        .thenAccept(outcome -> outcome.orNullIf(Refusal.NO_NODE));
  }
}
