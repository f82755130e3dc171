package conclave.admin.subtree;

import conclave.admin.memory.Memory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records that are appended, and then read from any position. Those that don't fit into memory go
 * to a private temporary file. It has no name, so no exit leaves it behind.
 */
public final class Spool implements AutoCloseable {
  static final int BLOCK_BYTES = 4 << 10;

  /** For one call on the file. The JDK keeps a native buffer of that size for each thread. */
  private static final int TRANSFER_BYTES = 64 * BLOCK_BYTES;

  private final @Nullable Share share;

  /** The first blocks. The file has those after them, except for the tail. */
  private final List<byte[]> blocks = new ArrayList<>();

  private @Nullable FileChannel file;
  private byte[] tail = new byte[BLOCK_BYTES];
  private long length;

  public Spool(Memory memory) {
    share = new Share(memory);
  }

  /** Keeps only its last block in memory. */
  Spool() {
    share = null;
  }

  /** Returns the record's position. */
  public long add(byte[] record) {
    long position = length;
    append(ByteBuffer.allocate(Integer.BYTES).putInt(record.length).array());
    append(record);
    return position;
  }

  /** The position of the next record that is added. */
  long end() {
    return length;
  }

  private void append(byte[] bytes) {
    for (int done = 0; done < bytes.length; ) {
      int at = (int) (length % BLOCK_BYTES);
      int count = file != null && at == 0 ? wholeBlocksOf(bytes.length - done) : 0;
      if (count > 0) {
        write(ByteBuffer.wrap(bytes, done, count));
      } else {
        count = Math.min(bytes.length - done, BLOCK_BYTES - at);
        System.arraycopy(bytes, done, tail, at, count);
        if (at + count == BLOCK_BYTES) {
          storeTail();
        }
      }
      done += count;
      length += count;
    }
  }

  /** Returns how many of these bytes the next call on the file transfers. */
  private static int wholeBlocksOf(int bytes) {
    return Math.min(TRANSFER_BYTES, bytes - bytes % BLOCK_BYTES);
  }

  private void storeTail() {
    if (file == null && share != null && share.tryAdd(BLOCK_BYTES)) {
      blocks.add(tail);
    } else {
      write(ByteBuffer.wrap(tail));
    }
    tail = new byte[BLOCK_BYTES];
  }

  private void write(ByteBuffer bytes) {
    try {
      while (bytes.hasRemaining()) {
        file().write(bytes);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private FileChannel file() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              Files.createTempFile(Path.of(directory()), "conclave-", ".tmp"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    return file;
  }

  private byte[] block(long index) {
    if (index < blocks.size()) {
      return blocks.get((int) index);
    }
    if (index == length / BLOCK_BYTES) {
      return tail;
    }
    byte[] block = new byte[BLOCK_BYTES];
    readBlocks(index, ByteBuffer.wrap(block));
    return block;
  }

  private void readBlocks(long firstIndex, ByteBuffer into) {
    long start = (firstIndex - blocks.size()) * BLOCK_BYTES - into.position();
    try {
      while (into.hasRemaining()) {
        if (file().read(into, start + into.position()) < 0) {
          throw new IOException("it was truncated");
        }
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns the bytes of all records. */
  public InputStream concatenated() {
    Cursor cursor = cursor();
    return new SequenceInputStream(
        new Enumeration<InputStream>() {
          @Override
          public boolean hasMoreElements() {
            return cursor.position < length;
          }

          @Override
          public InputStream nextElement() {
            return new ByteArrayInputStream(cursor.next());
          }
        });
  }

  /** Returns a cursor at the first record. */
  Cursor cursor() {
    return new Cursor();
  }

  /** Reads records, with one block in memory. */
  final class Cursor {
    private long position;
    private long index = -1;
    private byte[] block = tail;

    private Cursor() {}

    Cursor seek(long recordPosition) {
      position = recordPosition;
      return this;
    }

    long position() {
      return position;
    }

    byte[] next() {
      return read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
    }

    private byte[] read(int size) {
      byte[] bytes = new byte[size];
      for (int done = 0; done < size; ) {
        int at = (int) (position % BLOCK_BYTES);
        long wanted = position / BLOCK_BYTES;
        int count = wanted >= blocks.size() && at == 0 ? wholeBlocksOf(size - done) : 0;
        if (count > 0) {
          readBlocks(wanted, ByteBuffer.wrap(bytes, done, count));
        } else {
          if (index != wanted) {
            index = wanted;
            block = block(index);
          }
          count = Math.min(size - done, BLOCK_BYTES - at);
          System.arraycopy(block, at, bytes, done, count);
        }
        done += count;
        position += count;
      }
      return bytes;
    }
  }

  private static String directory() {
    return System.getProperty("java.io.tmpdir");
  }

  private static RuntimeException failure(IOException cause) {
    if (Thread.interrupted()) {
      return Futures.interrupted(cause);
    }
    String reason =
        cause instanceof NoSuchFileException
            ? "the directory does not exist"
            : cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
    return new SubtreeException(
        SubtreeException.Kind.DISK,
        "A temporary file in "
            + directory()
            + " can't be used: "
            + reason
            + ". Choose another directory with JVMFLAGS=-Djava.io.tmpdir=DIR.",
        cause);
  }

  @Override
  public void close() {
    blocks.clear();
    if (share != null) {
      share.close();
    }
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException nothingIsLost) {
      // The content is no longer needed.
    }
  }
}
