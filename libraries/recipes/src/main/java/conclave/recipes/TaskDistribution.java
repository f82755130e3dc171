package conclave.recipes;

import conclave.client.Backoff;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Created;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distributes tasks: clients submit them, a dispatcher assigns them to workers, and workers report
 * progress and store results.
 *
 * <p><b>When sessions are lost:</b> a submitted task exists until it has a result. If its worker's
 * session is lost, the task goes to another worker. So a task runs <em>at least</em> once, and its
 * effects should be idempotent. It has exactly <em>one</em> result: only the worker to which it is
 * assigned can store one. Any number of dispatchers may run, including in the workers' processes.
 * The dispatcher that was started first is active. Two active dispatchers do no harm.
 *
 * <p>Layout: {@code tasks/NAME} with the payload, whose version counts the workers that have left
 * without finishing it; {@code assignments/NAME} with the worker and its session, whose version
 * counts the attempts; {@code progress/NAME}; {@code results/NAME}, whose first line is {@code
 * done} or {@code failed}; {@code workers/ID} and {@code dispatchers/ID}, ephemeral. Tasks are
 * assigned in the order of the numbers at the end of their names. Thread-safe.
 */
public final class TaskDistribution {
  static final String TASKS = "tasks";
  static final String ASSIGNMENTS = "assignments";
  static final String PROGRESS = "progress";
  static final String RESULTS = "results";
  static final String WORKERS = "workers";
  static final String DISPATCHERS = "dispatchers";

  private static final String PREFIX = "task-";
  static final Comparator<String> ORDER =
      (task, other) -> SequenceNumber.compare(number(task), number(other));

  private record Listing(CompletableFuture<?> synced, CompletableFuture<List<String>> names) {}

  private final ConclaveClient client;
  private final String path;
  private final int maxAttempts;
  private volatile @Nullable Listing listing;

  /** Allows any number of attempts at a task. */
  public TaskDistribution(ConclaveClient client, String path) {
    this(client, path, Integer.MAX_VALUE);
  }

  /**
   * @param path the znode for everything, created when needed
   * @param maxAttempts a task fails after this many of its workers have died, since the task may be
   *     the cause. A worker that is closed or stopped doesn't count.
   */
  public TaskDistribution(ConclaveClient client, String path, int maxAttempts) {
    if (maxAttempts < 1) {
      throw new IllegalArgumentException("maxAttempts=" + maxAttempts + ", but must be at least 1");
    }
    this.client = client;
    this.path = path;
    this.maxAttempts = maxAttempts;
  }

  /**
   * Submits a task exactly once, even if connections are lost. After a lost answer it looks for the
   * task and its result, so no other client must {@linkplain Task#forget forget} the task before
   * this call has completed.
   */
  public CompletableFuture<Task> submit(byte[] payload) {
    String mark = "_c_" + client.runtime().newUuid() + "-" + PREFIX;
    return RecipeCalls.cancellable(
        client, call -> create(call, mark, payload, 1).thenApply(this::task));
  }

  /**
   * Creates a task, and returns its name.
   *
   * @param mark begins the name, and finds the task after a lost answer
   */
  private CompletableFuture<String> create(
      CompletableFuture<?> call, String mark, byte[] payload, int attempt) {
    return RecipeCalls.below(
            client,
            () -> send(call, mark, payload),
            outcome -> outcome.was(Refusal.NO_NODE),
            this::ensureLayout)
        .thenApply(outcome -> Paths.name(outcome.orThrow().path()))
        .exceptionallyCompose(failure ->
            switch (Failure.of(client, failure)) {
              case PASSING, SESSION_LOST ->
                  find(mark)
                      .thenCompose(found ->
                          found.isPresent()
                              ? CompletableFuture.completedFuture(found.get())
                              : Backoff.pause(client, attempt)
                                  .thenCompose(paused -> create(call, mark, payload, attempt + 1)));
              case REFUSED, CLIENT_ENDED ->
                  CompletableFuture.failedFuture(ConclaveException.causeOf(failure));
            });
  }

  private CompletableFuture<Outcome<Created>> send(
      CompletableFuture<?> call, String mark, byte[] payload) {
    if (call.isDone()) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    CompletableFuture<Outcome<Created>> created =
        RecipeCalls.withoutDeadline(client)
            .create(at(TASKS, mark), payload, CreateMode.PERSISTENT_SEQUENTIAL);
    call.whenComplete((task, failure) -> created.cancel(false));
    return created;
  }

  /** Looks for a task, which a worker may have finished meanwhile. */
  private CompletableFuture<Optional<String>> find(String mark) {
    return allNames()
        .thenApply(names -> names.stream().filter(name -> name.startsWith(mark)).findFirst());
  }

  /** Lists tasks and results, once for all calls that have lost the same connection. */
  private CompletableFuture<List<String>> allNames() {
    Listing shared = listing;
    if (shared != null && !shared.synced().isDone()) {
      return shared.names();
    }
    CompletableFuture<Void> synced = RecipeCalls.untilAnswered(client, () -> client.sync(path));
    CompletableFuture<List<String>> names =
        synced
            .thenCompose(done -> RetriedReads.names(client, at(TASKS)))
            // Read after the tasks: otherwise a task that is finished meanwhile is in neither list.
            .thenCompose(tasks ->
                RetriedReads.names(client, at(RESULTS))
                    .thenApply(
                        results -> Stream.concat(tasks.stream(), results.stream()).toList()));
    listing = new Listing(synced, names);
    names.whenComplete((all, failure) -> listing = null);
    return names;
  }

  /** A task that was submitted earlier, by its name. */
  public Task task(String name) {
    return new Task(client, this, name);
  }

  /** The names of the tasks without a result, in their order. */
  public CompletableFuture<List<String>> pending() {
    return namesOf(TASKS);
  }

  /** The names of the tasks whose result is kept. */
  public CompletableFuture<List<String>> finished() {
    return namesOf(RESULTS);
  }

  /**
   * Starts a dispatcher, until it is closed. Completes when it is active or ready to take over.
   *
   * @param id the dispatcher's name
   */
  public CompletableFuture<TaskDispatcher> dispatch(String id) {
    return new TaskDispatcher(client, this, id, maxAttempts).start();
  }

  /**
   * Starts a worker, until it is closed.
   *
   * @param id the worker's name
   * @param capacity how many tasks it may have at a time
   * @param runOn runs the handler; it may reject a task, but must not discard one silently
   */
  public CompletableFuture<TaskWorker> work(
      String id, int capacity, Executor runOn, TaskWorker.Handler handler) {
    if (capacity < 1) {
      throw new IllegalArgumentException("capacity=" + capacity + ", but must be at least 1");
    }
    return new TaskWorker(client, this, id, capacity, runOn, handler).start();
  }

  String at(String part) {
    return Paths.child(path, part);
  }

  String at(String part, String name) {
    return Paths.child(at(part), name);
  }

  /** Creates one path after the other, so that a refusal of the first ends the attempt. */
  CompletableFuture<Void> ensureLayout() {
    return RecipeCalls.untilAnswered(
        client,
        () -> {
          CompletableFuture<Void> ensured = CompletableFuture.completedFuture(null);
          for (String part : List.of(TASKS, ASSIGNMENTS, PROGRESS, RESULTS, WORKERS)) {
            ensured = ensured.thenCompose(before -> client.ensurePath(at(part)));
          }
          return ensured;
        });
  }

  private CompletableFuture<List<String>> namesOf(String part) {
    return RetriedReads.names(client, at(part)).thenApply(TaskDistribution::inOrder);
  }

  private static List<String> inOrder(List<String> names) {
    return names.stream().filter(TaskDistribution::isTask).sorted(ORDER).toList();
  }

  static boolean isTask(String name) {
    return SequenceNumber.isNumbered(name, prefix(name));
  }

  private static int number(String task) {
    return SequenceNumber.of(task, prefix(task));
  }

  private static String prefix(String task) {
    int at = task.lastIndexOf(PREFIX);
    return at < 0 ? task : task.substring(0, at + PREFIX.length());
  }
}
