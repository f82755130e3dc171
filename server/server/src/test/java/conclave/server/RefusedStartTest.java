package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.server.config.ServerConfig;
import conclave.server.config.ZooCfg;
import conclave.server.loop.FatalErrorHandler;
import conclave.storage.DataDirectoryException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RefusedStartTest {
  @TempDir Path dir;

  @Test
  void dataDirectoryOfEtcdIsRefused() throws Exception {
    Path database =
        Files.createFile(Files.createDirectories(dir.resolve("member/snap")).resolve("db"));
    assertThatThrownBy(() -> Servers.start(dir).close())
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("conclave restore " + database);
    assertThat(dir.resolve("version-2")).doesNotExist();
  }

  @Test
  void ownDataBesideEtcdsIsServed() throws Exception {
    Servers.start(dir).close();
    Files.createDirectories(dir.resolve("member/wal"));
    Servers.start(dir).close();
  }

  @Test
  void unusableDynamicConfigurationIsRefusedBeforeDamagedFilesAreMoved() throws Exception {
    Files.writeString(dir.resolve("myid"), "1");
    Path log = Files.createDirectory(dir.resolve("version-2")).resolve("log.5");
    Files.writeString(log, "This is not a transaction log.");
    ServerConfig config =
        ZooCfg.parse(
            """
            dataDir=%s
            initLimit=5
            syncLimit=2
            reconfigEnabled=true
            server.1=127.0.0.1:2888:3888;127.0.0.1:2181
            server.2=127.0.0.1:2889:3889;127.0.0.1:2182
            """
                .formatted(dir),
            Map.of());
    FatalErrorHandler ignored = (exitCode, what, cause) -> {};
    assertThatThrownBy(() -> ConclaveServer.start(config, ignored).close())
        .hasMessageContaining("reconfigEnabled requires a configuration file");
    assertThat(log).exists();
    assertThat(dir.resolve("damaged-1")).doesNotExist();
  }
}
