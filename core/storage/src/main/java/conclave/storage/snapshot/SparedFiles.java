package conclave.storage.snapshot;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.FileNames.SnapshotName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Decides how far back a purge spares files that no retained checkpoint needs. A position is a
 * zxid: the checkpoints from it on stay, and the log after it.
 */
record SparedFiles(Disk disk, Path directory, Path logDirectory) {

  /** Returns the earliest position whose files before {@code oldestKept} fit into a reserve. */
  long inReserve(long oldestKept, long reserveBytes) throws IOException {
    if (reserveBytes == 0) {
      return oldestKept;
    }
    NavigableMap<Long, Long> sizes = logSizes();
    for (SnapshotName snapshot : Snapshots.list(disk, directory)) {
      sizes.merge(snapshot.zxid(), sizeOf(directory.resolve(snapshot.name())), Long::sum);
    }
    for (long zxid : KeyFiles.list(disk, directory)) {
      sizes.merge(zxid, sizeOf(directory.resolve(FileNames.keys(zxid))), Long::sum);
    }
    return earliestWithin(sizes, oldestKept, reserveBytes);
  }

  /** Returns the earliest position whose log before {@code oldestKept} has at most this size. */
  long logWithin(long oldestKept, long maxBytes) throws IOException {
    return earliestWithin(logSizes(), oldestKept, maxBytes);
  }

  /** Returns the earliest zxid of a {@link LogHold}, or {@link Long#MAX_VALUE}. */
  long heldZxid() {
    Path file = directory.resolve(FileNames.READERS);
    try {
      return disk.exists(file) ? disk.firstLockedByte(file) : Long.MAX_VALUE;
    } catch (IOException unknown) {
      // A purge that fails for this reason would let the disk fill.
      return Long.MAX_VALUE;
    }
  }

  private static long earliestWithin(NavigableMap<Long, Long> sizes, long from, long maxBytes) {
    long position = from;
    long bytes = 0;
    for (Map.Entry<Long, Long> older : sizes.headMap(from, false).descendingMap().entrySet()) {
      bytes += older.getValue();
      if (bytes > maxBytes) {
        break;
      }
      position = older.getKey();
    }
    return position;
  }

  /** The sizes of the complete log files, each by the position before its last transaction. */
  private NavigableMap<Long, Long> logSizes() throws IOException {
    NavigableMap<Long, Long> sizes = new TreeMap<>();
    List<Long> logs = Snapshots.listLogs(disk, logDirectory);
    for (int i = 0; i + 1 < logs.size(); i++) {
      sizes.put(logs.get(i + 1) - 2, sizeOf(logDirectory.resolve(FileNames.log(logs.get(i)))));
    }
    return sizes;
  }

  private long sizeOf(Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      return file.size();
    }
  }
}
