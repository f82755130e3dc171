package conclave.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Http;
import conclave.launch.ensemble.EnsembleLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code conclave demo} from the unpacked archive. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DemoTest {
  private static final Path UNPACKED = Path.of(System.getProperty("conclave.unpacked"));
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final int END_OF_SERVERS_MS = 5_000;
  private static final EnsembleLayout.Wish ANY_LAYOUT =
      new EnsembleLayout.Wish(null, null, null, false);
  private static final String COUNT =
      "([\\d,]+) writes acknowledged, ([\\d,]+) read back .*: (\\S+) lost, (\\S+) doubled";

  @TempDir Path dir;
  @TempDir Path temporary;

  private final List<ProcessHandle> servers = new ArrayList<>();
  private ChildProcess demo;

  @AfterEach
  void endAllProcesses() {
    demo.close();
    servers.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void playsAllStepsAsTheReadmeShowsThem() throws Exception {
    start("bin/conclave", "demo");

    assertThat(demo.awaitEnd(LIMIT)).as(demo::log).isZero();
    Matcher count = await(COUNT);
    assertThat(number(count.group(2))).isPositive().isEqualTo(number(count.group(1)));
    assertThat(demo.log())
        .contains("11 of 11 changes written.", " 0 failures;")
        .doesNotContain("WARN")
        .endsWith("All checks have passed.\n");
    assertThat(number(await("accepted [\\d,]+ messages, and refused (\\d+)").group(1)))
        .isGreaterThan(20);
    assertThat(demo.log())
        .containsPattern("20 new invoices and made [1-9][\\d,]* other writes, with 0 failures");
    assertThat(shownInReadme().matches(0, demo.log())).as(demo::log).isTrue();
    assertThat(servers).noneMatch(DemoTest::isRunning);
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aWrongCountEndsItWithExitCode1() throws Exception {
    start("bin/conclave", "demo");
    demo.pause();
    String hosts = EnsembleLayout.open(folders().get(0), ANY_LAYOUT).connectString();
    // This fails if the shop has already written.
    conclave("create", "-p", "--wait", "120", "--server", hosts, "/shop/orders/till-1");
    conclave("set", "--server", hosts, "/shop/orders/till-1", "5000").orFail();
    conclave("key", "put", "--server", hosts, "parcels/depot-2", "--", "-5000").orFail();
    demo.resume();

    assertThat(demo.awaitEnd(LIMIT)).as(demo::log).isOne();
    Matcher count = await(COUNT);
    assertThat(number(count.group(3))).as("lost").isGreaterThan(4_000);
    assertThat(number(count.group(4))).as("doubled").isGreaterThan(4_000);
    assertThat(demo.log()).contains("Check failed").doesNotContain("demo> flood");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void onATerminalUndoWorksWithoutServer1AndCtrlCRemovesEverything() throws Exception {
    // A build in the background ignores SIGINT, and its processes inherit that.
    start("script", "-qec", "exec env --default-signal=INT bin/conclave demo", "/dev/null");
    Http console = Http.at(await("console +(http\\S+)/\\s").group(1));
    String hosts = await("CONCLAVE_SERVER=(\\S+)\\s").group(1);
    await("(?s)Shop: ([\\d,]+) writes.*demo> .*Shop: (?!\\1 )");

    demo.writeLine("kill 1");
    await("leads.*down: 1");
    demo.writeLine("kill leader");
    await("Too few servers are up");
    demo.writeLine("drain 1");
    await("Server 1 is down");
    demo.writeLine("oops");
    String undo = await("(?s)(bin/conclave undo .*?/[23]/data)").group(1).replace("\r", "");
    Await.until(
        "the console shows the deletion",
        () -> console.get("/api/v1/history/shop/config").body().contains("\"delete\""));
    command("sh", "-c", undo).run().orFail();
    // A second run must not revert the first.
    command("sh", "-c", undo).run().orFail();
    assertThat(conclave("get", "--server", hosts, "/shop/config/currency").orFail())
        .startsWith("EUR");
    assertThat(demo.log()).doesNotContainPattern("[1-9][\\d,]* failure");

    demo.writeLine("\003");
    awaitEndOfServers();
    assertThat(demo.awaitEnd()).isZero();
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void itsServersEndWhenItIsKilled() throws Exception {
    start("bin/conclave", "demo");
    await("removed at the end");

    demo.kill();

    awaitEndOfServers();
  }

  private void start(String... words) throws Exception {
    demo =
        command(words)
            .variable("CONCLAVE_PROFILE", "missing.profile")
            .start(dir.resolve("demo.log"));
    Await.until("three servers run", (int) LIMIT.toMillis(), () -> pids().size() == 3);
    pids().forEach(pid -> servers.add(ProcessHandle.of(Long.parseLong(pid)).orElseThrow()));
  }

  private List<String> pids() throws IOException {
    List<String> pids = new ArrayList<>();
    for (Path folder : folders()) {
      for (String id : List.of("1", "2", "3")) {
        Path file = folder.resolve(id).resolve("server.pid");
        if (file.toFile().length() > 0) {
          pids.add(Files.readString(file).strip());
        }
      }
    }
    return pids;
  }

  private List<Path> folders() throws IOException {
    try (Stream<Path> folders = Files.list(temporary)) {
      return folders.toList();
    }
  }

  private void awaitEndOfServers() throws Exception {
    Await.until(
        "the servers have ended",
        END_OF_SERVERS_MS,
        () -> servers.stream().noneMatch(DemoTest::isRunning));
  }

  /** An orphan that has ended stays a zombie, without a program, until init collects it. */
  private static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private Command command(String... words) {
    return Command.of(List.of(words))
        .in(UNPACKED)
        .withoutVariables("ZOO.*|.*JVM.*|ZK_.*|CONCLAVE_.*")
        .variable("CONCLAVE_ARCHIVE", "off")
        .variable("SHELL", "/bin/sh")
        .variable("TERM", "xterm")
        .variable("CLIENT_JVMFLAGS", "-Djava.io.tmpdir=" + temporary);
  }

  private Command.Result conclave(String... words) {
    return command("bin/conclave").with(List.of(words)).run();
  }

  private Matcher await(String regex) throws Exception {
    Pattern pattern = Pattern.compile(regex);
    Await.until(
        regex, (int) LIMIT.toMillis(), () -> !demo.alive() || pattern.matcher(demo.log()).find());
    Matcher found = pattern.matcher(demo.log());
    assertThat(found.find()).as(() -> regex + " in:\n" + demo.log()).isTrue();
    return found;
  }

  private static long number(String text) {
    return Long.parseLong(text.replace(",", ""));
  }

  /** Figures, ports, folders and servers vary. The counts of lost and doubled writes don't. */
  private static ShownOutput shownInReadme() throws IOException {
    Transcript.Step step = Transcript.read(Files.readString(Path.of("../../README.md"))).get(0);
    assertThat(step.typed()).isEqualTo("bin/conclave demo");
    List<String> variables =
        List.of(
            "127\\.0\\.0\\.1(:\\d+)?",
            "0x[0-9a-f]+",
            "/\\S*conclave-demo-\\S+",
            "(?<=[Ss]erver )\\d",
            "[\\d,]+(?= writes| read back| messages| other writes)",
            "(?<=refused )\\d+");
    return new ShownOutput(step.shown().lines(), variables, List.of());
  }
}
