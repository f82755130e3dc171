package conclave.storage.replay;

import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.Zxid;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.StorageOptions;
import conclave.storage.log.LogFormat;
import conclave.storage.log.LogScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of transactions from the log files, each once and in order, and proves that none is
 * missing. Only reads.
 *
 * <p>The proof has five parts:
 *
 * <ol>
 *   <li>Zxids are consecutive.
 *   <li>Where a new epoch begins, zxids alone don't show a gap. So the log file's header must not
 *       name a later last transaction, and no snapshot's name may lie in between.
 *   <li>After the last entry of the last file there is nothing, zeros, or an interrupted write.
 *   <li>The log reaches at least as far as {@link conclave.storage.marks.SyncedMark}.
 *   <li>It reaches at least as far as the name of every snapshot, readable or not.
 * </ol>
 */
public final class LogReader {
  private static final long NONE = -1;

  private final Disk disk;
  private final StorageOptions options;
  private final Inventory files;
  private final SnapshotLoader snapshots;
  private final long limit;
  private final Receiver receiver;
  private final List<FileEnd> ends = new ArrayList<>();

  /** The last transaction that the receiver has. */
  private long lastZxid;

  /** The highest zxid in the files that were read, including those before the range. */
  private long highestRead = NONE;

  /** The first transaction after the limit, once it is found. */
  private @Nullable Successor successor;

  private boolean writtenByZooKeeper;

  /** Receives the transactions. */
  interface Receiver {
    /**
     * @param previousZxid the transaction before {@code txn}
     */
    void accept(LoggedTxn txn, long previousZxid, Path file) throws IOException;
  }

  /**
   * The end of a log file that was read completely.
   *
   * @param offset the end of the last intact entry
   * @param lastZxid the highest zxid up to there
   * @param isTorn whether this is the last file, and an interrupted write follows
   */
  public record FileEnd(long firstZxid, long offset, long lastZxid, boolean isTorn) {}

  /**
   * @param zxidBefore the previous transaction according to the log file's header; may be too low
   */
  private record Successor(long zxid, long zxidBefore) {}

  /**
   * @param after the range begins after this transaction
   * @param limit the range ends with this transaction, or with the last one before it
   */
  LogReader(
      Disk disk,
      StorageOptions options,
      Inventory files,
      SnapshotLoader snapshots,
      long after,
      long limit,
      Receiver receiver) {
    this.disk = disk;
    this.options = options;
    this.files = files;
    this.snapshots = snapshots;
    this.lastZxid = after;
    this.limit = limit;
    this.receiver = receiver;
  }

  /**
   * Passes the transactions to the receiver.
   *
   * @throws DamagedException if one is damaged, or missing before another one
   */
  void read() throws IOException {
    List<Long> logs = files.logs();
    int first = 0;
    while (first + 1 < logs.size() && logs.get(first + 1) <= lastZxid + 1) {
      first++;
    }
    for (int i = first; i < logs.size() && successor == null; i++) {
      if (logs.get(i) > limit) {
        successor = new Successor(logs.get(i), zxidBefore(logs.get(i)));
      } else {
        readFile(logs.get(i), i + 1 < logs.size() ? logs.get(i + 1) : NONE);
      }
    }
  }

  /**
   * Checks that no transaction is missing at the end of the range. Call after {@link #read}.
   *
   * @throws DamagedException if one is missing
   */
  void checkEnd() {
    if (lastZxid == limit) {
      return;
    }
    Successor next = successor;
    if (next == null && files.syncedZxid() > lastZxid) {
      throw DamagedException.endsBeforeMark(options, lastZxid, files.syncedZxid());
    }
    Path snapshot = snapshots.proofBetween(lastZxid, next == null ? Long.MAX_VALUE : next.zxid());
    if (snapshot != null) {
      throw DamagedException.missing(
          snapshot,
          -1,
          lastZxid,
          "the snapshot is unusable, and the log ends before it, at " + Zxid.hex(lastZxid));
    }
    if (next != null && isGapBefore(next.zxid(), next.zxidBefore())) {
      throw new DamagedException(
          options.logDirectory(), "the transaction after " + Zxid.hex(lastZxid) + " is missing");
    }
  }

  long lastZxid() {
    return lastZxid;
  }

  /** The files that were read completely, oldest first. */
  List<FileEnd> ends() {
    return List.copyOf(ends);
  }

  /** Whether the files have peculiarities that only ZooKeeper's servers cause. */
  boolean isWrittenByZooKeeper() {
    return writtenByZooKeeper;
  }

  private LogScanner open(long firstZxid) throws IOException {
    return LogScanner.open(disk, options.logFile(firstZxid), options.maxEntryBytes());
  }

  private long zxidBefore(long firstZxid) throws IOException {
    try (LogScanner scanner = open(firstZxid)) {
      return scanner.hasHeader() ? scanner.zxidBefore() : 0;
    }
  }

  /**
   * @param nextFile the first zxid of the next file, or {@link #NONE}
   */
  private void readFile(long firstZxid, long nextFile) throws IOException {
    Path path = options.logFile(firstZxid);
    try (LogScanner scanner = open(firstZxid)) {
      if (!scanner.hasHeader()) {
        throw DamagedException.missing(
            path, 0, lastZxid, "the log file's header is missing or damaged");
      }
      while (scanner.next()) {
        long zxid = scanner.entryZxid();
        if (zxid > limit) {
          successor = new Successor(zxid, 0);
          return;
        }
        checkOrder(path, scanner, firstZxid);
        writtenByZooKeeper |= highestRead != NONE && !Zxid.followsStandalone(highestRead, zxid);
        highestRead = Math.max(highestRead, zxid);
        if (zxid > lastZxid) {
          passEntry(path, scanner);
          lastZxid = zxid;
        }
      }
      LogScanner.Tail tail = scanner.tail();
      boolean isLast = nextFile == NONE;
      if (isLast ? !isEndOfLog(scanner, tail, firstZxid) : !isEndOfFile(scanner, tail, nextFile)) {
        // The gap is after lastZxid, not after this entry: a file that a snapshot covers is read
        // only if the next one is missing, which may exist under another name.
        throw DamagedException.missing(
            path,
            scanner.position(),
            lastZxid,
            highestRead == NONE
                ? "the first entry is damaged"
                : "the entry after " + Zxid.hex(highestRead) + " is damaged");
      }
      boolean isClean = tail == LogScanner.Tail.CLEAN;
      writtenByZooKeeper |= !isLast && !isClean;
      ends.add(new FileEnd(firstZxid, scanner.position(), highestRead, isLast && !isClean));
    }
  }

  /**
   * Checks the first entry against the file's name, and the order of epochs. Gaps and repeated
   * transactions are permitted here, because a ZooKeeper server that receives a snapshot continues
   * its old log file. {@link #decodeNext} checks for missing transactions.
   */
  private void checkOrder(Path path, LogScanner scanner, long firstZxid) {
    long zxid = scanner.entryZxid();
    if (scanner.entryPosition() == LogFormat.HEADER_LENGTH && zxid != firstZxid) {
      throw new DamagedException(
          path,
          scanner.entryPosition(),
          "the first entry is " + Zxid.hex(zxid) + ", which contradicts the file's name");
    }
    if (highestRead != NONE && Zxid.epoch(zxid) < Zxid.epoch(highestRead)) {
      throw new DamagedException(
          path,
          scanner.entryPosition(),
          Zxid.hex(zxid) + " follows " + Zxid.hex(highestRead) + ", which is of a later epoch");
    }
  }

  /** Passes the scanner's entry to the receiver. It must be the next after {@link #lastZxid}. */
  private void passEntry(Path path, LogScanner scanner) throws IOException {
    if (isGapBefore(scanner.entryZxid(), scanner.zxidBefore())) {
      throw DamagedException.missing(
          path,
          scanner.entryPosition(),
          lastZxid,
          "the log continues with "
              + Zxid.hex(scanner.entryZxid())
              + " after "
              + Zxid.hex(lastZxid)
              + ": a log file is missing or truncated");
    }
    try {
      JuteReader entry =
          new JuteReader(scanner.entryArray(), scanner.entryOffset(), scanner.entryLength());
      // A change of etcd's keys is decoded only when the receiver applies it.
      receiver.accept(LoggedTxn.read(entry), lastZxid, path);
    } catch (MalformedRecordException e) {
      // The checksum is valid, so a newer release or a bug wrote this entry.
      DamagedException damage =
          new DamagedException(
              path, scanner.entryPosition(), "the entry can't be decoded: " + e.getMessage());
      damage.initCause(e);
      throw damage;
    }
  }

  /**
   * Whether transactions are missing before {@code next}. If it begins an epoch, its zxid doesn't
   * show that; the log file's header or a snapshot in between does, even an unusable one.
   */
  private boolean isGapBefore(long next, long zxidBefore) {
    return !Zxid.followsStandalone(lastZxid, next)
        || zxidBefore > lastZxid
        || (next != lastZxid + 1 && snapshots.proofBetween(lastZxid, next) != null);
  }

  /**
   * Whether a file that has a successor may end here. The next file proves it if it continues with
   * the next zxid. After an interrupted entry ZooKeeper starts a new file, whose header doesn't
   * name the last transaction.
   */
  private boolean isEndOfFile(LogScanner scanner, LogScanner.Tail tail, long nextFile)
      throws IOException {
    return tail == LogScanner.Tail.CLEAN
        || nextFile == highestRead + 1
        || zxidBefore(nextFile) == highestRead
        || isUnfinished(scanner, tail);
  }

  /** Whether the last file may end here: nothing that follows was acknowledged. */
  private boolean isEndOfLog(LogScanner scanner, LogScanner.Tail tail, long firstZxid)
      throws IOException {
    long acknowledged = files.syncedBytes(firstZxid);
    if (scanner.position() < acknowledged) {
      return false;
    }
    if (tail == LogScanner.Tail.CLEAN) {
      return true;
    }
    return acknowledged > 0
        ? tail == LogScanner.Tail.TORN || !scanner.hasLaterEntry(highestRead)
        : isUnfinished(scanner, tail);
  }

  /** Whether the last entry looks like an interrupted write rather than later damage. */
  private boolean isUnfinished(LogScanner scanner, LogScanner.Tail tail) throws IOException {
    return tail == LogScanner.Tail.TORN
        && !scanner.hasLaterEntry(highestRead)
        && !scanner.wasComplete();
  }
}
