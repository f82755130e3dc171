package conclave.launch.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.LogLines;
import conclave.launch.LaunchException;
import conclave.server.config.Environment;
import conclave.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerSetupTest {
  private static final String ANONYMOUS = "ALLOW_ANONYMOUS_LOGIN=yes";
  private static final String SERVERS =
      "ZOO_SERVERS=server.1=a:1:2;2181 server.2=b:1:2;2181\r\nserver.3=c:1:2;2181";

  @TempDir Path root;

  private ServerConfig prepare(String... variables) throws Exception {
    Map<String, String> all = new HashMap<>();
    Stream.of(variables).map(each -> each.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
    return new ContainerSetup(root, new Environment(all), Map.of()).prepare();
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }

  @Test
  void withoutVariablesTheServerIsTheOfficialImagesStandalone() throws Exception {
    ServerConfig config =
        prepare("ZOOKEEPER_CLIENT_PORT=tcp://a:1", "ZOOKEEPER_SERVICE_PORT_TLS=1");
    assertThat(config.ports().client().port()).isEqualTo(2181);
    assertThat(config.directories().dataLogDir()).isEqualTo(root.resolve("datalog"));
    assertThat(config.ensemble().isDistributed()).isFalse();
    assertThat(config.warnings()).isEmpty();
  }

  /** A mount that ends in ? is one of Docker's anonymous volumes. */
  @ParameterizedTest
  @CsvSource({
    "/data /datalog, ALLOW_ANONYMOUS_LOGIN=yes, data, datalog",
    "/data /datalog, ZOOKEEPER_CLIENT_PORT=2181, data, datalog",
    "/bitnami, ZOO_MY_ID=1, bitnami/zookeeper/data, bitnami/zookeeper/data",
    "/data? /datalog? /bitnami/zookeeper, ZOO_MY_ID=1, bitnami/zookeeper/data, bitnami/zookeeper/data",
    "/data /datalog /bitnami, ZOO_MY_ID=1, data, datalog",
    "/data /bitnami, ZOO_SERVER_ID=1, bitnami/zookeeper/data, bitnami/zookeeper/data",
    "/data, ZOO_MY_ID=1, data, data",
    "/data? /datalog? /var, ZOO_MY_ID=1, data, datalog"
  })
  void mountsDecideWhereNewDataGoes(String places, String variable, String data, String log)
      throws Exception {
    mount(places);
    try (LogLines lines = new LogLines()) {
      ServerConfig.Directories chosen =
          (variable.startsWith("ZOO_SERVER_ID") ? prepare(variable, ANONYMOUS) : prepare(variable))
              .directories();
      assertThat(chosen.dataDir()).isEqualTo(root.resolve(data));
      assertThat(chosen.dataLogDir()).isEqualTo(root.resolve(log));
      assertThat(lines.messages()).noneMatch(line -> line.contains("No volume"));
    }
  }

  @Test
  void dataInTheContainersOwnLayerGetsAWarning() throws Exception {
    mount("/etc/hosts");
    try (LogLines lines = new LogLines()) {
      prepare();
      assertThat(lines.messages()).anyMatch(line -> line.startsWith("No volume holds " + root));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/data /datalog", "/data /datalog?"})
  void aForgottenOrReplacedVolumeOfTheLogIsRefused(String places) throws Exception {
    mount("/data /datalog");
    prepare();
    write("data/version-2/snapshot.0", "");
    mount(places);

    assertThatThrownBy(this::prepare).hasMessageContaining("was in " + root.resolve("datalog"));

    mount("/data /datalog");
    Files.createDirectories(root.resolve("datalog/version-2"));
    assertThat(prepare().directories().dataLogDir()).isEqualTo(root.resolve("datalog"));
  }

  @Test
  void aMemberStartsWithANewVolumeOfTheLog() throws Exception {
    mount("/data /datalog");
    prepare(SERVERS);
    write("data/version-2/snapshot.0", "");
    write("data/version-2/conclave.member", "");

    assertThat(prepare(SERVERS).directories().dataLogDir()).isEqualTo(root.resolve("datalog"));
  }

  private void mount(String places) throws IOException {
    StringBuilder table = new StringBuilder("1 0 0:1 / / rw - overlay overlay rw\n");
    for (String place : places.split(" ")) {
      String source = "/volumes/" + (place.endsWith("?") ? "a1".repeat(32) : "named") + "/_data";
      table.append(
          "2 1 8:1 %s %s rw - ext4 /dev/sda1 rw\n".formatted(source, place.replace("?", "")));
    }
    write("proc/self/mountinfo", table.toString());
  }

  @Test
  void theIdComesFromFileThenVariableThenHostName() throws Exception {
    assertThat(prepare(SERVERS).directories().serverId()).isOne();
    assertThat(prepare(SERVERS, "HOSTNAME=c").directories().serverId()).isEqualTo(3);
    assertThat(prepare(SERVERS, "HOSTNAME=c", "ZOO_MY_ID=2", ANONYMOUS).directories().serverId())
        .isEqualTo(2);
    write("data/myid", "3");
    assertThat(prepare(SERVERS, "ZOO_MY_ID=2").directories().serverId()).isEqualTo(3);
  }

  @Test
  void bitnamisServersTlsAndFilesAreTranslated() throws Exception {
    ServerConfig config =
        prepare(
            ANONYMOUS,
            "ZOO_SERVER_ID=5",
            "ZOO_SERVERS=a:1:2::5, [::1]:1:2::7;c:1:2:observer::9",
            "ZOO_PORT_NUMBER=2182",
            "ZOO_CFG_autopurge_purgeInterval=4",
            "ZOO_TLS_CLIENT_ENABLE=true",
            "ZOO_TLS_CLIENT_KEYSTORE_FILE=/k.jks",
            "ZOO_TLS_CLIENT_TRUSTSTORE_FILE=/t.jks",
            "ZOO_TLS_CLIENT_KEYSTORE_PASSWORD_FILE=" + write("password", "\ufeffa\\€\nb=c\r\n"));
    assertThat(config.ensemble().servers()).containsOnlyKeys(5L, 7L, 9L);
    assertThat(config.ensemble().voters()).isEqualTo(2);
    assertThat(config.ports().client().port()).isEqualTo(2182);
    assertThat(config.ports().secureClient().port()).isEqualTo(3181);
    assertThat(config.purge().intervalHours()).isEqualTo(4);
    assertThat(config.clientTls().keyStore().password().text()).isEqualTo("a\\€\nb=c");
    assertThat(Files.getPosixFilePermissions(config.file()))
        .doesNotContain(PosixFilePermission.OTHERS_READ);
  }

  @Test
  void confluentsSecurePortOpensNoPlainOne() throws Exception {
    ServerConfig config =
        prepare(
            "ZOOKEEPER_SECURE_CLIENT_PORT=2182",
            "ZOOKEEPER_SSL_OCPS=true",
            "ZOOKEEPER_SSL_KEYSTORE_LOCATION=/k.jks",
            "ZOOKEEPER_SSL_TRUSTSTORE_LOCATION=/t.jks",
            "ZOOKEEPER_AUTH_PROVIDER_SASL=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
    assertThat(config.ports().client()).isNull();
    assertThat(config.clientTls().ocsp()).isTrue();
    assertThat(config.security().authSchemes()).contains("sasl");
  }

  @ParameterizedTest
  @CsvSource({
    "ZOO_MY_ID=1 ZOO_TLS_CLIENT_ENABLE=yes, ZOO_TLS_CLIENT_ENABLE would have no effect",
    "ZOO_MY_ID=1 ALLOW_ANONYMOUS_LOGIN=no, would have no effect",
    "ZOOKEEPER_CLIENT_PORT=1 ZOOKEEPER_REQUIRE_CLIENT_AUTH_SCHEME=sasl, would have no effect",
    "ZOOKEEPER_CLIENT_PORT=1 EXTRA_ARGS=-Djava.security.auth.login.config=/j, EXTRA_ARGS would",
    "ALLOW_ANONYMOUS_LOGIN=yes ZOO_CFG_EXTRA=sslQuorum=true, would have no effect",
    "ZOOKEEPER_CLIENT_PORT=1 ZOOKEEPER_SASL_ENABLED=true, KAFKA_OPTS",
    "ZOO_SERVER_ID=1, ALLOW_ANONYMOUS_LOGIN=yes",
    "ZOO_ENABLE_AUTH=on, use yes or no",
    "ZOO_ENABLE_AUTH=yes ZOO_SERVER_USERS=a;b ZOO_SERVER_PASSWORDS=c, as many",
    "ZOO_SERVERS=\"server.1=a:1:2\", without quotes",
    "ZOO_MY_ID=zk-1, use this server's number",
    "CONCLAVE_REPLICAS=3 HOSTNAME=zk, such as zk-0",
    "CONCLAVE_REPLICAS=3 HOSTNAME=zk-1 CONCLAVE_DOMAIN=a CONCLAVE_RECOVER=1, POD:ENSEMBLE-ID"
  })
  void unusableVariablesStopTheStart(String variables, String message) {
    assertThatThrownBy(() -> prepare(variables.split(" ")))
        .isInstanceOf(LaunchException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aMountedFilePrecedesTheVariables() throws Exception {
    write("conf/zoo.cfg", "\ufeffdataDir=" + root.resolve("own") + "\r\nclientPort=7\r\n");
    assertThat(prepare("ZOO_TICK_TIME=1").timing().tickTimeMs()).isEqualTo(3000);
    assertThatThrownBy(() -> prepare("ZOO_ENABLE_AUTH=yes"))
        .hasMessageContaining("takes precedence");
    write("data/version-2/snapshot.0", "");
    assertThatThrownBy(this::prepare).hasMessageContaining("has no snapshots");
  }

  @Test
  void theDataOfAnotherImageIsUsedOrStopsTheStart() throws Exception {
    write("var/lib/zookeeper/data/version-2/snapshot.0", "");
    write("var/lib/zookeeper/log/version-2/log.1", "");
    assertThat(prepare(ANONYMOUS).directories().dataLogDir())
        .isEqualTo(root.resolve("var/lib/zookeeper/log"));
    assertThatThrownBy(() -> prepare("ZOO_DATA_DIR=data")).hasMessageContaining("has no snapshots");
    assertThatThrownBy(() -> prepare("CONCLAVE_DATA_LOG_DIR=data"))
        .hasMessageContaining("has no transaction logs");
  }

  @Test
  void aVolumeAtTheWrongLevelStopsTheStart() throws Exception {
    write("data/zookeeper/data/version-2/snapshot.0", "");
    assertThatThrownBy(this::prepare)
        .hasMessageContaining("ZOO_DATA_DIR=" + root.resolve("data/zookeeper/data"));
  }

  private void storeMembers(String lines) throws IOException {
    write(
        "data/conclave-conf/zoo.cfg",
        "dynamicConfigFile=" + write("data/conclave-conf/zoo.cfg.dynamic.a", lines));
  }

  @Test
  void storedMembersOutliveTheContainerWhileSettingsChange() throws Exception {
    storeMembers("server.1=a:1:2;2181\nserver.4=d:1:2;2181");
    ServerConfig config = prepare(SERVERS, "ZOO_CFG_EXTRA=reconfigEnabled=true tickTime=7");
    assertThat(config.ensemble().servers()).containsOnlyKeys(1L, 4L);
    assertThat(config.timing().tickTimeMs()).isEqualTo(7);
  }
}
