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

  /** An earlier file's idle time doesn't count: a later transaction has ended it. */
  public long untilMs() {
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
