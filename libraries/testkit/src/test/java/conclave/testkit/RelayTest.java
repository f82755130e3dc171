package conclave.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RelayTest {
  /** The relay accepts the client's connection before it connects to the server. */
  @Test
  void refuseClosesAConnectionThatIsStillBeingOpened() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    AtomicReference<Relay> relay = new AtomicReference<>();
    try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
      relay.set(
          Relay.to(() -> {
            relay.get().refuse();
            return server.getLocalPort();
          }));
      int port = URI.create("tcp://" + relay.get().connectString()).getPort();
      try (Relay refusing = relay.get();
          Socket client = new Socket(loopback, port)) {
        client.setSoTimeout(60_000);
        assertThat(client.getInputStream().read()).isNegative();
      }
    }
  }
}
