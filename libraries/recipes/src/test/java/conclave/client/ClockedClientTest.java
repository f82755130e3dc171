package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.testkit.TestServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client's behaviour after a pause of its process. */
@Timeout(120)
class ClockedClientTest {
  /** The session is lost after certainFor has read the session, and before it reads the clock. */
  @Test
  void nextSessionDoesNotProlongTheLostOne() {
    AtomicReference<Runnable> onRead = new AtomicReference<>();
    AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
    Thread test = Thread.currentThread();
    try (TestServer server = TestServer.start("tickTime=100", "minSessionTimeout=200");
        ConclaveClient client =
            ClockedClient.connect(
                    server.connectString(),
                    ClientOptions.defaults().withSessionTimeoutMs(1_000),
                    () -> {
                      Runnable once =
                          Thread.currentThread() == test ? onRead.getAndSet(null) : null;
                      if (once != null) {
                        once.run();
                      }
                      return ahead.get();
                    })
                .join()) {
      long session = client.sessionId();
      ConclaveClient bound = client.inThisSession();
      assertThat(bound.certainFor()).isPositive();
      onRead.set(() -> {
        ahead.set(Duration.ofHours(1));
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> client.sessionId() != session && client.state().isConnected());
      });
      assertThat(bound.certainFor()).isZero();
      assertThat(client.sessionId()).isNotEqualTo(session);
    }
  }
}
