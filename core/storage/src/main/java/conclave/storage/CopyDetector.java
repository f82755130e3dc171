package conclave.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.zip.CRC32;

/**
 * Distinguishes a server's own directory from a copy. {@code conclave.inode} contains its own inode
 * number, which is different in a copy.
 *
 * <p>In a copy that was made while the server ran, {@link SyncedMark} may be newer than the log. In
 * the original, that proves that the end of the log is lost.
 *
 * <pre>
 * inode number, hexadecimal; a space; CRC32 of the number's text; a line feed
 * </pre>
 */
final class CopyDetector {
  private static final int LONGEST = 40;

  private final Disk disk;
  private final Path path;

  CopyDetector(Disk disk, Path logDirectory) {
    this.disk = disk;
    this.path = logDirectory.resolve(FileNames.INODE);
  }

  /** Whether the directory is a copy; false if unknown, as after ZooKeeper. */
  boolean isCopy() throws IOException {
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

  /** Marks this directory as the original; durable when this returns. */
  void markAsOriginal() throws IOException {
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
