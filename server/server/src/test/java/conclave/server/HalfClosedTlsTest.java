package conclave.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Certificates;
import java.nio.file.Path;
import java.security.KeyStore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class HalfClosedTlsTest {
  @TempDir Path dir;

  /** As {@code echo mntr | socat - OPENSSL:HOST:PORT} does. */
  @ParameterizedTest
  @ValueSource(strings = {"OPENSSL", "JDK"})
  void wordIsAnsweredAfterTheClientHasClosedItsSide(String provider) throws Exception {
    Path keys = Certificates.keyStore(dir.resolve("server.p12"), "CN=server", "ip:127.0.0.1");
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(KeyStore.getInstance(keys.toFile(), Certificates.PASSWORD.toCharArray()));
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    try (ConclaveServer server =
        Servers.start(
            dir,
            "secureClientPort=0",
            "secureClientPortAddress=127.0.0.1",
            "4lw.commands.whitelist=mntr",
            "ssl.sslProvider=" + provider,
            "ssl.clientAuth=none",
            "ssl.keyStore.location=" + keys,
            "ssl.keyStore.password=" + Certificates.PASSWORD)) {
      for (int i = 0; i < 10; i++) {
        try (SSLSocket client =
            (SSLSocket)
                context.getSocketFactory().createSocket("127.0.0.1", server.secureClientPort())) {
          client.setSoTimeout(30_000);
          client.getOutputStream().write("mntr\n".getBytes(US_ASCII));
          client.shutdownOutput();

          assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
              .contains("zk_version");
        }
      }
    }
  }
}
