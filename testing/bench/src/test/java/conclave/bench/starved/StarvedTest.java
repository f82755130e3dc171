package conclave.bench.starved;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.bench.ServerMain;
import conclave.bench.results.Results;
import conclave.bench.scenario.Bench;
import conclave.bench.scenario.Settings;
import conclave.bench.servers.Implementation;
import conclave.bench.servers.LaunchOptions;
import conclave.bench.servers.Launcher;
import conclave.harness.ServerJvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Load alone costs no election, and no session or lease of a calm client or of a herd. */
@Tag("slow")
@Tag("alone")
@Timeout(600)
final class StarvedTest {
  private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
  private static final String HEAP = "1g";
  private static final Duration MEASURED = Duration.ofSeconds(20);

  private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(Row.class)
  void twoOfThreeRunsPass(Row row) throws Exception {
    assertTwoOfThreeRunsPass(row, StarvedScenario.HERD);
  }

  @ParameterizedTest
  @EnumSource(names = {"LEASES", "SESSIONS"})
  void aHerdOfAThousandClientsReturns(Row row) throws Exception {
    assertTwoOfThreeRunsPass(row, 1_000);
  }

  private void assertTwoOfThreeRunsPass(Row row, int herd) throws Exception {
    int passes = 0;
    for (int runs = 0; passes < 2 && runs - passes < 2; runs++) {
      passes += run(row, herd, runs + 1) ? 1 : 0;
    }

    System.out.print(progress.toString(StandardCharsets.UTF_8));
    assertThat(passes)
        .as("passed runs:%n%s", progress.toString(StandardCharsets.UTF_8))
        .isEqualTo(2);
  }

  /** Runs a row, and returns whether it has passed. */
  private boolean run(Row row, int herd, int round) throws Exception {
    Results results = new Results(directory.resolve("results.jsonl"), "test");
    Path home = Files.createTempDirectory(directory, "run-");
    PrintStream out = new PrintStream(progress, true, StandardCharsets.UTF_8);
    Bench bench =
        new Bench(
            Implementation.CONCLAVE,
            round,
            launcher(row),
            home,
            true,
            Settings.quick(),
            results,
            out);
    return new StarvedScenario(List.of(row), null, herd, MEASURED).measure(List.of(bench))
        && Stream.of(Figure.ELECTIONS, Figure.CALM_ENDED, Figure.HERD_ENDED, Figure.HERD_MISSING)
            .filter(figure -> figure.appliesTo(row))
            .map(figure -> results.median(Implementation.CONCLAVE, figure.of(row)))
            .allMatch(count -> count.orElseThrow() == 0);
  }

  private Launcher launcher(Row row) throws IOException {
    List<String> server =
        new ServerJvm(JAVA_HOME, row.pod(row.cores).jvmFlags(HEAP)).command(directory);
    server.addAll(
        List.of("-cp", System.getProperty("java.class.path"), ServerMain.class.getName()));
    return new Launcher(
        new LaunchOptions(
            JAVA_HOME, HEAP, List.of(), directory, List.of(), server, List.of(), List.of()));
  }
}
