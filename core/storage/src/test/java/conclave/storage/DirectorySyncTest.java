package conclave.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Like Windows, the file system of a zip file refuses to open a directory. */
class DirectorySyncTest {
  private FileSystem zip;
  private Path directory;

  @BeforeEach
  void open(@TempDir Path home) throws IOException {
    zip = FileSystems.newFileSystem(home.resolve("disk.zip"), Map.of("create", "true"));
    directory = Files.createDirectory(zip.getPath("data"));
  }

  @AfterEach
  void close() throws IOException {
    zip.close();
  }

  @Test
  void onWindowsTheDirectoryOnlyHasToExist() {
    assertThatCode(() -> RealDisk.forceDirectory(directory, true)).doesNotThrowAnyException();
    assertThatIOException()
        .isThrownBy(() -> RealDisk.forceDirectory(directory.resolve("missing"), true));
  }

  @Test
  void onThisSystemADirectoryThatCannotBeSyncedIsAFailure() {
    assertThatIOException().isThrownBy(() -> new RealDisk().forceDirectory(directory));
  }
}
