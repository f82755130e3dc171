package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.BranchChoice;
import conclave.backup.repository.DamagedFileException;
import conclave.backup.repository.Index;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.Merging;
import conclave.backup.repository.Pruning;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.protocol.Zxid;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slow work beside the log: closing a gap, new copies, merges and the retention. {@link #step}
 * belongs to one thread, and uses connections of its own, so that the log continues meanwhile.
 */
final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  /** A shorter log is replayed within seconds, however small its copy is. */
  private static final long LEAST_LOG_BYTES = 16 << 20;

  /** Limits the leader's work for copies. */
  private static final Duration LEAST_COPY_AGE = Duration.ofMinutes(5);

  private static final Duration MOST_COPY_AGE = Duration.ofDays(1);
  private static final Duration PRUNE_INTERVAL = Duration.ofHours(1);
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

  private final Source source;
  private final Repository repository;
  private final Spool spool;
  private final @Nullable Duration keep;
  private final Clock clock;
  private final Merging merging;
  private final AtomicReference<@Nullable Branch> beforeGap = new AtomicReference<>();
  private boolean isFileLost;
  private long nextPruneMs;
  private long nextCheckMs;

  Upkeep(Source source, Repository repository, Spool spool, @Nullable Duration keep, Clock clock) {
    this.clock = clock;
    this.source = source;
    this.repository = repository;
    this.spool = spool;
    this.keep = keep;
    this.merging = new Merging(repository);
  }

  /** Asks for the transactions between a branch's old head and its new copy. Any thread. */
  void closeGapAfter(Branch old) {
    beforeGap.set(old);
  }

  /**
   * Does the work that is due.
   *
   * @param recent an index that may be outdated; it saves requests while there is no work
   * @param followed the branch that is being received; 0 while the source is away
   */
  void step(Index recent, int followed, long nowMs) throws IOException {
    // Pruning comes first, because it may free the space that the rest needs.
    if (keep != null && nowMs >= nextPruneMs) {
      nextPruneMs = nowMs + Math.min(keep.toMillis(), PRUNE_INTERVAL.toMillis());
      prune(nowMs - keep.toMillis(), nowMs);
    }
    if (recent.branch(followed).isEmpty()) {
      return;
    }
    Branch old = beforeGap.getAndSet(null);
    if (old != null && old.number() == followed) {
      closeGap(old);
    }
    if (nowMs >= nextCheckMs) {
      checkFiles(followed);
      nextCheckMs = nowMs + CHECK_INTERVAL.toMillis();
    }
    if (!isFileLost && !merging.due(recent, followed).isEmpty()) {
      merge(followed);
    }
    if (isFileLost || isCopyDue(recent, followed, keep, nowMs)) {
      copy(followed, nowMs);
    }
  }

  private void checkFiles(int branch) throws IOException {
    List<String> missing = repository.missingForHead(branch);
    if (!missing.isEmpty()) {
      LOG.error(
          "The repository has lost {}. Taking a new copy; run conclave backup verify", missing);
      isFileLost = true;
    }
  }

  private void closeGap(Branch old) throws IOException {
    List<LocalFile> logs = new ArrayList<>();
    try {
      if (Recorder.resume(source, old, false, spool, clock, logs::add) != Source.End.DONE) {
        LOG.warn(
            "The backup has a gap from {} to the new copy: the source no longer sends those transactions",
            Zxid.hex(old.head().zxid()));
      }
      for (LocalFile log : logs) {
        repository.add(log);
      }
    } catch (IOException e) {
      beforeGap.compareAndSet(null, old);
      throw e;
    } finally {
      for (LocalFile log : logs) {
        log.close();
      }
    }
  }

  /**
   * Whether the log has outgrown the last copy, has lost its link to it, or keeps old files from
   * expiring.
   */
  static boolean isCopyDue(Index index, int branch, @Nullable Duration keep, long nowMs) {
    List<BackupFile> copies = index.copies(branch);
    if (!index.isRestorableToItsEnd(branch)) {
      return true;
    }
    BackupFile copy = copies.get(copies.size() - 1);
    List<BackupFile> logs =
        index.logs(branch).stream().filter(log -> log.lastZxid() > copy.lastZxid()).toList();
    long logBytes =
        logs.stream()
            .filter(log -> log.afterZxid() >= copy.lastZxid())
            .mapToLong(BackupFile::contentBytes)
            .sum();
    long ageMs = nowMs - copy.timeMs();
    long mostAgeMs =
        Math.min(MOST_COPY_AGE.toMillis(), keep == null ? Long.MAX_VALUE : keep.toMillis());
    return (!logs.isEmpty() && ageMs > mostAgeMs)
        || (ageMs > LEAST_COPY_AGE.toMillis()
            && logBytes > Math.max(LEAST_LOG_BYTES, copy.contentBytes()));
  }

  private void copy(int number, long nowMs) throws IOException {
    Index index = repository.index();
    Branch branch = index.branch(number).orElse(null);
    if (branch == null || !(isFileLost || isCopyDue(index, number, keep, nowMs))) {
      return;
    }
    Recorder.Placement sameBranch =
        (head, lineage) -> {
          if (!BranchChoice.continues(branch.head(), head, lineage)) {
            throw new RefusedBackupException(
                "The new copy doesn't continue branch " + number + ".");
          }
          return branch.at(head);
        };
    try (LocalFile copy = SingleCopy.record(source, sameBranch, spool, clock)) {
      repository.add(copy);
      LOG.info("Stored {}", copy.label().file().name());
    }
    isFileLost = false;
  }

  private void merge(int branch) throws IOException {
    Index index = repository.index();
    try {
      for (List<BackupFile> logs = merging.due(index, branch);
          !logs.isEmpty();
          logs = merging.due(index, branch)) {
        index = merging.merge(index, logs, spool.newPath());
      }
    } catch (DamagedFileException e) {
      isFileLost = true;
      throw e;
    }
  }

  private void prune(long cutoffMs, long nowMs) throws IOException {
    Pruning.Plan plan = Pruning.plan(repository, cutoffMs, nowMs);
    Pruning.execute(repository, plan);
    if (!plan.expired().isEmpty()) {
      LOG.info("Deleted {} expired files", plan.expired().size());
    }
  }
}
