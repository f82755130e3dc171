package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.SessionState;
import conclave.client.UserCode;
import conclave.recipes.TaskDistribution.Assignee;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a {@link TaskDistribution} that are assigned to it. When its session is lost,
 * its jobs are asked to stop, since other workers repeat them, and their results are ignored.
 * Thread-safe.
 */
public final class TaskWorker implements AutoCloseable {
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
  private final Map<String, Job> jobs = new HashMap<>();

  private @Nullable Registration session;
  private boolean closed;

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
            .thenCompose(
                loaded -> {
                  assignments.onChange(change -> lookAt(change.path(), change.now()));
                  session = client.onSession(this::sessionChanged);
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
        .execute(
            () -> {
              closed = true;
              RecipeCalls.close(session);
              assignments.close();
              cancelAll();
            });
    return membership.leave();
  }

  /** Stops without waiting. */
  @Override
  public void close() {
    leave();
  }

  private void sessionChanged(SessionEvent news) {
    SessionState state = news.state();
    if (state == SessionState.LOST
        || state == SessionState.CLOSED
        || state == SessionState.AUTH_FAILED) {
      cancelAll();
    }
  }

  private void cancelAll() {
    List<Job> all = List.copyOf(jobs.values());
    jobs.clear();
    all.forEach(Job::cancel);
  }

  /**
   * Checks all assignments, since some may have arrived before this worker knew of its
   * registration.
   */
  private void lookAtAll() {
    client.executor().execute(() -> assignments.nodes().forEach(this::lookAt));
  }

  private void lookAt(String at, @Nullable Node node) {
    if (closed || at.equals(work.at(TaskDistribution.ASSIGNMENTS))) {
      return;
    }
    String task = at.substring(at.lastIndexOf('/') + 1);
    boolean mine =
        node != null
            && membership.isIn()
            && Assignee.of(node).equals(new Assignee(id(), membership.sessionId()));
    Job running = jobs.get(task);
    if (running != null
        && (!mine || node == null || node.stat().version() + 1 != running.attempt())) {
      jobs.remove(task);
      running.cancel();
      running = null;
    }
    if (mine && node != null && running == null) {
      begin(task, node.stat().version() + 1);
    }
  }

  private void begin(String task, int attempt) {
    Job job = new Job(client, work, task, attempt);
    jobs.put(task, job);
    RetriedReads.node(client, work.at(TaskDistribution.TASKS, task))
        .whenComplete(
            (found, failure) -> {
              if (found != null && found.isPresent()) {
                job.begin(RetriedReads.data(found.get()));
                UserCode.run(() -> runOn.execute(() -> run(job)), refused -> ended(job, refused));
              } else if (found != null) {
                // The task already has a result, and its assignment is about to be deleted.
                jobs.remove(task, job);
              } else if (!client.isEnded()) {
                ended(job, ConclaveException.causeOf(failure));
              }
            });
  }

  private void run(Job job) {
    UserCode.call(() -> handler.run(job))
        .thenApply(result -> new TaskResult.Done(Objects.requireNonNull(result, "no result")))
        .whenComplete(
            (result, failure) -> {
              if (failure == null) {
                client.executor().execute(() -> finish(job, result));
              } else {
                ended(job, ConclaveException.causeOf(failure));
              }
            });
  }

  private void ended(Job job, Throwable failure) {
    client.executor().execute(() -> finish(job, new TaskResult.Failed(String.valueOf(failure))));
  }

  /** Stores the result if the task is still assigned to this worker, at the same attempt. */
  private void finish(Job job, TaskResult result) {
    if (jobs.get(job.task()) != job) {
      return;
    }
    ConclaveClient bound = client.inThisSession();
    RecipeCalls.untilAnswered(
            bound, () -> work.finish(bound, job.task(), job.attempt() - 1, result))
        .whenComplete(
            (outcome, failure) -> {
              if (outcome != null) {
                jobs.remove(job.task(), job);
              } else if (Failure.of(client, failure) != Failure.REFUSED) {
                // The task belongs to another worker.
                LOG.debug("Discarded the result of task {}: its session has ended", job.task());
              } else if (result instanceof TaskResult.Done) {
                String why = ConclaveException.causeOf(failure).getMessage();
                finish(job, new TaskResult.Failed("its result can't be stored: " + why));
              } else {
                LOG.warn("Cannot store the result of task {}", job.task(), failure);
              }
            });
  }
}
