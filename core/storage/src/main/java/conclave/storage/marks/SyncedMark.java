package conclave.storage.marks;

import conclave.protocol.BigEndian;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FullReads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * Records how much of the log is durable, in the file {@code conclave.synced} beside it.
 *
 * <p>ZooKeeper's log format can't prove where a log ends: if its last entries are cut off or
 * zeroed, it looks like a shorter log, and an interrupted write looks like later damage. The mark
 * distinguishes these cases. It is written after each sync and before the transactions are
 * acknowledged, so it is always true. It isn't synced itself, except when a log file begins, so
 * after a power cut it may be older than the log.
 *
 * <p>The file has two marks, of which the newer one counts. Only the older one is overwritten, so a
 * process that is killed meanwhile leaves a valid one.
 *
 * <pre>
 * twice: "CSYN" int, version 1 int, first zxid of the log file long, offset in it long, last zxid
 * long, Adler32 of all of that long
 * </pre>
 *
 * <p>ZooKeeper's log format has no end marker. If the last entries are zeroed or cut off, or the
 * newest file is lost, the rest looks like a valid, shorter log. A starting server treats the log
 * as damaged if it is unreadable or ends before the mark. An unreadable entry after the mark is an
 * interrupted write, and is cut off.
 *
 * <p><b>The mark is synced only at a start and with each new log file,</b> so that a write needs no
 * second sync. After a power cut, the mark may be behind the log, but never ahead of it. The kernel
 * may take half a minute to write the mark to disk. So damage to an entry from the last half minute
 * before a power cut can still be mistaken for an interrupted write.
 *
 * <p><b>The file isn't memory-mapped.</b> On a hung disk, a write to a mapping would stop the whole
 * JVM at its next safepoint.
 *
 * <p><b>The mark is deleted after ZooKeeper has used the directory,</b> because ZooKeeper may
 * truncate the log without updating it. Conclave recognises this case by {@code acceptedEpoch},
 * which ZooKeeper writes without Conclave's checksum.
 *
 * @param logZxid the zxid in the log file's name
 * @param offset up to which the log file is durable
 * @param zxid the last durable transaction
 */
public record SyncedMark(long logZxid, long offset, long zxid) {
  private static final int MAGIC = 0x4353594e;
  private static final int VERSION = 1;
  private static final int LENGTH = 40;
  private static final int CHECKED_LENGTH = 32;
  private static final int FILE_LENGTH = 2 * LENGTH;

  /** Reads the mark; null if there is none, as after ZooKeeper. */
  public static @Nullable SyncedMark read(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return null;
    }
    byte[] bytes = new byte[FILE_LENGTH];
    try (DiskFile file = disk.openForRead(path)) {
      // Older releases wrote only one mark.
      long size = file.size();
      if ((size != FILE_LENGTH && size != LENGTH)
          || FullReads.fully(file, bytes, 0, (int) size, 0) != size) {
        throw damaged(path, "size=" + size + " expected=" + FILE_LENGTH);
      }
    }
    SyncedMark first = readFrom(bytes, 0);
    SyncedMark second = readFrom(bytes, LENGTH);
    if (first == null && second == null) {
      throw damaged(path, "both marks in it are damaged");
    }
    return first == null || (second != null && second.zxid > first.zxid) ? second : first;
  }

  /** Decodes one mark; null if it is damaged. */
  private static @Nullable SyncedMark readFrom(byte[] bytes, int at) {
    if (BigEndian.getInt(bytes, at) != MAGIC
        || BigEndian.getInt(bytes, at + 4) != VERSION
        || BigEndian.getLong(bytes, at + CHECKED_LENGTH) != checksum(bytes, at)) {
      return null;
    }
    return new SyncedMark(
        BigEndian.getLong(bytes, at + 8),
        BigEndian.getLong(bytes, at + 16),
        BigEndian.getLong(bytes, at + 24));
  }

  private static DamagedException damaged(Path path, String what) {
    return new DamagedException(
        path,
        0,
        what
            + "; the file records the last acknowledged transaction. If the log is known to be"
            + " complete, delete the file and restart");
  }

  private byte[] writeTo(byte[] bytes) {
    BigEndian.putInt(bytes, 0, MAGIC);
    BigEndian.putInt(bytes, 4, VERSION);
    BigEndian.putLong(bytes, 8, logZxid);
    BigEndian.putLong(bytes, 16, offset);
    BigEndian.putLong(bytes, 24, zxid);
    BigEndian.putLong(bytes, CHECKED_LENGTH, checksum(bytes, 0));
    return bytes;
  }

  private static long checksum(byte[] bytes, int at) {
    Adler32 adler = new Adler32();
    adler.update(bytes, at, CHECKED_LENGTH);
    return adler.getValue();
  }

  /**
   * Deletes the mark durably. ZooKeeper's servers truncate the log without updating the mark, so it
   * is meaningless after them.
   */
  public static void delete(Disk disk, Path path) throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
      disk.forceDirectory(Objects.requireNonNull(path.getParent()));
    }
  }

  /** Creates a mark that only says that the log was durable up to {@code lastZxid}. */
  public static void createIfMissing(Disk disk, Path path, long lastZxid) throws IOException {
    if (!disk.exists(path)) {
      new SyncedMark(0, 0, lastZxid).replace(disk, path);
    }
  }

  /** Replaces the file atomically and durably. */
  public void replace(Disk disk, Path path) throws IOException {
    MarkSlots.replace(disk, path, writeTo(new byte[LENGTH]));
  }

  /** Overwrites the mark after each sync. */
  public static final class Writer implements AutoCloseable {
    private final MarkSlots file;
    private final byte[] bytes = new byte[LENGTH];

    private Writer(MarkSlots file) {
      this.file = file;
    }

    /** Creates the file with {@code first} in it, durably, and opens it. */
    public static Writer open(Disk disk, Path path, SyncedMark first) throws IOException {
      return new Writer(MarkSlots.create(disk, path, first.writeTo(new byte[LENGTH])));
    }

    public void write(SyncedMark mark) throws IOException {
      file.write(mark.writeTo(bytes));
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
