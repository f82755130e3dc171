package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the pages quote log lines exactly, because operators search for their text. */
class TroubleshootingPageTest {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** The variable parts of a log line. */
  private static final Pattern VARIABLE =
      Pattern.compile("…|\\d+|\\[[^]]*]|\\b[A-Z]{4,}\\b|\\bN\\b");

  @Test
  void quotedLogLinesExistInTheSources() throws IOException {
    String sources = literals().toLowerCase(Locale.ROOT);
    List<String> unknown = new ArrayList<>();
    int count = 0;
    List<String> lines = new ArrayList<>();
    for (String page : List.of("operate/troubleshooting.md", "reference/rare-cases.md")) {
      lines.addAll(Files.readAllLines(Path.of("../../docs", page)));
    }
    for (String line : lines) {
      String cell = line.startsWith("| ") ? line.split("\\|")[1] : "";
      for (MatchResult code : CODE.matcher(cell).results().toList()) {
        String text = code.group(1);
        if (text.contains(" ")) {
          count++;
          Stream.of(VARIABLE.split(text))
              .map(part -> part.replaceAll("^\\W+|\\W+$", ""))
              .filter(part -> part.contains(" "))
              .filter(part -> !sources.contains(part.toLowerCase(Locale.ROOT)))
              .forEach(unknown::add);
        }
      }
    }

    assertThat(unknown).isEmpty();
    assertThat(count).isGreaterThan(20);
  }

  /** The text of all modules, with concatenated literals joined. */
  private static String literals() throws IOException {
    try (Stream<Path> modules = Files.walk(Path.of("../.."), 2)) {
      return modules
          .map(module -> module.resolve("src/main/java"))
          .filter(Files::isDirectory)
          .map(TroubleshootingPageTest::text)
          .collect(Collectors.joining());
    }
  }

  private static String text(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      StringBuilder text = new StringBuilder();
      for (Path file : files.filter(file -> file.toString().endsWith(".java")).toList()) {
        text.append(Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", ""));
      }
      return text.toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
