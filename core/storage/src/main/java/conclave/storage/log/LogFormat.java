package conclave.storage.log;

import conclave.protocol.JuteWriter;

/**
 * The format of a log file, as in ZooKeeper.
 *
 * <pre>
 * "ZKLG" int, version 2 int, last zxid before long     the header
 * Adler32 of the entry long, length int, entry, 0x42   for each entry
 * zeros                                                preallocated space
 * </pre>
 *
 * <p>Every epoch begins with transaction 1, so zxids alone don't show whether the end of the
 * previous epoch is missing. The header's last zxid does: if the state hasn't reached it, a log
 * file is missing or truncated. In ZooKeeper's files that field is 0; it is called a database id,
 * and nothing reads it.
 */
public final class LogFormat {
  static final int MAGIC = 0x5a4b4c47;
  static final int VERSION = 2;
  public static final int HEADER_LENGTH = 16;

  /** The offset of the last zxid before the file in the header. */
  static final int ZXID_BEFORE_AT = 8;

  /** An entry's checksum and length. */
  static final int PREFIX_LENGTH = 12;

  static final int ENTRY_END = 0x42;

  /** A transaction's header: session, cxid, zxid, time and type. */
  static final int SHORTEST_ENTRY = 32;

  /** The offset of the zxid in an entry. */
  static final int ZXID_AT = 12;

  private LogFormat() {}

  /**
   * Writes a header.
   *
   * @param zxidBefore the last durable transaction when the file was created; 0 if unknown
   */
  static void writeHeader(JuteWriter out, long zxidBefore) {
    out.writeInt(MAGIC);
    out.writeInt(VERSION);
    out.writeLong(zxidBefore);
  }
}
