package conclave.storage.replay;

import conclave.storage.Disk;
import conclave.storage.FileNames.SnapshotName;
import conclave.storage.StorageOptions;
import conclave.storage.log.LogFormat;
import conclave.storage.log.LogScanner;
import conclave.storage.marks.SyncedMark;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots and log files in a server's directories.
 *
 * @param mark null if there is none, as after ZooKeeper
 * @param snapshots newest first
 * @param logs the first zxids of the log files, ascending
 * @param emptyLogs the other log files, which contain no part of an entry and never did
 */
public record Inventory(
    @Nullable SyncedMark mark,
    List<SnapshotName> snapshots,
    List<Long> logs,
    List<Path> emptyLogs) {

  /**
   * Lists the files.
   *
   * @throws conclave.storage.DamagedException if the mark is damaged
   */
  public static Inventory read(Disk disk, StorageOptions options) throws IOException {
    SyncedMark mark = SyncedMark.read(disk, options.markFile());
    List<Long> logs = new ArrayList<>();
    List<Path> emptyLogs = new ArrayList<>();
    for (long log : Snapshots.listLogs(disk, options.logDirectory())) {
      Path path = options.logFile(log);
      try (LogScanner scanner = LogScanner.open(disk, path, options.maxEntryBytes())) {
        if (syncedBytes(mark, log) <= LogFormat.HEADER_LENGTH && scanner.isEmpty()) {
          emptyLogs.add(path);
        } else {
          logs.add(log);
        }
      }
    }
    return new Inventory(mark, Snapshots.list(disk, options.snapshotDirectory()), logs, emptyLogs);
  }

  public boolean hasData() {
    return !snapshots.isEmpty() || !logs.isEmpty();
  }

  /** The last transaction that was acknowledged according to the mark; 0 without a mark. */
  public long syncedZxid() {
    return mark == null ? 0 : mark.zxid();
  }

  /** The durable length of a log file according to the mark; 0 if the mark is for another file. */
  public long syncedBytes(long log) {
    return syncedBytes(mark, log);
  }

  private static long syncedBytes(@Nullable SyncedMark mark, long log) {
    return mark != null && mark.logZxid() == log ? mark.offset() : 0;
  }
}
