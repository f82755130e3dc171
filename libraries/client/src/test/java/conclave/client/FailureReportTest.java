package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.testkit.TestServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A failed call shows where it was made, and says what is wrong. */
@Timeout(120)
class FailureReportTest {
  private static TestServer server;
  private static ConclaveClient client;
  private static BlockingClient blocking;

  @BeforeAll
  static void start() {
    server = TestServer.start();
    client = ConclaveClient.builder(server.connectString()).connectBlocking();
    blocking = client.blocking();
    blocking.create("/read-only", null, CreateMode.PERSISTENT, Acl.READ_ONLY);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @Test
  void everyWayToWaitShowsTheCaller() {
    ConclaveClient closed = ConclaveClient.builder(server.connectString()).connectBlocking();
    closed.close();
    List<ThrowingCallable> calls =
        List.of(
            () -> blocking.getData("/missing"),
            () -> blocking.setData("/read-only", null),
            () -> blocking.ensurePath("/read-only/child"),
            () -> closed.blocking().exists("/"),
            () -> client.getData("/missing").join().orThrow(),
            () -> client.transaction().delete("/missing", 0).commit().join().orThrow(),
            () -> client.throwing().getData("/missing").join());
    for (ThrowingCallable call : calls) {
      assertThat(catchThrowable(call).getStackTrace())
          .as("call " + calls.indexOf(call))
          .anyMatch(frame -> frame.getMethodName().equals("everyWayToWaitShowsTheCaller"));
    }
  }

  @Test
  void callersOfOneFailureGetTheirOwnExceptions() {
    CompletableFuture<?> failed = client.setData("/read-only", null);
    Throwable first = catchThrowable(() -> blocking.await(failed));

    assertThatThrownBy(() -> blocking.await(failed))
        .isNotSameAs(first)
        .isInstanceOf(RefusedException.class)
        .hasMessage(first.getMessage());
  }

  @Test
  void refusalsAreInPlainWords() {
    assertThatThrownBy(() -> blocking.create("/missing/child", null, CreateMode.PERSISTENT))
        .hasMessage(
            "create /missing/child was refused: its parent does not exist; createWithParents"
                + " creates missing parents (NO_NODE)");
    assertThatThrownBy(() -> blocking.getChildren("/missing"))
        .hasMessage("getChildren /missing was refused: the znode does not exist (NO_NODE)");
    assertThatThrownBy(() -> blocking.setData("/read-only", null))
        .hasMessage("setData /read-only was refused: this client lacks the permission (NO_AUTH)");
  }
}
