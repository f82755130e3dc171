package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import conclave.client.ScriptedServer.Peer;
import conclave.harness.Await;
import conclave.harness.LogLines;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SessionLogTest {
  private static final int SESSION_MS = 600_000;

  @Test
  void eachChangeIsOneLine() throws Exception {
    try (LogLines log = new LogLines(Level.INFO);
        ScriptedServer server = new ScriptedServer()) {
      CompletableFuture<ConclaveClient> connecting = ConclaveClient.connect(server.address());
      accept(server).close();
      // A failed attempt is no change.
      server.accept().close();
      accept(server).close();
      try (Peer peer = server.accept()) {
        peer.readHandshake();
        peer.refuseSession();
      }
      try (Peer peer = accept(server)) {
        ConclaveClient client = connecting.join();
        Await.until("the next session", () -> lines(log).size() == 5);
        CompletableFuture<Void> closed = client.closeAsync();
        peer.refuse(peer.readRequest().xid(), 1, 0);
        closed.join();
      }

      String suspended =
          "Session 0x5e551011 is suspended: lost the connection to "
              + server.address()
              + " (the server closed the connection); reconnecting";
      String at = " session 0x5e551011 at " + server.address() + ", timeout 600000 ms";
      assertThat(lines(log))
          .containsExactly(
              suspended,
              "Resumed" + at,
              suspended,
              "Session 0x5e551011 is lost, and with it its ephemeral znodes: the server has"
                  + " expired it; starting another session",
              "Opened" + at);
    }
  }

  private static Peer accept(ScriptedServer server) throws IOException {
    Peer peer = server.accept();
    peer.readHandshake();
    peer.answerHandshake(SESSION_MS, 0x5e551011);
    return peer;
  }

  /** The lines of this test's session; clients of other tests may still be running. */
  private static List<String> lines(LogLines log) {
    return log.messages().stream().filter(line -> line.contains("0x5e551011")).toList();
  }
}
