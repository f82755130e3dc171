package conclave.server.loop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.keyspace.KeyRange;
import conclave.keyspace.Keyspace;
import conclave.keyspace.KeyspaceService;
import conclave.keyspace.Limits;
import conclave.keyspace.Reply;
import conclave.keyspace.Request;
import conclave.server.admin.ServerMetrics;
import conclave.server.loop.ReplicaLoopTest.NoClients;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import conclave.storage.simulated.Faults;
import conclave.storage.simulated.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The keys of a standalone server, over its threads and its disk. */
@Timeout(60)
class ReplicatedKeyspaceTest {
  private static final KeyspaceService.Status STATUS = new KeyspaceService.Status(1, 1, 1, 1, 1);

  /** A server's life. */
  private interface Life {
    void live(KeyspaceService keys) throws InterruptedException;
  }

  private static void run(SimulatedDisk disk, Life life) throws InterruptedException {
    try (Storage storage = Storage.open(StorageOptions.in(Path.of("/data")), disk)) {
      SharedTree tree = new SharedTree(storage.recover(StateConfig.DEFAULT, Notices.NONE).state());
      ReplicaLoop replica =
          LoneReplica.over(
              storage,
              tree,
              new NoClients(),
              new ServerMetrics(),
              (code, what, cause) -> {
                throw new AssertionError(what, cause);
              });
      replica.start();
      life.live(
          new ReplicatedKeyspace(
              replica,
              tree,
              check -> new CompletableFuture<>(),
              List::of,
              () -> STATUS,
              () -> Long.MAX_VALUE));
      replica.stop();
      replica.close();
    }
  }

  private static Request put(String key, String value, long lease) {
    return new Request.Put(key.getBytes(UTF_8), value.getBytes(UTF_8), lease, false, false, false);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static String value(Keyspace keyspace, String key) {
    Request.Range range = Request.Range.of(KeyRange.of(key.getBytes(UTF_8)));
    Reply.Range reply = (Reply.Range) keyspace.read(range, Limits.DEFAULT);
    return new String(reply.kvs().get(0).value(), UTF_8);
  }

  @Test
  void keysSurviveARestart() throws InterruptedException {
    SimulatedDisk disk = new SimulatedDisk(Faults.NONE);
    run(
        disk,
        keys -> {
          BlockingQueue<Keyspace> changes = new LinkedBlockingQueue<>();
          KeyspaceService.Subscription subscription = keys.subscribe(changes::add);
          assertThat(await(keys.execute(new Request.LeaseGrant(7, 100))))
              .isEqualTo(new Reply.LeaseGrant(1, 7, 100));
          assertThat(await(keys.execute(put("a", "1", 7)))).isEqualTo(new Reply.Put(2, null));
          assertThat(value(keys.applied(), "a")).isEqualTo("1");
          assertThat(await(keys.latest()).revision()).isEqualTo(2);
          assertThat(await(keys.keepAlive(7))).isEqualTo(100);
          assertThat(await(keys.keepAlive(8))).isZero();
          assertThat(await(keys.remainingMs(7))).isBetween(30_000L, 100_000L);
          Keyspace seen = changes.poll(30, TimeUnit.SECONDS);
          while (seen != null && seen.revision() < 2) {
            seen = changes.poll(30, TimeUnit.SECONDS);
          }
          assertThat(seen).isNotNull();
          subscription.close();
        });
    run(
        disk.afterKill(Faults.NONE),
        keys -> {
          assertThat(value(keys.applied(), "a")).isEqualTo("1");
          assertThat(await(keys.remainingMs(7))).isPositive();
          assertThat(await(keys.execute(new Request.LeaseRevoke(7)))).isEqualTo(new Reply.Done(3));
          assertThat(keys.applied().keyCount()).isZero();
        });
  }
}
