package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SettingsTest {
  private static final String MINIMAL = "dataDir=/data\nclientPort=2181\n";

  @Test
  void eachSettingIsDeclaredOnce() {
    assertThat(Settings.all()).extracting(Setting::name).doesNotHaveDuplicates();
  }

  @Test
  void eachSettingWithAnEffectHasSentencesAsItsHelp() {
    assertThat(Settings.ALL.sections())
        .filteredOn(SettingTable.Section::hasEffect)
        .flatMap(SettingTable.Section::settings)
        .allSatisfy(setting -> assertThat(setting.help).matches("([A-Z`\\[]|etcd)[^|]* [^|]*\\."));
  }

  @Test
  void aConfigurationAndItsCopiesHaveTypedValues() throws ConfigException {
    ServerConfig config = ZooCfg.parse(MINIMAL, Map.of("zookeeper.maxAclEntries", "0x10"));
    ServerConfig copy =
        config
            .withWarnings(List.of())
            .withMembers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    assertThat(copy.get(Settings.MAX_ACL_ENTRIES)).isEqualTo(16);
    assertThat(copy.get(Settings.TICK_TIME)).isEqualTo(3000);
    assertThat(copy.find(Settings.DATA_DIR)).isEqualTo(Path.of("/data"));
    assertThat(copy.find(Settings.ORACLE_PATH)).isNull();
    assertThatThrownBy(() -> copy.get(Settings.DATA_DIR))
        .hasMessage("dataDir has no fixed default");
  }

  @Test
  void unknownKeysAreKnownWithoutTheirWarnings() throws ConfigException {
    ServerConfig config =
        ZooCfg.parse(MINIMAL + "sslQourum=true\nsslquorum=true\nunheardOfKey=1", Map.of());
    assertThat(config.withWarnings(List.of()).values().unknown())
        .map(each -> each.name() + " " + each.meant())
        .containsExactly("sslQourum sslQuorum", "sslquorum sslQuorum", "unheardOfKey null");
  }

  @Test
  void aReleasedConstructorGivesTheDefaults() throws ConfigException {
    ServerConfig c = ZooCfg.parse(MINIMAL + "maxAclEntries=5", Map.of());
    ServerConfig made =
        new ServerConfig(
            c.file(),
            c.ports(),
            c.directories(),
            c.timing(),
            c.limits(),
            c.connectionThrottle(),
            c.requestThrottle(),
            c.storage(),
            c.snapshots(),
            c.purge(),
            c.features(),
            c.containers(),
            c.security(),
            c.clientTls(),
            c.enabledWords(),
            c.adminServer(),
            c.metrics(),
            c.ensemble(),
            c.extraProperties(),
            c.warnings());
    assertThat(made.get(Settings.MAX_ACL_ENTRIES)).isEqualTo(1000);
  }

  @Test
  void aDeclarationIsEnoughForASettingToBeChecked() {
    SettingLookup options =
        new SettingLookup(PropertiesText.parse("zoo.cfg", "maxAclEntries=0"), Map.of());
    options.readRemaining();
    assertThat(options.unknown()).isEmpty();
    assertThat(options.problems())
        .singleElement()
        .asString()
        .startsWith("zoo.cfg:1: maxAclEntries=0 is not allowed");
  }

  @Test
  void theValuesDoNotPrintSecrets() throws ConfigException {
    String secrets =
        "ssl.keyStore.password=hidden\nDigestAuthenticationProvider.superDigest=hidden";
    assertThat(ZooCfg.parse(MINIMAL + secrets, Map.of()).values().toString())
        .contains("clientPort=2181")
        .doesNotContain("hidden");
  }
}
