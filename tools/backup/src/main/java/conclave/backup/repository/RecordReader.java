package conclave.backup.repository;

import conclave.protocol.BigEndian;
import conclave.protocol.JuteReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;

/** Reads what {@link RecordWriter} has written. The caller closes the file. */
final class RecordReader implements AutoCloseable {
  private static final RecordType[] TYPES = RecordType.values();

  private final String name;
  private final Frames.Input frames;
  private final InputStream in;

  /** One record. */
  record Item(RecordType type, byte[] bytes) {}

  RecordReader(String name, InputStream file, Encryption encryption) throws IOException {
    this.name = name;
    frames = new Frames.Input(name, file);
    int version = BigEndian.getInt(takeFromHeader(Integer.BYTES), 0);
    if (version != RecordWriter.VERSION) {
      throw new RefusedBackupException(
          name + " has format version " + version + ", which needs a later version of Conclave.");
    }
    long keyId = BigEndian.getLong(takeFromHeader(Long.BYTES), 0);
    in =
        new BufferedInputStream(
            new InflaterInputStream(encryption.decrypt(name, keyId, frames)),
            RecordWriter.BUFFER_BYTES);
  }

  private byte[] takeFromHeader(int count) throws IOException {
    byte[] bytes = frames.readNBytes(count);
    if (bytes.length < count) {
      throw new DamagedFileException(name, "has an incomplete header");
    }
    return bytes;
  }

  Item next() throws IOException {
    byte[] header = take(RecordWriter.HEADER_BYTES);
    int length = header.length < RecordWriter.HEADER_BYTES ? -1 : BigEndian.getInt(header, 1);
    if (length >= 0 && header[0] >= 0 && header[0] < TYPES.length) {
      byte[] bytes = take(length);
      if (bytes.length == length) {
        return new Item(TYPES[header[0]], bytes);
      }
    }
    throw new DamagedFileException(name, "has a malformed record");
  }

  /** Reads a record that must have this type. */
  JuteReader next(RecordType expected) throws IOException {
    Item item = next();
    if (item.type() != expected) {
      throw new DamagedFileException(name, "has the content of another file");
    }
    return new JuteReader(item.bytes());
  }

  /** Verifies the end of the file, and returns its size. */
  long finish() throws IOException {
    if (take(1).length > 0 || frames.read() >= 0) {
      throw new DamagedFileException(name, "has data after its end");
    }
    return frames.offset();
  }

  private byte[] take(int count) throws IOException {
    try {
      return in.readNBytes(count);
    } catch (IOException e) {
      throw frames.hasFailed()
          ? e
          : new DamagedFileException(
              name, "was modified: its checksums are right, but it can't be decoded");
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
