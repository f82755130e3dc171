package conclave.storage.log;

import conclave.protocol.BigEndian;
import conclave.protocol.JuteWriter;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.DiskStreams;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.zip.Adler32;

/**
 * Copies intact entries of a log file to a new one. The original isn't changed. The new file is
 * durable when {@link #close} has returned.
 */
public final class LogCopy implements AutoCloseable {
  private final DiskFile file;
  private final OutputStream out;
  private final Adler32 adler = new Adler32();

  private LogCopy(DiskFile file, long zxidBefore) throws IOException {
    this.file = file;
    this.out = DiskStreams.output(file);
    JuteWriter header = new JuteWriter(LogFormat.HEADER_LENGTH);
    LogFormat.writeHeader(header, zxidBefore);
    out.write(header.toByteArray());
  }

  /**
   * Creates the file.
   *
   * @param original the log file whose entries will be copied, starting with the first
   * @throws FileAlreadyExistsException if the path exists; nothing is overwritten
   */
  public static LogCopy create(Disk disk, Path path, LogFile original) throws IOException {
    DiskFile file = disk.create(path);
    try {
      return new LogCopy(file, original.zxidBefore());
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  public void append(LogItem.Entry entry) throws IOException {
    byte[] bytes = entry.bytes();
    byte[] prefix = new byte[LogFormat.PREFIX_LENGTH];
    adler.reset();
    adler.update(bytes, 0, bytes.length);
    BigEndian.putLong(prefix, 0, adler.getValue());
    BigEndian.putInt(prefix, 8, bytes.length);
    out.write(prefix);
    out.write(bytes);
    out.write(LogFormat.ENTRY_END);
  }

  @Override
  public void close() throws IOException {
    try (file) {
      out.flush();
      file.force(true);
    }
  }
}
