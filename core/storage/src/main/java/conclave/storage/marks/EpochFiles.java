package conclave.storage.marks;

import conclave.protocol.MalformedRecordException;
import conclave.protocol.Zxid;
import conclave.storage.DamagedException;
import conclave.storage.Disk;
import conclave.storage.DiskFile;
import conclave.storage.FullReads;
import conclave.storage.StorageFailedException;
import conclave.storage.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The files {@code acceptedEpoch} and {@code currentEpoch} of a member of an ensemble. Writes are
 * durable when the method returns.
 *
 * <pre>
 * +12          decimal
 * c5d32621     CRC32 of the first line, without its line feed
 * </pre>
 *
 * <p>ZooKeeper writes only the number, and reads only the first line. The plus sign, which it
 * accepts, announces the second line. So a truncated file of Conclave isn't mistaken for one of
 * ZooKeeper.
 */
public final class EpochFiles {
  private static final String ACCEPTED = "acceptedEpoch";
  private static final String CURRENT = "currentEpoch";

  /** The suffix that ZooKeeper uses before it renames a file. */
  private static final String UNFINISHED = ".tmp";

  private static final String CHECKED = "+";

  private static final int LONGEST = 40;

  /** A zxid has 32 bits for the epoch. */
  private static final long LARGEST = 0xffffffffL;

  private final Disk disk;
  private final Path directory;

  public EpochFiles(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** The two epochs; {@code accepted} is never less than {@code current}. */
  public record Epochs(long accepted, long current) {}

  /**
   * Reads the epochs. Creates the files if the server has never been in an ensemble.
   *
   * <p>If {@code currentEpoch} is behind the log, it is raised to the last transaction's epoch. A
   * power cut can cause this, because transactions become durable first. Raising it is safe: the
   * initial history of an epoch precedes its first transaction in the log. (ZooKeeper refuses to
   * start, unless it finds the new epoch in an unfinished file.)
   *
   * @param lastZxid the last transaction in the log
   * @throws DamagedException if a file is missing or unreadable, or the epochs contradict each
   *     other
   */
  public Epochs load(long lastZxid) {
    long epoch = Zxid.epoch(lastZxid);
    try {
      Long accepted = read(accepted());
      Long current = read(current());
      if (accepted == null && current == null) {
        return begin(epoch, epoch);
      }
      if (accepted == null) {
        throw new DamagedException(accepted(), "the file is missing");
      }
      if (current == null && accepted != epoch) {
        throw new DamagedException(current(), "the file is missing");
      }
      if (accepted < epoch) {
        throw new DamagedException(
            accepted(),
            "accepted epoch " + accepted + " is behind the log, which is in epoch " + epoch);
      }
      if (current == null || current < epoch) {
        write(CURRENT, epoch);
        current = epoch;
      }
      if (accepted < current) {
        throw new DamagedException(
            accepted(), "accepted epoch " + accepted + " is less than current epoch " + current);
      }
      return new Epochs(accepted, current);
    } catch (IOException e) {
      throw new StorageFailedException("cannot read the epochs in", directory, e);
    }
  }

  /** Writes {@code acceptedEpoch} first: a crash must not leave a current epoch without it. */
  public Epochs begin(long accepted, long current) {
    write(ACCEPTED, accepted);
    write(CURRENT, current);
    return new Epochs(accepted, current);
  }

  /**
   * Rewrites both files from what is still readable. The true accepted epoch may be higher.
   *
   * @param leastAccepted a lower bound for the accepted epoch from another source
   */
  public Epochs repair(long lastZxid, long leastAccepted) throws IOException {
    long epoch = Zxid.epoch(lastZxid);
    long current = Math.max(epoch, orZero(current()));
    long accepted = Math.max(Math.max(current, leastAccepted), orZero(accepted()));
    return begin(accepted, current);
  }

  /**
   * Sets the current epoch of a server that has lost its history to 0. The accepted epoch stays.
   */
  public void resetCurrent() throws IOException {
    if (!disk.exists(current())) {
      write(CURRENT, 0);
    }
  }

  /** The current epoch, or 0 if the file is missing or unreadable. */
  public long currentOrZero() throws IOException {
    return orZero(current());
  }

  /** The accepted epoch, or 0 if the file is missing or unreadable. */
  public long acceptedOrZero() throws IOException {
    return orZero(accepted());
  }

  /** Whether at least one of the files exists. */
  public boolean exist() throws IOException {
    return disk.exists(accepted()) || disk.exists(current());
  }

  /** Whether both files exist and are readable. */
  public boolean areReadable() throws IOException {
    return hasReadableAccepted() && disk.exists(current()) && !isUnusable(current());
  }

  /** Whether {@code acceptedEpoch} exists and is readable. */
  public boolean hasReadableAccepted() throws IOException {
    return disk.exists(accepted()) && !isUnusable(accepted());
  }

  /** Whether the files show that the server has been in an ensemble. */
  public boolean showMembership() throws IOException {
    for (Path path : List.of(accepted(), current())) {
      if (isUnusable(path) || orZero(path) > 0) {
        return true;
      }
    }
    return false;
  }

  /** {@code currentEpoch} and its unfinished successor. */
  public List<Path> currentFiles() {
    return List.of(current(), directory.resolve(CURRENT + UNFINISHED));
  }

  /** The first half of {@link #follow}, while the new state may still be refused. */
  public void promise(long epoch) throws IOException {
    if (exist()) {
      writeAccepted(Math.max(epoch, orZero(accepted())));
    }
  }

  /**
   * Raises the epochs for a new state that begins with {@code epoch}. A standalone server doesn't
   * use them, but if it joins an ensemble again, they must not be behind its history.
   */
  public void follow(long epoch) throws IOException {
    if (exist()) {
      begin(Math.max(epoch, orZero(accepted())), Math.max(epoch, orZero(current())));
    }
  }

  /**
   * Whether a ZooKeeper server was the last one to write {@code acceptedEpoch}: it writes only the
   * number. It may also have truncated the log, without updating {@link SyncedMark}.
   */
  public boolean isAcceptedByZooKeeper() throws IOException {
    return isWrittenByZooKeeper(accepted());
  }

  /**
   * Whether a ZooKeeper server wrote both files. Then it has led or followed since, and has
   * everything that its leader had.
   */
  public boolean isResynchronisedByZooKeeper() throws IOException {
    return isWrittenByZooKeeper(accepted()) && isWrittenByZooKeeper(current());
  }

  /**
   * Rewrites {@code acceptedEpoch} in Conclave's format, so that the next start knows that
   * ZooKeeper wasn't the last to run here.
   */
  public void rewriteAccepted() throws IOException {
    writeAccepted(orZero(accepted()));
  }

  private boolean isWrittenByZooKeeper(Path path) throws IOException {
    if (!disk.exists(path) || isUnusable(path)) {
      return false;
    }
    byte[] first = new byte[1];
    try (DiskFile file = disk.openForRead(path)) {
      return FullReads.fully(file, first, 0, 1, 0) == 1 && first[0] != CHECKED.charAt(0);
    }
  }

  /** The files that exist but are unreadable. */
  public List<Path> unusable() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path path : List.of(accepted(), current())) {
      if (isUnusable(path)) {
        found.add(path);
      }
    }
    return found;
  }

  private boolean isUnusable(Path path) throws IOException {
    try {
      read(path);
      return false;
    } catch (DamagedException e) {
      return true;
    }
  }

  private long orZero(Path path) throws IOException {
    try {
      Long found = read(path);
      return found == null ? 0 : found;
    } catch (DamagedException e) {
      return 0;
    }
  }

  private Path accepted() {
    return directory.resolve(ACCEPTED);
  }

  private Path current() {
    return directory.resolve(CURRENT);
  }

  /** Records the promise to follow no leader of an epoch before this one. */
  public void writeAccepted(long epoch) {
    write(ACCEPTED, epoch);
  }

  /** Records that the server has the initial history of {@code epoch}. */
  public void writeCurrent(long epoch) {
    write(CURRENT, epoch);
  }

  private @Nullable Long read(Path path) throws IOException {
    if (!disk.exists(path)) {
      return null;
    }
    byte[] bytes = new byte[LONGEST];
    int length;
    try (DiskFile file = disk.openForRead(path)) {
      length = FullReads.fully(file, bytes, 0, LONGEST, 0);
    }
    String text = new String(bytes, 0, length, StandardCharsets.US_ASCII);
    try {
      return parse(text);
    } catch (NumberFormatException | MalformedRecordException e) {
      throw new DamagedException(path, 0, "not an epoch: '" + text + "'");
    }
  }

  private static long parse(String text) {
    boolean checked = text.startsWith(CHECKED);
    long epoch = Long.parseLong(checked ? text.lines().iterator().next() : text.strip());
    if (epoch < 0 || epoch > LARGEST || (checked && !text.equals(format(epoch)))) {
      throw new MalformedRecordException(text);
    }
    return epoch;
  }

  private static String format(long epoch) {
    String line = CHECKED + epoch;
    CRC32 checksum = new CRC32();
    checksum.update(line.getBytes(StandardCharsets.US_ASCII));
    return line + "\n" + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
  }

  private void write(String name, long epoch) {
    Path path = directory.resolve(name);
    byte[] text = format(epoch).getBytes(StandardCharsets.US_ASCII);
    try {
      WholeFile.replace(disk, directory.resolve(name + UNFINISHED), path, text);
    } catch (IOException e) {
      throw new StorageFailedException("cannot write", path, e);
    }
  }
}
