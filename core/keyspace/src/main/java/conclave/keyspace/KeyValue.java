package conclave.keyspace;

import conclave.protocol.BigEndian;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A key with its value, revisions and lease.
 *
 * @param version 1 after the creation, and one more with each put; 0 for a deleted key, of which
 *     only {@code key} and {@code modRevision} are set
 * @param lease 0 for none
 */
public record KeyValue(
    byte[] key, byte[] value, long createRevision, long modRevision, long version, long lease)
    implements Comparable<KeyValue> {
  private static final byte[] NO_BYTES = {};
  private static final long PRIME = 0x9E3779B97F4A7C15L;

  static KeyValue deleted(byte[] key, long revision) {
    return new KeyValue(key, NO_BYTES, 0, revision, 0, 0);
  }

  static KeyValue read(JuteReader in) {
    return new KeyValue(
        KeyWrite.readBytes(in),
        KeyWrite.readBytes(in),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong());
  }

  void write(JuteWriter out) {
    out.writeBuffer(key);
    out.writeBuffer(value);
    out.writeLong(createRevision);
    out.writeLong(modRevision);
    out.writeLong(version);
    out.writeLong(lease);
  }

  /** The position of a key in a {@link SortedTree}. */
  static Comparable<KeyValue> at(byte[] key) {
    return other -> Arrays.compareUnsigned(key, other.key);
  }

  /** The position after all keys that begin with a prefix. */
  static Comparable<KeyValue> after(byte[] prefix) {
    return other -> {
      int length = Math.min(prefix.length, other.key.length);
      return Arrays.compareUnsigned(prefix, 0, prefix.length, other.key, 0, length) < 0 ? -1 : 1;
    };
  }

  @Override
  public int compareTo(KeyValue other) {
    return Arrays.compareUnsigned(key, other.key);
  }

  KeyValue withoutValue() {
    return new KeyValue(key, NO_BYTES, createRevision, modRevision, version, lease);
  }

  /** A hash of all fields. Members compare it, so it must never change. */
  long digest() {
    long hash = mix(mix(mix(mix(1, createRevision), modRevision), version), lease);
    return mix(mix(hash, key), value);
  }

  static long mix(long hash, byte[] bytes) {
    return mix(hash, bytes, bytes.length);
  }

  static long mix(long hash, byte[] bytes, int length) {
    long mixed = mix(hash, length);
    int i = 0;
    for (; i + 8 <= length; i += 8) {
      mixed = mix(mixed, BigEndian.getLong(bytes, i));
    }
    for (; i < length; i++) {
      mixed = mix(mixed, bytes[i]);
    }
    return mixed;
  }

  /** Adds a number to a hash. */
  static long mix(long hash, long value) {
    long mixed = (hash ^ value) * PRIME;
    return mixed ^ mixed >>> 29;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyValue that
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value)
        && createRevision == that.createRevision
        && modRevision == that.modRevision
        && version == that.version
        && lease == that.lease;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest());
  }

  @Override
  public String toString() {
    return new String(key, StandardCharsets.ISO_8859_1)
        + "="
        + new String(value, StandardCharsets.ISO_8859_1)
        + " create="
        + createRevision
        + " mod="
        + modRevision
        + " version="
        + version
        + " lease="
        + lease;
  }
}
