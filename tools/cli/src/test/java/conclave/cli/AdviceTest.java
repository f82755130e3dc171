package conclave.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdviceTest {
  private static final Pattern QUOTED_COMMAND = Pattern.compile("\\\\\"conclave ([a-z][a-z-]*)");

  @Test
  void everyCommandThatAServerAdvisesExists() throws IOException {
    Set<String> advised = new TreeSet<>();
    for (String module : Set.of("server", "etcd")) {
      try (Stream<Path> files = Files.walk(Path.of("../../server", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          QUOTED_COMMAND
              .matcher(Files.readString(file))
              .results()
              .forEach(command -> advised.add(command.group(1)));
        }
      }
    }
    assertThat(advised).contains("member").isSubsetOf(CommandList.ALL.keySet());
  }
}
