package conclave.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Request;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.server.admin.ServerMetrics;
import conclave.state.Caller;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReplicaLoopTest {
  private final SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
  private final Storage storage = Storage.open(StorageOptions.in(Path.of("/data")), disk);
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final SharedTree tree =
      new SharedTree(storage.recover(StateConfig.DEFAULT, Notices.NONE).state());
  private final ReplicaLoop replica =
      LoneReplica.over(
          storage,
          tree,
          new NoClients(),
          new ServerMetrics(),
          (code, what, cause) -> failures.add(what + " " + cause));

  private void write(long sessionId) {
    replica.submit(
        new Submission(
            null, new Caller(sessionId, 0, List.of()), new Request.CreateSession(30_000), 0));
    replica.flush();
  }

  @Test
  void inputsAreProcessedWhileTheDiskHangs() throws InterruptedException {
    replica.start();
    write(1);
    Awaitility.await().until(() -> tree.lastAppliedZxid() == 1);
    CountDownLatch hangs = new CountDownLatch(1);
    CountDownLatch works = new CountDownLatch(1);
    disk.faults((operation, path, call) -> {
      hangs.countDown();
      try {
        works.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return Faults.Fault.NONE;
    });
    write(2);
    hangs.await();
    write(3);
    CompletableFuture<Void> processed = new CompletableFuture<>();
    replica.submitNow((Input) ignored -> processed.complete(null));
    processed.join();
    assertThat(tree.lastAppliedZxid()).isEqualTo(1);
    works.countDown();
    Awaitility.await().until(() -> tree.lastAppliedZxid() == 3);
    disk.faults(Faults.NONE);
    replica.stop();
    replica.close();
    storage.close();
    assertThat(failures).isEmpty();
  }

  static final class NoClients implements Clients {
    @Override
    public void serve(Serving whom) {}

    @Override
    public void flush() {}

    @Override
    public void pause(Delivery.Pause step) {}
  }
}
