package conclave.recipes;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.TransactionOutcome;
import conclave.protocol.Paths;
import conclave.recipes.Assignments.Assignee;
import conclave.recipes.Assignments.Assignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the tasks of a {@link TaskDistribution} to workers with free capacity, the least busy
 * first, and assigns tasks of dead workers again. Each write depends on the versions that were
 * read, so that outdated ones are refused. Thread-safe.
 */
public final class TaskDispatcher implements Registration {
  private static final Duration COALESCE_FOR = Duration.ofMillis(5);
  private static final Duration SEEN_WITHIN = Duration.ofMillis(100);

  private final ConclaveClient client;
  private final TaskDistribution work;
  private final int maxAttempts;
  private final Group dispatchers;
  private final Membership membership;
  private final Cache workers;
  private final Cache assignments;

  /** Assignments that this dispatcher has made and the cache doesn't show yet, by task. */
  private final Map<String, Assignment> unseenAssignments = new HashMap<>();

  /** Assignments without a worker whose tasks have attempts left, although they had many. */
  private final Set<Assignment> spared = new HashSet<>();

  private final Assignments writes;
  private final Retries listRetries;
  private @Nullable LiveNames tasks;
  private boolean lookingSoon;
  private boolean closed;

  private final Retries retries;

  /** A worker's free capacity, and the version of its znode. */
  private static final class Capacity {
    final Assignee of;
    final int version;
    int free;

    Capacity(Assignee of, int version, int free) {
      this.of = of;
      this.version = version;
      this.free = free;
    }
  }

  TaskDispatcher(ConclaveClient client, TaskDistribution work, String id, int maxAttempts) {
    this.client = client;
    this.work = work;
    this.maxAttempts = maxAttempts;
    this.retries = new Retries(client, "the dispatcher " + id + " of " + work.at(""));
    this.listRetries = new Retries(client, "the list of " + work.at(TaskDistribution.TASKS));
    this.writes = new Assignments(client, work);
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
    assignments.onChange(change -> assignmentChanged(Paths.name(change.path()), change.now()));
    dispatchers.onChange(change -> lookSoon());
    client.executor().execute(this::followTasks);
    return this;
  }

  /** Notes at once that the cache has an assignment, which may be deleted before the next look. */
  private void assignmentChanged(String task, @Nullable Node now) {
    Assignment ours = unseenAssignments.get(task);
    if (ours != null && now != null && now.stat().version() >= ours.version()) {
      unseenAssignments.remove(task);
    }
    lookSoon();
  }

  private void followTasks() {
    if (!closed) {
      tasks =
          new LiveNames(
              client,
              work.at(TaskDistribution.TASKS),
              TaskDistribution.ORDER,
              TaskDistribution::isTask,
              this::lookSoon,
              failure -> listRetries.later(failure, this::followTasks));
      tasks.start();
    }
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
        .execute(() -> {
          closed = true;
          if (tasks != null) {
            tasks.close();
          }
          workers.close();
          assignments.close();
          dispatchers.close();
        });
    return membership.leave();
  }

  /** Leaves, since a dispatcher has no work to finish. */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    return Stopping.within(client, within, leave());
  }

  /** Stops without waiting. */
  @Override
  public void close() {
    leave();
  }

  private void lookSoon() {
    client
        .executor()
        .execute(() -> {
          if (!lookingSoon && !closed) {
            lookingSoon = true;
            RecipeCalls.later(client, COALESCE_FOR, this::look, client.newFuture());
          }
        });
  }

  /** Its cost depends on the workers' capacity, and not on the number of waiting tasks. */
  private void look() {
    lookingSoon = false;
    if (closed || !isActive() || tasks == null || !tasks.isListed()) {
      return;
    }
    listRetries.succeeded();
    NavigableSet<String> unfinished = tasks.names();
    Map<String, Assignment> assigned = assignedTasks(unfinished);
    Map<Assignee, Capacity> capacities = capacities();
    List<Assignment> orphaned = new ArrayList<>();
    for (Assignment each : assigned.values()) {
      Capacity capacity = capacities.get(each.to());
      if (capacity != null) {
        capacity.free--;
      } else if (!unseenAssignments.containsKey(each.task())) {
        orphaned.add(each);
      }
    }
    spared.retainAll(new HashSet<>(orphaned));
    for (Assignment last : orphaned) {
      if (last.version() + 1 >= maxAttempts && !spared.contains(last)) {
        giveUpOrSpare(last);
      } else {
        assign(last.task(), last.version() + 1, capacities.values());
      }
    }
    for (String task : unfinished) {
      if (!assigned.containsKey(task) && !assign(task, 0, capacities.values())) {
        return;
      }
    }
  }

  /** The assignments in the cache, with newer ones of this dispatcher, in the tasks' order. */
  private Map<String, Assignment> assignedTasks(Set<String> unfinished) {
    Map<String, Assignment> assigned = new TreeMap<>(TaskDistribution.ORDER);
    for (String task : assignments.children(work.at(TaskDistribution.ASSIGNMENTS))) {
      assignments
          .get(work.at(TaskDistribution.ASSIGNMENTS, task))
          .filter(node -> TaskDistribution.isTask(task))
          .ifPresent(node -> assigned.put(task, Assignment.of(task, node)));
    }
    unseenAssignments
        .values()
        .removeIf(ours -> {
          Assignment shown = assigned.get(ours.task());
          return shown == null
              ? !unfinished.contains(ours.task())
              : shown.version() >= ours.version();
        });
    assigned.putAll(unseenAssignments);
    return assigned;
  }

  private Map<Assignee, Capacity> capacities() {
    Map<Assignee, Capacity> capacities = new HashMap<>();
    workers
        .nodes()
        .forEach((at, node) -> {
          String text = RetriedReads.text(node);
          if (node.stat().ephemeralOwner() != 0 && text.matches("\\d{1,10}")) {
            Assignee worker = new Assignee(Paths.name(at), node.stat().ephemeralOwner());
            int capacity = (int) Math.min(Integer.MAX_VALUE, Long.parseLong(text));
            capacities.put(worker, new Capacity(worker, node.stat().version(), capacity));
          }
        });
    return capacities;
  }

  /** Assigns a task to the least busy worker; returns false if no worker has free capacity. */
  private boolean assign(String task, int version, Collection<Capacity> capacities) {
    Optional<Capacity> idlest =
        capacities.stream()
            .filter(capacity -> capacity.free > 0)
            .max(
                Comparator.<Capacity>comparingInt(capacity -> capacity.free)
                    .thenComparing(capacity -> capacity.of.worker()));
    idlest.ifPresent(capacity -> {
      capacity.free--;
      Assignment next = new Assignment(task, capacity.of, version);
      follow(
          next, writes.assign(next, capacity.version).thenApply(TransactionOutcome::isCommitted));
    });
    return idlest.isPresent();
  }

  private void giveUpOrSpare(Assignment last) {
    follow(
        new Assignment(last.task(), last.to(), last.version() + 1),
        writes
            .deaths(last)
            .thenCompose(deaths -> {
              if (deaths < maxAttempts) {
                spared.add(last);
                lookSoon();
                return CompletableFuture.completedFuture(false);
              }
              String why = "its worker has died in each of " + deaths + " attempts";
              return writes
                  .finish(last, new TaskResult.Failed(why))
                  .thenApply(TransactionOutcome::isCommitted);
            }));
  }

  /** The cache never shows an assignment that is deleted before the cache has read it. */
  private void forgetIfDeleted(Assignment ours) {
    if (!closed && ours.equals(unseenAssignments.get(ours.task()))) {
      RetriedReads.node(client, work.at(TaskDistribution.ASSIGNMENTS, ours.task()))
          .thenAccept(found -> {
            if (found.isEmpty() && unseenAssignments.remove(ours.task(), ours)) {
              lookSoon();
            }
          });
    }
  }

  private void follow(Assignment ours, CompletableFuture<Boolean> written) {
    unseenAssignments.put(ours.task(), ours);
    written.whenComplete((isCommitted, failure) -> {
      if (failure == null && isCommitted) {
        retries.succeeded();
        RecipeCalls.later(client, SEEN_WITHIN, () -> forgetIfDeleted(ours), client.newFuture());
        return;
      }
      unseenAssignments.remove(ours.task(), ours);
      if (failure != null) {
        retries.later(failure, this::lookSoon);
      } else {
        // The state differs from the cache, which will soon show it.
        retries.later(this::lookSoon);
      }
    });
  }
}
