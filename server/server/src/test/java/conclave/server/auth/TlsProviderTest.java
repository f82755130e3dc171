package conclave.server.auth;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.harness.Issuer;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.config.ZooCfg;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which provider a port gets, and which clients of the JDK it then admits. */
@EnabledOnOs(OS.LINUX)
class TlsProviderTest {
  private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
  private static final String JDK = "ssl.sslProvider=JDK";

  @TempDir private Path dir;
  private final List<AutoCloseable> opened = new ArrayList<>();

  @BeforeEach
  void issueCertificates() throws Exception {
    Issuer issuer = Issuer.root("CN=ca", FAR_FUTURE);
    issuer.writeTrustStore(dir.resolve("ca.pem"));
    issuer.issue(dir.resolve("server.pem"), "CN=server", FAR_FUTURE);
    issuer.issue(dir.resolve("client.pem"), "CN=client", FAR_FUTURE);
  }

  /** Replaces the certificates by those with other kinds of keys, in OpenSSL's words. */
  private void issue(String authority, String server, String client) {
    String script =
        """
        openssl req -x509 -nodes -newkey $1 -subj /CN=ca -keyout ca.key -out ca.pem
        issue() {
          openssl req -nodes -newkey $2 -subj /CN=$1 -keyout $1.pem -out request
          openssl x509 -req -in request -CA ca.pem -CAkey ca.key -CAcreateserial >>$1.pem
        }
        issue server "$2"
        issue client "$3"
        """;
    Command.of("sh", "-ec", script, "sh", authority, server, client).in(dir).run().orFail();
  }

  @AfterEach
  void release() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private Tls settings(String name, String... lines) throws Exception {
    String text =
        "dataDir=/d\nsecureClientPort=0\nssl.keyStore.location=%s\nssl.trustStore.location=%s\n%s"
            .formatted(dir.resolve(name + ".pem"), dir.resolve("ca.pem"), String.join("\n", lines));
    return ZooCfg.parse(text, Map.of()).clientTls();
  }

  private TlsSide server(String... lines) throws Exception {
    TlsSide side =
        TlsContext.accepting(
            settings("server", lines), new TlsMaterial(RenewalChecks.OF_CLIENT), null);
    opened.add(side);
    return side;
  }

  private MemoryConnection connect(SslHandler server, Consumer<SSLParameters> limits)
      throws Exception {
    Tls tls = settings("client");
    SSLEngine engine = CommandTls.context(tls.trustStore(), tls.keyStore()).createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    limits.accept(parameters);
    engine.setSSLParameters(parameters);
    MemoryConnection connection = new MemoryConnection(new SslHandler(engine), server);
    opened.add(connection);
    return connection;
  }

  private MemoryConnection connect(TlsSide server) throws Exception {
    return connect(MemoryConnection.handler(server), parameters -> {});
  }

  private boolean admitsSuite(TlsSide server, String suite) throws Exception {
    return connect(
            MemoryConnection.handler(server),
            parameters -> parameters.setCipherSuites(new String[] {suite}))
        .carriesData();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fips-mode=true | BoringSSL
          ssl.sslProvider=OPENSSL | BoringSSL
          ssl.sslProvider=OPENSSL_REFCNT | BoringSSL
          ssl.sslProvider=JDK | the JDK, as sslProvider says
          ssl.protocol=TLSv1.2 | BoringSSL
          ssl.enabledProtocols=TLSv1.3 | BoringSSL
          ssl.enabledProtocols=TLSv1.1,TLSv1.2 | the JDK, because the JVM's policy decides on TLSv1.1
          ssl.ciphersuites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 | BoringSSL
          ssl.ciphersuites=TLS_AES_256_GCM_SHA384 | the JDK, because BoringSSL can't disable single
          ssl.ciphersuites=TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384 | the JDK, because BoringSSL lacks
          """)
  void theSettingsChooseAProviderThatWorks(String line, String description) throws Exception {
    TlsSide server = server(line);

    assertThat(server.provider().description()).startsWith(description);
    assertThat(connect(server).carriesData()).isTrue();
  }

  @Test
  @Tag("full")
  void aTrustStoreWithVeryManyNamesChoosesTheJdk() throws Exception {
    Path store = dir.resolve("ca.pem");
    StringBuilder all = new StringBuilder(Files.readString(store));
    String units = (",OU=" + "u".repeat(60)).repeat(20);
    for (int i = 0; i < 50; i++) {
      Issuer other = Issuer.root("CN=ca" + i + units, FAR_FUTURE);
      all.append(Files.readString(other.writeTrustStore(dir.resolve("other.pem"))));
    }
    Files.writeString(store, all);

    TlsSide server = server();

    assertThat(server.provider().description()).contains("too long for BoringSSL");
    assertThat(connect(server).carriesData()).isTrue();
  }

  @Test
  void onlyTheListedSuitesAreAccepted() throws Exception {
    String of12 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    String of13 = "TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256";
    TlsSide older = server("ssl.ciphersuites=" + of12);
    TlsSide newer = server("ssl.ciphersuites=" + of13, "ssl.enabledProtocols=TLSv1.3");

    assertThat(List.of(older, newer)).allMatch(side -> side.provider().isNative());
    assertThat(admitsSuite(older, of12)).isTrue();
    assertThat(admitsSuite(older, "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")).isFalse();
    assertThat(admitsSuite(older, "TLS_AES_128_GCM_SHA256")).isFalse();
    assertThat(admitsSuite(newer, "TLS_AES_128_GCM_SHA256")).isTrue();
    assertThat(admitsSuite(newer, of12)).isFalse();
    assertThat(admitsSuite(server("ssl.ciphersuites=" + of13), of12)).isFalse();
  }

  @Test
  void aRequestForBoringSslNeverWidensTheSuites() throws Exception {
    TlsSide server = server("ssl.sslProvider=OPENSSL", "ssl.ciphersuites=TLS_AES_256_GCM_SHA384");

    assertThat(server.provider().isUnwanted()).isTrue();
    assertThat(admitsSuite(server, "TLS_AES_128_GCM_SHA256")).isFalse();
  }

  @Test
  void theDefaultSuitesLackThoseThatTheJvmDisables() throws Exception {
    assertThat(server().context.cipherSuites())
        .containsAll(server(JDK).context.cipherSuites())
        .noneMatch(suite -> suite.startsWith("TLS_RSA_"));
  }

  @Test
  @Tag("full")
  void clientsWithOnlyDheOrCbcSuitesFareAsWithTheJdk() throws Exception {
    issue(P256, "rsa:2048", P256);
    TlsSide boringSsl = server();
    TlsSide jdk = server(JDK);
    assertThat(boringSsl.provider().isNative()).isTrue();

    for (String suite :
        List.of(
            "TLS_DHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_DHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384")) {
      if (!List.of(SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites())
          .contains(suite)) {
        // The policy of some JDKs disables DHE.
        continue;
      }
      assertThat(admitsSuite(boringSsl, suite)).as(suite).isEqualTo(admitsSuite(jdk, suite));
      assertThat(admitsSuite(server("ssl.ciphersuites=" + suite), suite)).as(suite).isTrue();
    }
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(
      strings = {
        "ed25519",
        "ec -pkeyopt ec_paramgen_curve:P-521",
        "rsa-pss",
        "rsa:2048 -pkeyopt rsa_keygen_pubexp:1099511627791"
      })
  void anUnusualKeyOfTheServerOrTheAuthorityChoosesTheJdk(String kind) throws Exception {
    issue(P256, kind, P256);
    assertThat(server().provider().description()).contains("the JDK", "server");
    assertThat(connect(server()).carriesData()).isTrue();

    issue(kind, P256, kind);
    assertThat(server().provider().description()).contains("the JDK", "ca");
    assertThat(connect(server()).carriesData()).isTrue();
  }

  @Test
  @Tag("full")
  void anUnusualKeyForOutgoingConnectionsChoosesTheJdkForIncomingOnes() throws Exception {
    issue(P256, P256, "ec -pkeyopt ec_paramgen_curve:P-521");

    TlsSide server = server("ssl.client.keyStore.location=" + dir.resolve("client.pem"));

    assertThat(connect(server).carriesData()).isTrue();
  }

  @Test
  @Tag("full")
  void aRootWithEcdsaAndSha512ChoosesTheJdk() throws Exception {
    issue(P256 + " -sha512", P256, P256);
    Files.writeString(
        dir.resolve("client.pem"),
        Files.readString(dir.resolve("client.pem")) + Files.readString(dir.resolve("ca.pem")));

    assertThat(connect(server()).carriesData()).isTrue();
  }

  /** The changelog's upgrade step. */
  @ParameterizedTest
  @Tag("full")
  @ValueSource(strings = {"ed25519", "ec -pkeyopt ec_paramgen_curve:P-521"})
  void anUnusualKeyOfOnlyTheClientNeedsTheSetting(String kind) throws Exception {
    issue(P256, P256, kind);

    assertThat(connect(server()).carriesData()).isFalse();
    assertThat(connect(server(JDK)).carriesData()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", JDK})
  void aRefusalNamesItsCause(String provider) throws Exception {
    TlsSide server = server(provider);
    Issuer.root("CN=ca", FAR_FUTURE).issue(dir.resolve("client.pem"), "CN=client", FAR_FUTURE);
    assertThat(connect(server).failure).contains("PKIX path").doesNotContainIgnoringCase("OpenSsl");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", JDK})
  void theAnswerToASecondHelloWaitsInTheQueue(String provider) throws Exception {
    List<Runnable> threads = new ArrayList<>();
    HandshakeQueue queue = new HandshakeQueue(threads::add, 1, () -> 0);
    SslHandler server = MemoryConnection.handler(server(provider), queue.new Steps(), null);
    SSLParameters onlyP256 = server.engine().getSSLParameters();
    onlyP256.setNamedGroups(new String[] {"secp256r1"});
    server.engine().setSSLParameters(onlyP256);
    // The client sends a key only for its first group, so the server asks for another.
    MemoryConnection connection =
        connect(server, client -> client.setNamedGroups(new String[] {"secp384r1", "secp256r1"}));

    for (int hello = 1; hello <= 2; hello++) {
      assertThat(connection.clientTls.handshakeFuture().isDone()).isFalse();
      assertThat(threads).as("hello %s", hello).hasSize(1);
      threads.removeFirst().run();
      connection.exchange();
    }

    assertThat(threads).isEmpty();
    assertThat(connection.carriesData()).as(connection.failure).isTrue();
  }
}
