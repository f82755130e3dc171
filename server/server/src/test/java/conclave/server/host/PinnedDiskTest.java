package conclave.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.storage.Disk;
import conclave.storage.RealDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PinnedDiskTest {
  @Test
  void aDirectoryThatIsMovedInStaysUnchanged(@TempDir Path dir) throws Exception {
    Path data = Files.createDirectories(dir.resolve("member/version-2"));
    Disk disk = new PinnedDisk(new RealDisk());
    try (Disk.Lock unused = disk.lock(data.resolve("conclave.lock"))) {
      Path later = data.resolve("snapshot.2");
      disk.create(later).close();
      Files.move(dir.resolve("member"), dir.resolve("old"));
      Path restored = Files.createFile(Files.createDirectories(data).resolve("snapshot.1"));

      assertThatThrownBy(() -> disk.create(later)).hasMessageContaining("replaced");
      assertThatThrownBy(() -> disk.rename(restored, later)).hasMessageContaining("replaced");
      assertThatThrownBy(() -> disk.openForWrite(restored)).hasMessageContaining("replaced");
      assertThatThrownBy(() -> disk.delete(restored)).hasMessageContaining("replaced");
      assertThat(data.toFile().list()).containsExactly("snapshot.1");
    }
  }
}
