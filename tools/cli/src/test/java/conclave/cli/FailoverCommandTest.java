package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import conclave.cli.common.Captured;
import conclave.cli.common.ExitCode;
import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.ChildProcesses;
import conclave.harness.ClosedPort;
import conclave.harness.Jvm;
import conclave.harness.OtherHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of {@code conclave failover}. RedisFailoverTest tests its behaviour. */
class FailoverCommandTest {
  @RegisterExtension final Captured captured = new Captured();

  @TempDir Path directory;
  private ClosedPort port;
  private String example;

  @BeforeEach
  void open() throws IOException {
    port = new ClosedPort();
    Path inManual = Path.of("../../docs/operate/failover/redis/failover.yaml");
    example = Files.copy(inManual, directory.resolve("redis.yaml")).toString();
    Files.writeString(directory.resolve("failover.secret"), "s3cret\n");
  }

  @AfterEach
  void close() throws IOException {
    port.close();
  }

  private String said() {
    return captured.out();
  }

  private String complained() {
    return captured.err();
  }

  @Test
  void theHelpHasAllSections() {
    assertThat(Main.execute("failover", "--help")).isZero();
    assertThat(said())
        .contains("Usage: conclave failover", "Options:", "Signals:", "Exit status:", "Files:")
        .contains("conclave failover --to NODE FILE", "docs/reference/failover.md");
    assertThat(said().lines()).allMatch(line -> line.length() <= 80);
    assertThat(Main.execute("failover", "status", "--help")).isZero();
  }

  @Test
  void checkReportsTheChosenNode() {
    assertThat(Main.execute("failover", "--check", "--node", "redis2", example)).isZero();
    assertThat(said()).isEqualTo(example + " can be used; this is redis2." + nl());
  }

  @Test
  void checkWithoutANodeListsAllNodes() {
    assertThat(Main.execute("failover", "--check", example)).isZero();
    assertThat(said()).isEqualTo(example + " can be used by its nodes redis1, redis2." + nl());
  }

  @Test
  void theConfigurationInTheManualIsValid() throws Exception {
    List<String> blocks =
        List.of(Files.readString(Path.of("../../docs/operate/failover.md")).split("```"));
    List<String> examples = blocks.stream().filter(block -> block.startsWith("yaml\n")).toList();
    assertThat(examples).hasSize(1);
    Path file = directory.resolve("toy.yaml");
    Files.writeString(file, examples.get(0).substring("yaml\n".length()));
    assertThat(Main.execute("failover", "--check", file.toString())).as(complained()).isZero();
  }

  @Test
  void commandsThatCannotRunAreReported() throws Exception {
    Path plain = Files.writeString(directory.resolve("plain"), "#!/bin/sh\n");
    Path windows = Files.writeString(directory.resolve("windows"), "#!/bin/sh\r\necho active\r\n");
    assertThat(windows.toFile().setExecutable(true)).isTrue();
    assertThat(checkWithHook("[" + plain + "]")).contains(plain + " is not executable.");
    assertThat(checkWithHook(plain + " --fast")).contains(plain + " is not executable.");
    assertThat(checkWithHook("[" + windows + "]")).contains(windows + " has Windows line ends.");
    assertThat(checkWithHook("[./redis-hook]")).contains("./redis-hook is a relative path");
  }

  /** Checks the example with this command for all hooks, and returns the error output. */
  private String checkWithHook(String command) throws Exception {
    Path file = directory.resolve("failover.yaml");
    String text = Files.readString(Path.of(example));
    Files.writeString(file, text.replace("[/etc/conclave/redis-hook]", command));
    captured.reset();
    assertThat(Main.execute("failover", "--check", file.toString())).isEqualTo(ExitCode.USAGE);
    return complained();
  }

  @Test
  void configurationErrorsNameFileLineAndKey() throws Exception {
    Path file = directory.resolve("failover.yaml");
    Files.writeString(
        file, Files.readString(Path.of(example)).replace("interval: 1s", "interval: soon"));
    assertThat(Main.execute("failover", "--node", "redis1", file.toString()))
        .isEqualTo(ExitCode.USAGE);
    assertThat(complained())
        .isEqualTo(
            file
                + ", line 22: health.interval is \"soon\"; expected a time from 10ms to 1h, such as"
                + " 500ms, 10s or 2m."
                + nl());
  }

  private Path exampleWithoutSecret(String controller) throws IOException {
    String text = Files.readString(Path.of(example)).replaceAll("secretFile: .*", "");
    return Files.writeString(
        directory.resolve("failover.yaml"),
        text.replace("10.0.0.1:7420", controller)
            .replaceAll("ensemble: .*", "ensemble: " + port.address()));
  }

  @Test
  void checkDemandsASecretUnlessTheControllerIsOnLoopback() throws Exception {
    String local = exampleWithoutSecret("localhost:7420").toString();
    assertThat(Main.execute("failover", "--check", "--node", "redis1", local)).isZero();

    assertThat(Main.execute("failover", "--check", "--node", "redis2", local))
        .isEqualTo(ExitCode.USAGE);
    assertThat(complained()).contains("10.0.0.2:7420", "secretFile");
  }

  @ParameterizedTest
  @ValueSource(strings = {OtherHost.SERVER_ADDRESS, "0.0.0.0"})
  @Tag("full")
  void controllerThatOtherHostsCanReachNeedsASecret(String host) throws Exception {
    assumeTrue(OtherHost.isAvailable(), "needs root");
    Path file = exampleWithoutSecret(host + ":7420");
    try (OtherHost other = new OtherHost();
        ChildProcesses processes = new ChildProcesses(directory)) {
      ChildProcess controller =
          processes.start(
              other.onServer().with(Jvm.conclave()).with("failover", "--node", "redis1", file));
      Await.until("the start has ended", () -> !controller.alive() || other.reaches(7420));

      assertThat(other.reaches(7420)).isFalse();
      assertThat(controller.awaitEnd()).isEqualTo(ExitCode.USAGE);
      assertThat(controller.log()).contains(host + ":7420", "secretFile");
    }
  }

  @Test
  void missingArgumentsAreReported() {
    assertThat(Main.execute("failover")).isEqualTo(ExitCode.USAGE);
    assertThat(complained()).startsWith("No configuration given: add FILE.");
    assertThat(Main.execute("failover", "none.yaml")).isEqualTo(ExitCode.USAGE);
    assertThat(complained()).contains("There is no file none.yaml.");
    assertThat(Main.execute("failover", "--node", "redis3", example)).isEqualTo(ExitCode.USAGE);
    assertThat(complained()).contains("nodes has no \"redis3\"; the nodes are redis1, redis2.");
  }

  @Test
  void missingControllersAreReported() throws Exception {
    Path file = directory.resolve("failover.yaml");
    String text = Files.readString(Path.of(example));
    String nobody = port.address();
    Files.writeString(file, text.replaceAll("controller: \\S+", "controller: " + nobody));
    assertThat(Main.execute("failover", "status", file.toString())).isEqualTo(ExitCode.REFUSED);
    assertThat(said())
        .startsWith("NODE ")
        .contains("redis1: No controller listens at " + nobody + ".");
    assertThat(Main.execute("failover", "--to", "redis2", file.toString()))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(complained()).isEqualTo("No controller listens at " + nobody + "." + nl());
    assertThat(Main.execute("failover", "--to", "redis9", file.toString()))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(complained())
        .endsWith("There is no node redis9 in " + file + "; the nodes are redis1, redis2." + nl());
    captured.reset();
    assertThat(Main.execute("failover", "status", "--json", file.toString()))
        .isEqualTo(ExitCode.REFUSED);
    assertThat(said()).startsWith("[{").contains("\"problem\":\"No controller listens");
  }

  @Test
  void statusNeedsNoAccessToTheSecret() throws Exception {
    Path file = directory.resolve("failover.yaml");
    String text = Files.readString(Path.of(example));
    Files.writeString(file, text.replaceAll("controller: \\S+", "controller: " + port.address()));
    Files.delete(directory.resolve("failover.secret"));

    assertThat(Main.execute("failover", "status", file.toString())).isEqualTo(ExitCode.REFUSED);
    assertThat(said()).contains("No controller listens");
    assertThat(Main.execute("failover", "--check", file.toString())).isEqualTo(ExitCode.USAGE);
  }

  private static String nl() {
    return System.lineSeparator();
  }
}
