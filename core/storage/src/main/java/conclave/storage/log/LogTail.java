package conclave.storage.log;

import conclave.protocol.Zxid;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.StorageOptions;
import conclave.storage.snapshot.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of a standalone server while it grows. It syncs each file before it returns the
 * entries, so the server keeps them in any crash; that makes them committed. Not thread-safe.
 */
public final class LogTail {
  private static final int BATCH_BYTES = 4 << 20;

  private final Disk disk;
  private final StorageOptions options;
  private long lastZxid;
  private @Nullable Cursor cursor;
  private boolean isAtEnd;
  private boolean isBehind;
  private @Nullable Position firstEnd;

  private record Position(long log, long offset) {}

  /** The last entry that was read. Finding it again proves that the file wasn't replaced. */
  private record Cursor(long log, long offset, long zxid, long timeMs) {}

  public LogTail(Disk disk, StorageOptions options, long afterZxid) {
    this.disk = disk;
    this.options = options;
    this.lastZxid = afterZxid;
  }

  /** The last transaction that was returned, or the one after which this reader has begun. */
  public long lastZxid() {
    return lastZxid;
  }

  /** Whether the last call of {@link #next} found neither an entry nor a part of one. */
  public boolean isAtEnd() {
    return isAtEnd;
  }

  /** Whether the last call of {@link #next} stopped before the end of the newest file. */
  public boolean isBehind() {
    return isBehind;
  }

  /** Whether everything was returned that the log had at the first call of {@link #next}. */
  public boolean hasPassedFirstEnd() {
    return cursor != null
        && firstEnd != null
        && (cursor.log() == firstEnd.log()
            ? cursor.offset() >= firstEnd.offset()
            : cursor.log() > firstEnd.log());
  }

  /**
   * Returns the next transactions, as logged; none if there are no more yet.
   *
   * @throws DamagedException if the files don't continue the transactions so far
   */
  public List<byte[]> next() throws IOException {
    var snapshots = Snapshots.list(disk, options.snapshotDirectory());
    List<Long> logs = Snapshots.listLogs(disk, options.logDirectory());
    if (firstEnd == null && !logs.isEmpty()) {
      long newest = logs.get(logs.size() - 1);
      try (DiskFile file = disk.openForRead(options.logFile(newest))) {
        firstEnd = new Position(newest, file.size());
      }
    }
    long first =
        cursor != null
            ? cursor.log()
            : logs.stream().filter(log -> log <= lastZxid + 1).reduce(0L, Math::max);
    if (cursor != null && !logs.contains(first)) {
      throw missing();
    }
    isAtEnd = true;
    isBehind = false;
    for (long log : logs) {
      List<byte[]> entries = log < first ? List.of() : read(log, snapshots);
      if (!entries.isEmpty()) {
        isAtEnd = false;
        isBehind |= logs.stream().anyMatch(later -> later > log);
        try (DiskFile file = disk.openForRead(options.logFile(log))) {
          file.force(false);
        }
        return entries;
      }
    }
    long endZxid =
        Math.max(
            snapshots.isEmpty() ? 0 : snapshots.get(0).zxid(), cursor == null ? 0 : cursor.zxid());
    if (endZxid != lastZxid) {
      throw missing();
    }
    return List.of();
  }

  private List<byte[]> read(long log, List<FileNames.SnapshotName> snapshots) throws IOException {
    List<byte[]> entries = new ArrayList<>();
    try (LogScanner scanner =
        LogScanner.openWhileWritten(disk, options.logFile(log), options.maxEntryBytes())) {
      boolean hasHeader = scanner.hasHeader();
      if (cursor != null && cursor.log() == log) {
        scanner.seek(cursor.offset());
        if (!scanner.next() || !cursor.equals(cursorAt(log, scanner))) {
          throw missing();
        }
      }
      long bytes = 0;
      while (hasHeader && bytes < BATCH_BYTES && scanner.next()) {
        long zxid = scanner.entryZxid();
        if (zxid > lastZxid) {
          if (!Zxid.followsStandalone(lastZxid, zxid)
              || scanner.zxidBefore() > lastZxid
              || Snapshots.anyBetween(snapshots, lastZxid, zxid)) {
            throw missing();
          }
          entries.add(
              Arrays.copyOfRange(
                  scanner.entryArray(),
                  scanner.entryOffset(),
                  scanner.entryOffset() + scanner.entryLength()));
          bytes += scanner.entryLength();
          lastZxid = zxid;
        }
        cursor = cursorAt(log, scanner);
      }
      isBehind = bytes >= BATCH_BYTES;
      isAtEnd = scanner.isAtUnwrittenSpace();
    }
    return entries;
  }

  private static Cursor cursorAt(long log, LogScanner scanner) {
    return new Cursor(log, scanner.entryPosition(), scanner.entryZxid(), scanner.entryTimeMs());
  }

  private DamagedException missing() {
    return new DamagedException(
        options.logDirectory(), "the log doesn't continue after " + Zxid.hex(lastZxid));
  }
}
