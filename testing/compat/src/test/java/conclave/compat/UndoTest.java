package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.harness.Command;
import conclave.harness.FailureEvidence;
import conclave.protocol.CreateMode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@code history} and {@code undo} on the directories of a mixed ensemble, whose members roll logs
 * and take snapshots meanwhile. ZooKeeper's snapshots are fuzzy.
 */
@Tag("full")
@Timeout(300)
final class UndoTest {
  private static final int ZNODES = 300;

  private static String run(int exitCode, Ensemble ensemble, int sid, String... words) {
    Stream<String> source = Stream.of("--from", ensemble.dataDirectory(sid).toString());
    Command.Result ended =
        CommandProcess.conclave(Stream.concat(Stream.of(words), source).toList(), List.of());
    assertThat(ended.exitCode()).as(ended.out()).isEqualTo(exitCode);
    return ended.out();
  }

  @Test
  void theFilesOfBothKindsOfMembersUndoADeletion() {
    try (Ensemble ensemble =
            Ensemble.start(Mix.of("AC"), Ensemble.spec().with("snapCount", "200"));
        ConclaveClient client = ConclaveClient.connect(ensemble.connectString()).join()) {
      client.create("/app", null, CreateMode.PERSISTENT).join().orThrow();
      long zxid =
          IntStream.range(0, ZNODES)
              .mapToObj(i -> client.create("/app/" + i, bytes(i), CreateMode.PERSISTENT))
              .toList()
              .get(ZNODES - 1)
              .join()
              .orThrow()
              .stat()
              .czxid();
      String moment = "0x" + Long.toHexString(zxid);
      client.deleteTree("/app").join();
      client.create("/busy", null, CreateMode.PERSISTENT).join().orThrow();
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Void> worker =
          CompletableFuture.runAsync(() -> {
            try {
              while (!done.get()) {
                client.setData("/busy", null).join().orThrow();
              }
            } catch (RuntimeException e) {
              FailureEvidence.noteTimeout();
              throw e;
            }
          });
      try {
        String servers = ensemble.connectString();
        for (int sid : ensemble.ids()) {
          assertThat(run(0, ensemble, sid, "history", "/app/7"))
              .contains("create  /app/7  1 B \"7\"", "delete  /app/7  was 1 B \"7\"");
          assertThat(run(0, ensemble, sid, "undo", "/app", "--to", moment, "-y", servers))
              .contains(sid == 1 ? "301 of 301 changes written" : "Nothing to write");
        }
      } finally {
        done.set(true);
        worker.join();
      }
      client.sync("/").join();
      for (int i = 0; i < ZNODES; i++) {
        assertThat(client.getData("/app/" + i).join().orThrow().data()).isEqualTo(bytes(i));
      }

      try (ServerProcess other = ServerProcess.start(Target.CONCLAVE, ServerSpec.standard())) {
        assertThat(run(1, ensemble, 2, "undo", "/app", "--to", moment, "-y", other.connectString()))
            .contains("The files belong to ensemble");
      }
    }
  }

  private static byte[] bytes(int number) {
    return Integer.toString(number).getBytes(UTF_8);
  }
}
