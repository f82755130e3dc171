package conclave.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.client.SaslOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientSaslTest {
  private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule";
  private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";

  private final Properties properties = new Properties();

  private static Configuration section(String name, String module, Map<String, String> options) {
    return new Configuration() {
      @Override
      public AppConfigurationEntry[] getAppConfigurationEntry(String asked) {
        var entry = new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options);
        return asked.equals(name) ? new AppConfigurationEntry[] {entry} : null;
      }
    };
  }

  @Test
  void readsUserAndPassword() throws Exception {
    Configuration jaas = section("Client", DIGEST, Map.of("username", "bob", "password", "secret"));
    assertThat(ClientSasl.read(jaas, properties))
        .isEqualTo(new SaslOptions.Digest("bob", "secret"));
  }

  @Test
  void refusesASectionWithoutAPassword() {
    Configuration jaas = section("Client", DIGEST, Map.of("username", "bob"));
    assertThatThrownBy(() -> ClientSasl.read(jaas, properties))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("The JAAS section Client needs username and password.");
  }

  @Test
  void readsKerberosSettingsFromZooKeepersProperties() throws Exception {
    Configuration jaas = section("Tools", KERBEROS, Map.of());
    properties.setProperty("zookeeper.sasl.clientconfig", "Tools");
    properties.setProperty("zookeeper.sasl.client.username", "zk");
    assertThat(ClientSasl.read(jaas, properties))
        .isEqualTo(new SaslOptions.Kerberos("Tools", "zk", null));
  }

  @Test
  void logsInOnlyWithASectionForClients() throws Exception {
    assertThat(ClientSasl.read(section("Server", DIGEST, Map.of()), properties)).isNull();
    properties.setProperty("zookeeper.sasl.client", "false");
    assertThat(ClientSasl.read(section("Client", DIGEST, Map.of()), properties)).isNull();
  }

  @Test
  void refusesAFileWithAByteOrderMark(@TempDir Path dir) throws Exception {
    Path file =
        Files.writeString(dir.resolve("jaas"), "\ufeffClient { " + KERBEROS + " required; };");
    Configuration jaas =
        Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    assertThatThrownBy(() -> ClientSasl.read(jaas, properties))
        .hasMessageContaining("byte-order mark");
  }

  @Test
  void readsThePasswordOfKafkasModule() throws Exception {
    Configuration jaas =
        section(
            "Client",
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            Map.of("username", "bob", "password", "secret"));
    assertThat(ClientSasl.read(jaas, properties))
        .isEqualTo(new SaslOptions.Digest("bob", "secret"));
  }
}
