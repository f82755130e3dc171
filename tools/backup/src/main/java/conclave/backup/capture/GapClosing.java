package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.Index;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.Period;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.backup.store.UnreadableFileException;
import conclave.protocol.Zxid;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the source for the transactions of the latest gap in a branch. A source that has lost those
 * has also lost the transactions of earlier gaps. For one thread.
 */
final class GapClosing {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

  private final Source source;
  private final Repository repository;
  private final Spool spool;
  private final Clock clock;

  /** The id of the file before the gap that was tried last. */
  private long triedId;

  GapClosing(Source source, Repository repository, Spool spool, Clock clock) {
    this.source = source;
    this.repository = repository;
    this.spool = spool;
    this.clock = clock;
  }

  /**
   * Tries to close the latest gap, once.
   *
   * @param isFollowing whether the source is still known to have the branch's history
   */
  void step(Progress progress, BooleanSupplier isFollowing) throws IOException {
    if (fileBeforeGap(progress.index(), progress).isEmpty()) {
      return;
    }
    BackupFile file = fileBeforeGap(progress.confirm(repository.index()), progress).orElse(null);
    if (file == null) {
      return;
    }
    Branch before;
    try {
      before = repository.verify(file).branch();
    } catch (RefusedBackupException | UnreadableFileException e) {
      triedId = file.id();
      throw e;
    }
    fetchAfter(before, isFollowing);
    triedId = file.id();
  }

  private Optional<BackupFile> fileBeforeGap(Index index, Progress progress) {
    return index.periods().stream()
        .filter(period -> period.branch().number() == progress.branch())
        .filter(period -> period.lastZxid() < progress.zxid())
        .reduce((earlier, later) -> later)
        .map(GapClosing::lastFile)
        .filter(file -> file.id() != triedId);
  }

  private static BackupFile lastFile(Period period) {
    List<BackupFile> files = period.logs().isEmpty() ? period.copies() : period.logs();
    return files.get(files.size() - 1);
  }

  private void fetchAfter(Branch before, BooleanSupplier isFollowing) throws IOException {
    List<LocalFile> logs = new ArrayList<>();
    try {
      Source.End end = Recorder.resume(source, before, false, spool, clock, logs::add);
      if (!isFollowing.getAsBoolean()) {
        throw new IOException("the connection was lost while a gap was being closed");
      }
      if (end != Source.End.DONE) {
        LOG.warn(
            "The backup has a gap after {}: the source no longer sends those transactions",
            Zxid.hex(before.head().zxid()));
      }
      for (LocalFile log : logs) {
        repository.add(log);
      }
    } finally {
      for (LocalFile log : logs) {
        log.close();
      }
    }
  }
}
