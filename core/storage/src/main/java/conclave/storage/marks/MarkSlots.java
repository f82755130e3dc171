package conclave.storage.marks;

import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file with two marks of equal length that are overwritten in turn, without a sync. A process
 * that is killed meanwhile leaves a valid one, and so does a power cut: both are in one sector.
 *
 * <p>The file isn't mapped into memory. A thread that writes to a mapping of a hung disk can't
 * reach a safepoint, so the next garbage collection would stop the whole process.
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
    return new MarkSlots(disk.openForWrite(path));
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
