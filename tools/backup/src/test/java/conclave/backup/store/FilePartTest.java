package conclave.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilePartTest {
  @ParameterizedTest
  @ValueSource(
      longs = {
        1,
        16 << 20,
        (16 << 20) + 1,
        8L << 30,
        160_000L << 20,
        (160_000L << 20) + 1,
        5L << 40
      })
  void thePartsCoverTheFileWithinTheLimitsOfS3(long fileBytes) {
    List<FilePart> parts = FilePart.split(Path.of("file"), fileBytes);
    long end = 0;
    for (FilePart part : parts) {
      assertThat(part.offset()).isEqualTo(end);
      assertThat(part.bytes()).isBetween(part.number() == parts.size() ? 1 : 5L << 20, 5L << 30);
      end += part.bytes();
    }
    assertThat(end).isEqualTo(fileBytes);
    assertThat(parts.size()).isLessThanOrEqualTo(10_000);
  }

  @Test
  void aPartBeyondFourGibibytesHasOnlyItsOwnBytes(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("sparse");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(5L << 30);
      out.write(new byte[] {1, 2, 3, 4});
    }
    FilePart part = new FilePart(file, 1, 5L << 30, 3);
    assertThat(part.open().readAllBytes()).containsExactly(1, 2, 3);
    assertThat(part.md5()).isEqualTo("Uonfc331cyb83SJZevsfrA==");
  }
}
