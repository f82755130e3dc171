package conclave.storage.log;

import conclave.protocol.Zxid;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.FileNames;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a log file that may be damaged, for tools. {@link #next} returns entries and damaged ranges
 * in order.
 *
 * <p>Recovery doesn't use this class. A running server may be writing the file; then it ends after
 * the last complete entry. Not thread-safe.
 */
public final class LogFile implements AutoCloseable {
  /** More than any server accepts, unless {@code jute.maxbuffer} is extremely high. */
  private static final int LONGEST_ENTRY_BYTES = 64 << 20;

  private final LogScanner scanner;
  private boolean ended;

  private LogFile(LogScanner scanner) {
    this.scanner = scanner;
  }

  /**
   * Opens a file.
   *
   * @throws DamagedException if it has no valid header
   * @throws IOException if it can't be read
   */
  public static LogFile open(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      throw new NoSuchFileException(path.toString());
    }
    LogScanner scanner = LogScanner.openWhileWritten(disk, path, LONGEST_ENTRY_BYTES);
    try {
      if (!scanner.hasHeader()) {
        throw new DamagedException(
            path,
            0,
            scanner.fileLength() < LogFormat.HEADER_LENGTH
                ? "the file ends within its header"
                : "not a transaction log: it doesn't start with \"ZKLG\" and version 2");
      }
      return new LogFile(scanner);
    } catch (IOException | RuntimeException e) {
      scanner.close();
      throw e;
    }
  }

  /** The next entry or damaged range; finally one {@link LogItem.End}. */
  public LogItem next() throws IOException {
    if (ended) {
      throw new IllegalStateException("next() called after the end");
    }
    if (scanner.next()) {
      int at = scanner.entryOffset();
      byte[] bytes = Arrays.copyOfRange(scanner.entryArray(), at, at + scanner.entryLength());
      return new LogItem.Entry(scanner.entryPosition(), scanner.entryZxid(), bytes);
    }
    long from = scanner.position();
    if (scanner.isZerosFrom(from)) {
      ended = true;
      return new LogItem.End(from, scanner.fileLength() - from);
    }
    String what = scanner.describeDamage();
    boolean torn = scanner.tail() == LogScanner.Tail.TORN && !scanner.wasComplete();
    boolean more = scanner.moveToNextEntry();
    return new LogItem.Damage(from, scanner.position(), what, torn && !more, more);
  }

  /** The last transaction before this file; 0 if unknown, as in ZooKeeper's files. */
  public long zxidBefore() {
    return scanner.zxidBefore();
  }

  /** The first zxid according to the file's name; &minus;1 if it isn't a log file's name. */
  public static long zxidInName(Path path) {
    Path name = path.getFileName();
    return name == null ? -1 : FileNames.zxidOfLog(name.toString());
  }

  /** Whether {@code next} can directly follow {@code zxid}. */
  public static boolean follows(long zxid, long next) {
    return Zxid.followsStandalone(zxid, next);
  }

  @Override
  public void close() throws IOException {
    scanner.close();
  }
}
