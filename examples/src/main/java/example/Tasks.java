package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.recipes.Job;
import conclave.recipes.Task;
import conclave.recipes.TaskDistribution;
import conclave.recipes.TaskResult;
import conclave.recipes.TaskWorker;
import example.support.Child;
import example.support.Demo;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** A worker dies in the middle of a task. Another repeats the task, and reports its progress. */
public final class Tasks {
  static final class Worker {
    public static void main(String[] arguments) throws Exception {
      ExecutorService pool = Executors.newFixedThreadPool(2);
      try (ConclaveClient client = Demo.connect(arguments[0])) {
        TaskDistribution work = new TaskDistribution(client, "/videos");
        work.dispatch(arguments[1]).join(); // one dispatcher is active, the others stand by
        TaskWorker worker = work.work(arguments[1], 2, pool, Worker::encode).join();
        Child.awaitStop();
        if (!worker.stop(Duration.ofSeconds(10)).join()) { // running tasks finish first
          System.out.println("leaves unfinished tasks to another worker");
        }
      } finally {
        pool.shutdown();
      }
    }

    /** Runs in the pool, so it may block. */
    private static CompletableFuture<byte[]> encode(Job job) {
      String video = new String(job.payload(), UTF_8);
      System.out.println("begins attempt " + job.attempt() + " at " + video);
      for (int percent = 0; percent < 100; percent += 25) {
        if (job.isCancelled()) { // the task goes to another worker
          return CompletableFuture.failedFuture(new CancellationException());
        }
        job.report(percent + " % of attempt " + job.attempt()).join();
        LockSupport.parkNanos(Duration.ofMillis(700).toNanos()); // stands for the work
      }
      return completedFuture((video + " was encoded in attempt " + job.attempt()).getBytes(UTF_8));
    }
  }

  static Task submit(ConclaveClient client, String video) {
    return new TaskDistribution(client, "/videos").submit(video.getBytes(UTF_8)).join();
  }

  static void follow(Task task) throws InterruptedException {
    CompletableFuture<TaskResult> result = task.result();
    String shown = "";
    while (!result.isDone()) {
      String progress = task.progress().join().orElse(shown);
      if (!progress.equals(shown)) {
        System.out.println("progress: " + progress);
      }
      shown = progress;
      Thread.sleep(100);
    }
    if (result.join() instanceof TaskResult.Done done) {
      System.out.println("result: " + new String(done.data(), UTF_8));
    } else if (result.join() instanceof TaskResult.Failed failed) {
      System.out.println("failed: " + failed.reason());
    }
    task.forget().join(); // deletes the result
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments)) {
      Child first = demo.start("worker-1", Worker.class);
      Task task = submit(demo.client(), "cat.mp4");
      first.await("begins attempt 1").kill();

      Child second = demo.start("worker-2", Worker.class);
      follow(task); // worker-2 gets the task when worker-1's session has expired
      second.stop();
    }
  }
}
