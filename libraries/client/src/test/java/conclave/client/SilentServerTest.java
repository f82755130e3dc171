package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server that accepts connections but doesn't answer, like a process stopped by SIGSTOP. */
@Timeout(300)
@Tag("full")
class SilentServerTest {
  private static final int SESSION_TIMEOUT_MS = 6_000;

  /** One server behind three relays, which the client takes for an ensemble of three. */
  private final TestServer server = TestServer.start("tickTime=500");

  private Relay first;
  private Relay second;
  private Relay third;
  private List<SessionState> states;
  private ConclaveClient client;
  private long sessionId;

  /**
   * Runs a scenario that depends on timing, and repeats it up to twice, since a pause of the
   * machine can make it fail.
   */
  private void inTime(Runnable scenario) {
    for (int left = 2; true; left--) {
      connectToFirst();
      try {
        scenario.run();
        return;
      } catch (AssertionError | ConditionTimeoutException e) {
        if (left == 0) {
          throw e;
        }
      } finally {
        disconnect();
      }
    }
  }

  private void connectToFirst() {
    first = Relay.to(server::port);
    second = Relay.to(server::port);
    third = Relay.to(server::port);
    states = new CopyOnWriteArrayList<>();
    second.refuse();
    third.refuse();
    String servers =
        String.join(",", first.connectString(), second.connectString(), third.connectString());
    ClientOptions options =
        ClientOptions.defaults().withSessionTimeoutMs(SESSION_TIMEOUT_MS).withRenewSession(false);
    client = ConclaveClient.connect(servers, options).join();
    sessionId = client.sessionId();
    client.onSession(event -> states.add(event.state()));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> states.equals(List.of(SessionState.CONNECTED)));
  }

  private void disconnect() {
    List.of(first, second, third).forEach(Relay::open);
    client.close();
    List.of(first, second, third).forEach(Relay::close);
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void clientReconnectsWithinHalfTheSessionTimeout() {
    inTime(
        () -> {
          second.open();
          third.open();
          first.stall();
          awaitConnectionWithin(SESSION_TIMEOUT_MS / 2);
        });
  }

  @Test
  void sessionSurvivesTwoSilentServers() {
    inTime(
        () -> {
          second.stall();
          third.open();
          first.stall();
          awaitConnectionWithin(SESSION_TIMEOUT_MS);
        });
  }

  @Test
  void sessionIsLostByTheClientsClockWhenAllServersAreSilent() {
    inTime(
        () -> {
          second.stall();
          third.stall();
          first.stall();
          await()
              .atMost(Duration.ofMillis(SESSION_TIMEOUT_MS + 500))
              .until(() -> states.contains(SessionState.LOST));
          assertThat(states)
              .containsExactly(SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.LOST);
          assertThat(client.certainFor()).isZero();
        });
  }

  private void awaitConnectionWithin(int ms) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMillis(ms))
        .until(() -> states.size() >= 3);
    assertThat(states)
        .containsExactly(SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.CONNECTED);
    assertThat(client.sessionId()).isEqualTo(sessionId);
    assertThat(client.exists("/").join()).isPresent();
  }
}
