package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
  private static final int TICK_MS = 20;

  /** Each scenario's deadline has a larger margin. */
  private static final int HARMLESS_DELAY_MS = 200;

  /** One server behind three relays, which the client takes for an ensemble of three. */
  private final TestServer server = TestServer.start("tickTime=500");

  private Relay first;
  private Relay second;
  private Relay third;
  private List<SessionState> states;
  private ConclaveClient client;
  private long sessionId;

  /**
   * Runs a scenario that depends on timing. It repeats a failed one only if a timer shows that the
   * machine has delayed this JVM meanwhile.
   */
  private void inTime(Runnable scenario) {
    for (int left = 4; true; left--) {
      connectToFirst();
      ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
      AtomicLong countedMs = new AtomicLong();
      long beganNanos = System.nanoTime();
      timer.scheduleWithFixedDelay(
          () -> countedMs.addAndGet(TICK_MS), 0, TICK_MS, TimeUnit.MILLISECONDS);
      try {
        scenario.run();
        return;
      } catch (AssertionError | ConditionTimeoutException e) {
        long delayMs =
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) - countedMs.get();
        if (delayMs <= HARMLESS_DELAY_MS || left == 0) {
          throw new AssertionError("Failed while the machine's delays were " + delayMs + " ms", e);
        }
      } finally {
        timer.shutdownNow();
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
    inTime(() -> {
      second.open();
      third.open();
      first.stall();
      awaitConnectionWithin(SESSION_TIMEOUT_MS / 2);
    });
  }

  @Test
  void sessionSurvivesTwoSilentServers() {
    inTime(() -> {
      second.stall();
      third.open();
      first.stall();
      awaitConnectionWithin(SESSION_TIMEOUT_MS);
    });
  }

  @Test
  void sessionIsLostByTheClientsClockWhenAllServersAreSilent() {
    inTime(() -> {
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
