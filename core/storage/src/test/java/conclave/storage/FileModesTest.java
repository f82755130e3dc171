package conclave.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileModesTest {
  private final RealDisk disk = new RealDisk();

  @TempDir Path top;

  /** Asserts the mode that remains of {@code expected} after this process's umask. */
  private void assertMode(Path path, String expected) throws IOException {
    Path unrestricted = Files.createDirectories(top.resolve("unrestricted"));
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString(expected);
    mode.retainAll(Files.getPosixFilePermissions(unrestricted));
    assertThat(Files.getPosixFilePermissions(path)).as("%s", path).isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource({
    "rwx------, rwx------, rw-------",
    "rwxr-xr-x, rwxr-x---, rw-r-----",
    "rwxrwxrwx, rwxrwx---, rw-rw----"
  })
  void groupFollowsTheDataDirectoryAndOthersGetNothing(
      String ofData, String ofFolder, String ofFile) throws IOException {
    Path data = Files.createDirectory(top.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString(ofData));
    Path folder = data.resolve("version-2");

    disk.createDirectories(folder);
    disk.create(folder.resolve("log.1")).close();
    disk.lock(folder.resolve("conclave.lock")).close();
    disk.copy(folder.resolve("log.1"), data.resolve("copy"));

    assertMode(folder, ofFolder);
    assertMode(folder.resolve("log.1"), ofFile);
    assertMode(folder.resolve("conclave.lock"), ofFile);
    assertMode(data.resolve("copy"), ofFile);
  }

  @Test
  void aConfigurationKeepsItsModeDespiteTheUmask() throws IOException {
    Path config = Files.createFile(top.resolve("zoo.cfg"));
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rw-rw-rw-");
    Files.setPosixFilePermissions(config, mode);

    RealDisk.withPermissionsOf(config).create(top.resolve("zoo.cfg.tmp")).close();

    assertThat(Files.getPosixFilePermissions(top.resolve("zoo.cfg.tmp"))).isEqualTo(mode);
  }

  @Test
  void newDataDirectoryIsPrivate() throws IOException {
    Files.setPosixFilePermissions(top, PosixFilePermissions.fromString("rwxrwxrwx"));

    disk.createDirectories(top.resolve("new/data/version-2"));

    assertMode(top.resolve("new/data"), "rwx------");
    assertMode(top.resolve("new/data/version-2"), "rwx------");
  }
}
