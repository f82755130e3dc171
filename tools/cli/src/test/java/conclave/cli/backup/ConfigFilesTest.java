package conclave.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.config.ServerConfig;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code backup create --config} reads. */
class ConfigFilesTest {
  @TempDir Path member;

  @Test
  void aBackupFindsTheSameFilesAsTheServer() throws Exception {
    Path file =
        Files.writeString(
            member.resolve("zoo.cfg"),
            """
            pathsRelativeToFile=true
            dataDir=data
            clientPort=2181
            sslQuorum=true
            ssl.quorum.keyStore.location=member.key
            ssl.quorum.keyStore.certificate=member.crt
            ssl.quorum.trustStore.location=ca.crt
            """);
    ServerConfig.Store ofBackup = ConfigFiles.quorumSecurity(file).tls().keyStore();
    ServerConfig.Store ofServer = ConfigFiles.load(file).ensemble().security().tls().keyStore();
    assertThat(ofBackup.location()).isEqualTo(ofServer.location());
    assertThat(ofBackup.certificate())
        .isEqualTo(ofServer.certificate())
        .isEqualTo(member.resolve("member.crt"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "ISO-8859-1"})
  void otherSettingsAndTheEncodingDoNotMatter(String encoding) throws Exception {
    Path file =
        Files.writeString(
            member.resolve("zoo.cfg"),
            "tickTime=wrong\nssl.quorum.keyStore.password=café\n",
            Charset.forName(encoding));
    assertThat(ConfigFiles.quorumSecurity(file).tls().keyStore().password().text())
        .isEqualTo("café");
  }
}
