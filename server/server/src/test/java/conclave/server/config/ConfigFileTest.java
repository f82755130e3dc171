package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.server.config.ServerConfig.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileTest {
  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  @Test
  void findsTheClientPortInTheDynamicFileDespiteInvalidSettings() throws IOException {
    write("myid", "2\n");
    write("members", "server.1=a:1:2;2181\nserver.2=b:1:2;[::1]:2182\n");
    Path file =
        write(
            "zoo.cfg",
            "pathsRelativeToFile=true\ndataDir=.\ndynamicConfigFile=members\ntickTime=x\n");
    assertThat(ConfigFile.read(file, Environment.NONE).clientPort())
        .isEqualTo(new Listener("::1", 2182));
  }

  @Test
  void aVariableTakesPrecedence() throws IOException {
    Environment variables = new Environment(Map.of("CONCLAVE_SECURE_CLIENT_PORT", "2"));
    ConfigFile config = ConfigFile.read(write("zoo.cfg", "secureClientPort=1"), variables);
    assertThat(config.clientPort()).isNull();
    assertThat(config.secureClientPort()).isEqualTo(new Listener(null, 2));
  }

  @Test
  void aStoredFileMayBeMissingButNotMalformed() throws IOException {
    assertThat(ConfigFile.stored(directory.resolve("missing")).serverLines()).isEmpty();
    Path file = write("zoo.cfg", "dataDir=\\u00zz");
    assertThatThrownBy(() -> ConfigFile.stored(file)).hasMessageStartingWith("zoo.cfg:1:");
  }

  @Test
  void theVariablesOfOtherCommandsCauseNoWarning() {
    assertThat(new Environment(Map.of("CONCLAVE_SECRET_FILE", "/a")).warnings()).isEmpty();
  }
}
