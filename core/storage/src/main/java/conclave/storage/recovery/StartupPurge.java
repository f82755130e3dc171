package conclave.storage.recovery;

import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Deletes unneeded files before a start writes, because the disk may be full. */
public final class StartupPurge {
  private final StorageOptions options;
  private final int retained;
  private int purgedFiles;

  /**
   * @param retained the snapshots to keep; 0 if purging is off
   */
  public StartupPurge(StorageOptions options, int retained) {
    this.options = options;
    this.retained = retained;
  }

  /**
   * Makes room for a small file that precedes recovery. Deletes only snapshots: until the state is
   * loaded, it is unknown whether the keys need old logs.
   *
   * @return whether a file was deleted
   */
  public boolean makeRoom(Disk disk) throws IOException {
    Path directory = options.snapshotDirectory();
    if (!disk.exists(directory)
        || !disk.exists(options.logDirectory())
        || disk.exists(directory.resolve(FileNames.INSTALLING))) {
      return false;
    }
    List<Path> files = oldFiles(disk, true);
    for (Path file : files) {
      disk.delete(file);
      purgedFiles++;
    }
    return !files.isEmpty();
  }

  /**
   * Deletes unfinished and old files ahead of the deferred repairs. Call when the state is loaded,
   * so that a refused start changes no file.
   *
   * @param keysNeedOldLogs whether the newest snapshot lacks its key file
   */
  void run(DeferredDisk disk, boolean keysNeedOldLogs) throws IOException {
    for (Path file : unfinishedFiles(disk)) {
      disk.deleteAhead(file);
    }
    for (Path file : oldFiles(disk, keysNeedOldLogs)) {
      if (disk.deleteAhead(file)) {
        purgedFiles++;
      }
    }
  }

  List<Path> unfinishedFiles(Disk disk) throws IOException {
    Set<Path> files = new LinkedHashSet<>(Quarantine.files(disk, options.snapshotDirectory(), ""));
    files.addAll(Quarantine.files(disk, options.logDirectory(), ""));
    return files.stream()
        .filter(file -> file.toString().endsWith(FileNames.UNFINISHED_SUFFIX))
        .toList();
  }

  private List<Path> oldFiles(Disk disk, boolean onlySnapshots) throws IOException {
    if (retained == 0) {
      return List.of();
    }
    Snapshots snapshots =
        new Snapshots(disk, options.snapshotDirectory(), options.logDirectory(), options);
    if (!snapshots.mayHaveOldFiles(retained)) {
      return List.of();
    }
    return snapshots.purgeable(retained).stream()
        .filter(file ->
            !onlySnapshots || FileNames.snapshotOf(String.valueOf(file.getFileName())) != null)
        .toList();
  }

  /** The number of old snapshots, key files and logs that were deleted. */
  int purgedFiles() {
    return purgedFiles;
  }
}
