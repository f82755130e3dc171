package conclave.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/** Replaces small files atomically. */
public final class WholeFile {
  private WholeFile() {}

  /**
   * Creates or replaces a file; durable when this returns.
   *
   * @throws StorageFailedException if that fails; the file has either the old or the new content
   *     then
   */
  public static void write(Disk disk, Path path, byte[] content) {
    try {
      replace(disk, path, content);
    } catch (IOException e) {
      throw new StorageFailedException("cannot write", path, e);
    }
  }

  /** Reads a small file. */
  public static byte[] read(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      byte[] bytes = new byte[Math.toIntExact(file.size())];
      int length = FullReads.fully(file, bytes, 0, bytes.length, 0);
      return Arrays.copyOf(bytes, length);
    }
  }

  /** Creates or replaces a file; durable when this returns. */
  public static void replace(Disk disk, Path path, byte[] content) throws IOException {
    Path unfinished = path.resolveSibling(path.getFileName() + FileNames.UNFINISHED_SUFFIX);
    replace(disk, unfinished, path, content);
  }

  /**
   * Creates or replaces a file by way of the temporary file {@code unfinished}; durable when this
   * returns.
   */
  public static void replace(Disk disk, Path unfinished, Path path, byte[] content)
      throws IOException {
    if (disk.exists(unfinished)) {
      disk.delete(unfinished);
    }
    try (DiskFile file = disk.create(unfinished)) {
      file.write(ByteBuffer.wrap(content), 0);
      file.force(true);
    }
    disk.rename(unfinished, path);
    disk.forceDirectory(Objects.requireNonNull(path.getParent()));
  }
}
