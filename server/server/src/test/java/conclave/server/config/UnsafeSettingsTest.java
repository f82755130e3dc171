package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that would admit strangers against the operator's intention stop the start. */
class UnsafeSettingsTest {
  private static final String MEMBERS =
      "initLimit=5\nsyncLimit=5\nserver.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\nserver.3=127.0.0.1:5:6\n";

  @TempDir static Path dir;

  @BeforeAll
  static void writeId() throws IOException {
    Files.writeString(dir.resolve("myid"), "1\n");
  }

  private static ServerConfig config(String... lines) throws ConfigException {
    return ZooCfg.parse("dataDir=" + dir + "\nclientPort=1\n" + String.join("\n", lines), Map.of());
  }

  @ParameterizedTest
  @CsvSource({
    "secureClientPort=2, ssl., ssl.clientAuth=none",
    "secureClientPort=2 ssl.clientAuth=want, ssl., ssl.clientAuth=none",
    "client.portUnification=true, ssl., ssl.clientAuth=none",
    "etcdClientPort=2 sslEtcd=true ssl.keyStore.location=/k, ssl., ssl.clientAuth=none",
    "MEMBERS sslQuorum=true, ssl.quorum., ssl.quorum.clientAuth=none",
    "admin.portUnification=true admin.needClientAuth=true, ssl.quorum., admin.needClientAuth=false"
  })
  void aPortThatAsksForCertificatesNeedsATrustStore(String lines, String prefix, String cure) {
    assertThatThrownBy(() -> config(lines.replace("MEMBERS", MEMBERS).split(" ")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(" " + prefix + "trustStore.location is missing", cure);
  }

  /** Each release of Java drops old suites, which stay in operators' lists. */
  @Test
  void aCipherSuiteThatTheJvmLacksIsLeftOutIfAnotherOneRemains() throws ConfigException {
    String old = "TLS_RSA_WITH_AES_128_GCM_SHA256";
    ServerConfig config = config("ssl.ciphersuites=TLS_AES_128_GCM_SHA256," + old);

    assertThat(config.clientTls().cipherSuites()).containsExactly("TLS_AES_128_GCM_SHA256");
    assertThat(config.warnings()).anyMatch(warning -> warning.endsWith("left out: " + old));
    assertThatThrownBy(() -> config("ssl.ciphersuites=" + old))
        .hasMessageContaining("this JVM supports");
  }

  /** That is where {@code conclave health} asks. */
  @ParameterizedTest
  @CsvSource({"127.0.1.1, 127.0.0.1", "::1, 127.0.0.1", "10.0.0.1, 0.0.0.0"})
  void theAdminServerOfLocalClientsHasTheUsualLoopbackAddress(String clients, String admin)
      throws ConfigException {
    assertThat(config("clientPortAddress=" + clients).adminServer().address()).isEqualTo(admin);
  }

  @Test
  void theAdminServerAsksForNoCertificateThatItCannotCheck() throws ConfigException {
    ServerConfig config = config("protect.commands=true", "ssl.keyStore.location=/k");
    assertThat(TlsPort.ADMIN_SERVER.settings(config).clientAuth())
        .isEqualTo(ServerConfig.ClientAuth.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "protect.subtree, write protect.subtrees",
    "Protect.Root, write protect.root",
    "protec.root, write protect.root",
    "protect, correct or remove it",
    "protect.everything, correct or remove it"
  })
  void anUnknownProtectionIsRefused(String key, String cure) {
    assertThatThrownBy(() -> config(key + "=true"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(":3: " + key + " is no setting", cure);
  }

  @Test
  void aProtectionInAnUnknownVariableOrInAPropertyIsRefused() {
    Map<String, String> settings = Map.of("dataDir", dir.toString(), "clientPort", "1");
    Environment variable = new Environment(Map.of("CONCLAVE_PROTECT_SUBTREE", "true"));
    assertThatThrownBy(() -> ZooCfg.withoutFile(settings, Map.of(), variable))
        .hasMessageContaining("write CONCLAVE_PROTECT_SUBTREES");
    assertThatThrownBy(() -> ZooCfg.withoutFile(settings, Map.of("zookeeper.protect.root", "true")))
        .hasMessageContaining("-Dzookeeper.protect.root has no effect");
  }

  @ParameterizedTest
  @CsvSource({"zk4:2888", "10.0.0.0/33", "zk4 zk5"})
  void anAllowedHostThatCouldNeverMatchIsRefused(String host) {
    assertThatThrownBy(() -> config("quorum.allowedHosts=zk3,::1,10.0.0.0/8," + host))
        .hasMessageContaining("use host names, addresses or ranges");
    assertThatThrownBy(() -> config("http.allowedHosts=proxy," + host))
        .hasMessageContaining("use host names without a scheme or a port");
  }

  @Test
  void otherPortsCauseNoWarning() throws ConfigException {
    assertThat(config("secureClientPort=2", "ssl.trustStore.location=/t.jks").warnings()).isEmpty();
    assertThat(config("secureClientPort=2", "ssl.clientAuth=none").warnings()).isEmpty();
    assertThat(config("ssl.clientAuth=need", "sslQuorum=true").warnings()).isEmpty();
    assertThat(config("admin.portUnification=true").warnings()).isEmpty();
  }
}
