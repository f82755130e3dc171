package conclave.launch.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.server.config.ConfigFile;
import conclave.server.config.Settings;
import conclave.server.config.StaticFile;
import conclave.storage.RealDisk;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The generated configuration. It is on the data volume, because the root may be read-only, and
 * because the members that {@code reconfig} has chosen must outlive the container.
 */
final class ConfigFolder {
  private static final String NAME = "conclave-conf";

  private final Path folder;
  private final ConfigFile previous;

  ConfigFolder(Path dataDir) throws IOException {
    this.folder = Files.createDirectories(dataDir.resolve(NAME));
    this.previous = ConfigFile.stored(file("zoo.cfg"));
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  /** The file in which the server has stored its members; null if it hasn't. */
  @Nullable Path dynamicFile() {
    String path = previous.text(Settings.DYNAMIC_CONFIG_FILE);
    // The volume may have had another mount point.
    return path != null && path.contains(NAME + "/")
        ? file(path.substring(path.lastIndexOf('/') + 1))
        : null;
  }

  /** Returns the log's folder at the previous start; null unless it differed from dataDir. */
  @Nullable String previousLogDir() {
    String logDir = previous.text(Settings.DATA_LOG_DIR);
    return logDir == null || logDir.equals(previous.text(Settings.DATA_DIR)) ? null : logDir;
  }

  /**
   * Replaces {@code zoo.cfg}, and returns its path.
   *
   * @param keepsMembers whether stored members take precedence over those in the settings
   */
  Path writeSettings(Map<String, String> settings, boolean keepsMembers) throws IOException {
    StringBuilder lines =
        new StringBuilder("# Written from the container's variables at each start.\n");
    settings.forEach((key, value) -> lines.append(StaticFile.line(key, value)));
    Path dynamic = dynamicFile();
    String text = lines.toString();
    if (keepsMembers && dynamic != null) {
      text = StaticFile.pointingTo(dynamic, text, previous.text(Settings.CLIENT_PORT) == null);
    }
    return write("zoo.cfg", text);
  }

  /** Replaces a file atomically. It may contain passwords, so other users can't read it. */
  Path write(String name, String text) throws IOException {
    Path file = file(name);
    if (!Files.exists(file)) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----")));
    }
    byte[] content = text.getBytes(UTF_8);
    // The disk may be full until the server has purged.
    if (!Arrays.equals(Files.readAllBytes(file), content)) {
      WholeFile.write(RealDisk.withPermissionsOf(file), file, content);
    }
    return file;
  }
}
