package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.storage.RealDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvironmentTest {
  private static final String MEMBERS =
      "server.1=zk-1.zk.svc:1:2\nserver.2=zk-10.zk.svc:1:2\nserver.3=zk-2:1:2\n";

  @TempDir Path dir;

  private ServerConfig load(String lines, String... variables) throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("zoo.cfg"),
            "dataDir=" + dir + "\nclientPort=1\ninitLimit=5\nsyncLimit=5\n" + lines);
    return ZooCfg.load(
        file,
        Map.of("zookeeper.snapCount", "7"),
        new Environment(
            Stream.of(variables)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]))));
  }

  @Test
  void variablesReplaceTheFileAndProperties() throws Exception {
    ServerConfig config =
        load(
            "tickTime=5",
            "CONCLAVE_TICK_TIME=9\r",
            "CONCLAVE_SNAPCOUNT=8",
            "CONCLAVE_JUTE_MAXBUFFER=5000",
            "CONCLAVE_4LW_COMMANDS_WHITELIST=ruok",
            "CONCLAVE_CLIENT_PORT=");
    assertThat(config.timing().tickTimeMs()).isEqualTo(9);
    assertThat(config.snapshots().snapCount()).isEqualTo(8);
    assertThat(config.limits().maxRecordBytes()).isEqualTo(10_000);
    assertThat(config.enabledWords()).contains("ruok");
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void everySettingHasAVariableOfItsOwn() {
    SettingNames names = new SettingNames();
    assertThat(Settings.all())
        .filteredOn(each -> each.familyPrefix == null && each.source != Setting.Source.EXTERNAL)
        .hasSizeGreaterThan(200)
        .allSatisfy(setting -> {
          assertThat(names.keyOf(setting.variable().substring("CONCLAVE_".length())))
              .isEqualTo(setting.name());
          assertThat(Environment.isSetting(setting.variable())).isTrue();
        });
  }

  @Test
  void variablesForServicesAreIgnoredAndTyposReported() throws Exception {
    ServerConfig config =
        load(
            "",
            "CONCLAVE_PORT=tcp://a:1",
            "CONCLAVE_CLIENT_PORT=tcp://a:2",
            "CONCLAVE_SERVICE_HOST=a",
            "CONCLAVE_ETCD_SERVICE_PORT_GRPC=2",
            "CONCLAVE_PORT_2181_TCP_PROTO=tcp",
            "CONCLAVE_SERVER=a:1",
            "CONCLAVE_TIK_TIME=1");
    assertThat(config.ports().client().port()).isOne();
    assertThat(config.warnings()).singleElement().asString().contains("CONCLAVE_TIK_TIME");
  }

  @Test
  void anErrorNamesTheVariable() {
    assertThatThrownBy(() -> load("", "CONCLAVE_TICK_TIME=x"))
        .hasMessageContaining("CONCLAVE_TICK_TIME: tickTime=x is not allowed");
  }

  @ParameterizedTest
  @CsvSource({"zk-1, 1", "ZK-10, 2", "zk-2.zk.svc, 3"})
  void theHostNameSelectsTheLine(String host, long id) throws Exception {
    assertThat(load(MEMBERS, "HOSTNAME=" + host).directories().serverId()).isEqualTo(id);
  }

  @Test
  void anIdIsNeverGuessedOrChanged() throws Exception {
    assertThatThrownBy(() -> load(MEMBERS, "HOSTNAME=zk-3"))
        .hasMessageContaining("myid is missing");
    assertThatThrownBy(() -> load(MEMBERS + "server.4=zk-1.other:1:2", "HOSTNAME=zk-1"))
        .hasMessageContaining("myid is missing");
    ServerIds.record(load(MEMBERS, "CONCLAVE_MY_ID=2"), new RealDisk());
    assertThat(load(MEMBERS, "HOSTNAME=zk-1").directories().serverId()).isEqualTo(2);
    assertThatThrownBy(() -> load(MEMBERS, "CONCLAVE_MY_ID=1"))
        .hasMessageContaining("may belong to another server");
  }

  @Test
  void aDynamicFileReplacesTheMembersOfVariables() throws Exception {
    Path dynamic = Files.writeString(dir.resolve("dynamic"), MEMBERS);
    String[] variables = {"HOSTNAME=zk-1", "CONCLAVE_SERVER_4=d:1:2"};
    assertThat(load(MEMBERS, variables).ensemble().servers()).hasSize(4);
    assertThat(load("dynamicConfigFile=" + dynamic, variables).ensemble().servers()).hasSize(3);
  }
}
