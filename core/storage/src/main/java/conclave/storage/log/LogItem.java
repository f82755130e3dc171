package conclave.storage.log;

import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;

/** An entry, a damaged range or the end of a {@link LogFile}. */
public sealed interface LogItem {
  /** The offset in the file. */
  long offset();

  /**
   * An intact entry.
   *
   * @param bytes header, record and optional digest; the caller may keep the array
   */
  record Entry(long offset, long zxid, byte[] bytes) implements LogItem {
    /**
     * Decodes the transaction.
     *
     * @throws conclave.protocol.MalformedRecordException if the bytes are malformed despite their
     *     valid checksum
     */
    public LoggedTxn txn() {
      return LoggedTxn.read(new JuteReader(bytes));
    }
  }

  /**
   * A range without an intact entry.
   *
   * @param end the offset of the next intact entry, or the end of the file
   * @param what describes the damage
   * @param torn whether an interrupted write at the end explains it: normal after a crash, and
   *     truncated at the next start
   * @param entriesBehind whether intact entries follow
   */
  record Damage(long offset, long end, String what, boolean torn, boolean entriesBehind)
      implements LogItem {}

  /** The end of the content, followed by {@code zeros} bytes of preallocated space. */
  record End(long offset, long zeros) implements LogItem {}
}
