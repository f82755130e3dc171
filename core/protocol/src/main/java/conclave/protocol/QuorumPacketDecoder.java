package conclave.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream of bytes into {@link QuorumPacket}s, which have no length prefix.
 *
 * <p>For each chunk that arrives, call {@link #feed}, then {@link #next} until it returns null.
 * After that the caller may reuse the chunk; an incomplete packet at its end has been copied.
 *
 * <p>A SNAP packet is followed by a snapshot in another format. {@link #next} then returns null,
 * and {@link #drain} passes the bytes to a {@link RawSink} until {@link #resume} is called.
 *
 * <p>Memory for a packet's data grows with the bytes received, not with the announced length.
 * Malformed input causes a {@link MalformedRecordException}, after which the decoder can't be used.
 * Not thread-safe.
 */
public final class QuorumPacketDecoder {
  private static final byte[] NONE = {};

  /** Type, zxid and length of the data. */
  private static final int HEAD = 4 + 8 + 4;

  /** Up to this length, the whole array is allocated at once. */
  private static final int SMALL = 1 << 16;

  private final int maxDataBytes;

  private byte[] chunk = NONE;
  private int position;
  private int end;

  /** The incomplete packet from earlier chunks; unused while {@link #partLength} is 0. */
  private byte[] part = new byte[64];

  private int partLength;
  private byte @Nullable [] partData;
  private int partDataLength;
  private int partAuthItems;
  private int partAuthEnd;

  private boolean raw;

  /**
   * @param maxDataBytes limit for a packet's data, and for its identities
   */
  public QuorumPacketDecoder(int maxDataBytes) {
    this.maxDataBytes = maxDataBytes;
  }

  /** Adds the next bytes of the stream. They must not change until {@link #next} returns null. */
  public void feed(byte[] bytes, int offset, int length) {
    if (offset < 0 || length < 0 || offset > bytes.length - length) {
      throw new IndexOutOfBoundsException(
          "offset=" + offset + " length=" + length + " of=" + bytes.length);
    }
    if (position == end) {
      chunk = bytes;
      position = offset;
      end = offset + length;
    } else {
      byte[] both = Arrays.copyOfRange(chunk, position, end + length);
      // copyOfRange may have copied bytes beyond the old chunk's end; this overwrites them.
      System.arraycopy(bytes, offset, both, end - position, length);
      chunk = both;
      end = both.length;
      position = 0;
    }
  }

  /** The next packet; null if it is incomplete, or if a snapshot follows. */
  public @Nullable QuorumPacket next() {
    if (raw) {
      return null;
    }
    QuorumPacket packet = partLength == 0 ? inPlace() : null;
    if (packet == null) {
      packet = acrossChunks();
    }
    if (packet != null && packet.is(QuorumPacketType.SNAP)) {
      raw = true;
    }
    return packet;
  }

  /** Consumes bytes of a snapshot and returns how many it took. */
  public interface RawSink {
    int feed(byte[] bytes, int offset, int length);
  }

  /** Whether a snapshot is being received. */
  public boolean isRaw() {
    return raw;
  }

  /** Passes received bytes of the snapshot to {@code sink}; returns how many it took. */
  public int drain(RawSink sink) {
    if (!raw) {
      throw new IllegalStateException("drain() without a SNAP packet: position=" + position);
    }
    if (position == end) {
      return 0;
    }
    int taken = sink.feed(chunk, position, end - position);
    if (taken < 0 || taken > end - position) {
      throw new IllegalStateException("taken=" + taken + " of=" + (end - position));
    }
    position += taken;
    return taken;
  }

  /** Ends the snapshot: the remaining bytes are packets again. */
  public void resume() {
    if (!raw) {
      throw new IllegalStateException("resume() without a SNAP packet: position=" + position);
    }
    raw = false;
  }

  /** The next packet if the chunk contains all of it; otherwise null, and nothing is consumed. */
  private @Nullable QuorumPacket inPlace() {
    int from = position;
    if (end - from < HEAD + 4) {
      return null;
    }
    int length = dataLength(BigEndian.getInt(chunk, from + 12));
    int at = from + HEAD + Math.max(length, 0);
    // Beyond the end if the length hasn't arrived yet. Negative only on an overflow, which takes a
    // maxDataBytes close to Integer.MAX_VALUE.
    if (at < 0 || at > end - 4) {
      return null;
    }
    int count = BigEndian.getInt(chunk, at);
    int authEnd = at + 4;
    if (count > 0) {
      authEnd = authEnd(chunk, at + 4, end, authItems(count));
      if (authEnd < 0) {
        return null;
      }
    }
    byte[] data =
        length < 0
            ? null
            : length == 0 ? NONE : Arrays.copyOfRange(chunk, from + HEAD, from + HEAD + length);
    QuorumPacket packet =
        new QuorumPacket(
            BigEndian.getInt(chunk, from),
            BigEndian.getLong(chunk, from + 4),
            data,
            ids(count, chunk, at + 4));
    position = authEnd;
    return packet;
  }

  /** The end of the identities' strings; &minus;1 if they are incomplete. */
  private int authEnd(byte[] bytes, int from, int limit, int items) {
    int at = from;
    for (int i = 0; i < items; i++) {
      if (limit - at < 4) {
        return -1;
      }
      int length = authLength(BigEndian.getInt(bytes, at), at - from);
      at += 4;
      if (limit - at < length) {
        return -1;
      }
      at += length;
    }
    return at;
  }

  /** Continues the packet in {@link #part}: head, then data, then identities. */
  private @Nullable QuorumPacket acrossChunks() {
    if (!fillPart(HEAD)) {
      return null;
    }
    int length = dataLength(BigEndian.getInt(part, 12));
    if (length > 0 && !fillData(length)) {
      return null;
    }
    if (!fillPart(HEAD + 4)) {
      return null;
    }
    int count = BigEndian.getInt(part, HEAD);
    if (count > 0 && !fillAuth(authItems(count))) {
      return null;
    }
    QuorumPacket packet =
        new QuorumPacket(
            BigEndian.getInt(part, 0),
            BigEndian.getLong(part, 4),
            length < 0 ? null : length == 0 ? NONE : partData,
            ids(count, part, HEAD + 4));
    partLength = 0;
    partData = null;
    partDataLength = 0;
    partAuthItems = 0;
    partAuthEnd = 0;
    if (part.length > SMALL) {
      part = new byte[64];
    }
    return packet;
  }

  /** Copies bytes into {@link #part} until it has {@code wanted}; false if more must arrive. */
  private boolean fillPart(int wanted) {
    int moved = Math.min(wanted - partLength, end - position);
    if (moved > 0) {
      if (partLength + moved > part.length) {
        part = Arrays.copyOf(part, Math.max(partLength + moved, 2 * part.length));
      }
      System.arraycopy(chunk, position, part, partLength, moved);
      partLength += moved;
      position += moved;
    }
    return partLength >= wanted;
  }

  private boolean fillData(int length) {
    int moved = Math.min(length - partDataLength, end - position);
    if (partData == null || moved > partData.length - partDataLength) {
      partData = roomFor(length, partDataLength + moved);
    }
    System.arraycopy(chunk, position, partData, partDataLength, moved);
    partDataLength += moved;
    position += moved;
    return partDataLength == length;
  }

  /** A copy with room for {@code needed} bytes: doubled, but at most {@code length}. */
  private byte[] roomFor(int length, int needed) {
    int room = needed > length / 2 ? length : Math.min(length, Math.max(SMALL, 2 * needed));
    return partData == null ? new byte[room] : Arrays.copyOf(partData, room);
  }

  private boolean fillAuth(int items) {
    if (partAuthEnd == 0) {
      partAuthEnd = HEAD + 4;
    }
    while (partAuthItems < items) {
      if (!fillPart(partAuthEnd + 4)) {
        return false;
      }
      int length = authLength(BigEndian.getInt(part, partAuthEnd), partAuthEnd - HEAD - 4);
      if (!fillPart(partAuthEnd + 4 + length)) {
        return false;
      }
      partAuthEnd += 4 + length;
      partAuthItems++;
    }
    return true;
  }

  private int dataLength(int length) {
    if (length < -1 || length > maxDataBytes) {
      throw new MalformedRecordException(
          "quorum packet's data length=" + length + " limit=" + maxDataBytes);
    }
    return length;
  }

  /** The number of strings in this many identities, each of which takes at least four bytes. */
  private int authItems(int count) {
    if (count > maxDataBytes / 8) {
      throw new MalformedRecordException(
          "quorum packet's identities=" + count + " limit=" + maxDataBytes / 8);
    }
    return 2 * count;
  }

  private int authLength(int length, int before) {
    if (length < -1 || length > maxDataBytes - before) {
      throw new MalformedRecordException(
          "quorum packet's identity length=" + length + " limit=" + (maxDataBytes - before));
    }
    return Math.max(length, 0);
  }

  private static @Nullable List<Id> ids(int count, byte[] bytes, int from) {
    if (count <= 0) {
      return count == -1 ? null : List.of();
    }
    JuteReader in = new JuteReader(bytes, from, bytes.length - from);
    List<Id> ids = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ids.add(Id.read(in));
    }
    return ids;
  }
}
