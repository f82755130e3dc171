package conclave.server;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.config.ZooCfg;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerProcessTest {
  private final List<Integer> exitCodes = new ArrayList<>();
  private final ServerProcess process = new ServerProcess(0, exitCodes::add);

  @Test
  void stopBeyondItsTimeLimitExitsWithOk() {
    process.endAtOnce();

    assertThat(exitCodes).containsExactly(ExitCode.OK);
  }

  @Test
  void stopBeyondItsTimeLimitKeepsTheExitCodeOfAFailedLog() {
    process.stop(ExitCode.STORAGE, "The log can't be written.", new IOException("disk full"));
    process.endAtOnce();

    assertThat(exitCodes).containsExactly(ExitCode.STORAGE);
  }

  @Test
  void ensemblePortsWithoutAuthenticationCauseAWarning(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("myid"), "2");
    String alone = "dataDir=" + dir + "\nclientPort=2181\n";
    String ensemble =
        alone
            + "ssl.quorum.trustStore.location=/ca.pem\ninitLimit=10\nsyncLimit=5\nserver.1=a:2888:3888\nserver.2=b:2889:3889\n";
    String sasl = "quorum.auth.enableSasl=true\nquorum.auth.learnerRequireSasl=true\n";

    assertThat(openPorts(ensemble)).get().asString().contains("[2889, 3889]", "sslQuorum");
    assertThat(openPorts(ensemble + "sslQuorum=true\nportUnification=true\n")).isPresent();
    assertThat(openPorts(ensemble + sasl)).isPresent();
    assertThat(openPorts(ensemble + sasl + "quorum.auth.serverRequireSasl=true\n")).isEmpty();
    assertThat(openPorts(ensemble + "sslQuorum=true\n")).isEmpty();
    assertThat(openPorts(alone)).isEmpty();
    String etcd =
        ensemble.replace(":388", ":288")
            + "standaloneEnabled=false\netcdClientPort=2379\netcdName=b\netcdPeerUrls=http://";
    assertThat(openPorts(etcd + "0.0.0.0:2889\n")).get().asString().contains("the peer port");
    assertThat(openPorts(etcd + "127.0.0.1:2889\n")).isEmpty();
  }

  @Test
  void aNewLogDirectoryBesideUsedSnapshotsGetsAWarning(@TempDir Path home) throws Exception {
    String text = "clientPort=2181\ndataDir=%s/data\ndataLogDir=%<s/log".formatted(home);
    var directories = ZooCfg.parse(text, Map.of()).directories();
    assertThat(ServerProcess.missingLog(directories)).isEmpty();

    Files.createDirectories(home.resolve("data/version-2"));
    assertThat(ServerProcess.missingLog(directories)).get().asString().contains("mount its disk");

    Files.createDirectories(home.resolve("log/version-2"));
    assertThat(ServerProcess.missingLog(directories)).isEmpty();
  }

  private static Optional<String> openPorts(String text) throws Exception {
    return ServerProcess.openEnsemblePorts(ZooCfg.parse(text, Map.of()));
  }
}
