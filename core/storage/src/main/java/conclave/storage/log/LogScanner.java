package conclave.storage.log;

import conclave.protocol.BigEndian;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FullReads;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.Adler32;

/**
 * Reads the entries of one log file in order and verifies them. At the first invalid one, {@link
 * #position} is the end of the valid entries, and {@link #tail} classifies the rest.
 *
 * <p>Not thread-safe.
 */
public final class LogScanner implements AutoCloseable {
  static final int CHUNK_BYTES = 1 << 20;
  private static final int SECTOR = 512;

  /** Entries up to this length are accepted even if {@code jute.maxbuffer} has been reduced. */
  private static final int ALWAYS_ALLOWED_BYTES = 16 << 20;

  /**
   * The limit at positions where an entry is expected. Older releases wrote all ephemerals of a
   * closed session into one transaction, however many there were.
   */
  private static final int LONGEST_ENTRY_BYTES = 1 << 30;

  /** More zeros in a row than the fields of a transaction have. */
  private static final int LEAST_UNWRITTEN_BYTES = 32;

  private static final byte[] ZEROS = new byte[64 << 10];

  private final DiskFile file;
  private final boolean whileWritten;
  private long fileLength;
  private final int maxEntryBytes;
  private final Adler32 adler = new Adler32();

  /** The cached part of the file: bytes {@code [windowAt, windowAt + windowLength)}. */
  private byte[] window;

  private long windowAt;
  private int windowLength;

  private long zxidBefore;

  /** The offset of the next entry. */
  private long position = LogFormat.HEADER_LENGTH;

  private int entryOffset;
  private int entryLength;
  private long entryZxid;

  private LogScanner(DiskFile file, int maxEntryBytes, boolean whileWritten) throws IOException {
    this.file = file;
    this.whileWritten = whileWritten;
    this.fileLength = file.size();
    this.window = new byte[(int) Math.min(fileLength, CHUNK_BYTES)];
    this.maxEntryBytes = Math.max(maxEntryBytes, ALWAYS_ALLOWED_BYTES);
  }

  public static LogScanner open(Disk disk, Path path, int maxEntryBytes) throws IOException {
    return open(disk, path, maxEntryBytes, false);
  }

  /**
   * Opens a file that the log thread may be writing. It can shrink when the log thread removes
   * preallocated space.
   */
  static LogScanner openWhileWritten(Disk disk, Path path, int maxEntryBytes) throws IOException {
    return open(disk, path, maxEntryBytes, true);
  }

  private static LogScanner open(Disk disk, Path path, int maxEntryBytes, boolean whileWritten)
      throws IOException {
    DiskFile file = disk.openForRead(path);
    try {
      return new LogScanner(file, maxEntryBytes, whileWritten);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Forgets what was read ahead, because the log thread has written more. */
  void refresh() throws IOException {
    fileLength = file.size();
    windowLength = 0;
  }

  long fileLength() {
    return fileLength;
  }

  /** Whether the file contains only zeros after {@code offset}. */
  boolean isZerosFrom(long offset) throws IOException {
    return isZeros(offset, fileLength);
  }

  /** Whether the file has a valid header. */
  public boolean hasHeader() throws IOException {
    if (!load(0, LogFormat.HEADER_LENGTH)) {
      return false;
    }
    zxidBefore = BigEndian.getLong(window, index(LogFormat.ZXID_BEFORE_AT));
    return BigEndian.getInt(window, index(0)) == LogFormat.MAGIC
        && BigEndian.getInt(window, index(4)) == LogFormat.VERSION;
  }

  /**
   * The header's last zxid before the file, which may be lower than the true one. Call after {@link
   * #hasHeader}.
   */
  public long zxidBefore() {
    return zxidBefore;
  }

  /** Reads the next entry; false if no valid one follows. */
  public boolean next() throws IOException {
    int length = entryLengthAt(position, LONGEST_ENTRY_BYTES);
    if (length < 0) {
      return false;
    }
    entryOffset = index(position + LogFormat.PREFIX_LENGTH);
    entryLength = length;
    entryZxid = BigEndian.getLong(window, entryOffset + LogFormat.ZXID_AT);
    position += LogFormat.PREFIX_LENGTH + length + 1L;
    return true;
  }

  /** The array that contains the entry until the next call. */
  public byte[] entryArray() {
    return window;
  }

  public int entryOffset() {
    return entryOffset;
  }

  public int entryLength() {
    return entryLength;
  }

  public long entryZxid() {
    return entryZxid;
  }

  /** The transaction's time, which follows its zxid. */
  public long entryTimeMs() {
    return BigEndian.getLong(window, entryOffset + LogFormat.ZXID_AT + Long.BYTES);
  }

  /** The end of the entries read so far. */
  public long position() {
    return position;
  }

  /** Continues with the entry at an offset. */
  void seek(long offset) {
    position = offset;
  }

  /**
   * Whether no entry has been begun at {@link #position}. Unlike {@link #tail}, it reads little.
   */
  boolean isAtUnwrittenSpace() throws IOException {
    return isZeros(position, Math.min(fileLength, position + SECTOR));
  }

  /** The start of the last entry read. */
  public long entryPosition() {
    return position - LogFormat.PREFIX_LENGTH - entryLength - 1;
  }

  /** The content after the last entry of a file. */
  public enum Tail {
    /** Nothing, or zeros. */
    CLEAN,

    /**
     * An entry that an interrupted write can leave: it extends beyond the end of the file, or a
     * sector of it is missing and still contains zeros.
     */
    TORN,

    /** Anything else. */
    GARBAGE
  }

  /**
   * Whether the file contains no part of an entry: only zeros and an optional header, which a power
   * cut may have removed.
   */
  public boolean isEmpty() throws IOException {
    return fileLength < LogFormat.HEADER_LENGTH
        || isZerosFrom(hasHeader() ? LogFormat.HEADER_LENGTH : 0);
  }

  /** Classifies what is at {@link #position}, where {@link #next} found no valid entry. */
  public Tail tail() throws IOException {
    return isZeros(position, fileLength) ? Tail.CLEAN : isTorn() ? Tail.TORN : Tail.GARBAGE;
  }

  /**
   * Whether an intact entry with a zxid above {@code lastZxid} follows anywhere after {@link
   * #position}.
   */
  public boolean hasLaterEntry(long lastZxid) throws IOException {
    for (long at = position + 1; at + LogFormat.PREFIX_LENGTH < fileLength; at++) {
      if (entryLengthAt(at) >= 0
          && BigEndian.getLong(window, index(at + LogFormat.PREFIX_LENGTH + LogFormat.ZXID_AT))
              > lastZxid) {
        return true;
      }
    }
    return false;
  }

  /** Describes the damage at {@link #position}. Call after {@link #next} has returned false. */
  String describeDamage() throws IOException {
    long bodyAt = position + LogFormat.PREFIX_LENGTH;
    if (!load(position, LogFormat.PREFIX_LENGTH)) {
      return "the file ends within an entry's prefix";
    }
    long checksum = BigEndian.getLong(window, index(position));
    int length = BigEndian.getInt(window, index(position + 8));
    if (!isPlausible(length)) {
      return "invalid entry: length=" + length;
    }
    if (bodyAt + length + 1 > fileLength) {
      return "the file ends within the entry: length=" + length;
    }
    if (!load(position, LogFormat.PREFIX_LENGTH + length + 1)) {
      return "the file shrank while it was read";
    }
    int body = index(bodyAt);
    if (window[body + length] != LogFormat.ENTRY_END) {
      return "the entry has no end mark: length=" + length;
    }
    adler.reset();
    adler.update(window, body, length);
    return "wrong checksum: computed=" + adler.getValue() + " written=" + checksum;
  }

  /**
   * Moves {@link #position} to the next intact entry, or to the end of the file.
   *
   * @return whether there is one
   */
  boolean moveToNextEntry() throws IOException {
    load(position, LogFormat.PREFIX_LENGTH);
    int length =
        position + LogFormat.PREFIX_LENGTH > fileLength
            ? 0
            : BigEndian.getInt(window, index(position + 8));
    long at = position + LogFormat.PREFIX_LENGTH + length + 1L;
    // If the damaged entry's length is intact, skip its data, which could contain something like an
    // entry.
    if (!isPlausible(length) || entryLengthAt(at) < 0) {
      at = position + 1;
    }
    while (at + LogFormat.PREFIX_LENGTH < fileLength && entryLengthAt(at) < 0) {
      at++;
    }
    boolean found = at + LogFormat.PREFIX_LENGTH < fileLength;
    position = found ? at : fileLength;
    return found;
  }

  /**
   * Whether an interrupted write explains what is at {@link #position}. A killed process leaves the
   * start of an entry. A power cut leaves any subset of its sectors; missing ones still contain the
   * preallocated zeros.
   */
  private boolean isTorn() throws IOException {
    long bodyAt = position + LogFormat.PREFIX_LENGTH;
    // The entry's first four bytes are always zeros: the upper half of the checksum.
    if (bodyAt > fileLength || endsWithin() || hasZeroSector(position + 4, bodyAt)) {
      return true;
    }
    int length = lengthAtPosition();
    if (!isPlausible(length)) {
      return false;
    }
    long end = bodyAt + length + 1;
    return end > fileLength || hasZeroSector(position + 4, end);
  }

  /**
   * Whether the invalid entry at {@link #position} looks as if a copying program had read it before
   * it was written. Such a program reads whole sectors, so the entry's rest is missing, or zeros up
   * to the end of a sector. Later sectors may have been read after the write.
   */
  public boolean wasReadBeforeWritten() throws IOException {
    if (tail() == Tail.CLEAN || isZeros(position, sectorEnd(position + 4))) {
      return true;
    }
    int length = lengthAtPosition();
    long lastAt = position + LogFormat.PREFIX_LENGTH + (isPlausible(length) ? length : 0);
    if (lastAt >= fileLength || isZeros(lastAt, sectorEnd(lastAt))) {
      return !hasWrongLength();
    }
    for (long end = sectorEnd(position); end <= lastAt; end += SECTOR) {
      if (isZeros(Math.max(position, end - LEAST_UNWRITTEN_BYTES), end)) {
        return !hasWrongLength();
      }
    }
    return false;
  }

  /** Whether the data after the prefix at {@link #position} has the checksum, at any length. */
  private boolean hasWrongLength() throws IOException {
    if (!load(position, LogFormat.PREFIX_LENGTH)) {
      return false;
    }
    long checksum = BigEndian.getLong(window, index(position));
    long bodyAt = position + LogFormat.PREFIX_LENGTH;
    adler.reset();
    for (long at = bodyAt; at - bodyAt <= maxEntryBytes && load(at, 1); at++) {
      if (window[index(at)] == LogFormat.ENTRY_END && adler.getValue() == checksum) {
        return true;
      }
      adler.update(window[index(at)]);
    }
    return false;
  }

  private long sectorEnd(long at) {
    return Math.min(at - at % SECTOR + SECTOR, fileLength);
  }

  /** Whether only zeros follow the entry's prefix, or follow its data. */
  private boolean endsWithin() throws IOException {
    int length = lengthAtPosition();
    long bodyAt = position + LogFormat.PREFIX_LENGTH;
    return isZeros(bodyAt, fileLength)
        || (isPlausible(length) && isZeros(Math.min(bodyAt + length, fileLength), fileLength));
  }

  /** The entry's length field; 0 if the file ends before it. */
  private int lengthAtPosition() throws IOException {
    return load(position, LogFormat.PREFIX_LENGTH)
        ? BigEndian.getInt(window, index(position + 8))
        : 0;
  }

  /**
   * Whether the damaged entry at {@link #position} was once written completely, so that it was
   * damaged later. Call after {@link #next} has returned false.
   */
  public boolean wasComplete() throws IOException {
    long last = lastContent();
    if (last <= position || !load(last, 1)) {
      return false;
    }
    boolean endMark = window[index(last)] == LogFormat.ENTRY_END;
    int length = (int) Math.min(Integer.MAX_VALUE, last - position - LogFormat.PREFIX_LENGTH);
    if (length == lengthAtPosition()) {
      // A power cut can lose sectors in the middle, but then the last written sector is complete.
      return !endMark || (last + 1) % SECTOR != 0;
    }
    if (!endMark) {
      return false;
    }
    // The length field itself may be damaged. Then the data still matches the checksum.
    return endsWithin() ? isPlausible(length) && hasChecksum(length) : (last + 1) % SECTOR != 0;
  }

  private boolean hasChecksum(int length) throws IOException {
    if (!load(position, LogFormat.PREFIX_LENGTH + length)) {
      return false;
    }
    adler.reset();
    adler.update(window, index(position + LogFormat.PREFIX_LENGTH), length);
    return adler.getValue() == BigEndian.getLong(window, index(position));
  }

  /** The offset of the last byte that isn't zero, or {@link #position}. */
  private long lastContent() throws IOException {
    long last = fileLength - 1;
    while (last > position && isZeros(Math.max(position, last - ZEROS.length + 1), last + 1)) {
      last -= ZEROS.length;
    }
    while (last > position && isZeros(last, last + 1)) {
      last--;
    }
    return Math.max(last, position);
  }

  /** The approximate end of a range without its trailing zeros. Discards the current entry. */
  long contentEnd(long from, long to) throws IOException {
    load(from, (int) (to - from));
    long end = Math.max(from, Math.min(to, fileLength));
    while (end > from && isZeros(Math.max(from, end - SECTOR), end)) {
      end = Math.max(from, end - SECTOR);
    }
    return end;
  }

  /** Whether any sector within the range contains only zeros. */
  private boolean hasZeroSector(long from, long to) throws IOException {
    for (long at = from; at < to; ) {
      // A lost sector loses what follows the entry, too, so check the sector to its end.
      long sectorEnd = sectorEnd(at);
      if (isZeros(at, sectorEnd)) {
        return true;
      }
      at = sectorEnd;
    }
    return false;
  }

  private boolean isZeros(long from, long to) throws IOException {
    for (long at = from; at < to; ) {
      int count = (int) Math.min(ZEROS.length, to - at);
      if (!load(at, count)
          || !Arrays.equals(window, index(at), index(at) + count, ZEROS, 0, count)) {
        return false;
      }
      at += count;
    }
    return true;
  }

  private boolean isPlausible(int length) {
    return isPlausible(length, maxEntryBytes);
  }

  private static boolean isPlausible(int length, int maxBytes) {
    return length >= LogFormat.SHORTEST_ENTRY && length <= maxBytes;
  }

  /**
   * The length of a valid entry at {@code at}, which is then in the window; &minus;1 if there is
   * none.
   */
  private int entryLengthAt(long at) throws IOException {
    return entryLengthAt(at, maxEntryBytes);
  }

  private int entryLengthAt(long at, int maxBytes) throws IOException {
    if (!load(at, LogFormat.PREFIX_LENGTH)) {
      return -1;
    }
    long checksum = BigEndian.getLong(window, index(at));
    int length = BigEndian.getInt(window, index(at + 8));
    if (checksum >>> 32 != 0
        || !isPlausible(length, maxBytes)
        || (length > maxEntryBytes && !hasEndMark(at, length))
        || !load(at, LogFormat.PREFIX_LENGTH + length + 1)) {
      return -1;
    }
    int body = index(at + LogFormat.PREFIX_LENGTH);
    if (window[body + length] != LogFormat.ENTRY_END) {
      return -1;
    }
    adler.reset();
    adler.update(window, body, length);
    return adler.getValue() == checksum ? length : -1;
  }

  /**
   * Checks the end mark before loading the entry. Otherwise a damaged length could make the window
   * grow to {@link #LONGEST_ENTRY_BYTES}.
   */
  private boolean hasEndMark(long at, int length) throws IOException {
    long end = at + LogFormat.PREFIX_LENGTH + length;
    return load(end, 1) && window[index(end)] == LogFormat.ENTRY_END;
  }

  private int index(long at) {
    return (int) (at - windowAt);
  }

  /** Loads a range of the file into the window; false if the file ends earlier. */
  private boolean load(long at, int count) throws IOException {
    if (at >= windowAt && at + count <= windowAt + windowLength) {
      return true;
    }
    if (at + count > fileLength) {
      return false;
    }
    if (count > window.length) {
      window = new byte[Math.max(count, 2 * window.length)];
    }
    windowAt = at;
    windowLength = 0;
    int wanted = (int) Math.min(window.length, fileLength - at);
    windowLength = FullReads.fully(file, window, 0, wanted, at);
    if (windowLength < wanted && whileWritten) {
      fileLength = at + windowLength;
      return count <= windowLength;
    }
    if (windowLength < wanted) {
      throw new EOFException("the file shrank while it was read: at=" + at + " wanted=" + wanted);
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
