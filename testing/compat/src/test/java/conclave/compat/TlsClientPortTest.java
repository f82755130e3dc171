package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client port that accepts TLS and plain connections, and checks clients' host names. */
final class TlsClientPortTest extends OneServer {
  private static final int READ_LIMIT_MS = 60_000;

  private static final Path DIR = newDirectory();
  private static final Path SERVER = keys("server", "dns:localhost");
  private static final Path NAMED = keys("named", "dns:localhost");
  private static final Path ADDRESSED = keys("addressed", "ip:127.0.0.1");
  private static final Path ELSEWHERE = keys("elsewhere", "dns:abc");
  private static final Path TRUST =
      KeyStores.trusting(DIR.resolve("trust.p12"), SERVER, NAMED, ADDRESSED, ELSEWHERE);

  TlsClientPortTest() {
    super(
        ServerSpec.standard()
            .with("client.portUnification", "true")
            .with("ssl.keyStore.location", SERVER.toString())
            .with("ssl.keyStore.password", KeyStores.PASSWORD)
            .with("ssl.trustStore.location", TRUST.toString())
            .with("ssl.trustStore.password", KeyStores.PASSWORD)
            .with("ssl.clientHostnameVerification", "true")
            .with("fips-mode", "false")
            .with("ensembleAuthName", "east, west")
            .property(
                "zookeeper.authProvider.1",
                "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider")
            .property(
                "zookeeper.authProvider.x509",
                "org.apache.zookeeper.server.auth.X509AuthenticationProvider")
            .property(
                "zookeeper.serverCnxnFactory",
                "org.apache.zookeeper.server.NettyServerCnxnFactory"));
  }

  private static Path newDirectory() {
    try {
      return Files.createTempDirectory("conclave-keys-");
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Path keys(String name, String alternativeNames) {
    return KeyStores.keyStore(DIR.resolve(name + ".p12"), "CN=" + name, alternativeNames);
  }

  @AfterAll
  static void removeKeys() throws IOException {
    Directories.delete(DIR);
  }

  private SSLSocket connect(Path keys, String protocol)
      throws IOException, GeneralSecurityException {
    KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
    own.init(load(keys), KeyStores.PASSWORD.toCharArray());
    TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
    trusted.init(load(TRUST));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
    SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout(READ_LIMIT_MS);
    socket.setEnabledProtocols(new String[] {protocol});
    return socket;
  }

  private static KeyStore load(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(in, KeyStores.PASSWORD.toCharArray());
      return store;
    }
  }

  /** The answer to a four-letter word; empty if the server refuses the connection. */
  private static String ask(SSLSocket socket) {
    try (socket) {
      socket.getOutputStream().write("ruok".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException refused) {
      return "";
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void tls12AndTls13AreEnabled(String protocol) throws Exception {
    assertThat(ask(connect(ADDRESSED, protocol))).isEqualTo("imok");
  }

  @Test
  void certificateMustMatchTheClientsHost() throws Exception {
    assertThat(ask(connect(NAMED, "TLSv1.3"))).isEqualTo("imok");
    assertThat(ask(connect(ELSEWHERE, "TLSv1.3"))).isEmpty();
  }

  @Test
  void clientCannotRenegotiate() throws Exception {
    SSLSocket socket = connect(ADDRESSED, "TLSv1.2");
    socket.startHandshake();
    socket.startHandshake();
    assertThat(ask(socket)).isEmpty();
  }

  /** The client is disconnected without an answer, so that it tries its next server. */
  @Test
  void clientOfAnotherEnsembleIsDisconnected() throws IOException {
    Wire ours = session();
    ours.ok(Requests.auth("ensemble", "west"));
    ours.ok(Requests.exists("/", false));
    Wire other = session();
    other.send(Requests.auth("ensemble", "north"));
    assertThat(other.closedByServer()).isTrue();
  }
}
