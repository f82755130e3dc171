package conclave.recipes;

import conclave.client.Cache;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.recipes.TaskDistribution.Assignee;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the tasks of a {@link TaskDistribution} to workers with free capacity, the least busy
 * first, and assigns tasks of dead workers again. Each write depends on the versions that were
 * read, so that outdated ones are refused. Thread-safe.
 */
public final class TaskDispatcher implements AutoCloseable {
  private static final Duration COALESCE_FOR = Duration.ofMillis(5);

  private final ConclaveClient client;
  private final TaskDistribution work;
  private final int maxAttempts;
  private final Group dispatchers;
  private final Membership membership;
  private final Cache workers;
  private final Cache assignments;

  /** Assignments that this dispatcher has made and the cache doesn't show yet, by task. */
  private final Map<String, Given> unseenAssignments = new HashMap<>();

  private @Nullable Registration watchedTasks;
  private List<String> tasks = List.of();
  private boolean lookingSoon;
  private boolean closed;

  private final Retries retries;

  /**
   * An assigned task.
   *
   * @param version of its assignment: the number of earlier attempts
   */
  private record Given(Assignee to, int version) {}

  TaskDispatcher(ConclaveClient client, TaskDistribution work, String id, int maxAttempts) {
    this.client = client;
    this.work = work;
    this.maxAttempts = maxAttempts;
    this.retries = new Retries(client, "the dispatcher " + id + " of " + work.at(""));
    String path = work.at(TaskDistribution.DISPATCHERS);
    this.dispatchers = new Group(client, path);
    this.membership = new Membership(client, Group.childOf(path, id), new byte[0], this::lookSoon);
    this.workers = client.cache(work.at(TaskDistribution.WORKERS), Cache.Depth.CHILDREN);
    this.assignments = client.cache(work.at(TaskDistribution.ASSIGNMENTS), Cache.Depth.CHILDREN);
  }

  CompletableFuture<TaskDispatcher> start() {
    return Started.orClosed(
        work.ensureLayout()
            .thenCompose(made -> load())
            .thenCompose(loaded -> membership.start())
            .thenCompose(
                joined -> dispatchers.when(members -> members.containsKey(membership.id())))
            .thenApply(joined -> watch()),
        this::close);
  }

  private CompletableFuture<Void> load() {
    return CompletableFuture.allOf(workers.start(), assignments.start(), dispatchers.start());
  }

  private TaskDispatcher watch() {
    workers.onChange(change -> lookSoon());
    assignments.onChange(change -> lookSoon());
    dispatchers.onChange(change -> lookSoon());
    // Names only: the dispatcher doesn't need the payloads.
    watchedTasks =
        client
            .watchChildren(work.at(TaskDistribution.TASKS))
            .forEach(
                found -> {
                  tasks = TaskDistribution.inOrder(found.map(Children::names).orElse(List.of()));
                  lookSoon();
                });
    return this;
  }

  /** Whether this dispatcher is active. */
  public boolean isActive() {
    return membership.isIn()
        && dispatchers.eldest().filter(eldest -> eldest.token() == membership.token()).isPresent();
  }

  /** Stops; completes when the next dispatcher can take over. */
  public CompletableFuture<Void> leave() {
    client
        .executor()
        .execute(
            () -> {
              closed = true;
              RecipeCalls.close(watchedTasks);
              workers.close();
              assignments.close();
              dispatchers.close();
            });
    return membership.leave();
  }

  /** Stops without waiting. */
  @Override
  public void close() {
    leave();
  }

  private void lookSoon() {
    client
        .executor()
        .execute(
            () -> {
              if (!lookingSoon && !closed) {
                lookingSoon = true;
                RecipeCalls.later(client, COALESCE_FOR, this::look, client.newFuture());
              }
            });
  }

  private void look() {
    lookingSoon = false;
    if (closed || !isActive()) {
      return;
    }
    Map<String, Given> given = givenTasks();
    Map<Assignee, Integer> room = roomOfWorkers();
    given.values().forEach(its -> room.computeIfPresent(its.to(), (worker, left) -> left - 1));
    for (String task : tasks) {
      Given before = given.get(task);
      if (unseenAssignments.containsKey(task) || before != null && room.containsKey(before.to())) {
        continue;
      }
      if (before != null && before.version() + 1 >= maxAttempts) {
        giveUp(task, before);
        continue;
      }
      Optional<Assignee> idlest = idlest(room);
      if (idlest.isEmpty()) {
        return;
      }
      room.merge(idlest.get(), -1, Integer::sum);
      assign(task, before, idlest.get());
    }
  }

  /** The assignments in the cache, with newer ones of this dispatcher. */
  private Map<String, Given> givenTasks() {
    Map<String, Given> given = new HashMap<>();
    for (String task : assignments.children(work.at(TaskDistribution.ASSIGNMENTS))) {
      assignments
          .get(work.at(TaskDistribution.ASSIGNMENTS, task))
          .ifPresent(node -> given.put(task, givenBy(node)));
    }
    Set<String> unfinished = new HashSet<>(tasks);
    unseenAssignments
        .entrySet()
        .removeIf(
            ours -> {
              Given shown = given.get(ours.getKey());
              return !unfinished.contains(ours.getKey())
                  || shown != null && shown.version() >= ours.getValue().version();
            });
    given.putAll(unseenAssignments);
    return given;
  }

  private Map<Assignee, Integer> roomOfWorkers() {
    Map<Assignee, Integer> room = new HashMap<>();
    workers
        .nodes()
        .forEach(
            (at, node) -> {
              String capacity = RetriedReads.text(node);
              if (node.stat().ephemeralOwner() != 0 && capacity.matches("\\d{1,9}")) {
                room.put(
                    new Assignee(Paths.name(at), node.stat().ephemeralOwner()),
                    Integer.parseInt(capacity));
              }
            });
    return room;
  }

  private static Optional<Assignee> idlest(Map<Assignee, Integer> room) {
    return room.entrySet().stream()
        .filter(entry -> entry.getValue() > 0)
        .max(
            Comparator.<Map.Entry<Assignee, Integer>>comparingInt(Map.Entry::getValue)
                .thenComparing(entry -> entry.getKey().worker()))
        .map(Map.Entry::getKey);
  }

  private static Given givenBy(Node assignment) {
    return new Given(Assignee.of(assignment), assignment.stat().version());
  }

  private void assign(String task, @Nullable Given before, Assignee to) {
    String assignment = work.at(TaskDistribution.ASSIGNMENTS, task);
    if (before == null) {
      follow(
          task,
          new Given(to, 0),
          client
              .transaction()
              .check(work.at(TaskDistribution.TASKS, task), ConclaveClient.ANY_VERSION)
              .create(assignment, to.toData(), CreateMode.PERSISTENT)
              .create(work.at(TaskDistribution.PROGRESS, task), new byte[0], CreateMode.PERSISTENT)
              .commit());
    } else {
      follow(
          task,
          new Given(to, before.version() + 1),
          client.transaction().setData(assignment, to.toData(), before.version()).commit());
    }
  }

  private void giveUp(String task, Given last) {
    int attempts = last.version() + 1;
    TaskResult result =
        new TaskResult.Failed("its worker has died in each of " + attempts + " attempts");
    follow(task, new Given(last.to(), attempts), work.finish(client, task, last.version(), result));
  }

  private void follow(String task, Given given, CompletableFuture<TransactionOutcome> written) {
    unseenAssignments.put(task, given);
    written.whenComplete(
        (outcome, failure) -> {
          if (outcome != null && outcome.isCommitted()) {
            retries.succeeded();
            return;
          }
          unseenAssignments.remove(task, given);
          if (outcome == null) {
            retries.later(failure, this::lookSoon);
          } else {
            // The state differs from the cache, which will soon show it.
            retries.later(this::lookSoon);
          }
        });
  }
}
