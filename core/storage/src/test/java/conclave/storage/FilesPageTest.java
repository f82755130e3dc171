package conclave.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares docs/reference/files.md and the main code with the markers in {@link FileNames}. */
class FilesPageTest {
  private static final Path ROOT = Path.of("../..");

  @Test
  void thePageListsExactlyTheDeclaredMarkers() throws Exception {
    List<String> declared = new ArrayList<>();
    for (Field field : FileNames.class.getFields()) {
      String name = (String) field.get(null);
      if (name.startsWith("conclave.") && !name.endsWith(FileNames.UNFINISHED_SUFFIX)) {
        declared.add(name);
      }
    }
    List<String> listed =
        Files.readAllLines(ROOT.resolve("docs/reference/files.md")).stream()
            .takeWhile(line -> !line.startsWith("## "))
            .flatMap(line -> matches("^\\| (.*?) \\|", line))
            .flatMap(firstCell -> matches("`(conclave\\.[^`]*)`", firstCell))
            .toList();

    assertThat(listed).isNotEmpty().containsExactlyInAnyOrderElementsOf(declared);
  }

  @Test
  void noOtherClassDeclaresAMarker() throws IOException {
    for (String module :
        List.of("core/storage", "server/server", "tools/backup", "tools/launch", "tools/cli")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (!file.endsWith("FileNames.java")) {
            // Temporary files have a suffix, and conclave.debug is a system property.
            assertThat(matches("\"(conclave\\.(?!debug)[a-z]+)\"[;)]", Files.readString(file)))
                .as(file.toString())
                .isEmpty();
          }
        }
      }
    }
  }

  private static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1));
  }
}
