package conclave.launch.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import conclave.launch.LaunchException;
import conclave.server.config.ConfigFile;
import conclave.server.config.Settings;
import conclave.server.host.FileOwners;
import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.RealDisk;
import conclave.storage.WholeFile;
import conclave.storage.directory.ServerPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Moves a stopped member's files into the folder {@code member}, or back for 0.4.0. The guard
 * exists during the whole move, so no server starts on a part of the files. After an interruption,
 * the move can be repeated in either direction.
 */
record LayoutMove(MemberDirectory directory, Disk disk) {
  /** A data directory may also have an operator's files. The image writes {@code users-enabled}. */
  private static final String OWN_NAMES =
      "version-2|myid|initialize|users-enabled|zoo\\.cfg.*|(replaced|damaged)-\\d+|"
          + FileNames.FORCED
          + "|"
          + RestoreImport.KEPT;

  /** Returns the folder that has the files afterwards. */
  Path run(boolean toFlat) throws LaunchException, IOException {
    Path from = toFlat ? directory.memberFolder() : directory.path();
    Path to = toFlat ? directory.path() : directory.memberFolder();
    Path config = ServerPaths.configFile(directory.path().resolve(ServerPaths.CONFIG));
    List<Path> entries = new ArrayList<>(MemberDirectory.entries(from, OWN_NAMES));
    // With the data in one place and zoo.cfg in the other, a start finds both layouts.
    entries.sort(
        Comparator.comparing(entry ->
            entry.endsWith(FileNames.VERSION_DIRECTORY) ? 0 : entry.equals(config) ? 2 : 1));
    check(config, entries, to);
    try (Disk.Lock unused = lock()) {
      if (!entries.isEmpty()) {
        makeMovable(config);
        directory.createMemberFolder();
      }
      for (Path entry : entries) {
        disk.rename(entry, to.resolve(entry.getFileName()));
        disk.forceDirectory(to);
        disk.forceDirectory(from);
      }
      if (toFlat && Files.isDirectory(from)) {
        Files.deleteIfExists(directory.guard());
        if (MemberDirectory.entries(from, ".*").isEmpty()) {
          disk.delete(from);
        }
        disk.forceDirectory(to);
      }
    }
    return to;
  }

  private void check(Path config, List<Path> entries, Path to) throws LaunchException, IOException {
    if (ConfigFile.stored(config).text(Settings.ETCD_NAME) == null) {
      throw MemberDirectory.refusal(
          "%s has no files of a member that was started as etcd. Name its --data-dir.",
          directory.path());
    }
    for (Path entry : entries) {
      Path target = to.resolve(entry.getFileName());
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        throw MemberDirectory.refusal(
            "Both %s and %s exist. Move the outdated member's files away. Nothing was changed.",
            entry, target);
      }
      if (Files.isSymbolicLink(entry) && !Files.readSymbolicLink(entry).isAbsolute()) {
        throw MemberDirectory.refusal(
            "%s is a relative link, which a move would break. Make it absolute. Nothing was changed.",
            entry);
      }
    }
  }

  /** Fails while the server runs. */
  private Disk.Lock lock() throws IOException {
    Path file = ServerPaths.filesIn(directory.path()).resolve(FileNames.LOCK);
    return Files.exists(file) ? disk.lock(file) : () -> {};
  }

  private void makeMovable(Path config) throws IOException {
    String text = MemberDirectory.movable(MemberDirectory.read(config));
    WholeFile.replace(RealDisk.withPermissionsOf(config), config, text.getBytes(ISO_8859_1));
    FileOwners.copy(ServerPaths.filesIn(directory.path()), config);
  }
}
