package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Version 0.1.0 of Conclave, built from its commit in this Git clone. The build stays in {@code
 * target} for later runs.
 */
final class FirstVersion {
  private static final String COMMIT = "17411df078a3a2175591a517afb98ede1ed89443";
  private static final Path HOME = Path.of("target", "conclave-0.1.0").toAbsolutePath();
  private static final Path DIST = HOME.resolve("dist");
  private static final int BUILD_MINUTES = 10;

  private FirstVersion() {}

  /** Builds it if necessary. Skips the test if the clone doesn't have the commit. */
  static void assumeBuilt() throws IOException, InterruptedException {
    if (Files.exists(DIST)) {
      return;
    }
    assumeTrue(
        run("git cat-file -e " + COMMIT + "^{commit}") == 0,
        "version 0.1.0 can't be built: this isn't a Git clone with its commit " + COMMIT);
    // Moved to its place when it is complete.
    String build =
        """
        set -euo pipefail
        rm -rf '%1$s' && mkdir -p '%1$s/source'
        (cd "$(git rev-parse --show-toplevel)" && git archive %2$s) | tar x -C '%1$s/source'
        cd '%1$s/source'
        mvn -B -ntp -q -Pdist -Dmaven.test.skip=true -Ddist.directory='%1$s/new' \\
          -pl cli -am package
        mv '%1$s/new' '%3$s'
        rm -rf '%1$s/source'
        """;
    assertThat(run(build.formatted(HOME, COMMIT, DIST))).as("exit code of the build").isZero();
  }

  /** Runs a script whose output goes to this process's. */
  private static int run(String script) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).inheritIO();
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    if (!process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new IllegalStateException("not within " + BUILD_MINUTES + " minutes: " + script);
    }
    return process.exitValue();
  }

  /** The jars of the {@code conclave} command. */
  static String classPath() {
    File[] jars = DIST.resolve("lib").toFile().listFiles();
    return Arrays.stream(Objects.requireNonNull(jars, "not built"))
        .map(File::toString)
        .sorted()
        .collect(Collectors.joining(File.pathSeparator));
  }
}
