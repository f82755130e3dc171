package conclave.launch.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import conclave.server.ShellWords;
import conclave.server.config.ConfigFile;
import conclave.server.config.Settings;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.WholeFile;
import conclave.storage.directory.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@code --data-dir} of a member. Beside the data, it has {@code myid} and a {@code zoo.cfg}
 * with the translated flags and the current members.
 *
 * @param logPath the {@code --wal-dir}, or the same directory
 */
record MemberDirectory(Path path, Path logPath) {
  private static final String HEADER =
      "# Each start of \"conclave etcd\" writes this file. Change the flags instead.\n";

  static MemberDirectory of(Arguments arguments) {
    Path given = arguments.path("data-dir");
    Path path = given == null ? Path.of(arguments.text("name") + ".etcd").toAbsolutePath() : given;
    return new MemberDirectory(path, Objects.requireNonNullElse(arguments.path("wal-dir"), path));
  }

  void addTo(ConfigLines settings) {
    settings.set(Settings.DATA_DIR, path, "data-dir");
    if (!logPath.equals(path)) {
      settings.set(Settings.DATA_LOG_DIR, logPath, "wal-dir");
    }
  }

  Path configFile() {
    return path.resolve("zoo.cfg");
  }

  /**
   * Refuses etcd's data, which clients would take for deleted.
   *
   * @param flags of this member, for the command that imports the data
   */
  void checkNotOfEtcd(List<String> flags) throws LaunchException {
    Path member = ask(logPath, files -> Optional.ofNullable(files.etcdDirectory())).orElse(null);
    if (member != null && hasData()) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          "%s has Conclave's data, and etcd has run there, too. To keep Conclave's, move %s away. To import etcd's, move all other files away."
              .formatted(path, member));
    }
    if (member != null) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          """
          %s has the data of etcd, which Conclave doesn't read or change. Import it:
            1. Stop etcd's clients, and save ONE snapshot for all members:
               etcdctl snapshot save etcd.db
               If etcd no longer runs, copy %s of its last leader, which may lack its last writes.
            2. On each member:
               mv %s %s
               conclave restore etcd.db %s
          See docs/start/from-etcd.md.\
          """
              .formatted(
                  path,
                  member.resolve("snap/db"),
                  ShellWords.quoted(member),
                  ShellWords.quoted(member.resolveSibling("member.etcd")),
                  String.join(" ", flags.stream().map(ShellWords::quoted).toList())));
    }
    if (ask(logPath, DataFiles::hasEtcdLog)) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          logPath + " has the log of etcd. Move its files away, or choose another --wal-dir.");
    }
  }

  private interface Question<T> {
    T answer(DataFiles files) throws IOException;
  }

  private <T> T ask(Path logs, Question<T> question) throws LaunchException {
    try {
      return question.answer(
          new DataFiles(new RealDisk(), StorageOptions.in(path).withDirectories(path, logs)));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Returns an empty text for a missing file. */
  private String read(Path file) throws LaunchException {
    try {
      return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private LaunchException unusable(Exception cause) {
    return new LaunchException(
        ExitCode.DATA_DIRECTORY, "%s can't be used: %s.".formatted(path, cause), cause);
  }

  /** Returns null until the server {@linkplain DataFiles#isBoundToEnsemble has an ensemble}. */
  @Nullable Place storedPlace() throws LaunchException {
    ConfigFile stored = settingsIn(configFile());
    boolean hasData = hasData();
    if (stored.text(Settings.ETCD_NAME) == null && (hasData || Files.exists(configFile()))) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          "%s belongs to a server that wasn't started as etcd, or lacks its zoo.cfg. Start it by \"conclave server\", or move it away and restore from it."
              .formatted(path));
    }
    if (!hasData) {
      return null;
    }
    checkHasLog(Objects.requireNonNullElse(stored.find(Settings.DATA_LOG_DIR), path));
    Map<String, String> members = stored.serverLines();
    String dynamic = stored.text(Settings.DYNAMIC_CONFIG_FILE);
    if (dynamic != null) {
      members.put(Settings.DYNAMIC_CONFIG_FILE.name(), dynamic);
    }
    return new Place(
        storedId(),
        Objects.requireNonNullElse(stored.text(Settings.ETCD_CLUSTER_TOKEN), ""),
        members);
  }

  private ConfigFile settingsIn(Path file) throws LaunchException {
    try {
      return ConfigFile.stored(file);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** A start without its log would count as a loss of data. */
  private void checkHasLog(Path lastLogPath) throws LaunchException {
    if (!hasLog(logPath) && hasLog(lastLogPath)) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY,
          "This member's log is in %s. Start it with --wal-dir=%1$s, or move the files version-2/log.* and version-2/conclave.synced to %s."
              .formatted(lastLogPath, logPath));
    }
  }

  private boolean hasLog(Path directory) throws LaunchException {
    return ask(directory, DataFiles::hasLogs);
  }

  /** Whether the last configuration that this member has stored doesn't contain it. */
  boolean isRemoved(Place place) throws LaunchException {
    String dynamic = place.members().get(Settings.DYNAMIC_CONFIG_FILE.name());
    if (dynamic == null) {
      return false;
    }
    Map<String, String> lines = settingsIn(path.resolve(dynamic)).serverLines();
    lines.putAll(settingsIn(path.resolve("zoo.cfg.dynamic.next")).serverLines());
    return !lines.isEmpty() && !lines.containsKey("server." + place.id());
  }

  private long storedId() throws LaunchException {
    Path file = path.resolve("myid");
    String text = read(file).strip();
    if (!text.matches("\\d{1,18}")) {
      throw new LaunchException(
          ExitCode.DATA_DIRECTORY, file + " must contain this member's id, as a decimal number.");
    }
    return Long.parseLong(text);
  }

  private boolean hasData() throws LaunchException {
    return ask(logPath, DataFiles::isBoundToEnsemble);
  }

  /** Writes the files that differ. */
  void write(long id, ConfigLines settings) throws LaunchException {
    create();
    write(path.resolve("myid"), id + "\n");
    write(configFile(), HEADER + settings.text());
  }

  /** As in etcd, only the owner can read a new directory. */
  void create() throws LaunchException {
    try {
      for (Path directory : List.of(path, logPath)) {
        if (!Files.isDirectory(directory)) {
          Files.createDirectories(directory);
          Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        }
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private void write(Path file, String text) throws LaunchException {
    try {
      if (!read(file).equals(text)) {
        WholeFile.replace(new RealDisk(), file, text.getBytes(ISO_8859_1));
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }
}
