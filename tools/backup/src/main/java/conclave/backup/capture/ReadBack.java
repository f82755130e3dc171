package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Failures;
import conclave.backup.repository.Index;
import conclave.backup.repository.Period;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.backup.store.UnreadableFileException;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the files of the latest period and verifies their checksums. An hourly round has the new
 * files, those that the store's listing lacks, and those last read a day ago. For one thread.
 */
final class ReadBack {
  private static final Duration ROUND_INTERVAL = Duration.ofHours(1);
  private static final Duration FILE_INTERVAL = Duration.ofDays(1);

  /** A long round must not delay copies and merges. */
  private static final Duration STEP_LIMIT = Duration.ofSeconds(10);

  private record Result(long monotonicMs, boolean isIntact) {}

  private final Repository repository;
  private final Clock clock;
  private final Losses losses;
  private final Schedule rounds;
  private final Map<String, Result> results = new HashMap<>();
  private final Deque<BackupFile> unread = new ArrayDeque<>();

  /** The files that a restore of the latest moment reads; empty between rounds. */
  private List<BackupFile> needed = List.of();

  private volatile long verifiedMs;

  ReadBack(Repository repository, Clock clock, Losses losses) {
    this.repository = repository;
    this.clock = clock;
    this.losses = losses;
    this.rounds = new Schedule(clock, ROUND_INTERVAL);
    this.verifiedMs = clock.monotonicMs();
  }

  /** Returns the time since the latest moment was found restorable, or since the start. */
  long unverifiedMs() {
    return clock.monotonicMs() - verifiedMs;
  }

  /**
   * Reads the files that are due.
   *
   * @param needsCopy runs if the latest moment depends on a lost file
   */
  void step(Progress progress, Runnable needsCopy) throws IOException {
    if (needed.isEmpty() && rounds.isDue() && progress.lastCopy().isPresent()) {
      beginRound(progress.confirm(repository.index()), progress.branch());
    }
    long endMs = clock.monotonicMs() + STEP_LIMIT.toMillis();
    while (!unread.isEmpty() && clock.monotonicMs() < endMs) {
      BackupFile file = unread.getFirst();
      boolean isIntact = read(file);
      results.put(file.name(), new Result(clock.monotonicMs(), isIntact));
      unread.removeFirst();
      if (!isIntact && needed.contains(file)) {
        needsCopy.run();
      }
    }
    if (unread.isEmpty() && !needed.isEmpty()) {
      if (needed.stream().allMatch(this::wasIntact)) {
        verifiedMs = clock.monotonicMs();
      }
      needed = List.of();
    }
  }

  private void beginRound(Index index, int branch) throws IOException {
    List<String> missing = repository.missingForHead(branch);
    rounds.postpone();
    Period period =
        index.periods().stream()
            .filter(each -> each.branch().number() == branch)
            .reduce((earlier, later) -> later)
            .orElse(null);
    if (period == null) {
      return;
    }
    List<BackupFile> files =
        Stream.concat(period.copies().stream(), period.logs().stream())
            .sorted(Comparator.comparingLong(BackupFile::lastZxid).reversed())
            .toList();
    BackupFile copy = period.copies().get(period.copies().size() - 1);
    needed =
        files.stream()
            .filter(file -> file.equals(copy) || file.lastZxid() > copy.lastZxid())
            .toList();
    results.keySet().retainAll(files.stream().map(BackupFile::name).toList());
    results.keySet().removeAll(missing);
    files.stream().filter(this::isDue).forEach(unread::add);
  }

  private boolean isDue(BackupFile file) {
    Result last = results.get(file.name());
    return last == null
        || clock.monotonicMs() - last.monotonicMs() >= FILE_INTERVAL.toMillis()
        || (!last.isIntact() && needed.contains(file));
  }

  private boolean wasIntact(BackupFile file) {
    Result last = results.get(file.name());
    return last != null && last.isIntact();
  }

  /** Returns false if the file is lost. One that was merged or pruned meanwhile isn't. */
  private boolean read(BackupFile file) throws IOException {
    try {
      repository.verify(file);
      return true;
    } catch (RefusedBackupException | UnreadableFileException e) {
      if (repository.index().files().stream().noneMatch(listed -> listed.id() == file.id())) {
        return true;
      }
      losses.report("Reading back: " + Failures.reason(e) + ". Run conclave backup verify");
      return false;
    }
  }
}
