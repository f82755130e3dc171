package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.ChildServer;
import conclave.harness.FreePorts;
import conclave.harness.Incidents;
import conclave.harness.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code top} and {@code du} of this build with a server of 0.4.0, and the reverse. */
@Tag("slow")
class ActivityVersionsTest {
  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void toolsNameTheCausesOnTheOtherVersion(boolean isServerOlder) throws Exception {
    ReleaseBuild.V0_4_0.ensureBuilt();
    String older = ReleaseBuild.V0_4_0.classPath();
    String tools = isServerOlder ? Target.CONCLAVE.classPath() : older;
    try (ChildServer server = new ChildServer(home, FreePorts.next())) {
      server.writeConfig(
          List.of(
              "clientPortAddress=127.0.0.1",
              "admin.serverAddress=127.0.0.1",
              "admin.serverPort=" + FreePorts.next()));
      server.start(
          conclave(
              isServerOlder ? older : Target.CONCLAVE.classPath(),
              "server",
              server.configFile().toString()));
      server.awaitServing();
      assertThat(run(tools, "du", server)).contains("/zookeeper");
      Incidents.leakZnodes(server.port());
      Incidents.pollHugeList(server.port());
      assertThat(run(tools, "top", server))
          .contains("(crawler): getChildren of /inventory/items", "(scheduler) create");
      Await.until(
          "top names the leak",
          60_000,
          () -> run(tools, "top", server).contains("/scheduler/tasks grew by 3,001 znodes"));
    }
  }

  private static ProcessBuilder conclave(String classPath, String... words) {
    List<String> command = new ArrayList<>(Jvm.shortLived("-cp", classPath, "conclave.cli.Main"));
    command.addAll(List.of(words));
    return new ProcessBuilder(command);
  }

  private String run(String classPath, String command, ChildServer server) throws IOException {
    try (ChildProcess tool = new ChildProcess(Files.createTempFile(home, command, ".log"))) {
      tool.start(conclave(classPath, command, "-S", server.connectString(), "--timeout", "20s"));
      assertThat(tool.awaitEnd()).as(tool::log).isZero();
      return tool.log();
    }
  }
}
