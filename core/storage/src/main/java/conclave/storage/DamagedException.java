package conclave.storage;

import conclave.protocol.Zxid;
import java.nio.file.Path;

/**
 * Data that this server had written is missing or damaged. Starting would lose acknowledged writes,
 * so the server refuses.
 */
public final class DamagedException extends StorageException {
  private static final long serialVersionUID = 1L;

  private static final String STANDALONE_ADVICE =
      ". Restore them. To start anyway and LOSE the writes after ";

  private final Path path;
  private final long offset;
  private final long missingAfter;

  public DamagedException(Path path, long offset, String what) {
    super(path + " at offset " + offset + ": " + what);
    this.path = path;
    this.offset = offset;
    this.missingAfter = -1;
  }

  public DamagedException(Path path, String what) {
    super(path + ": " + what);
    this.path = path;
    this.offset = -1;
    this.missingAfter = -1;
  }

  private DamagedException(Path path, long offset, long missingAfter, String what) {
    super(path + (offset < 0 ? "" : " at offset " + offset) + ": " + what);
    this.path = path;
    this.offset = offset;
    this.missingAfter = missingAfter;
  }

  private DamagedException(DamagedException damage, String advice) {
    super(damage.getMessage() + ". " + advice);
    this.path = damage.path;
    this.offset = damage.offset;
    this.missingAfter = damage.missingAfter;
  }

  /**
   * Transactions are missing.
   *
   * @param after the last transaction before the gap
   */
  public static DamagedException missing(Path path, long offset, long after, String what) {
    return new DamagedException(path, offset, after, what);
  }

  /** The log ends at {@code lastZxid}, before the {@link conclave.storage.marks.SyncedMark}. */
  public static DamagedException endsBeforeMark(
      StorageOptions options, long lastZxid, long markZxid) {
    return missing(
        options.logDirectory(),
        -1,
        lastZxid,
        "the log ends at "
            + Zxid.hex(lastZxid)
            + ", but writes up to "
            + Zxid.hex(markZxid)
            + " were acknowledged. Log files are missing or truncated"
            + STANDALONE_ADVICE
            + Zxid.hex(lastZxid)
            + ", delete "
            + options.markFile());
  }

  /** The message without the advice for a standalone server: a member starts without a vote. */
  public String messageForMember() {
    String message = String.valueOf(getMessage());
    int advice = message.indexOf(STANDALONE_ADVICE);
    return advice < 0 ? message : message.substring(0, advice);
  }

  /** The same damage, with more sentences at the end of the message. */
  public DamagedException withAdvice(String advice) {
    return new DamagedException(this, advice);
  }

  /** The last transaction before a gap; &minus;1 for other damage. */
  public long missingAfter() {
    return missingAfter;
  }

  /** The damaged file, or the directory that lacks one. */
  public Path path() {
    return path;
  }

  /** The position of the damage, or &minus;1 if there isn't a single one. */
  public long offset() {
    return offset;
  }

  @Override
  public int exitCode() {
    return 10;
  }
}
