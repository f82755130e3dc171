package conclave.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.cli.common.Captured;
import conclave.cli.common.CommandFailure;
import conclave.cli.common.ExitCode;
import conclave.cli.shell.session.Format;
import conclave.cli.shell.session.Shell;
import conclave.client.SessionState;
import conclave.harness.ClosedPort;
import conclave.testkit.ConclaveExtension;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that errors are one sentence with an exit code, without a stack trace. */
@Timeout(300)
class BadInputTest {
  @RegisterExtension static final ConclaveExtension SERVER = new ConclaveExtension();

  @RegisterExtension final Captured captured = new Captured();
  private final InputStream realIn = System.in;

  @AfterEach
  void restore() {
    System.setIn(realIn);
  }

  private int execute(String... arguments) {
    captured.reset();
    CommandLine line = new CommandLine(new ShellEntry("1.2.3"));
    line.setStopAtPositional(true);
    line.setExecutionExceptionHandler((e, failed, parsed) -> {
      if (e instanceof CommandFailure failure) {
        System.err.println(failure.text());
        return failure.exitCode();
      }
      throw e;
    });
    return line.execute(arguments);
  }

  private String printed() {
    return captured.out();
  }

  /** Returns the error of a failed command: one line without a Java exception. */
  private String failing(int exitCode, String... arguments) {
    int code = execute(arguments);
    // The test server runs in this process, so its log goes to the same stream.
    String said =
        captured
            .err()
            .lines()
            .filter(line -> !line.matches("\\d{4}-\\d\\d-\\d\\dT.*"))
            .map(line -> line + "\n")
            .collect(Collectors.joining());
    assertThat(code).as(said).isEqualTo(exitCode);
    assertThat(said.lines()).as(said).hasSize(1);
    assertThat(said).endsWith(".\n").doesNotContain("Exception", "\tat ");
    return said;
  }

  @Test
  void invalidHostsAreReported() throws IOException {
    assertThat(failing(ExitCode.NO_CONNECTION, "nosuchhost.invalid", "ls", "/"))
        .contains("nosuchhost.invalid:2181 (no such host)", "host:port");
    assertThat(failing(ExitCode.USAGE, "-server", "zk://host:2181", "ls", "/"))
        .contains("is a URL", "host:port");
    assertThat(failing(ExitCode.USAGE, "-server", "host:99999", "ls", "/"))
        .contains("is not a connection string", "host:port,host:port/chroot");
    assertThat(failing(ExitCode.USAGE, "-server", "host:2181//x", "ls", "/"))
        .contains("empty segment");
    try (ClosedPort closed = new ClosedPort()) {
      String nobody = closed.address();
      assertThat(failing(ExitCode.NO_CONNECTION, nobody, "-e", "ls /"))
          .contains(nobody + " (connection refused)", "conclave server");
    }
  }

  /** Such a server accepts connections and closes them. */
  @Test
  void aServerWithoutAQuorumIsReported() throws Exception {
    try (ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread server =
          new Thread(() -> {
            try {
              while (true) {
                Socket client = listening.accept();
                assertThat(client.getInputStream().read()).isNotNegative();
                client.close();
              }
            } catch (IOException e) {
              // The test has ended.
            }
          });
      server.setDaemon(true);
      server.start();
      String address = "127.0.0.1:" + listening.getLocalPort();
      assertThat(failing(ExitCode.NO_CONNECTION, address, "-e", "ls /"))
          .contains(address, "no quorum", "conclave status");
    }
  }

  @Test
  void refusedCredentialsAreReported() {
    assertThat(
            failing(ExitCode.USAGE, "-server", SERVER.connectString(), "--auth", "bob", "ls", "/"))
        .contains("scheme:credentials");
    assertThat(failing(ExitCode.REFUSED, SERVER.connectString(), "addauth", "nosuchscheme", "x"))
        .contains("refused the credentials");
    assertThat(
            failing(
                ExitCode.REFUSED, "--auth", "nosuchscheme:x", SERVER.connectString(), "ls", "/"))
        .contains("refused the credentials");
  }

  @Test
  void dataAboveTheSizeLimitIsReported() {
    String large = "x".repeat(1_100_000);
    assertThat(failing(ExitCode.NO_CONNECTION, SERVER.connectString(), "create", "/large", large))
        .contains("1100000 bytes", "jute.maxbuffer");
    assertThat(failing(ExitCode.NO_CONNECTION, SERVER.connectString(), "set", "/zookeeper", large))
        .contains("1100000 bytes", "jute.maxbuffer");
  }

  @Test
  @Tag("full")
  void commandsFailAfterTheSessionHasExpired() {
    try (TestServer server = TestServer.start("tickTime=100");
        Relay relay = Relay.to(server::port);
        Shell shell =
            new Shell(
                new RecordingConsole(),
                Targets.of(relay.connectString(), 4_000, false),
                Commands.all("1.2.3", name -> null),
                Format.ZKCLI,
                false)) {
      RecordingConsole console = (RecordingConsole) shell.console();
      // On a busy machine, such a short session may expire before the znode is created.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> shell.execute("connect") == 0 && shell.execute("create -e /mine") == 0);
      relay.refuse();
      assertThat(shell.execute("get /mine")).isEqualTo(ExitCode.NO_CONNECTION);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> shell.client().state() == SessionState.LOST);
      relay.open();
      assertThat(shell.execute("get /mine")).isEqualTo(ExitCode.NO_CONNECTION);
      assertThat(console.told())
          .containsExactly(
              "The session has ended, and its ephemeral znodes were deleted. Unanswered requests"
                  + " may or may not have been applied. \"connect\" starts a new session.");
      assertThat(shell.execute("connect")).isZero();
      // The client counts a session as lost a little before the server does.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> shell.execute("get /mine") == ExitCode.REFUSED);
    }
  }

  @Test
  void invalidPathsAreReported() {
    assertThat(failing(ExitCode.USAGE, SERVER.connectString(), "ls", "relative"))
        .isEqualTo("\"relative\": path must start with /.\n");
    assertThat(failing(ExitCode.USAGE, SERVER.connectString(), "create", "/a/../b"))
        .contains("relative segments");
    assertThat(failing(ExitCode.USAGE, SERVER.connectString(), "get", "/a//b"))
        .contains("empty segment");
  }

  @Test
  void anInvalidClientConfigurationIsReported(@TempDir Path dir) throws IOException {
    Path file = dir.resolve("zk.properties");
    assertThat(
            failing(
                ExitCode.USAGE,
                "-client-configuration",
                file.toString(),
                "-server",
                SERVER.connectString(),
                "ls",
                "/"))
        .contains(file.toString(), "does not exist");
    Files.writeString(file, "zookeeper.client.secure=true\n");
    assertThat(
            failing(
                ExitCode.USAGE,
                "-client-configuration",
                file.toString(),
                "-server",
                SERVER.connectString(),
                "ls",
                "/"))
        .contains("doesn't set zookeeper.ssl.trustStore.location");
  }

  @Test
  void scriptContinuesAfterErrorsAndExitsWithTheLastOne() {
    System.setIn(
        new ByteArrayInputStream(
            "create /script 1\nget /nothing\nnosuch\n# a comment\n\nget /script\nquit\nget /script\n"
                .getBytes(StandardCharsets.UTF_8)));
    assertThat(execute("-server", SERVER.connectString())).isEqualTo(Shell.UNKNOWN_COMMAND);
    assertThat(printed()).isEqualTo("Created /script\n1\n");
    assertThat(captured.err().lines()).hasSize(2);
  }

  @Test
  void optionsCanFollowTheHosts() {
    assertThat(execute(SERVER.connectString(), "--json", "-e", "ls /", "-e", "ls /none"))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(printed()).contains("{\"path\":\"/\",\"children\":[");
    assertThat(
            execute("-server", SERVER.connectString(), "-timeout", "5000", "-r", "ls", "-s", "/"))
        .isZero();
    assertThat(printed()).contains("zookeeper", "cZxid = 0x0");
  }

  @Test
  void debugPrintsTheStackTrace() {
    assertThat(execute("--debug", SERVER.connectString(), "get", "/none"))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(captured.err()).contains("Node does not exist", "\tat ");
  }
}
