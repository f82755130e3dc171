package conclave.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that refuses a client causes a reset if the handshake has already arrived. */
class RefusedConnectionTest {
  private static final ClientOptions OPTIONS = ClientOptions.defaults().withFirstConnectWithinMs(0);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theProbableReasonsAreNamed(boolean isReset) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      new Thread(() -> refuseAll(server, isReset)).start();

      assertThat(ConclaveClient.connect("127.0.0.1:" + server.getLocalPort(), OPTIONS))
          .failsWithin(Duration.ofSeconds(60))
          .withThrowableThat()
          .withMessageContaining("maxClientCnxns");
    }
  }

  private static void refuseAll(ServerSocket server, boolean isReset) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getInputStream().read(new byte[1024]);
        client.setSoLinger(isReset, 0);
      } catch (IOException gone) {
        // The client or the test has ended.
      }
    }
  }
}
