package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublicAuthoritiesTest {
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

  @Test
  void portsThatTrustPublicAuthoritiesCauseAWarning() throws ConfigException {
    assertThat(config("secureClientPort=2").warnings())
        .singleElement()
        .asString()
        .startsWith("ssl.trustStore.location is missing")
        .contains("to connect as a client");
    assertThat(config(MEMBERS, "sslQuorum=true").warnings())
        .singleElement()
        .asString()
        .startsWith("ssl.quorum.trustStore.location is missing")
        .contains("to connect as another server");
    assertThat(config("admin.portUnification=true", "admin.needClientAuth=true").warnings())
        .singleElement()
        .asString()
        .contains("to connect to the AdminServer");
  }

  @Test
  void otherPortsCauseNoWarning() throws ConfigException {
    assertThat(config("secureClientPort=2", "ssl.trustStore.location=/t.jks").warnings()).isEmpty();
    assertThat(config("secureClientPort=2", "ssl.clientAuth=none").warnings()).isEmpty();
    assertThat(config("ssl.clientAuth=need", "sslQuorum=true").warnings()).isEmpty();
    assertThat(config("admin.portUnification=true").warnings()).isEmpty();
  }
}
