package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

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

  /**
   * Whether permissions together include a whole range.
   *
   * @param sorted {@link #BY_KEY}
   */
  static boolean cover(List<Permission> sorted, Type type, KeyRange wanted) {
    byte[] next = wanted.key();
    boolean isOpen = wanted.isOpen();
    byte[] end = exclusiveEnd(wanted);
    for (Permission permission : sorted) {
      if (permission.type.includes(type)) {
        if (Arrays.compareUnsigned(permission.range.key(), next) > 0) {
          return false;
        }
        if (permission.range.isOpen()) {
          return true;
        }
        byte[] to = exclusiveEnd(permission.range);
        next = Arrays.compareUnsigned(to, next) > 0 ? to : next;
        if (!isOpen && Arrays.compareUnsigned(next, end) >= 0) {
          return true;
        }
      }
    }
    return false;
  }

  /** The first key after a range that isn't open; at least the one after its first key. */
  private static byte[] exclusiveEnd(KeyRange range) {
    byte[] afterFirst = Arrays.copyOf(range.key(), range.key().length + 1);
    return Arrays.compareUnsigned(range.end(), afterFirst) > 0 ? range.end() : afterFirst;
  }
}
