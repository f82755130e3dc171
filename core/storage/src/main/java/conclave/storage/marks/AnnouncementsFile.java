package conclave.storage.marks;

import conclave.storage.Disk;
import conclave.storage.FileNames;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/**
 * The features that the members have last announced, in the file {@code conclave.features}. A
 * member without the file learns them from the others.
 *
 * <pre>
 * "CFT1" int, Adler32 of the content int, content
 * </pre>
 */
public final class AnnouncementsFile {
  private static final int MAGIC = 0x43465431;
  private static final int HEADER_BYTES = 8;

  private final Disk disk;
  private final Path path;

  public AnnouncementsFile(Disk disk, Path directory) {
    this.disk = disk;
    this.path = directory.resolve(FileNames.FEATURES);
  }

  /** Returns null if the file is missing, unreadable or damaged. */
  public byte @Nullable [] read() {
    try {
      byte[] file = WholeFile.read(disk, path);
      byte[] content = Arrays.copyOfRange(file, Math.min(HEADER_BYTES, file.length), file.length);
      return Arrays.equals(file, withHeader(content)) ? content : null;
    } catch (IOException e) {
      return null;
    }
  }

  /** Replaces the file; durable when this returns. */
  public void write(byte[] content) throws IOException {
    WholeFile.replace(disk, path, withHeader(content));
  }

  /** Forgets the members, because the data begins another ensemble. */
  public void delete() throws IOException {
    if (disk.exists(path)) {
      disk.delete(path);
    }
  }

  private static byte[] withHeader(byte[] content) {
    Adler32 checksum = new Adler32();
    checksum.update(content);
    return ByteBuffer.allocate(HEADER_BYTES + content.length)
        .putInt(MAGIC)
        .putInt((int) checksum.getValue())
        .put(content)
        .array();
  }
}
