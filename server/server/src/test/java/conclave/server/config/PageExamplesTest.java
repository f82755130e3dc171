package conclave.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parses every example of {@code zoo.cfg} in the manual. */
class PageExamplesTest {
  @TempDir Path dataDir;

  @Test
  void examplesOfZooCfgAreValid() throws Exception {
    Files.writeString(dataDir.resolve("myid"), "1");
    List<String> examples = examples();

    assertThat(examples).hasSizeGreaterThan(8);
    for (String example : examples) {
      String text = example.replaceAll("(?m)^dataDir=.*\\n", "") + "dataDir=" + dataDir + "\n";
      if (!text.matches("(?s)(.*\\n)?(c|secureC)lientPort=.*")) {
        text += "clientPort=2181\n";
      }
      if (text.contains("server.") || text.contains("group.")) {
        text += otherMembers(text);
      }
      ServerConfig config = ZooCfg.parse(text, Map.of());
      assertThat(config.warnings()).as(example).isEmpty();
    }
  }

  /** {@code server.N} lines for the missing members of nine. */
  private static String otherMembers(String text) {
    StringBuilder lines = new StringBuilder();
    for (int id = 1; id <= 9; id++) {
      if (!text.contains("server." + id + "=")) {
        lines.append("server.%d=zk%d:2888:3888\n".formatted(id, id));
      }
    }
    return lines + (text.contains("initLimit") ? "" : "initLimit=10\nsyncLimit=5\n");
  }

  /** The code blocks that contain only settings. */
  private static List<String> examples() throws IOException {
    List<String> examples = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        // The blocks of this section build on each other. SecurityChecklistTest runs them.
        String text =
            Files.readString(page)
                .replaceFirst("(?s)\n## Secure an existing ensemble\n.*?(?=\n## |\\z)", "");
        String[] parts = text.split("(?m)^ *```.*\\n");
        for (int i = 1; i < parts.length; i += 2) {
          if (parts[i].matches("([\\w.-]+=.*\\n)+")
              && !parts[i].matches(
                  "(?s)([A-Z_]+=|zookeeper\\.|session=|ip=|user=|server=|cacert=|security\\.provider|handlers=).*")) {
            examples.add(parts[i]);
          }
        }
      }
    }
    return examples;
  }
}
