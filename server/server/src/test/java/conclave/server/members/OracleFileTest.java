package conclave.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.server.loop.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OracleFileTest {
  @TempDir Path directory;

  /** Advances by a millisecond at each call. */
  private static final class Ticking implements Clock {
    private long ms = 41;

    @Override
    public long nanos() {
      return ++ms * 1_000_000;
    }

    @Override
    public long wallMs() {
      throw new AssertionError("wall-clock time must not be used");
    }
  }

  @Test
  void onlyAFileThatBeginsWithOneGivesPermission() throws IOException {
    Path file = directory.resolve("oracle");
    List<String> said = new ArrayList<>();
    try (OracleFile oracle =
        new OracleFile(file, (alone, atMs) -> said.add(alone + " " + atMs), new Ticking())) {
      oracle.poll();
      for (String text : List.of("1", "\ufeff1\r\n", "\ufeff0\n", "", " 1", "yes")) {
        Files.writeString(file, text);
        oracle.poll();
      }
      Files.delete(file);
      Files.createDirectory(file);
      oracle.poll();
    }
    assertThat(said)
        .containsExactly(
            "false 42",
            "true 43",
            "true 44",
            "false 45",
            "false 46",
            "false 47",
            "false 48",
            "false 49");
  }

  @Test
  void closedOracleReportsNothing() {
    List<Boolean> said = new ArrayList<>();
    OracleFile oracle =
        new OracleFile(
            directory.resolve("oracle"), (alone, atMs) -> said.add(alone), new Ticking());
    oracle.close();
    oracle.poll();
    assertThat(said).isEmpty();
  }
}
