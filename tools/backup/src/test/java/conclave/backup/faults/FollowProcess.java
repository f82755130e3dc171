package conclave.backup.faults;

import conclave.backup.capture.BackupMetric;
import conclave.backup.capture.ContinuousBackup;
import conclave.backup.capture.FollowOptions;
import conclave.backup.capture.Source;
import conclave.backup.store.ObjectStore;
import conclave.harness.Await;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** One run of {@code follow}, until it is killed. */
final class FollowProcess {
  private final Mortal process = new Mortal();
  private final Path spool;
  private final ContinuousBackup backup;
  private final FutureTask<Void> running;

  FollowProcess(Source source, ObjectStore store, Path spool, Duration keep, Clock clock) {
    this.spool = spool;
    backup =
        new ContinuousBackup(
            process.connect(source, clock),
            process.open(store),
            new FollowOptions(Duration.ofMillis(2), keep, spool, 1 << 20, false),
            clock);
    running =
        new FutureTask<>(() -> {
          backup.run();
          return null;
        });
    new Thread(running, "follow").start();
  }

  long value(BackupMetric metric) {
    return backup.value(metric).longValue();
  }

  /** Fails if {@code follow} has ended by itself. */
  void checkAlive() throws Exception {
    if (running.isDone()) {
      running.get();
      throw new AssertionError("follow has ended");
    }
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    Await.until(
        what,
        180_000,
        () -> {
          checkAlive();
          return condition.call();
        });
  }

  /** Copies the spool as the kill leaves it, with its torn files, before the threads clean up. */
  void kill(Path nextSpool) throws IOException, InterruptedException {
    process.killAfter(0);
    try (Stream<Path> files = Files.list(spool)) {
      for (Path file : files.toList()) {
        try {
          Files.copy(file, nextSpool.resolve(file.getFileName()));
        } catch (NoSuchFileException uploaded) {
          // The store has the file.
        }
      }
    } finally {
      backup.stop();
    }
    try {
      running.get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof IOException)) {
        throw new AssertionError(e);
      }
    }
  }
}
