package conclave.storage;

import conclave.protocol.BigEndian;
import java.io.IOException;
import java.nio.ByteBuffer;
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
 * @param logZxid the zxid in the log file's name
 * @param offset up to which the log file is durable
 * @param zxid the last durable transaction
 */
record SyncedMark(long logZxid, long offset, long zxid) {
  private static final int MAGIC = 0x4353594e;
  private static final int VERSION = 1;
  private static final int LENGTH = 40;
  private static final int CHECKED_LENGTH = 32;
  private static final int FILE_LENGTH = 2 * LENGTH;

  /** Reads the mark; null if there is none, as after ZooKeeper. */
  static @Nullable SyncedMark read(Disk disk, Path path) throws IOException {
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

  private void writeTo(byte[] bytes, int at) {
    BigEndian.putInt(bytes, at, MAGIC);
    BigEndian.putInt(bytes, at + 4, VERSION);
    BigEndian.putLong(bytes, at + 8, logZxid);
    BigEndian.putLong(bytes, at + 16, offset);
    BigEndian.putLong(bytes, at + 24, zxid);
    BigEndian.putLong(bytes, at + CHECKED_LENGTH, checksum(bytes, at));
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
  static void delete(Disk disk, Path path) throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
      disk.forceDirectory(Objects.requireNonNull(path.getParent()));
    }
  }

  /** Creates a mark that only says that the log was durable up to {@code lastZxid}. */
  static void createIfMissing(Disk disk, Path path, long lastZxid) throws IOException {
    if (!disk.exists(path)) {
      new SyncedMark(0, 0, lastZxid).replace(disk, path);
    }
  }

  /** Replaces the file atomically and durably. */
  void replace(Disk disk, Path path) throws IOException {
    byte[] bytes = new byte[FILE_LENGTH];
    writeTo(bytes, 0);
    writeTo(bytes, LENGTH);
    WholeFile.replace(disk, path, bytes);
  }

  /**
   * Overwrites the mark after each sync, through a memory mapping. A system call would take
   * slightly longer. It would also update the timestamp in the file's inode, which shares a disk
   * block with the log's, and file systems without a journal write that block in the log's next
   * sync.
   */
  static final class Writer implements AutoCloseable {
    private final DiskFile file;
    private final byte[] bytes = new byte[LENGTH];
    private final ByteBuffer buffer = ByteBuffer.wrap(bytes);
    private int next;

    private Writer(DiskFile file) {
      this.file = file;
    }

    /** Creates the file with {@code first} in it, durably, and opens it. */
    static Writer open(Disk disk, Path path, SyncedMark first) throws IOException {
      first.replace(disk, path);
      return new Writer(openForMarks(disk, path, first));
    }

    /**
     * Maps the file into memory, or uses positioned writes if the file system doesn't support
     * shared mappings. Some file systems fail only at the first access, so this method makes it.
     */
    private static DiskFile openForMarks(Disk disk, Path path, SyncedMark first)
        throws IOException {
      try {
        DiskFile mapped = disk.openMapped(path);
        try {
          byte[] same = new byte[LENGTH];
          first.writeTo(same, 0);
          mapped.write(ByteBuffer.wrap(same), 0);
          return mapped;
        } catch (IOException e) {
          mapped.close();
          throw e;
        }
      } catch (IOException noSharedMappings) {
        return disk.openForWrite(path);
      }
    }

    /** Overwrites the older mark. Both are in one sector, so a power cut leaves a valid one. */
    void write(SyncedMark mark) throws IOException {
      mark.writeTo(bytes, 0);
      file.write(buffer.clear(), next);
      next = LENGTH - next;
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
