package conclave.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open file of a {@link Disk}, whose contract says when data is durable. For one thread at a
 * time.
 */
public interface DiskFile extends Closeable {

  long size() throws IOException;

  /**
   * Reads from {@code position} into the buffer's remaining space.
   *
   * @return the number of bytes, at least 1 if the buffer has space; &minus;1 at the end of the
   *     file
   */
  int read(ByteBuffer into, long position) throws IOException;

  /** Writes the buffer's remaining bytes. If it throws, some of them may have been written. */
  void write(ByteBuffer from, long position) throws IOException;

  /** Truncates the file; durable after {@link #force} with metadata. */
  void truncate(long size) throws IOException;

  /**
   * Makes all writes durable, including those of other processes, with the metadata needed to read
   * them.
   *
   * @param metadata whether to sync all other metadata, too
   */
  void force(boolean metadata) throws IOException;
}
