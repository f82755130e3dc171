package conclave.storage.recovery;

import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.log.LogFormat;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves or truncates damaged files, so that a start can use everything before the damage. Only for
 * members of an ensemble, which get the rest from the leader, and for copies of a directory in use.
 * Damaged files are kept in {@code damaged-<n>}.
 */
final class Salvage {
  private final Disk disk;
  private final Path snapshotDirectory;
  private final Path logDirectory;
  private final List<String> warnings;
  private @Nullable Quarantine quarantine;

  /**
   * @param warnings receives a warning for each file that is moved
   */
  Salvage(Disk disk, Path snapshotDirectory, Path logDirectory, List<String> warnings) {
    this.disk = disk;
    this.snapshotDirectory = snapshotDirectory;
    this.logDirectory = logDirectory;
    this.warnings = warnings;
  }

  /**
   * Repairs the first damage. An interrupted repair leaves at most one damage, which the next start
   * finds.
   *
   * @return false if nothing before the damage is usable; nothing has changed then
   */
  boolean clear(DamagedException damage) throws IOException {
    Path path = damage.path();
    Path mark = logDirectory.resolve(FileNames.SYNCED_MARK);
    String name = String.valueOf(path.getFileName());
    if (Snapshots.list(disk, snapshotDirectory).isEmpty()
        && Snapshots.listLogs(disk, logDirectory).isEmpty()) {
      return false;
    }
    if (path.equals(mark) || (path.equals(logDirectory) && damage.missingAfter() >= 0)) {
      // The log ends before the mark, or the mark is unreadable. The log itself is intact.
      return put(List.of(mark));
    }
    if (FileNames.snapshotOf(name) != null || FileNames.zxidOfKeys(name) >= 0) {
      return put(List.of(path));
    }
    long log = FileNames.zxidOfLog(name);
    if (log < 0) {
      return false;
    }
    List<Path> files = new ArrayList<>(List.of(mark));
    List<Long> logs = Snapshots.listLogs(disk, logDirectory);
    if (damage.offset() <= LogFormat.HEADER_LENGTH
        && logs.get(0) == log
        && Snapshots.list(disk, snapshotDirectory).isEmpty()) {
      // Otherwise no data would be left, and a copy would start with an empty database.
      return false;
    }
    // The newest first, so that an interruption leaves no gap.
    for (int i = logs.size() - 1; i >= 0 && logs.get(i) > log; i--) {
      files.add(logDirectory.resolve(FileNames.log(logs.get(i))));
    }
    put(files);
    return cut(path, damage.offset());
  }

  /** Copies the whole file, then truncates it in place, so that the log never disappears. */
  private boolean cut(Path log, long goodBytes) throws IOException {
    if (goodBytes <= LogFormat.HEADER_LENGTH) {
      return put(List.of(log));
    }
    quarantine().copy(log);
    try (DiskFile file = disk.openForWrite(log)) {
      file.truncate(goodBytes);
      file.force(true);
    }
    return true;
  }

  /** Moves files to the quarantine directory; false if none of them exists. */
  boolean put(List<Path> files) throws IOException {
    return quarantine().put(files);
  }

  private Quarantine quarantine() throws IOException {
    Quarantine to = quarantine;
    if (to == null) {
      to = new Quarantine(disk, List.of(snapshotDirectory, logDirectory), warnings);
      quarantine = to;
    }
    return to;
  }
}
