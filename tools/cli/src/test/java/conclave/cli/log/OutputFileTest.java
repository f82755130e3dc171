package conclave.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
  @TempDir private Path dir;
  private final ByteArrayOutputStream inherited = new ByteArrayOutputStream();
  private long nowNanos;

  private OutputFile open(String name) {
    return new OutputFile(dir.resolve(name), inherited, 5, () -> nowNanos += 1_000_000_000);
  }

  private static void write(OutputFile file, String... texts) throws IOException {
    for (String text : texts) {
      file.write(text.getBytes(UTF_8));
    }
  }

  @Test
  void aFullFileReplacesTheOlderOne() throws IOException {
    write(open("a.out"), "111", "222", "333", "444", "555");

    assertThat(dir.resolve("a.out.old")).hasContent("333444");
    assertThat(dir.resolve("a.out")).hasContent("555");
  }

  @Test
  void bothModesOfLogrotateWork() throws IOException {
    OutputFile file = open("a.out");
    write(file, "1");
    Files.move(dir.resolve("a.out"), dir.resolve("a.out.1"));
    Files.createFile(dir.resolve("a.out"));
    write(file, "2");
    assertThat(dir.resolve("a.out")).hasContent("2");

    Files.write(dir.resolve("a.out"), new byte[0]);
    write(file, "3");
    assertThat(dir.resolve("a.out")).hasContent("3");
  }

  @Test
  void aFileThatCannotBeOpenedLosesNoLine() throws IOException {
    write(open("missing/a.out"), "1", "2");

    assertThat(inherited.toString(UTF_8)).isEqualTo("12");
  }
}
