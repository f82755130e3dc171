package conclave.storage.recovery;

import conclave.storage.DataDirectoryException;
import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.directory.DataFiles;
import conclave.storage.directory.ServerPaths;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/** Creates and checks the data directories. */
final class Directories {
  private Directories() {}

  /**
   * Ensures that a directory exists and survives a power cut. Also syncs its parents, which an
   * earlier start may have created without syncing them.
   */
  static void prepare(Disk disk, Path directory, boolean create) throws IOException {
    if (isToBeCreated(disk, directory, create)) {
      disk.createDirectories(directory);
    }
    Path parent = directory.toAbsolutePath().getParent();
    while (parent != null) {
      try {
        disk.forceDirectory(parent);
      } catch (AccessDeniedException notOurs) {
        // This user can't open the directory, so this user's server hasn't created it.
        return;
      }
      parent = parent.getParent();
    }
  }

  /** Whether a directory is missing. Refuses that unless it may be created. */
  static boolean isToBeCreated(Disk disk, Path directory, boolean create) throws IOException {
    boolean isMissing = !disk.exists(directory);
    if (isMissing && !create) {
      throw new DataDirectoryException(
          "the data directory "
              + directory
              + " is missing, and datadir.autocreate=false prevents creating it");
    }
    return isMissing;
  }

  /** Refuses to begin empty beside etcd's data, which its clients would take for deleted. */
  static void checkNotOfEtcd(Disk disk, StorageOptions options) throws IOException {
    DataFiles files = new DataFiles(disk, options);
    if (files.hasMemberFolder() && files.usedDirectory() == null) {
      throw new DataDirectoryException(
          "dataDir=%s has a member's data in its folder %s. Start it by `conclave etcd`, or make that folder the dataDir"
              .formatted(options.dataDir(), ServerPaths.MEMBER));
    }
    Path member = files.etcdDirectory();
    if (member != null && files.usedDirectory() == null) {
      throw new DataDirectoryException(
          "dataDir=%s has the data of etcd, which a server doesn't read. Stop etcd and import its keys with `conclave restore %s --config zoo.cfg` (docs/start/from-etcd.md), or choose another dataDir"
              .formatted(options.dataDir(), member.resolve("snap/db")));
    }
  }

  /** Refuses swapped data directories (ZOOKEEPER-2967). */
  static void checkNotSwapped(Disk disk, Path snapshotDirectory, Path logDirectory)
      throws IOException {
    for (String name : disk.list(logDirectory)) {
      if (name.startsWith(FileNames.SNAPSHOT_PREFIX)) {
        throw swapped(logDirectory, "transaction log", name);
      }
    }
    for (String name : disk.list(snapshotDirectory)) {
      if (name.startsWith(FileNames.LOG_PREFIX)) {
        throw swapped(snapshotDirectory, "snapshot", name);
      }
    }
  }

  private static DataDirectoryException swapped(Path directory, String role, String name) {
    return new DataDirectoryException(
        "the "
            + role
            + " directory "
            + directory
            + " holds "
            + name
            + ": check that dataDir and dataLogDir aren't swapped");
  }
}
