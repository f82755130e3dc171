package conclave.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.backup.FakeSource;
import conclave.backup.repository.Encryption;
import conclave.backup.repository.Repository;
import conclave.backup.repository.Verification;
import conclave.backup.store.DirectoryStore;
import conclave.backup.store.ObjectStore;
import conclave.backup.store.TestRetries;
import conclave.harness.Await;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link ContinuousBackup} whose source, store and clocks a test can change. */
@Timeout(300)
abstract class FollowFixture {
  private static final String TEMPORARY = "java.io.tmpdir";

  @TempDir Path root;
  @TempDir Path spool;
  @TempDir Path temporary;
  final FakeSource source = new FakeSource().write(4);
  volatile boolean isStoreAway;
  volatile boolean isBucket;
  volatile Duration wallError = Duration.ZERO;

  /** Advances both clocks. */
  volatile Duration skipped = Duration.ZERO;

  volatile Source answering;
  long spoolBytes = 1 << 20;
  Duration keep;
  Repository repository;
  ContinuousBackup backup;
  private FutureTask<Void> running;
  private String systemTemporary;

  final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          return System.nanoTime() + skipped.toNanos();
        }

        @Override
        public long wallMs() {
          return System.currentTimeMillis() + skipped.plus(wallError).toMillis();
        }
      };

  @BeforeEach
  void open() {
    systemTemporary = System.setProperty(TEMPORARY, temporary.toString());
    ObjectStore real = new DirectoryStore(root);
    Object store =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (proxy, method, arguments) -> {
              if (isStoreAway && method.getExceptionTypes().length > 0) {
                throw new IOException("the store is away");
              }
              if (isBucket && method.getName().equals("provesAbsence")) {
                return true;
              }
              if (isBucket && method.getName().equals("put")) {
                Files.createDirectories(root.resolve((String) arguments[0]).getParent());
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
    repository = new Repository((ObjectStore) store, Encryption.NONE, TestRetries.IMMEDIATE);
  }

  @AfterEach
  void close() throws Exception {
    System.setProperty(TEMPORARY, systemTemporary);
    isStoreAway = false;
    stop();
  }

  void start(FakeSource from) {
    answering = from;
    backup =
        new ContinuousBackup(
            (afterZxid, receiver) -> read(answering, afterZxid, receiver),
            repository,
            new FollowOptions(Duration.ofMillis(5), keep, spool, spoolBytes, false),
            clock);
    running =
        new FutureTask<>(() -> {
          backup.run();
          return null;
        });
    new Thread(running).start();
  }

  /** The connection breaks when another source answers. */
  private Source.End read(Source from, long afterZxid, Source.Receiver receiver)
      throws IOException {
    Object guarded =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Source.Receiver.class},
            (proxy, method, arguments) -> {
              if (answering != from && method.getName().equals("tick")) {
                throw new IOException("connection lost");
              }
              try {
                return method.getName().equals("completeAt")
                    ? method.invoke(receiver, clock.wallMs())
                    : method.invoke(receiver, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
    return from.read(afterZxid, (Source.Receiver) guarded);
  }

  void follow(FakeSource from) throws Exception {
    start(from);
    await(BackupMetric.CONNECTED, value -> value == 1);
    awaitStored(from);
  }

  void stop() throws Exception {
    if (running != null) {
      backup.stop();
      awaitEnd();
    }
  }

  void awaitEnd() throws Exception {
    FutureTask<Void> task = running;
    running = null;
    task.get();
  }

  /** Fails at once if the backup ends. */
  void await(String what, Callable<Boolean> condition) throws Exception {
    Await.until(
        what,
        120_000,
        () -> {
          if (running.isDone()) {
            awaitEnd();
          }
          return condition.call();
        });
  }

  void await(BackupMetric metric, LongPredicate condition) throws Exception {
    await(metric.key(), () -> condition.test(value(metric)));
  }

  long value(BackupMetric metric) {
    return backup.value(metric).longValue();
  }

  void awaitStored(FakeSource from) throws Exception {
    await(BackupMetric.STORED_ZXID, zxid -> zxid == from.lastZxid());
  }

  void awaitPeriods(String... expected) throws Exception {
    await(List.of(expected).toString(), () -> periods().equals(List.of(expected)));
  }

  List<String> periods() throws IOException {
    return repository.index().periods().stream()
        .map(period ->
            period.branch().number() + ": " + period.firstZxid() + "-" + period.lastZxid())
        .toList();
  }

  void assertStored(String... expected) throws Exception {
    awaitPeriods(expected);
    stop();
    assertThat(periods()).containsExactly(expected);
    assertThat(Verification.of(repository).problems()).isEmpty();
  }
}
