package conclave.server.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.protocol.Request;
import conclave.server.admin.ServerMetrics;
import conclave.state.Caller;
import conclave.state.EventSink;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.state.StateMachine;
import conclave.storage.DiskFile;
import conclave.storage.ForwardingDisk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SnapshotKeeperTest {

  private enum Step {
    CREATE,
    FORCE
  }

  /** Holds the thread {@code conclave-snapshot} up at one step until the test allows it. */
  private static final class SlowDisk extends ForwardingDisk {
    final CountDownLatch reached = new CountDownLatch(1);
    final CountDownLatch allowed = new CountDownLatch(1);
    private final Step slow;

    SlowDisk(Step slow) {
      super(new SimulatedDisk(Faults.NONE));
      this.slow = slow;
    }

    private void pass(Step step) {
      if (step == slow && Thread.currentThread().getName().equals("conclave-snapshot")) {
        reached.countDown();
        await(allowed);
      }
    }

    @Override
    public DiskFile create(Path path) throws IOException {
      pass(Step.CREATE);
      return new File(super.create(path)) {
        @Override
        public void force(boolean metadata) throws IOException {
          pass(Step.FORCE);
          super.force(metadata);
        }
      };
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(50, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The replica's thread calls it when the leader sends another history: a quorum may wait. */
  @Test
  void abandonDoesNotWaitForTheDisk() throws Exception {
    SlowDisk disk = new SlowDisk(Step.FORCE);
    Path data = Path.of("/data");
    try (Storage storage = Storage.open(StorageOptions.in(data), disk)) {
      SharedTree tree = new SharedTree(storage.recover(StateConfig.DEFAULT, Notices.NONE).state());
      SnapshotKeeper keeper =
          new SnapshotKeeper(tree, storage, 3, null, new ServerMetrics(), Clock.SYSTEM);
      CompletableFuture<Path> abandoned = new CompletableFuture<>();
      keeper.begin(Runnable::run, abandoned);
      await(disk.reached);
      keeper.abandon();
      StateMachine leaders = new StateMachine(StateConfig.DEFAULT);
      leaders.apply(
          leaders.prepare(
              new Request.CreateSession(9000), new Caller(7, 0, List.of()), 0x200000005L, 0),
          EventSink.NONE);
      storage.install(leaders);
      keeper.stateReplaced(storage.snapshots());
      tree.replace(leaders);
      assertThat(abandoned).isNotDone();

      disk.allowed.countDown();
      assertThatThrownBy(() -> abandoned.get(50, TimeUnit.SECONDS)).hasMessageContaining("history");
      assertThat(disk.list(data.resolve("version-2")))
          .filteredOn(name -> name.startsWith("snapshot."))
          .containsExactly("snapshot.200000005");

      CompletableFuture<Path> next = new CompletableFuture<>();
      while (!next.isDone() || next.isCompletedExceptionally()) {
        // The former image is closed a moment after its snapshot has failed.
        next = new CompletableFuture<>();
        keeper.begin(Runnable::run, next);
        next.exceptionally(failed -> data).get(50, TimeUnit.SECONDS);
      }
      assertThat(next.get()).hasFileName("snapshot.200000005");
      keeper.stop();
    }
  }

  /** Otherwise it would hide that the disk has lost something that was acknowledged. */
  @Test
  void aSnapshotCountsOnlyWhenTheLogIsDurable() throws Exception {
    Path data = Path.of("/data");
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    try (Storage storage = Storage.open(StorageOptions.in(data), disk)) {
      SharedTree tree = new SharedTree(storage.recover(StateConfig.DEFAULT, Notices.NONE).state());
      StateMachine state = tree.state();
      state.apply(
          state.prepare(new Request.CreateSession(9000), new Caller(7, 0, List.of()), 5, 0),
          EventSink.NONE);
      SnapshotKeeper keeper =
          new SnapshotKeeper(tree, storage, 3, null, new ServerMetrics(), Clock.SYSTEM);
      BlockingQueue<Runnable> log = new LinkedBlockingQueue<>();
      CompletableFuture<Path> done = new CompletableFuture<>();
      keeper.begin(log::add, done);
      Runnable naming = log.take();
      assertThat(disk.list(data.resolve("version-2"))).doesNotContain("snapshot.5");
      naming.run();
      assertThat(done.get()).hasFileName("snapshot.5");
      assertThat(disk.list(data.resolve("version-2"))).contains("snapshot.5");
      keeper.stop();
    }
  }

  /** It may be needed for a quorum, and waits for no longer than initLimit. */
  @Test
  void aSnapshotForTheDiskGivesWayToALearner() throws Exception {
    SlowDisk disk = new SlowDisk(Step.CREATE);
    try (Storage storage = Storage.open(StorageOptions.in(Path.of("/data")), disk)) {
      SharedTree tree = new SharedTree(storage.recover(StateConfig.DEFAULT, Notices.NONE).state());
      SnapshotKeeper keeper =
          new SnapshotKeeper(tree, storage, 3, null, new ServerMetrics(), Clock.SYSTEM);
      CompletableFuture<Path> forTheDisk = new CompletableFuture<>();
      keeper.begin(Runnable::run, forTheDisk);
      await(disk.reached);
      assertThat(keeper.forLearner()).isNull();
      keeper.abandon();

      disk.allowed.countDown();
      assertThatThrownBy(() -> forTheDisk.get(50, TimeUnit.SECONDS))
          .isInstanceOf(CancellationException.class);
      Awaitility.await().atMost(Duration.ofSeconds(50)).until(() -> keeper.forLearner() != null);
      keeper.stop();
    }
  }
}
