package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Certificates;
import conclave.harness.Command;
import conclave.protocol.Id;
import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.state.AclRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys, stores and identities as other tools write them. */
class StoreFormsTest {
  @TempDir Path dir;

  private static ServerConfig config(String... lines) throws Exception {
    return ZooCfg.parse(
        "dataDir=/d\nsecureClientPort=0\nssl.clientAuth=none\n" + String.join("\n", lines),
        Map.of());
  }

  private void openssl(String arguments) throws Exception {
    Command.of("openssl", arguments.split(" ")).in(dir).run().orFail();
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional -out x.key 2048",
        "ecparam -genkey -name prime256v1 -out x.key",
        "ecparam -genkey -noout -name secp521r1 -out x.key"
      })
  void keysInPkcs1AndSec1AreRead(String generation) throws Exception {
    openssl(generation);
    openssl("req -x509 -key x.key -subj /CN=x -days 1 -out x.crt");
    assertThat(Files.readString(dir.resolve("x.key"))).containsPattern("BEGIN (RSA|EC) PRIVATE");

    new ClientTls(config("ssl.keyStore.location=" + dir.resolve("x.key")).clientTls()).close();
  }

  @Test
  void keyAndCertificateMayHaveAnyNames() throws Exception {
    String both = Files.readString(pem("server"));
    int split = both.indexOf("-----BEGIN CERTIFICATE");
    Path key = Files.writeString(dir.resolve("private"), both.substring(0, split));
    Path certificate = Files.writeString(dir.resolve("public.cer"), both.substring(split));

    ServerConfig config =
        config(
            "ssl.keyStore.location=" + key,
            "ssl.keyStore.certificate=" + certificate,
            "ssl.trustStore.location=" + certificate);

    assertThat(config.warnings()).isEmpty();
    new ClientTls(config.clientTls()).close();
  }

  private Path pem(String name) throws Exception {
    Path store = Certificates.keyStore(dir.resolve(name + ".p12"), "CN=" + name, "");
    return Certificates.toPem(store, dir.resolve(name + ".pem"));
  }

  @Test
  void theAcceptingSideUsesItsOwnTrustStore() throws Exception {
    Path wide =
        Files.writeString(
            dir.resolve("wide.pem"),
            Files.readString(pem("server"))
                + Files.readString(pem("ann"))
                + Files.readString(pem("eve")));
    ServerConfig.Tls server =
        config(
                "ssl.keyStore.location=" + pem("server"),
                "ssl.clientAuth=need",
                "ssl.trustStore.location=" + wide,
                "ssl.server.trustStore.location=" + pem("ann"))
            .clientTls();

    assertThat(clientSeenBy(server, client("ann"))).isEqualTo("CN=ann");
    assertThat(clientSeenBy(server, client("eve"))).isNull();
  }

  private ServerConfig.Tls client(String name) throws Exception {
    return config("ssl.keyStore.location=" + pem(name), "ssl.trustStore.location=" + pem("server"))
        .clientTls();
  }

  @Test
  void theConnectingMemberUsesItsOwnKeyStore() throws Exception {
    Path both =
        Files.writeString(
            dir.resolve("both.pem"),
            Files.readString(pem("server")) + Files.readString(pem("ann")));
    ServerConfig.Tls member =
        config(
                "ssl.quorum.keyStore.location=" + pem("server"),
                "ssl.quorum.client.keyStore.location=" + pem("ann"),
                "ssl.quorum.trustStore.location=" + both)
            .ensemble()
            .security()
            .tls();

    assertThat(clientSeenBy(member, member)).isEqualTo("CN=ann");
  }

  /** Returns the client's subject after a handshake in memory; null if the server refuses it. */
  private static String clientSeenBy(ServerConfig.Tls server, ServerConfig.Tls client)
      throws Exception {
    try (TlsSide accepting =
            TlsContext.accepting(server, new TlsMaterial(RenewalChecks.OF_CLIENT), null);
        TlsSide connecting =
            TlsContext.connecting(client, new TlsMaterial(RenewalChecks.OF_CLIENT), null);
        MemoryConnection connection =
            new MemoryConnection(
                MemoryConnection.handler(connecting), MemoryConnection.handler(accepting))) {
      return connection.carriesData()
          ? ClientTls.certificateOf(connection.serverTls).getSubjectX500Principal().getName()
          : null;
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          subject | CN=ann,O=acme
          cn      | CN=ann
          dns     | CN=ann.example.org
          uri     | CN=spiffe://example.org/ns/ann
          """)
  void theIdentityComesFromTheChosenName(String source, String expected) throws Exception {
    X509Certificate certificate =
        certificate("CN=ann,O=acme", "dns:ann.example.org,uri:spiffe://example.org/ns/ann");
    CertificateIdentities identities = identities(source, expected);

    List<Id> ids = identities.ofClient(certificate).ids();

    assertThat(ids).contains(new Id("x509", expected));
    assertThat(AclRules.isSuper(ids)).isTrue();
  }

  @Test
  void aCertificateWithoutExactlyOneSuchNameHasNoIdentity() throws Exception {
    X509Certificate certificate = certificate("CN=admin", "dns:admin,dns:other");
    for (String source : List.of("dns", "uri")) {
      assertThat(identities(source, "CN=admin").ofClient(certificate).ids()).isEmpty();
    }
    assertThatThrownBy(() -> identities("email", ""))
        .hasMessageContaining("subject, cn, dns or uri");
  }

  private X509Certificate certificate(String subject, String names) throws Exception {
    Path store = Certificates.keyStore(dir.resolve("client.p12"), subject, names);
    return (X509Certificate) Certificates.load(store).getCertificate("key");
  }

  private static CertificateIdentities identities(String source, String superUser)
      throws Exception {
    ServerConfig config =
        config(
            "X509AuthenticationProvider.identity=" + source,
            "X509AuthenticationProvider.superUser=" + superUser);
    return new CertificateIdentities(config);
  }
}
