package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A put or a deletion in a {@link Change} or a snapshot. */
public sealed interface KeyWrite {

  /** Writes the kind and the fields. */
  void write(JuteWriter out);

  /** The length of what {@link #write} writes. */
  int encodedBytes();

  static long encodedBytes(List<KeyWrite> writes) {
    long bytes = 0;
    for (KeyWrite write : writes) {
      bytes += write.encodedBytes();
    }
    return bytes;
  }

  static KeyWrite read(JuteReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case Put.KIND -> new Put(readBytes(in), in.readBuffer(), in.readLong());
      case Delete.KIND -> new Delete(new KeyRange(readBytes(in), readBytes(in)));
      default -> throw new MalformedRecordException("kind of write=" + kind);
    };
  }

  static byte[] readBytes(JuteReader in) {
    byte[] bytes = in.readBuffer();
    if (bytes == null) {
      throw new MalformedRecordException("null key or value, position=" + in.position());
    }
    return bytes;
  }

  /**
   * Sets a key with its value and lease.
   *
   * @param value null to keep the value: a change is never much larger than its request
   */
  record Put(byte[] key, byte @Nullable [] value, long lease) implements KeyWrite {
    private static final int KIND = 1;

    @Override
    public void write(JuteWriter out) {
      out.writeByte(KIND);
      out.writeBuffer(key);
      out.writeBuffer(value);
      out.writeLong(lease);
    }

    @Override
    public int encodedBytes() {
      return 17 + key.length + (value == null ? 0 : value.length);
    }
  }

  /** Deletes all keys of a range. */
  record Delete(KeyRange range) implements KeyWrite {
    private static final int KIND = 2;

    @Override
    public void write(JuteWriter out) {
      out.writeByte(KIND);
      out.writeBuffer(range.key());
      out.writeBuffer(range.end());
    }

    @Override
    public int encodedBytes() {
      return 9 + range.key().length + range.end().length;
    }
  }
}
