package conclave.backup.repository;

import conclave.backup.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Decides which files are old. A file is old if this machine's clock says so, and the times of the
 * logs after it span the retention. The longest step between those times doesn't count, because it
 * may be the jump of a clock.
 *
 * @param observedMs for how long a monotonic clock has seen a file. It confirms an age also while
 *     no files are added, as in a full store
 */
record Retention(long cutoffMs, long nowMs, ToLongFunction<BackupFile> observedMs) {
  /** A younger file that the index lacks may belong to a running upload. */
  private static final Duration UPLOAD_GRACE = Duration.ofDays(1);

  /** Returns the expired files of an index, without leftovers. */
  Pruning.Plan plan(Index index) {
    List<BackupFile> expired = new ArrayList<>();
    List<BackupFile> bases = new ArrayList<>();
    for (Branch branch : index.branches()) {
      List<BackupFile> files = index.files(branch.number());
      if (hasExpired(index, branch)) {
        expired.addAll(files);
      } else {
        lastOldCopy(files)
            .ifPresent(base -> {
              bases.add(base);
              files.stream().filter(file -> precedes(file, base)).forEach(expired::add);
            });
      }
    }
    return new Pruning.Plan(expired, bases, List.of());
  }

  /** A later copy of the same zxid stays, because it shows how long that state lasted. */
  private static boolean precedes(BackupFile file, BackupFile base) {
    return file.lastZxid() < base.lastZxid()
        || (file.lastZxid() == base.lastZxid()
            && (!file.isCopy() || file.timeMs() < base.timeMs()));
  }

  /** Whether a branch has ended, and a later branch has covered the retention since then. */
  private boolean hasExpired(Index index, Branch branch) {
    long endMs =
        index.files(branch.number()).stream().mapToLong(BackupFile::completeMs).max().orElse(0);
    return index.branches().stream()
        .filter(later -> later.number() > branch.number())
        .anyMatch(later -> hasCoveredSince(endMs, index.files(later.number())));
  }

  /** If the files include logs, the leader's times must confirm that on their own, too. */
  private boolean hasCoveredSince(long endMs, List<BackupFile> files) {
    long keepMs = nowMs - cutoffMs;
    List<BackupFile> logs = files.stream().filter(file -> !file.isCopy()).toList();
    return confirmedAgeMs(endMs, times(files).filter(ms -> ms > endMs)) >= keepMs
        && (logs.isEmpty() || spanMs(logs.get(0).timeMs(), times(logs)) >= keepMs);
  }

  private Optional<BackupFile> lastOldCopy(List<BackupFile> files) {
    for (int i = files.size() - 1; i >= 0; i--) {
      BackupFile file = files.get(i);
      if (file.isCopy()) {
        // A copy is no older than the files before it, except those with a time in the future.
        long timeMs =
            times(files.subList(0, i)).filter(ms -> ms <= nowMs).reduce(file.timeMs(), Math::max);
        long ageMs =
            Math.max(
                observedMs.applyAsLong(file),
                confirmedAgeMs(files, i, timeMs)
                    + observedMs.applyAsLong(files.get(files.size() - 1)));
        if (timeMs <= cutoffMs && ageMs >= nowMs - cutoffMs) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the age of a copy by the leader's times, or by those of later copies if no log follows.
   * In a mixed series, the difference between two clocks would count as age.
   */
  private long confirmedAgeMs(List<BackupFile> files, int position, long timeMs) {
    long zxid = files.get(position).lastZxid();
    List<BackupFile> logs =
        files.stream().filter(file -> !file.isCopy() && file.lastZxid() >= zxid).toList();
    return logs.stream().anyMatch(log -> log.lastZxid() > zxid)
        ? spanMs(logs.get(0).timeMs(), times(logs))
        : confirmedAgeMs(timeMs, times(files.subList(position + 1, files.size())));
  }

  /** Returns the old files of a listing that the index lacks. Their times are the store's. */
  List<String> leftovers(Index index, List<ObjectStore.Listed> stored) {
    Set<String> listed = index.files().stream().map(BackupFile::name).collect(Collectors.toSet());
    long[] times = stored.stream().mapToLong(ObjectStore.Listed::modifiedMs).sorted().toArray();
    // Within the retention, reindex can bring back files that an older index has lost.
    long leastAgeMs = Math.max(nowMs - cutoffMs, UPLOAD_GRACE.toMillis());
    return stored.stream()
        .filter(file -> !listed.contains(file.name()))
        .filter(file ->
            confirmedAgeMs(
                    file.modifiedMs(), LongStream.of(times).filter(ms -> ms > file.modifiedMs()))
                >= leastAgeMs)
        .map(ObjectStore.Listed::name)
        .toList();
  }

  private static LongStream times(List<BackupFile> files) {
    return files.stream().mapToLong(BackupFile::timeMs);
  }

  private long confirmedAgeMs(long timeMs, LongStream laterTimes) {
    return spanMs(timeMs, laterTimes.map(ms -> Math.min(ms, nowMs)));
  }

  /** Returns the span from a time to the last of the later ones, without its longest step. */
  private static long spanMs(long timeMs, LongStream laterTimes) {
    long reachedMs = timeMs;
    long longestStepMs = 0;
    for (long laterMs : laterTimes.toArray()) {
      longestStepMs = Math.max(longestStepMs, laterMs - reachedMs);
      reachedMs = laterMs;
    }
    return reachedMs - timeMs - longestStepMs;
  }
}
