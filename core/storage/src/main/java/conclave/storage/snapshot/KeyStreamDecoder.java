package conclave.storage.snapshot;

import conclave.keyspace.ImageReader;
import conclave.keyspace.Keyspace;
import conclave.protocol.BigEndian;
import conclave.protocol.JuteReader;
import conclave.protocol.MalformedRecordException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Decodes what {@link KeyStreamWriter} has written, from chunks of any size. Its buffer grows with
 * the received bytes, not with announced lengths.
 *
 * <p>Not thread-safe. Unusable after a {@link MalformedRecordException}.
 */
public final class KeyStreamDecoder {
  private enum Section {
    HEADER,
    LENGTH,
    PIECE,
    END,
    DONE
  }

  /** More than any log entry has. */
  static final int ANY_ITEM_BYTES = 1 << 29;

  /** Null to verify only the checksums. */
  private final @Nullable ImageReader image;

  private final int maxItemBytes;
  private final CRC32C crc = new CRC32C();
  private Section section = Section.HEADER;

  /** The received bytes of the current section. */
  private byte[] buffer = new byte[KeyStreamFormat.HEADER_LENGTH];

  private int received;

  /** The length of the current section. */
  private int needed = KeyStreamFormat.HEADER_LENGTH;

  private long zxid;
  private boolean isFirstPiece = true;

  /**
   * @param maxItemBytes limit for a key and its value
   */
  public KeyStreamDecoder(int maxItemBytes) {
    this(new ImageReader(), maxItemBytes);
  }

  private KeyStreamDecoder(@Nullable ImageReader image, int maxItemBytes) {
    this.image = image;
    this.maxItemBytes = maxItemBytes;
  }

  /** Verifies the checksums and doesn't build a keyspace. */
  static KeyStreamDecoder verifier() {
    return new KeyStreamDecoder(null, ANY_ITEM_BYTES);
  }

  /**
   * Decodes the next bytes.
   *
   * @return how many of them belong to the stream: all, unless it ends within them
   * @throws MalformedRecordException if the stream is damaged
   */
  public int feed(byte[] bytes, int offset, int length) {
    int at = offset;
    int to = offset + length;
    while (at < to && section != Section.DONE) {
      if (received == buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.min(needed, 2 * buffer.length));
      }
      int count = Math.min(to - at, Math.min(needed, buffer.length) - received);
      System.arraycopy(bytes, at, buffer, received, count);
      received += count;
      at += count;
      if (received == needed) {
        received = 0;
        next();
      }
    }
    return at - offset;
  }

  /** Whether the stream is complete. */
  public boolean isDone() {
    return section == Section.DONE;
  }

  /** The last transaction in the keyspace; known when the stream is complete. */
  public long zxid() {
    return zxid;
  }

  /**
   * The keyspace.
   *
   * @throws MalformedRecordException if the stream is incomplete
   */
  public Keyspace finish() {
    if (image == null || !isDone()) {
      throw new MalformedRecordException("incomplete, section=" + section);
    }
    return image.finish();
  }

  private void next() {
    switch (section) {
      case HEADER -> {
        readHeader();
        expect(Section.LENGTH, Integer.BYTES);
      }
      case LENGTH -> {
        int length = BigEndian.getInt(buffer, 0);
        // The first piece has all users and roles, whose stored size has no limit.
        long mostBytes = isFirstPiece ? ANY_ITEM_BYTES : maxItemBytes;
        isFirstPiece = false;
        if (length < 0 || length > mostBytes + 2 * KeyStreamFormat.PIECE_BYTES) {
          throw new MalformedRecordException("length of piece=" + length);
        }
        crc.update(buffer, 0, Integer.BYTES);
        expect(length == 0 ? Section.END : Section.PIECE, length + Integer.BYTES);
      }
      case PIECE -> {
        checkPiece();
        if (image != null) {
          image.read(new JuteReader(buffer, 0, needed - Integer.BYTES));
        }
        expect(Section.LENGTH, Integer.BYTES);
      }
      case END -> {
        checkPiece();
        section = Section.DONE;
      }
      case DONE -> throw new IllegalStateException("already complete");
    }
  }

  private void expect(Section next, int length) {
    section = next;
    needed = length;
  }

  private void readHeader() {
    int magic = BigEndian.getInt(buffer, 0);
    int version = BigEndian.getInt(buffer, 4);
    if (magic != KeyStreamFormat.MAGIC || version != KeyStreamFormat.VERSION) {
      throw new MalformedRecordException("magic=" + magic + " version=" + version);
    }
    zxid = BigEndian.getLong(buffer, 8);
    crc.update(buffer, 0, KeyStreamFormat.HEADER_LENGTH);
  }

  private void checkPiece() {
    int length = needed - Integer.BYTES;
    crc.update(buffer, 0, length);
    int written = BigEndian.getInt(buffer, length);
    if (written != (int) crc.getValue()) {
      throw new MalformedRecordException(
          "wrong checksum: computed=" + (int) crc.getValue() + " written=" + written);
    }
  }
}
