package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import conclave.harness.Certificates;
import conclave.harness.Http;
import conclave.harness.LogLines;
import conclave.harness.RawClient;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.server.auth.Identities;
import conclave.server.auth.TlsException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The AdminServer's port with TLS: in addition to plain HTTP, instead of it, and with client
 * certificates.
 */
@Timeout(300)
class AdminTlsTest {
  private static final String SUPER_DIGEST =
      "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

  @TempDir static Path certificates;
  private static Path serverKeys;
  private static Path operatorKeys;
  private static Path strangerKeys;
  private static Path trustOfServer;
  private static Path trustOfClients;

  @TempDir Path dir;
  private ConclaveServer server;

  @BeforeAll
  static void makeCertificates() throws Exception {
    serverKeys =
        Certificates.keyStore(certificates.resolve("server.p12"), "CN=server", "ip:127.0.0.1");
    // Operators' certificates usually contain no host name; ZooKeeper's AdminServer accepts them.
    operatorKeys = Certificates.keyStore(certificates.resolve("operator.p12"), "CN=operator", "");
    strangerKeys = Certificates.keyStore(certificates.resolve("stranger.p12"), "CN=stranger", "");
    trustOfServer =
        Certificates.trusting(certificates.resolve("trust.p12"), "PKCS12", operatorKeys);
    trustOfClients =
        Certificates.trusting(certificates.resolve("clients.p12"), "PKCS12", serverKeys);
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  private int start(String... lines) throws Exception {
    server =
        Servers.start(
            dir,
            "admin.enableServer=true",
            "admin.serverPort=0",
            "admin.serverAddress=127.0.0.1",
            String.join("\n", lines));
    return server.adminPort();
  }

  private int startWithKeys(String... lines) throws Exception {
    return start(
        Stream.concat(
                Stream.of(
                    "ssl.quorum.keyStore.location=" + serverKeys,
                    "ssl.quorum.keyStore.password=" + Certificates.PASSWORD,
                    "ssl.quorum.trustStore.location=" + trustOfServer,
                    "ssl.quorum.trustStore.password=" + Certificates.PASSWORD),
                Stream.of(lines))
            .toArray(String[]::new));
  }

  private static int ask(String scheme, int port, @Nullable Path keys) throws Exception {
    return ask(scheme, port, keys, new SSLParameters());
  }

  private static int ask(String scheme, int port, @Nullable Path keys, SSLParameters parameters)
      throws Exception {
    HttpResponse<String> answer =
        Http.at(scheme + "://127.0.0.1:" + port)
            .tls(context(keys), parameters)
            .version(HttpClient.Version.HTTP_2)
            .get("/commands/ruok");
    assertThat(answer.body()).contains("\"command\" : \"ruok\"");
    return answer.statusCode();
  }

  /** Requests a snapshot with the operator's certificate, and returns the HTTP status. */
  private static int snapshot(int port) throws Exception {
    return Http.at("https://127.0.0.1:" + port)
        .tls(context(operatorKeys))
        .version(HttpClient.Version.HTTP_2)
        .authorization("x509")
        .get("/commands/snapshot?streaming=false")
        .statusCode();
  }

  private void setRootAcl(Acl acl) throws IOException {
    try (RawClient client = RawClient.connect(server.clientPort())) {
      client.auth("digest", "super:secret");
      Request.SetAcl request = new Request.SetAcl("/", List.of(acl), -1);
      assertThat(client.request(1, OpCode.SET_ACL.code(), request::write).error()).isZero();
    }
  }

  private static SSLContext context(@Nullable Path keys)
      throws IOException, GeneralSecurityException {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(Certificates.load(trustOfClients));
    KeyManagerFactory mine = KeyManagerFactory.getInstance("PKIX");
    if (keys != null) {
      mine.init(Certificates.load(keys), Certificates.PASSWORD.toCharArray());
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys == null ? null : mine.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static int status(String url, @Nullable Path keys, String... authorizations)
      throws Exception {
    Http admin = Http.at(url).tls(context(keys)).authorization(authorizations);
    return admin.send(url.endsWith("/restore") ? "POST" : "GET", "", "").statusCode();
  }

  @Test
  @Tag("full")
  void protectedSnapshotsRefuseAMadeUpPasswordAndAreAudited() throws Exception {
    try (LogLines log = new LogLines(Level.INFO)) {
      int port = start("protect.snapshots=true", "audit.enable=true", SUPER_DIGEST);
      String commands = "http://127.0.0.1:" + port + "/commands/";
      for (String command : List.of("snapshot", "restore")) {
        assertThat(status(commands + command, null)).isEqualTo(401);
        assertThat(status(commands + command, null, "digest made:up")).isEqualTo(403);
        assertThat(status(commands + command, null, "ip")).isEqualTo(403);
      }
      assertThat(status(commands + "snapshot", null, "digest super:secret")).isEqualTo(200);
      assertThat(status(commands + "restore", null, "digest super:secret")).isEqualTo(400);
      assertThat(status(commands + "srst", null)).isEqualTo(200);
      assertThat(status(commands + "stmk?traceMask=x", null)).isEqualTo(200);
      assertThat(log.messages())
          .noneMatch(line -> line.contains("protect.snapshots"))
          .contains(
              "user=127.0.0.1,made\tip=127.0.0.1\toperation=snapshot\tresult=failure",
              "user=127.0.0.1,made\tip=127.0.0.1\toperation=restore\tresult=failure",
              "user=127.0.0.1,super\tip=127.0.0.1\toperation=snapshot\tresult=success",
              "user=127.0.0.1,super\tip=127.0.0.1\toperation=restore\tresult=failure",
              "user=127.0.0.1\tip=127.0.0.1\toperation=stat_reset\tresult=success",
              "user=127.0.0.1\tip=127.0.0.1\toperation=set_trace_mask\tresult=failure");
    }
  }

  @Test
  void aClientCannotMakeItselfAnAdministrator() throws Exception {
    int port = start("protect.snapshots=true", SUPER_DIGEST);
    Acl ann = new Acl(Acl.ALL, new Id("digest", Identities.digest("SHA1", "ann:secret")));
    try (RawClient client = RawClient.connect(server.clientPort())) {
      assertThat(client.call(new Request.SetAcl("/", List.of(ann), -1)).error())
          .isEqualTo(ErrorCode.NO_AUTH.code());
    }
    setRootAcl(ann);
    String snapshot = "http://127.0.0.1:" + port + "/commands/snapshot";
    assertThat(status(snapshot, null, "digest ann:secret")).isEqualTo(200);
  }

  @Test
  @Tag("full")
  void protectedCommandsTakeTheClientsAuthorityAndLeaveProbesOpen() throws Exception {
    Path trust =
        Certificates.trusting(dir.resolve("clients.p12"), "PKCS12", operatorKeys, strangerKeys);
    int port =
        start(
            "protect.commands=true",
            SUPER_DIGEST,
            "X509AuthenticationProvider.superUser=CN=operator",
            "ssl.keyStore.location=" + serverKeys,
            "ssl.keyStore.password=" + Certificates.PASSWORD,
            "ssl.trustStore.location=" + trust,
            "ssl.trustStore.password=" + Certificates.PASSWORD);
    String http = "http://127.0.0.1:" + port;
    String https = "https://127.0.0.1:" + port;
    for (String page : List.of("/commands", "/commands/dump", "/commands/snapshot")) {
      assertThat(status(http + page, null)).isEqualTo(401);
      assertThat(status(https + page, strangerKeys)).isEqualTo(403);
      assertThat(status(https + page, operatorKeys)).isEqualTo(200);
    }
    assertThat(status(https + "/commands/dump", null, "digest made:up")).isEqualTo(403);
    assertThat(status(https + "/commands/dump", null, "digest super:secret")).isEqualTo(200);
    assertThat(status(http + "/live", null)).isEqualTo(200);
    assertThat(status(http + "/ready", null)).isEqualTo(200);
  }

  @Test
  void portUnificationAcceptsHttpAndHttps() throws Exception {
    int port = startWithKeys("admin.portUnification=true");
    assertThat(ask("http", port, null)).isEqualTo(200);
    assertThat(ask("https", port, null)).isEqualTo(200);
    assertThat(ask("https", port, operatorKeys)).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void tls12AndTls13AreEnabled(String version) throws Exception {
    int port = startWithKeys("admin.forceHttps=true");
    SSLParameters only = new SSLParameters();
    only.setProtocols(new String[] {version});
    assertThat(ask("https", port, null, only)).isEqualTo(200);
  }

  @Test
  void forceHttpsRefusesPlainHttp() throws Exception {
    int port = startWithKeys("admin.forceHttps=true", "admin.portUnification=true");
    assertThat(ask("https", port, null)).isEqualTo(200);
    assertThatThrownBy(() -> ask("http", port, null)).isInstanceOf(IOException.class);
  }

  @Test
  void needClientAuthRequiresATrustedCertificate() throws Exception {
    int port = startWithKeys("admin.forceHttps=true", "admin.needClientAuth=true");
    assertThat(ask("https", port, operatorKeys)).isEqualTo(200);
    assertThatThrownBy(() -> ask("https", port, null)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> ask("https", port, strangerKeys)).isInstanceOf(IOException.class);
    assertThat(ask("https", port, operatorKeys)).as("after refused connections").isEqualTo(200);
  }

  @Test
  void certificateAuthenticatesForSnapshots() throws Exception {
    int port =
        startWithKeys(
            "admin.forceHttps=true",
            "admin.needClientAuth=true",
            "admin.rateLimiterIntervalInMS=0",
            "protect.snapshots=true",
            "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
            "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
    setRootAcl(new Acl(Acl.ALL, new Id("x509", "CN=operator")));
    assertThat(snapshot(port)).isEqualTo(200);
    setRootAcl(new Acl(Acl.ALL, new Id("x509", "CN=other")));
    assertThat(snapshot(port)).isEqualTo(403);
  }

  @Test
  void plainHttpIsTheDefault() throws Exception {
    int port = startWithKeys();
    assertThat(ask("http", port, null)).isEqualTo(200);
    assertThatThrownBy(() -> ask("https", port, null)).isInstanceOf(IOException.class);
  }

  @Test
  void forceHttpsWithoutAKeyStoreStopsTheStart() {
    assertThatThrownBy(() -> start("admin.forceHttps=true"))
        .isInstanceOf(TlsException.class)
        .hasMessageContaining("ssl.quorum.keyStore.location");
  }
}
