package conclave.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogHoldTest {
  @Test
  void theEarliestReaderCountsUntilTheHoldIsClosed(@TempDir Path data) throws IOException {
    StorageOptions options = StorageOptions.in(data);
    Path file = Files.createDirectories(options.snapshotDirectory()).resolve(FileNames.READERS);
    Disk disk = new RealDisk();
    try (LogHold hold = new LogHold()) {
      try (LogHold.Reader log = hold.newReader(options)) {
        log.keepAfter(0x700000005L);
        Files.createFile(file);
        log.keepAfter(0x700000005L);
        assertThat(disk.firstLockedByte(file)).isEqualTo(0x700000005L);
        try (LogHold.Reader copy = hold.newReader(options)) {
          copy.keepAfter(0);
          log.keepAfter(0x700000006L);
          assertThat(disk.firstLockedByte(file)).isZero();
        }
        log.keepAfter(0x700000006L);
      }
      assertThat(disk.firstLockedByte(file)).as("between two reads").isEqualTo(0x700000006L);
    }
    assertThat(disk.firstLockedByte(file)).isEqualTo(Long.MAX_VALUE);
  }
}
