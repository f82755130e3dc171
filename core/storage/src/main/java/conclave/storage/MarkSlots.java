package conclave.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file with two marks of equal length that are overwritten in turn, without a sync. A process
 * that is killed meanwhile leaves a valid one, and so does a power cut: both are in one sector.
 *
 * <p>The file is mapped into memory. A system call would take slightly longer. It would also update
 * the timestamp in the file's inode, which shares a disk block with the log's, and file systems
 * without a journal write that block in the log's next sync.
 */
final class MarkSlots implements AutoCloseable {
  private final DiskFile file;
  private int next;

  private MarkSlots(DiskFile file) {
    this.file = file;
  }

  /** Replaces the file durably by one with the mark in both slots, and opens it. */
  static MarkSlots create(Disk disk, Path path, byte[] mark) throws IOException {
    replace(disk, path, mark);
    try {
      DiskFile mapped = disk.openMapped(path);
      try {
        // Some file systems fail only at the first access.
        mapped.write(ByteBuffer.wrap(mark), 0);
        return new MarkSlots(mapped);
      } catch (IOException e) {
        mapped.close();
        throw e;
      }
    } catch (IOException noSharedMappings) {
      return new MarkSlots(disk.openForWrite(path));
    }
  }

  /** Replaces the file atomically and durably by one with the mark in both slots. */
  static void replace(Disk disk, Path path, byte[] mark) throws IOException {
    byte[] both = Arrays.copyOf(mark, 2 * mark.length);
    System.arraycopy(mark, 0, both, mark.length, mark.length);
    WholeFile.replace(disk, path, both);
  }

  /** Overwrites the older mark. */
  void write(byte[] mark) throws IOException {
    file.write(ByteBuffer.wrap(mark), next);
    next = mark.length - next;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
