package conclave.backup.repository;

import conclave.admin.text.Moment;
import conclave.protocol.Zxid;
import java.util.List;
import java.util.stream.Stream;

/**
 * A range of a branch in which every moment can be restored.
 *
 * @param copies the oldest first; the period begins with it
 * @param logs in their order
 */
public record Period(Branch branch, List<BackupFile> copies, List<BackupFile> logs) {

  public long firstZxid() {
    return copies.get(0).lastZxid();
  }

  public long lastZxid() {
    return logs.isEmpty() ? firstZxid() : logs.get(logs.size() - 1).lastZxid();
  }

  public long fromMs() {
    return copies.get(0).timeMs();
  }

  /** Returns the time until which the last state is known to have lasted. */
  public long untilMs() {
    return files()
        .filter(file -> file.lastZxid() == lastZxid())
        .mapToLong(BackupFile::completeMs)
        .max()
        .orElseThrow();
  }

  /**
   * Returns the highest time in the period. It exceeds {@link #untilMs} only after a clock's jump.
   */
  long highestMs() {
    return files()
        .filter(file -> !file.isCopy() || file.lastZxid() == lastZxid())
        .mapToLong(file -> file.lastZxid() == lastZxid() ? file.completeMs() : file.timeMs())
        .max()
        .orElseThrow();
  }

  public long storedBytes() {
    return files().mapToLong(BackupFile::storedBytes).sum();
  }

  private Stream<BackupFile> files() {
    return Stream.concat(copies.stream(), logs.stream());
  }

  /** Describes both ends for the user. */
  public String text() {
    return "%s (%s) to %s (%s)"
        .formatted(
            Moment.text(fromMs()),
            Zxid.hex(firstZxid()),
            Moment.text(untilMs()),
            Zxid.hex(lastZxid()));
  }
}
