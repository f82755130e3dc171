package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import conclave.client.ClientOptions;
import conclave.client.ConclaveClient;
import conclave.harness.FrameRelay;
import conclave.protocol.CreateMode;
import conclave.protocol.OpCode;
import conclave.testkit.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TaskDistributionTest extends RecipeTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Executor HERE = Runnable::run;

  @Test
  void everyTaskGetsAResult() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    Map<String, Integer> done = new ConcurrentHashMap<>();
    for (String id : List.of("one", "two", "three")) {
      soon(
          new TaskDistribution(client(), path)
              .work(
                  id,
                  2,
                  HERE,
                  job -> {
                    done.merge(id, 1, Integer::sum);
                    return CompletableFuture.completedFuture(reversed(job.payload()));
                  }));
    }
    TaskDispatcher dispatcher = soon(work.dispatch("d1"));
    assertThat(dispatcher.isActive()).isTrue();
    List<Task> tasks = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      tasks.add(soon(work.submit(bytes("task " + i))));
    }
    for (int i = 0; i < tasks.size(); i++) {
      TaskResult result = soon(tasks.get(i).result());
      assertThat(((TaskResult.Done) result).data()).isEqualTo(reversed(bytes("task " + i)));
    }
    assertThat(done.keySet()).containsExactlyInAnyOrder("one", "two", "three");
    assertThat(done.values().stream().mapToInt(Integer::intValue).sum()).isEqualTo(30);
    assertThat(soon(work.pending())).isEmpty();
    assertThat(soon(work.finished())).hasSize(30).first().isEqualTo(tasks.get(0).name());
    for (Task task : tasks) {
      soon(task.forget());
    }
    for (String part : List.of("tasks", "assignments", "progress", "results")) {
      assertThat(children(path + "/" + part)).isEmpty();
    }
  }

  @Test
  void taskThatIsFinishedBeforeTheLostReplyIsNoticedRunsOnce() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    soon(work.dispatch("d1"));
    AtomicInteger runs = new AtomicInteger();
    soon(
        work.work(
            "one",
            1,
            HERE,
            job -> {
              runs.incrementAndGet();
              return CompletableFuture.completedFuture(job.payload());
            }));
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient fragile = Cuts.client(relay.connectString(), SESSION_MS)) {
      relay.cutAtNext(OpCode.CREATE2, FrameRelay.Where.BEFORE_THE_CLIENT, false);
      relay.beforeEach(op -> {
        if (op != OpCode.CREATE2) {
          await().atMost(SOON).until(() -> work.finished().join().size() == 1);
        }
      });
      Task task = soon(new TaskDistribution(fragile, path).submit(bytes("a")));
      assertThat(soon(task.result())).isInstanceOf(TaskResult.Done.class);
      assertThat(soon(work.pending())).isEmpty();
      assertThat(runs).hasValue(1);
    }
  }

  @Test
  void progressIsReportedAndCapacityIsRespected() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    soon(work.dispatch("d1"));
    List<CompletableFuture<byte[]>> results = new ArrayList<>();
    List<Job> jobs = new ArrayList<>();
    soon(
        work.work(
            "one",
            2,
            HERE,
            job -> {
              CompletableFuture<byte[]> result = new CompletableFuture<>();
              synchronized (jobs) {
                jobs.add(job);
                results.add(result);
              }
              return result;
            }));
    Task first = soon(work.submit(bytes("a")));
    Task second = soon(work.submit(bytes("b")));
    Task third = soon(work.submit(bytes("c")));
    await().atMost(SOON).until(() -> jobs.size() == 2);
    assertThat(soon(first.progress())).isEmpty();
    assertThat(soon(third.worker())).isEmpty();
    Job job = jobs.get(0);
    soon(job.report("half"));
    assertThat(soon(first.progress())).contains("half");
    assertThat(soon(first.worker())).contains("one");
    assertThat(jobs).hasSize(2);
    results.get(1).completeExceptionally(new IllegalStateException("no ink"));
    await().atMost(SOON).until(() -> jobs.size() == 3);
    assertThat(((TaskResult.Failed) soon(second.result())).reason()).contains("no ink");
    results.get(0).complete(bytes("A"));
    results.get(2).complete(bytes("C"));
    soon(first.result());
    assertThat(soon(first.progress())).isEmpty();
    soon(third.result());
    soon(job.report("too late"));
  }

  @Test
  @Tag("full")
  void slowDispatcherRespectsTheWorkersCapacity() throws Exception {
    Relay relay = relay();
    relay.lag(Duration.ofMillis(20));
    soon(new TaskDistribution(steadyBehind(relay), path).dispatch("d1"));
    TaskDistribution work = new TaskDistribution(client(), path);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Executor later = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);
    soon(
        work.work(
            "one",
            1,
            HERE,
            job -> {
              most.accumulateAndGet(running.incrementAndGet(), Math::max);
              return CompletableFuture.supplyAsync(
                  () -> {
                    running.decrementAndGet();
                    return job.payload();
                  },
                  later);
            }));
    List<Task> tasks = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      tasks.add(soon(work.submit(bytes("task " + i))));
    }
    for (Task task : tasks) {
      soon(task.result());
    }
    assertThat(most).hasValue(1);
  }

  @Test
  void tasksOfALostWorkerGoToAnotherWorker() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    soon(work.dispatch("d1"));
    Relay relay = relay();
    CompletableFuture<Job> begun = new CompletableFuture<>();
    CompletableFuture<byte[]> late = new CompletableFuture<>();
    soon(
        new TaskDistribution(clientBehind(relay), path)
            .work(
                "one",
                1,
                HERE,
                job -> {
                  begun.complete(job);
                  return begun.getNow(job) == job
                      ? late
                      : CompletableFuture.completedFuture(bytes("one again"));
                }));
    Task task = soon(work.submit(bytes("a")));
    Job job = soon(begun);
    soon(
        new TaskDistribution(client(), path)
            .work(
                "two",
                1,
                HERE,
                again ->
                    CompletableFuture.completedFuture(
                        bytes("two, at attempt " + again.attempt()))));
    relay.refuse();
    assertThat(((TaskResult.Done) soon(task.result())).data())
        .isEqualTo(bytes("two, at attempt 2"));
    soon(job.cancelled());
    late.complete(bytes("too late"));
    relay.open();
    Task next = soon(work.submit(bytes("b")));
    soon(next.result());
    assertThat(((TaskResult.Done) soon(task.result())).data())
        .isEqualTo(bytes("two, at attempt 2"));
  }

  @Test
  @Tag("full")
  void secondDispatcherTakesOver() throws Exception {
    Relay relay = relay();
    TaskDistribution work = new TaskDistribution(client(), path);
    TaskDispatcher first = soon(new TaskDistribution(clientBehind(relay), path).dispatch("d1"));
    TaskDispatcher second = soon(work.dispatch("d2"));
    assertThat(first.isActive()).isTrue();
    assertThat(second.isActive()).isFalse();
    soon(work.work("one", 1, HERE, job -> CompletableFuture.completedFuture(job.payload())));
    relay.refuse();
    Task task = soon(work.submit(bytes("a")));
    soon(task.result());
    assertThat(second.isActive()).isTrue();
    relay.open();
    soon(soon(work.submit(bytes("b"))).result());
  }

  @Test
  @Tag("full")
  void taskFailsAfterMaxAttempts() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path, 2);
    soon(work.dispatch("d1"));
    Task task = soon(work.submit(bytes("poison")));
    AtomicInteger attempts = new AtomicInteger();
    for (int i = 0; i < 2; i++) {
      Relay relay = relay();
      ConclaveClient client = clientBehind(relay);
      CompletableFuture<Integer> begun = new CompletableFuture<>();
      soon(
          new TaskDistribution(client, path)
              .work(
                  "mortal",
                  1,
                  HERE,
                  job -> {
                    attempts.incrementAndGet();
                    begun.complete(job.attempt());
                    return new CompletableFuture<>();
                  }));
      assertThat(soon(begun)).isEqualTo(i + 1);
      relay.refuse();
    }
    assertThat(((TaskResult.Failed) soon(task.result())).reason()).contains("2 attempts");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void closedWorkerReturnsItsTasks() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    TaskDispatcher dispatcher = soon(work.dispatch("d1"));
    CompletableFuture<Job> begun = new CompletableFuture<>();
    TaskWorker one =
        soon(
            work.work(
                "one",
                1,
                HERE,
                job -> {
                  begun.complete(job);
                  return new CompletableFuture<>();
                }));
    Task task = soon(work.submit(bytes("a")));
    Job job = soon(begun);
    soon(one.leave());
    assertThat(job.isCancelled()).isTrue();
    soon(work.work("two", 1, HERE, other -> CompletableFuture.completedFuture(bytes("done"))));
    soon(task.result());
    soon(dispatcher.leave());
    assertThat(dispatcher.isActive()).isFalse();
  }

  @Test
  void tasksThatAnExecutorRejectsDontFail() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path, 1);
    soon(work.dispatch("d1"));
    ExecutorService pool = Executors.newSingleThreadExecutor();
    TaskWorker one = soon(work.work("one", 8, pool, TaskDistributionTest::echo));
    List<Task> tasks = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      tasks.add(soon(work.submit(bytes("a"))));
      if (i == 10) {
        pool.shutdown();
      } else if (i == 20) {
        one.close();
      }
    }
    AtomicInteger calls = new AtomicInteger();
    Executor busy =
        task -> {
          if (calls.incrementAndGet() <= 3) {
            throw new RejectedExecutionException("the pool is full");
          }
          task.run();
        };
    soon(work.work("two", 8, busy, TaskDistributionTest::echo));
    for (Task task : tasks) {
      assertThat(soon(task.result())).isInstanceOf(TaskResult.Done.class);
    }
  }

  @Test
  void workerWhosePoolIsShutDownKeepsNoTasks() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path, 1);
    soon(work.dispatch("d1"));
    // This pool drops tasks without an exception.
    ExecutorService pool =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new ThreadPoolExecutor.CallerRunsPolicy());
    pool.shutdown();
    soon(work.work("one", 8, pool, TaskDistributionTest::echo));
    soon(work.work("two", 1, HERE, TaskDistributionTest::echo));
    assertThat(soon(soon(work.submit(bytes("a"))).result())).isInstanceOf(TaskResult.Done.class);
  }

  @Test
  void stopReturnsTasksThatStillWaitInTheExecutor() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path, 1);
    soon(work.dispatch("d1"));
    CompletableFuture<Runnable> queued = new CompletableFuture<>();
    WorkLog log = new WorkLog();
    TaskWorker one =
        soon(work.work("one", 1, queued::complete, job -> log.apply("a").thenApply(x -> null)));
    Task task = soon(work.submit(bytes("a")));
    Runnable late = soon(queued);
    assertThat(soon(one.stop(SOON))).isTrue();
    late.run();
    assertThat(log.unread()).isEmpty();
    soon(work.work("two", 1, HERE, TaskDistributionTest::echo));
    assertThat(soon(task.result())).isInstanceOf(TaskResult.Done.class);
  }

  @Test
  @Tag("full")
  void workerThatDiesWhileItStopsFailsOnlyItsRunningTask() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path, 1);
    soon(work.dispatch("d1"));
    ConclaveClient dying = client();
    BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
    TaskWorker one =
        soon(
            new TaskDistribution(dying, path)
                .work("one", 2, queued::add, job -> new CompletableFuture<>()));
    Task running = soon(work.submit(bytes("a")));
    queued.take().run();
    Task waiting = soon(work.submit(bytes("b")));
    queued.take();
    one.stop(SOON);
    await()
        .atMost(SOON)
        .until(() -> direct.getData(path + "/tasks/" + waiting.name()).stat().version() == 1);
    dying.close();
    soon(work.work("two", 1, HERE, TaskDistributionTest::echo));
    assertThat(soon(waiting.result())).isInstanceOf(TaskResult.Done.class);
    assertThat(soon(running.result())).isInstanceOf(TaskResult.Failed.class);
  }

  @Test
  void connectionThatIsLostDuringAReportDoesNotFailTheTask() throws Exception {
    TaskDistribution work = new TaskDistribution(client(), path);
    soon(work.dispatch("d1"));
    try (FrameRelay relay = new FrameRelay(RecipeTest::port);
        ConclaveClient fragile = Cuts.client(relay.connectString(), SESSION_MS)) {
      CompletableFuture<Job> begun = new CompletableFuture<>();
      CompletableFuture<Void> reporting = new CompletableFuture<>();
      TaskWorker.Handler handler =
          job -> {
            begun.complete(job);
            return reporting.thenCompose(now -> job.report("half")).thenCompose(x -> echo(job));
          };
      soon(new TaskDistribution(fragile, path).work("one", 1, HERE, handler));
      Task task = soon(work.submit(bytes("a")));
      soon(begun);
      relay.cutAt(1, FrameRelay.Where.BEFORE_THE_CLIENT, false);
      reporting.complete(null);
      assertThat(soon(task.result())).isInstanceOf(TaskResult.Done.class);
      assertThat(relay.hasOccurred()).isTrue();
    }
  }

  private static CompletableFuture<byte[]> echo(Job job) {
    return CompletableFuture.completedFuture(job.payload());
  }

  /** The member has the id of a killed process whose session has not expired. */
  @Test
  void cancelledMemberDoesNotJoinLater() throws Exception {
    for (String kind : List.of("/workers", "/dispatchers")) {
      direct.ensurePath(path + kind);
      direct.create(path + kind + "/one", null, CreateMode.EPHEMERAL);
    }
    TaskDistribution work = new TaskDistribution(client(), path);
    CompletableFuture<TaskWorker> worker =
        work.work("one", 1, HERE, job -> CompletableFuture.completedFuture(job.payload()));
    // Watches on the assignments and on the znode of the killed process.
    awaitWatches(2);
    worker.cancel(false);
    awaitNoWatches();
    CompletableFuture<TaskDispatcher> dispatcher = work.dispatch("one");
    // Watches on the workers, the assignments, the dispatchers, and the znode of the killed
    // process.
    awaitWatches(4);
    dispatcher.cancel(false);
    awaitNoWatches();
  }

  @Test
  void invalidLimitsAreRefused() {
    ConclaveClient client = client();
    assertThatThrownBy(() -> new TaskDistribution(client, path, 0))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new TaskDistribution(client, path).work("x", 0, HERE, job -> null))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> TaskResult.parse(bytes("?")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static byte[] reversed(byte[] data) {
    return new StringBuilder(new String(data, UTF_8)).reverse().toString().getBytes(UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** The server may have executed a request that timed out. */
  @Test
  void taskIsSubmittedOnceDespiteAnOutageLongerThanTheRequestTimeout() throws Exception {
    try (Relay network = relay();
        ConclaveClient mine =
            ConclaveClient.connect(
                    network.connectString(),
                    ClientOptions.defaults().withSessionTimeoutMs(20_000).withRequestTimeoutMs(100))
                .join()) {
      TaskDistribution work = new TaskDistribution(mine, path);
      network.refuse();
      await().atMost(Duration.ofMinutes(1)).until(() -> !mine.state().isConnected());
      CompletableFuture<Task> submitted = work.submit(bytes("a"));
      assertThatThrownBy(() -> mine.sync("/").get(60, TimeUnit.SECONDS));
      assertThat(submitted).isNotDone();
      network.open();
      String name = submitted.get(60, TimeUnit.SECONDS).name();
      assertThat(direct.getChildren(path + "/tasks")).containsExactly(name);
    }
  }
}
