package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs kazoo's recipes with the system's Python and the distribution's package of kazoo. */
final class KazooTest extends OneServer {
  static final String PYTHON = "/usr/bin/python3";

  @Test
  void kazoosRecipesWork(@TempDir Path folder) throws Exception {
    assertThat(runScript(folder, "/kazoo_recipes.py", server.connectString(), root))
        .endsWith("all recipes passed\n0\n");
  }

  /**
   * Without Conclave's setting, kazoo receives error -125 here and ends its connection for good.
   */
  @Test
  void kazooUnderstandsLegacyErrorCodes(@TempDir Path folder) throws Exception {
    assumeTrue(target == Target.CONCLAVE, "ZooKeeper has no such setting");
    ServerSpec spec = ServerSpec.full().with("legacyErrorCodes", "true");
    try (ServerProcess own = ServerProcess.start(target, spec)) {
      assertThat(runScript(folder, "/kazoo_errors.py", own.connectString()))
          .endsWith("all errors understood\n0\n");
    }
  }

  static String runScript(Path folder, String resource, String... arguments) throws Exception {
    assertTrue(
        Files.isExecutable(Path.of(PYTHON))
            && run(folder, PYTHON, "-c", "import kazoo").equals("0\n"),
        "needs kazoo for " + PYTHON + " (Debian: apt-get install python3-kazoo)");
    Path script = folder.resolve("script.py");
    try (InputStream source = KazooTest.class.getResourceAsStream(resource)) {
      Files.write(script, source.readAllBytes());
    }
    List<String> command = new ArrayList<>(List.of(PYTHON, script.toString()));
    command.addAll(List.of(arguments));
    return run(folder, command.toArray(String[]::new));
  }

  /** The command's output, with the exit code in the last line. */
  private static String run(Path folder, String... command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(folder, "output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(250, TimeUnit.SECONDS);
      String text = Files.readString(output, StandardCharsets.UTF_8);
      return text + (ended ? process.exitValue() : "does not end") + "\n";
    } finally {
      process.destroyForcibly();
    }
  }
}
