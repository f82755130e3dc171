package conclave.launch.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.launch.LaunchException;
import conclave.server.ExitCode;
import conclave.server.config.ConfigFile;
import conclave.server.config.Settings;
import conclave.server.config.StaticFile;
import conclave.server.host.FileOwners;
import conclave.storage.FileNames;
import conclave.storage.RealDisk;
import conclave.storage.StorageOptions;
import conclave.storage.WholeFile;
import conclave.storage.directory.DataFiles;
import conclave.storage.directory.ServerPaths;
import conclave.storage.recovery.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@code --data-dir} of a member.
 *
 * @param home has the data, {@code myid}, and a {@code zoo.cfg} with the translated flags and the
 *     current members. It is the folder {@code member}, or {@code path} in the flat layout of 0.4.0
 * @param logPath the {@code --wal-dir}, or {@code home}
 */
record MemberDirectory(Path path, Path home, Path logPath) {
  private static final String HEADER =
      "# Each start of \"conclave etcd\" writes this file. Change the flags instead.\n";
  private static final String GUARD =
      """
      This folder has the data of Conclave. Don't delete this file: it keeps etcd and Conclave 0.4.0
      from starting empty here. See docs/operate/start-as-etcd.md.
      """;

  static MemberDirectory of(Arguments arguments) {
    Path given = arguments.path("data-dir");
    Path path = given == null ? Path.of(arguments.text("name") + ".etcd").toAbsolutePath() : given;
    Path home = ServerPaths.hasServerFiles(path) ? path : path.resolve(ServerPaths.MEMBER);
    Path logs = arguments.path("wal-dir");
    return new MemberDirectory(
        path, home, logs == null || logs.normalize().equals(path.normalize()) ? home : logs);
  }

  boolean isFlat() {
    return home.equals(path);
  }

  Path memberFolder() {
    return path.resolve(ServerPaths.MEMBER);
  }

  /** A file where etcd needs a directory, and by which 0.4.0 recognises etcd's data. */
  Path guard() {
    return memberFolder().resolve(ServerPaths.SNAP);
  }

  Path configFile() {
    return home.resolve(ServerPaths.CONFIG);
  }

  void addTo(ConfigLines settings) {
    settings.set(Settings.DATA_DIR, home, "data-dir");
    if (!logPath.equals(home)) {
      settings.set(Settings.DATA_LOG_DIR, logPath, "wal-dir");
    }
  }

  DataFiles files() {
    return filesIn(home, logPath);
  }

  private static DataFiles filesIn(Path data, Path logs) {
    return new DataFiles(new RealDisk(), StorageOptions.in(data).withDirectories(data, logs));
  }

  /** Returns the folder with etcd's {@code snap} or {@code wal}, or null. */
  @Nullable Path etcdFolder() throws IOException {
    return filesIn(path, logPath).etcdDirectory();
  }

  void checkHasOneLayout() throws LaunchException {
    if (isFlat() && (ServerPaths.hasServerFiles(memberFolder()) || Files.isRegularFile(guard()))) {
      throw refusal(
          "%s has a member's files both at its top and in %s. If --move-layout was interrupted, repeat it. Otherwise move one of the two away: that folder, or all other files.",
          path, memberFolder());
    }
  }

  /** A script that deletes etcd's {@code snap} and {@code wal} means to empty the member. */
  void checkHasGuard() throws LaunchException {
    if (!isFlat() && ServerPaths.hasServerFiles(home) && !Files.exists(guard())) {
      throw refusal(
          "%s was deleted, but the member's data remains. To empty the member, delete all of %s. To keep it, create that file again; it may be empty.",
          guard(), home);
    }
  }

  /** Deletes what an interrupted restore or import has written. Fails while that still runs. */
  void deleteUnusedData() throws IOException {
    try (Storage unused = Storage.open(files().options(), new RealDisk())) {
      Files.deleteIfExists(configFile());
      for (Path folder : List.of(home, logPath)) {
        for (Path file : entries(folder.resolve(FileNames.VERSION_DIRECTORY), ".*")) {
          if (!file.endsWith(FileNames.LOCK)) {
            Files.delete(file);
          }
        }
      }
    }
  }

  /** Returns null until the server {@linkplain DataFiles#isBoundToEnsemble has an ensemble}. */
  @Nullable Place storedPlace() throws LaunchException, IOException {
    checkOwnsLog();
    ConfigFile stored = ConfigFile.stored(configFile());
    boolean hasData = files().isBoundToEnsemble();
    if (stored.text(Settings.ETCD_NAME) == null && (hasData || Files.exists(configFile()))) {
      throw refusal(
          "%s belongs to a server that wasn't started as etcd, or lacks its zoo.cfg. Start it by \"conclave server\", or move it away and restore from it.",
          home);
    }
    if (!hasData) {
      return null;
    }
    checkHasLog(Objects.requireNonNullElse(stored.find(Settings.DATA_LOG_DIR), home));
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

  /** A {@code --wal-dir} outlasts the folder {@code member}, and would undo a restore. */
  void checkOwnsLog() throws LaunchException, IOException {
    if (!isFlat() && !logPath.equals(home) && files().hasLogs() && !files().hasRunAsMember()) {
      throw refusal(
          "--wal-dir=%s has the log of a member whose folder %s was deleted or replaced. Move that log away, or put the folder back.",
          logPath, home);
    }
  }

  /** A start without its log would count as a loss of data. */
  private void checkHasLog(Path lastLogPath) throws LaunchException, IOException {
    if (!files().hasLogs() && filesIn(home, lastLogPath).hasLogs()) {
      throw refusal(
          "This member's log is in %s. Start it with --wal-dir=%1$s, or move the files version-2/log.* and version-2/conclave.synced to %s.",
          lastLogPath, logPath);
    }
  }

  /** Whether the last configuration that this member has stored doesn't contain it. */
  boolean isRemoved(Place place) throws IOException {
    String dynamic = place.members().get(Settings.DYNAMIC_CONFIG_FILE.name());
    if (dynamic == null) {
      return false;
    }
    Map<String, String> lines = ConfigFile.stored(home.resolve(dynamic)).serverLines();
    lines.putAll(ConfigFile.stored(home.resolve("zoo.cfg.dynamic.next")).serverLines());
    return !lines.isEmpty() && !lines.containsKey("server." + place.id());
  }

  private long storedId() throws LaunchException, IOException {
    Path file = home.resolve("myid");
    String text = read(file).strip();
    if (!text.matches("\\d{1,18}")) {
      throw refusal("%s must contain this member's id, as a decimal number.", file);
    }
    return Long.parseLong(text);
  }

  /** Writes the files that differ, {@code zoo.cfg} last. */
  void write(long id, ConfigLines settings) throws IOException {
    write(home.resolve("myid"), id + "\n");
    write(configFile(), HEADER + (isFlat() ? settings.text() : movable(settings.text())));
  }

  /** Returns a {@code zoo.cfg} that names the data beside it, wherever its folder is moved. */
  static String movable(String config) {
    return StaticFile.with(Settings.DATA_DIR.name(), ".", config);
  }

  /** As in etcd, only the owner can read a new directory. */
  void create() throws IOException {
    createPrivate(path);
    if (!isFlat()) {
      createMemberFolder();
    }
    createPrivate(logPath);
  }

  /** Only the group of the data directory keeps its access, for example for backups. */
  void createMemberFolder() throws IOException {
    if (!Files.isDirectory(memberFolder())) {
      new RealDisk().createDirectories(memberFolder());
      FileOwners.copy(path, memberFolder());
      new RealDisk().forceDirectory(path);
    }
    if (!Files.exists(guard())) {
      write(guard(), GUARD);
    }
  }

  private static void createPrivate(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Returns the entries whose names match; none for a missing folder. */
  static List<Path> entries(Path folder, String regex) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(each -> String.valueOf(each.getFileName()).matches(regex))
          .sorted()
          .toList();
    }
  }

  /** Returns an empty text for a missing file. */
  static String read(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
  }

  static void write(Path file, String text) throws IOException {
    if (!read(file).equals(text)) {
      WholeFile.replace(new RealDisk(), file, text.getBytes(ISO_8859_1));
    }
  }

  static LaunchException refusal(String format, Object... values) {
    return new LaunchException(ExitCode.DATA_DIRECTORY, format.formatted(values));
  }
}
