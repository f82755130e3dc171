package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.cli.common.ExitCode;
import conclave.testkit.Relay;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that {@code conclave create -e} keeps its session open. */
@Timeout(300)
class EphemeralCommandTest extends CommandsAgainstAServer {
  @Test
  void endsWhenTheSessionHasExpired() throws Exception {
    try (Relay relay = relay()) {
      CompletableFuture<Integer> running =
          startAt(relay, "create", "-e", "--timeout", "2000", "/ephemeral");
      await().atMost(SOON).until(() -> captured.err().contains("press Ctrl-C"));
      relay.refuse();
      assertThat(running.get(60, TimeUnit.SECONDS)).isEqualTo(ExitCode.NO_CONNECTION);
      assertThat(captured.err()).contains("The session has expired");
    }
  }
}
