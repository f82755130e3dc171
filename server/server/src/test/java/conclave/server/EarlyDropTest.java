package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Certificates;
import conclave.harness.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS connections to a member without a leader. */
@Timeout(60)
class EarlyDropTest {
  @TempDir Path dir;

  @Test
  void connectionIsClosedBeforeTheHandshakeWithoutALeader() throws Exception {
    Path keys = Certificates.keyStore(dir.resolve("server.p12"), "CN=server", "ip:127.0.0.1");
    Files.writeString(dir.resolve("myid"), "1\n");
    try (ConclaveServer server =
            Servers.start(
                dir,
                "secureClientPort=0",
                "secureClientPortAddress=127.0.0.1",
                "ssl.clientAuth=none",
                "ssl.keyStore.location=" + keys,
                "ssl.keyStore.password=" + Certificates.PASSWORD,
                "netty.server.earlyDropSecureConnectionHandshakes=true",
                "initLimit=5",
                "syncLimit=5",
                "server.1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next(),
                "server.2=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next());
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.secureClientPort())) {
      client.setSoTimeout(30_000);
      assertThat(client.getInputStream().read()).as("closed without an answer").isEqualTo(-1);
    }
  }
}
