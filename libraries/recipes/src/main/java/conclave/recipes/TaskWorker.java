package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.SessionState;
import conclave.client.TooLargeException;
import conclave.client.UserCode;
import conclave.protocol.Paths;
import conclave.recipes.Assignments.Assignee;
import conclave.recipes.Assignments.Assignment;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a {@link TaskDistribution} that are assigned to it. When its session is lost,
 * its jobs are asked to stop, since other workers repeat them, and their results are ignored.
 *
 * <p>Only the handler can fail a task. If the executor rejects a task, the worker offers it again
 * after a pause. If the executor is shut down, the worker leaves when its running jobs have ended.
 * Thread-safe.
 */
public final class TaskWorker implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(TaskWorker.class);

  @FunctionalInterface
  public interface Handler {
    /** Runs one task. A future that fails is also a result of the task. */
    CompletableFuture<byte[]> run(Job job);
  }

  private final ConclaveClient client;
  private final TaskDistribution work;
  private final Executor runOn;
  private final Handler handler;
  private final Membership membership;
  private final Cache assignments;
  private final Map<String, Job> jobs = new LinkedHashMap<>();

  private @Nullable Registration session;
  private @Nullable Registration closing;
  private final CompletableFuture<Void> left;

  /**
   * Not null once the worker takes no more tasks; completes when it has handed back the waiting
   * ones.
   */
  private @Nullable CompletableFuture<?> withoutCapacity;

  private final Set<Assignment> handedBack = new HashSet<>();
  private boolean releasing;
  private boolean executorRejects;

  TaskWorker(
      ConclaveClient client,
      TaskDistribution work,
      String id,
      int capacity,
      Executor runOn,
      Handler handler) {
    this.client = client;
    this.work = work;
    this.runOn = runOn;
    this.handler = handler;
    this.left = client.newFuture();
    this.membership =
        new Membership(
            client,
            Group.childOf(work.at(TaskDistribution.WORKERS), id),
            Integer.toString(capacity).getBytes(UTF_8),
            this::lookAtAll);
    this.assignments = client.cache(work.at(TaskDistribution.ASSIGNMENTS), Cache.Depth.CHILDREN);
  }

  CompletableFuture<TaskWorker> start() {
    return Started.orClosed(
        work.ensureLayout()
            .thenCompose(made -> assignments.start())
            .thenCompose(loaded -> {
              assignments.onChange(change -> lookAt(change.path(), change.now()));
              session = client.onSession(this::sessionChanged);
              // Otherwise the dispatcher would count this worker as dead.
              closing = client.leaveOnClose(this::close);
              return membership.start();
            })
            .thenApply(joined -> this),
        this::close);
  }

  public String id() {
    return membership.id();
  }

  /**
   * Takes no more tasks and asks its jobs to stop; completes when its tasks can go to other
   * workers.
   */
  public CompletableFuture<Void> leave() {
    client
        .executor()
        .execute(() -> {
          takeNoMore();
          cancelAll();
        });
    return left.copy();
  }

  /**
   * Takes no more tasks, stores the results of the running jobs, and leaves. Tasks whose handler
   * hasn't been called go to other workers. At the limit it does what {@link #leave} does.
   */
  @Override
  public CompletableFuture<Boolean> stop(Duration within) {
    client.executor().execute(this::takeNoMore);
    return Stopping.within(client, within, left, this::cancelAll);
  }

  /** Leaves, without waiting. */
  @Override
  public void close() {
    leave();
  }

  private void takeNoMore() {
    if (withoutCapacity != null) {
      return;
    }
    RecipeCalls.close(closing);
    CompletableFuture<Boolean> announced = new CompletableFuture<>();
    client.delayClose(left);
    if (membership.isIn()) {
      membership
          .setData("0".getBytes(UTF_8))
          .whenComplete((set, failure) -> announced.complete(true));
      // A member repeats a refused write for ever.
      RecipeCalls.limit(client, announced, Duration.ZERO, false);
    } else {
      announced.complete(false);
    }
    jobs.values().removeIf(Job::claim);
    Set<String> running = Set.copyOf(jobs.keySet());
    // At once, because the process may end before the running jobs do.
    withoutCapacity = announced.thenCompose(done -> handBackTasks(running));
    releaseIfIdle();
  }

  private void releaseIfIdle() {
    if (withoutCapacity == null || !jobs.isEmpty() || releasing) {
      return;
    }
    releasing = true;
    RecipeCalls.close(session);
    assignments.close();
    withoutCapacity
        .handle((done, failure) -> Set.<String>of())
        .thenCompose(this::handBackTasks)
        .whenComplete((done, failure) -> RecipeCalls.follow(membership.leave(), left));
  }

  /** Reads the assignments from the server, because the cache may lack the latest ones. */
  private CompletableFuture<Void> handBackTasks(Set<String> except) {
    if (!membership.isIn()) {
      return CompletableFuture.completedFuture(null);
    }
    Assignee self = self();
    Assignments inSession = new Assignments(client.inThisSession(), work);
    return RetriedReads.children(inSession.client(), work.at(TaskDistribution.ASSIGNMENTS))
        .thenCompose(all ->
            CompletableFuture.allOf(
                all.entrySet().stream()
                    .map(each -> Assignment.of(each.getKey(), each.getValue()))
                    .filter(each -> each.to().equals(self) && !except.contains(each.task()))
                    .filter(handedBack::add)
                    .map(inSession::handBack)
                    .toArray(CompletableFuture<?>[]::new)));
  }

  private Assignee self() {
    return new Assignee(id(), membership.sessionId());
  }

  private void sessionChanged(SessionEvent news) {
    SessionState state = news.state();
    if (state == SessionState.LOST
        || state == SessionState.CLOSED
        || state == SessionState.AUTH_FAILED) {
      cancelAll();
    }
  }

  /** Returns whether there were any jobs. */
  private boolean cancelAll() {
    List<Job> all = List.copyOf(jobs.values());
    jobs.clear();
    all.forEach(Job::cancel);
    releaseIfIdle();
    return !all.isEmpty();
  }

  private void remove(Job job) {
    jobs.remove(job.task(), job);
    leaveIfShutDown();
    releaseIfIdle();
  }

  private boolean isCurrent(Job job) {
    return jobs.get(job.task()) == job;
  }

  /**
   * Checks all assignments, since some may have arrived before this worker knew of its
   * registration.
   */
  private void lookAtAll() {
    client.executor().execute(() -> assignments.nodes().forEach(this::lookAt));
  }

  private void lookAt(String at, @Nullable Node node) {
    if (at.equals(work.at(TaskDistribution.ASSIGNMENTS))) {
      return;
    }
    String task = Paths.name(at);
    Assignment now = node == null ? null : Assignment.of(task, node);
    Job running = jobs.get(task);
    if (running != null && !running.assignment().equals(now)) {
      running.cancel();
      remove(running);
    }
    if (now != null
        && withoutCapacity == null
        && membership.isIn()
        && now.to().equals(self())
        && !jobs.containsKey(task)) {
      Job job = new Job(new Assignments(client.inThisSession(), work), now);
      jobs.put(task, job);
      read(job, new Retries(client, "the task " + work.at(TaskDistribution.TASKS, task)));
    }
  }

  private void read(Job job, Retries retries) {
    if (!isCurrent(job)) {
      return;
    }
    RetriedReads.node(client, work.at(TaskDistribution.TASKS, job.task()))
        .whenComplete((found, failure) -> {
          if (found == null) {
            retries.later(failure, () -> read(job, retries));
          } else if (found.isPresent()) {
            job.setPayload(RetriedReads.data(found.get()));
            execute(job, retries);
          } else {
            // No result can be stored without the task, but this removes its assignment.
            finish(job, new TaskResult.Failed("the task was deleted"), retries);
          }
        });
  }

  private void execute(Job job, Retries retries) {
    if (!isCurrent(job)) {
      return;
    }
    try {
      runOn.execute(() -> run(job, retries));
      executorRejects = false;
    } catch (Throwable rejection) {
      if (!executorRejects && !isShutDown()) {
        LOG.warn(
            "The executor of worker {} rejects tasks; trying again: {}",
            id(),
            rejection.toString());
      }
      executorRejects = true;
      retries.later(() -> execute(job, retries));
    }
    leaveIfShutDown();
  }

  private boolean isShutDown() {
    return runOn instanceof ExecutorService pool && pool.isShutdown();
  }

  /** Such an executor may also drop tasks without an exception. */
  private void leaveIfShutDown() {
    if (withoutCapacity == null && isShutDown()) {
      LOG.warn("Worker {} of {} leaves, because its executor is shut down", id(), work.at(""));
      takeNoMore();
    }
  }

  /** Runs on the executor. */
  private void run(Job job, Retries retries) {
    if (runOn instanceof ThreadPoolExecutor && client.isOnItsThread()) {
      // By CallerRunsPolicy. A handler for a pool may block, which would fail on this thread.
      throw new RejectedExecutionException("the pool is full");
    }
    if (job.isCancelled() || !job.claim()) {
      return;
    }
    UserCode.call(() -> handler.run(job))
        .<TaskResult>thenApply(
            result -> new TaskResult.Done(Objects.requireNonNull(result, "no result")))
        .exceptionally(
            failure -> new TaskResult.Failed(String.valueOf(ConclaveException.causeOf(failure))))
        .thenAcceptAsync(result -> finish(job, result, retries), client.executor());
  }

  /** Stores the result if the task is still assigned to this worker, at the same attempt. */
  private void finish(Job job, TaskResult result, Retries retries) {
    if (!isCurrent(job)) {
      return;
    }
    job.finish(result)
        .whenComplete((hasEnded, failure) -> {
          Runnable again = () -> finish(job, result, retries);
          if (failure == null) {
            if (hasEnded) {
              remove(job);
            } else {
              retries.later(again);
            }
          } else if (ConclaveException.causeOf(failure) instanceof TooLargeException tooLarge) {
            String why = "its result can't be stored: " + tooLarge.getMessage();
            retries.later(() -> finish(job, new TaskResult.Failed(why), retries));
          } else if (Failure.of(client, failure) == Failure.REFUSED) {
            retries.later(failure, again);
          } else {
            // The session has ended, so the task goes to another worker.
            remove(job);
          }
        });
  }
}
