package conclave.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The tests of all modules use the harness for processes and HTTP. */
class HarnessUseTest {
  private static final Path ROOT = Path.of("../..");
  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readTests() throws IOException {
    for (File folder : ROOT.toFile().listFiles(File::isDirectory)) {
      for (File module : folder.listFiles(File::isDirectory)) {
        read(module.toPath().resolve("src/test/java"));
      }
    }
    SOURCES.keySet().removeIf(file -> file.endsWith("HarnessUseTest.java"));
    assertThat(SOURCES).hasSizeGreaterThan(500);
  }

  private static void read(Path tests) throws IOException {
    try (Stream<Path> files = Files.isDirectory(tests) ? Files.walk(tests) : Stream.of()) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        SOURCES.put(file, Files.readString(file));
      }
    }
  }

  private static List<String> filesWith(String... texts) {
    List<String> names = new ArrayList<>();
    SOURCES.forEach((file, source) -> {
      if (Stream.of(texts).anyMatch(source::contains)) {
        names.add(file.getFileName().toString());
      }
    });
    return names;
  }

  @Test
  void noTestBuildsItsOwnProcess() {
    assertThat(filesWith("new ProcessBuilder", "getRuntime().exec("))
        .as("files that should use conclave.harness.Command")
        .isEmpty();
  }

  @Test
  void noTestBuildsItsOwnHttpClient() {
    assertThat(filesWith("HttpClient.new", ".openConnection("))
        .as("files that should use conclave.harness.Http")
        // Its programs run with only the published libraries on their class path.
        .containsExactly("SamplesTest.java");
  }
}
