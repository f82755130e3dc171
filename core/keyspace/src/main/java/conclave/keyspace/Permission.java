package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.Comparator;

/** What a role may do with a range of keys. */
public record Permission(Type type, KeyRange range) {
  static final Comparator<Permission> BY_KEY =
      (a, b) -> Arrays.compareUnsigned(a.range.key(), b.range.key());

  /** In the order of the protocol. */
  public enum Type {
    READ,
    WRITE,
    READWRITE;

    boolean includes(Type other) {
      return this == other || this == READWRITE;
    }
  }

  static Permission read(JuteReader in) {
    int type = in.readByte();
    if (type < 0 || type >= Type.values().length) {
      throw new MalformedRecordException("type of permission=" + type);
    }
    return new Permission(
        Type.values()[type], new KeyRange(KeyWrite.readBytes(in), KeyWrite.readBytes(in)));
  }

  void write(JuteWriter out) {
    out.writeByte(type.ordinal());
    out.writeBuffer(range.key());
    out.writeBuffer(range.end());
  }

  boolean isFor(KeyRange other) {
    return Arrays.equals(range.key(), other.key()) && Arrays.equals(range.end(), other.end());
  }
}
