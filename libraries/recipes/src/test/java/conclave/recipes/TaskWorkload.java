package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.simulator.ClientMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Processes that submit, dispatch and run tasks. Their executors reject tasks, and their workers
 * stop or leave, and start again. No handler fails, so every task is done in the end. Each payload
 * is in one task, each attempt runs once, and all processes see the same result.
 */
final class TaskWorkload extends SimulatedWorkload {
  private static final String PATH = "/work";
  private static final int REQUIRED_AFTER_FAULTS = 2;

  private final Map<String, String> tasksByPayload = new HashMap<>();
  private final Set<String> attempts = new HashSet<>();
  private final Map<String, String> results = new HashMap<>();

  /** The acknowledged tasks whose result no process has seen. */
  private final Set<String> unfinished = new TreeSet<>();

  private int submitted;
  private int workers;

  TaskWorkload(int machines, int members) {
    super(machines, members);
  }

  @Override
  void work(ClientMachine machine, ConclaveClient client) {
    TaskDistribution tasks = new TaskDistribution(client, PATH);
    tasks
        .dispatch("d-" + machine.number() + "-" + machine.process())
        .whenComplete((started, failure) -> mustSucceed(machine, client, failure));
    startWorker(machine, client, tasks);
    // The process that has submitted one of them may have ended.
    new TreeSet<>(unfinished).forEach(name -> awaitResult(machine, client, tasks.task(name)));
    submit(machine, client, tasks);
  }

  private static void mustSucceed(ClientMachine machine, ConclaveClient client, Throwable failure) {
    if (failure != null && !client.isEnded()) {
      failed(machine, "calls don't fail", failure);
    }
  }

  private void startWorker(ClientMachine machine, ConclaveClient client, TaskDistribution tasks) {
    Executor pool =
        task -> {
          if (machine.random().nextInt(8) == 0) {
            throw new RejectedExecutionException();
          }
          later(machine, 100, task);
        };
    tasks
        .work("w-" + workers++, 1 + machine.random().nextInt(3), pool, job -> run(machine, job))
        .whenComplete((worker, failure) -> {
          mustSucceed(machine, client, failure);
          if (worker != null) {
            later(machine, 20_000, () -> replace(machine, client, tasks, worker));
          }
        });
  }

  private void replace(
      ClientMachine machine, ConclaveClient client, TaskDistribution tasks, TaskWorker worker) {
    if (isHealed() || client.isEnded()) {
      return;
    }
    int limitMs = machine.random().nextInt(2_000);
    machine.log(() -> "stops " + worker.id() + " within " + limitMs + " ms");
    (limitMs < 500 ? worker.leave() : worker.stop(Duration.ofMillis(limitMs)))
        .whenComplete((stopped, failure) -> {
          mustSucceed(machine, client, failure);
          later(machine, 500, () -> startWorker(machine, client, tasks));
        });
  }

  private CompletableFuture<byte[]> run(ClientMachine machine, Job job) {
    String attempt = job.task() + " attempt " + job.attempt();
    machine.log(() -> "runs " + attempt);
    if (!attempts.add(attempt)) {
      machine.fail("each attempt runs once", attempt);
    }
    String payload = new String(job.payload(), UTF_8);
    if (!tasksByPayload.computeIfAbsent(payload, first -> job.task()).equals(job.task())) {
      machine.fail("a task is submitted once", payload);
    }
    CompletableFuture<Void> worked = new CompletableFuture<>();
    later(machine, 1_000, () -> worked.complete(null));
    return job.report("begun")
        .thenCompose(reported -> worked)
        .thenCompose(done -> job.report("nearly done"))
        .thenApply(reported -> attempt.getBytes(UTF_8));
  }

  private void submit(ClientMachine machine, ConclaveClient client, TaskDistribution tasks) {
    if (client.isEnded() || user(machine).doneAfterFaults >= REQUIRED_AFTER_FAULTS) {
      return;
    }
    tasks
        .submit(("payload-" + submitted++).getBytes(UTF_8))
        .whenComplete((task, failure) -> {
          mustSucceed(machine, client, failure);
          if (task != null) {
            unfinished.add(task.name());
            user(machine).doneAfterFaults += isHealed() ? 1 : 0;
            awaitResult(machine, client, task);
            later(machine, 2_000, () -> submit(machine, client, tasks));
          }
        });
  }

  private void awaitResult(ClientMachine machine, ConclaveClient client, Task task) {
    task.result()
        .whenComplete((result, failure) -> {
          mustSucceed(machine, client, failure);
          if (result instanceof TaskResult.Done done) {
            String by = new String(done.data(), UTF_8);
            if (!by.startsWith(task.name())
                || !results.computeIfAbsent(task.name(), first -> by).equals(by)) {
              machine.fail("a task has one result", task.name() + ": " + by);
            }
            unfinished.remove(task.name());
          } else if (result != null) {
            machine.fail("only its handler can fail a task", task.name() + ": " + result);
          }
        });
  }

  @Override
  public String missing() {
    boolean allHaveSubmitted =
        users.stream().allMatch(user -> user.doneAfterFaults >= REQUIRED_AFTER_FAULTS);
    return unfinished.isEmpty() && allHaveSubmitted
        ? ""
        : "unfinished=" + unfinished + " allHaveSubmitted=" + allHaveSubmitted;
  }

  @Override
  public String toString() {
    return "tasks=" + submitted + " attempts=" + attempts.size() + " workers=" + workers;
  }
}
