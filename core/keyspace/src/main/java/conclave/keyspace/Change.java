package conclave.keyspace;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;

/**
 * The outcome of a request as it lies in the log: what every member has to do.
 *
 * <p>Encoding: format (byte), revision (long), digest (long), kind of the effect (byte) and its
 * fields. Equal changes have equal bytes.
 *
 * @param revision the keyspace's revision after the change
 * @param digest the keyspace's digest after the change
 */
public record Change(long revision, long digest, Effect effect) {
  private static final int FORMAT = 1;

  /** The format, revision and digest, and the kind and count of {@link Effect.Write}. */
  private static final int BYTES_BEFORE_WRITES = 22;

  /** Returns the encoding, for which values are copied only once. */
  public byte[] toByteArray() {
    long writeBytes =
        effect instanceof Effect.Write write ? KeyWrite.encodedBytes(write.writes()) : 0;
    JuteWriter out = new JuteWriter(Math.toIntExact(BYTES_BEFORE_WRITES + writeBytes));
    write(out);
    return out.length() == out.array().length ? out.array() : out.toByteArray();
  }

  public void write(JuteWriter out) {
    out.writeByte(FORMAT);
    out.writeLong(revision);
    out.writeLong(digest);
    effect.write(out);
  }

  /**
   * Reads a change that fills the rest of {@code in}.
   *
   * @throws MalformedRecordException if it is anything else, or was written by a newer version
   */
  public static Change read(JuteReader in) {
    int format = in.readByte();
    if (format != FORMAT) {
      throw new MalformedRecordException("format of change=" + format + " supported=" + FORMAT);
    }
    Change change = new Change(in.readLong(), in.readLong(), Effect.read(in));
    if (in.remaining() > 0) {
      throw new MalformedRecordException("bytes after change=" + in.remaining());
    }
    return change;
  }
}
