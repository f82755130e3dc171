package conclave.storage.marks;

import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FileNames;
import conclave.storage.FullReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.zip.CRC32;

/**
 * Recognises a copy of a running server's directory. In such a copy, {@link SyncedMark} may be
 * newer than the log. In the original, and in a copy of a server that had stopped in order, that
 * proves that the end of the log is lost.
 *
 * <p>{@code conclave.inode} contains its own inode number, which is different in a copy:
 *
 * <pre>
 * inode number, hexadecimal; a space; CRC32 of the number's text; a line feed
 * </pre>
 *
 * <p>{@code conclave.stopped} exists from a stop in order to the next start, and contains the last
 * zxid in the format of a {@link SyncedMark}. It doesn't count once the log has advanced: an older
 * release doesn't delete it, nor does {@code rsync} in an earlier copy.
 */
public final class CopyDetector {
  private static final int LONGEST = 40;

  private final Disk disk;
  private final Path path;
  private final Path stopped;
  private final Path mark;

  public CopyDetector(Disk disk, Path logDirectory) {
    this.disk = disk;
    this.path = logDirectory.resolve(FileNames.INODE);
    this.stopped = logDirectory.resolve(FileNames.STOPPED);
    this.mark = logDirectory.resolve(FileNames.SYNCED_MARK);
  }

  /** Whether the directory is such a copy; false if unknown, as after ZooKeeper. */
  public boolean isCopyOfRunningServer() throws IOException {
    return isCopy() && !hadStopped();
  }

  private boolean hadStopped() throws IOException {
    try {
      SyncedMark atStop = SyncedMark.read(disk, stopped);
      SyncedMark latest = SyncedMark.read(disk, mark);
      return atStop != null && (latest == null || latest.zxid() <= atStop.zxid());
    } catch (DamagedException notByCopying) {
      return true;
    }
  }

  private boolean isCopy() throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    String text = read();
    int space = text.indexOf(' ');
    long inode = disk.inode(path);
    // A damaged file proves nothing.
    return inode >= 0
        && space > 0
        && text.equals(format(text.substring(0, space)))
        && !text.equals(format(Long.toHexString(inode)));
  }

  /** Marks this directory as the original of a running server; durable when this returns. */
  public void markAsRunning() throws IOException {
    SyncedMark.delete(disk, stopped);
    if (disk.exists(path) && read().equals(format(Long.toHexString(disk.inode(path))))) {
      return;
    }
    Path unfinished = path.resolveSibling(FileNames.INODE + FileNames.UNFINISHED_SUFFIX);
    if (disk.exists(unfinished)) {
      disk.delete(unfinished);
    }
    try (DiskFile file = disk.create(unfinished)) {
      String text = format(Long.toHexString(disk.inode(unfinished)));
      file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), 0);
      file.force(true);
    }
    disk.rename(unfinished, path);
    disk.forceDirectory(Objects.requireNonNull(path.getParent()));
  }

  /** Records a stop in order; durable when this returns. */
  public void markAsStopped(long lastZxid) throws IOException {
    new SyncedMark(0, 0, lastZxid).replace(disk, stopped);
  }

  private String read() throws IOException {
    byte[] bytes = new byte[LONGEST];
    try (DiskFile file = disk.openForRead(path)) {
      int length = FullReads.fully(file, bytes, 0, LONGEST, 0);
      return new String(bytes, 0, length, StandardCharsets.US_ASCII);
    }
  }

  private static String format(String number) {
    CRC32 checksum = new CRC32();
    checksum.update(number.getBytes(StandardCharsets.US_ASCII));
    return number + " " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
  }
}
