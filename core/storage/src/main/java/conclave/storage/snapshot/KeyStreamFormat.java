package conclave.storage.snapshot;

/**
 * The format of a key file, which is also sent after the stream of a snapshot.
 *
 * <pre>
 * "CKEY" int, version 1 int, zxid long
 * length int, items of the image, CRC     for each piece
 * 0 int, CRC                              the end
 * </pre>
 *
 * <p>{@link conclave.keyspace.ImageWriter} describes the items. Each CRC is the CRC-32C (int) of
 * everything from the beginning, without earlier CRCs, so it also proves that no piece is missing.
 */
final class KeyStreamFormat {
  static final int MAGIC = 0x434b4559;
  static final int VERSION = 1;
  static final int HEADER_LENGTH = 16;

  /** The approximate size of a piece; the last item may exceed it. */
  static final int PIECE_BYTES = 64 << 10;

  private KeyStreamFormat() {}
}
