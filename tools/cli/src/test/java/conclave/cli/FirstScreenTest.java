package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.FreePorts;
import conclave.harness.Http;
import conclave.harness.Jvm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code conclave server} prints from its start to its stop. */
@Tag("full")
class FirstScreenTest {
  private static final String DEFAULT_LEVEL = "";

  private final int clientPort = FreePorts.next();
  private final int adminPort = FreePorts.next();
  private final int consolePort = FreePorts.next();
  @TempDir Path home;

  private Command server(String logLevel) {
    return Command.of(
            Jvm.conclave(
                "-Xmx128m",
                "-Dzookeeper.admin.serverPort=" + adminPort,
                "-Dconclave.log.level=" + logLevel),
            "server")
        .withoutVariables("CONCLAVE_.*");
  }

  private Command withoutFile(String logLevel) {
    return server(logLevel)
        .with("--listen=127.0.0.1", "--port=" + clientPort, "--console-port=" + consolePort)
        .with("--data=" + home.resolve("data"));
  }

  /** Starts the server, visits its console, stops it, and returns its output. */
  private String outputOf(Command command) throws Exception {
    try (ChildProcess server = command.start(home.resolve("server.log"))) {
      Await.until(
          "the console's URL", 120_000, () -> !server.alive() || server.log().contains("http://"));
      assertThat(Http.at(consolePort).get("/api/v1/children/").body()).contains("zookeeper");
      assertThat(server.stop()).isZero();
      return server.log();
    }
  }

  @Test
  void withoutAFileOneBlockHasAllAddressesAndNothingWarns() throws Exception {
    String output = outputOf(withoutFile(DEFAULT_LEVEL));

    // Another program may have etcd's default port.
    assertThat(output.strip().split("\n\n")[0])
        .startsWith("Conclave ")
        .contains("clients   127.0.0.1, port " + clientPort)
        .contains("admin     127.0.0.1, port " + adminPort)
        .containsPattern("etcd      (127.0.0.1,|off, because) port 2379")
        .contains("console   http://127.0.0.1:" + consolePort + "/");
    assertThat(output).contains("Stopped.").doesNotContain("warning", "AdminServer", "suspended");
  }

  @Test
  void aChosenLevelShowsTheLogOfTheStart() throws Exception {
    assertThat(outputOf(withoutFile("INFO").with("--etcd-port=off")))
        .containsSubsequence("Starting Conclave", "AdminServer", "  clients ")
        .doesNotContain("  etcd ");
  }

  @Test
  void withAFileTheStartIsLoggedAndTheConsoleStopsWithoutAWarning() throws Exception {
    Path file =
        Files.writeString(
            home.resolve("zoo.cfg"),
            """
            dataDir=%s
            clientPortAddress=127.0.0.1
            clientPort=%s
            admin.serverAddress=127.0.0.1
            console.port=%s
            """
                .formatted(home.resolve("data"), clientPort, consolePort));

    assertThat(outputOf(server(DEFAULT_LEVEL).with(file)))
        .containsSubsequence("Starting Conclave", "AdminServer", "  stop ", "  console ")
        .doesNotContain("suspended");
  }
}
