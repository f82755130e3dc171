package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.server.config.ServerConfig.Security;
import conclave.server.config.ZooCfg;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SASL login with various JAAS sections. */
class SaslLoginTest {
  @TempDir Path dir;

  @AfterEach
  void forget() {
    Configuration.setConfiguration(null);
    System.clearProperty("java.security.krb5.conf");
  }

  private static void section(String module, Map<String, String> options) {
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
            return name.equals("Server")
                ? new AppConfigurationEntry[] {
                  new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options)
                }
                : null;
          }
        });
  }

  private static Security security() throws Exception {
    return ZooCfg.parse("dataDir=/d\nclientPort=0\n", Map.of()).security();
  }

  @Test
  void digestLoginModuleNeedNotExist() throws Exception {
    section("org.example.DigestLoginModule", Map.of("user_bob", "secret"));
    assertThat(SaslLogin.open(security())).isNotNull();
  }

  @Test
  void unsupportedLoginModuleDisablesSasl() throws Exception {
    section("org.example.OtherModule", Map.of());
    assertThat(SaslLogin.open(security())).isNull();
  }

  @Test
  void usersOfAnyLoginModuleAreTaken() throws Exception {
    section(
        "org.apache.kafka.common.security.plain.PlainLoginModule", Map.of("user_bob", "secret"));
    assertThat(SaslLogin.open(security())).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({
    "OtherModule, sessionRequireClientSASLAuth=true",
    "DigestLoginModule, sessionRequireClientSASLAuth=true",
    "OtherModule, enforce.auth.enabled=true enforce.auth.schemes=sasl",
    "OtherModule, sessionRequireClientSASLAuth=true sasl.serverconfig=Missing"
  })
  void requiredLoginsWithoutUsersStopTheStart(String module, String settings) throws Exception {
    section(module, Map.of("username", "bob"));
    Security security = withSasl(settings);
    assertThatThrownBy(() -> SaslLogin.open(security))
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("user_NAME");
  }

  @Test
  void serverStartsIfAnotherSchemeAdmitsClients() throws Exception {
    section("OtherModule", Map.of());
    assertThat(
            SaslLogin.open(withSasl("enforce.auth.enabled=true enforce.auth.schemes=sasl,digest")))
        .isNull();
  }

  private static Security withSasl(String settings) throws Exception {
    String provider = "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider ";
    return ZooCfg.parse(
            ("dataDir=/d clientPort=0 " + provider + settings).replace(' ', '\n'), Map.of())
        .security();
  }

  @Test
  void failedKerberosLoginStopsTheStart() throws Exception {
    Path krb5 =
        Files.writeString(dir.resolve("krb5.conf"), "[libdefaults]\n default_realm = A.TEST\n");
    System.setProperty("java.security.krb5.conf", krb5.toString());
    section(
        "com.sun.security.auth.module.Krb5LoginModule",
        Map.of(
            "useKeyTab", "true",
            "keyTab", dir.resolve("missing").toString(),
            "storeKey", "true",
            "refreshKrb5Config", "true",
            "principal", "zookeeper/localhost@A.TEST"));
    assertThatThrownBy(() -> SaslLogin.open(security()))
        .isInstanceOf(SaslSetupException.class)
        .hasMessageStartingWith("Kerberos login failed for JAAS section Server: ");
  }

  @Test
  void principalWithoutAHostIsRefused() throws Exception {
    Path krb5 =
        Files.writeString(dir.resolve("krb5.conf"), "[libdefaults]\n default_realm = A.TEST\n");
    System.setProperty("java.security.krb5.conf", krb5.toString());
    // A server that only accepts tickets needn't contact the key distribution centre.
    section(
        "com.sun.security.auth.module.Krb5LoginModule",
        Map.of(
            "useKeyTab", "true",
            "keyTab", dir.resolve("missing").toString(),
            "storeKey", "true",
            "isInitiator", "false",
            "refreshKrb5Config", "true",
            "principal", "somebody@A.TEST"));
    assertThatThrownBy(() -> SaslLogin.open(security()))
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("service/host@REALM");
  }
}
