package conclave.backup.capture;

import conclave.backup.repository.BranchChoice;
import conclave.backup.repository.Label;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Adds one consistent copy to a repository. */
public final class SingleCopy {
  private static final int ATTEMPTS = 3;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private SingleCopy() {}

  /**
   * Takes the copy, and creates the repository if necessary.
   *
   * @param spoolDirectory null for a temporary one
   * @param acceptsForeign see {@link BranchChoice}
   */
  public static Label take(
      Source source, Repository repository, @Nullable Path spoolDirectory, boolean acceptsForeign)
      throws IOException {
    return take(source, repository, spoolDirectory, acceptsForeign, Clock.SYSTEM);
  }

  /** Takes the copy, with the time of another clock. */
  public static Label take(
      Source source,
      Repository repository,
      @Nullable Path spoolDirectory,
      boolean acceptsForeign,
      Clock clock)
      throws IOException {
    try (Spool spool = Spool.open(spoolDirectory, repository)) {
      Thread cleaner = new Thread(() -> discard(spool), "conclave-backup-cleanup");
      Runtime.getRuntime().addShutdownHook(cleaner);
      try {
        storeEarlierFiles(repository, spool);
        BranchChoice choice = new BranchChoice(repository.index(), 0, acceptsForeign);
        try (LocalFile copy = record(source, choice::of, spool, clock)) {
          repository.add(copy);
          return copy.label();
        }
      } finally {
        cancel(cleaner);
      }
    }
  }

  private static void storeEarlierFiles(Repository repository, Spool spool) throws IOException {
    List<LocalFile> waiting = spool.recover();
    spool.attach(waiting);
    AbandonedSpools.drain(repository, spool);
    for (LocalFile file : waiting) {
      repository.add(file);
      file.close();
    }
  }

  private static void discard(Spool spool) {
    try {
      spool.discard();
    } catch (IOException e) {
      // The next backup on this machine deletes the spool.
    }
  }

  private static void cancel(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is running.
    }
  }

  /** Writes a copy to the spool. An election or a purge may interrupt an attempt. */
  static LocalFile record(Source source, Recorder.Placement placement, Spool spool, Clock clock)
      throws IOException {
    List<LocalFile> copies = new ArrayList<>();
    for (int attempt = 1; copies.isEmpty(); attempt++) {
      try {
        Recorder.copy(
            source,
            placement,
            spool,
            clock,
            file -> {
              if (file.label().file().isCopy()) {
                copies.add(file);
              } else {
                file.close();
              }
            });
      } catch (IOException e) {
        if (copies.isEmpty() && (attempt == ATTEMPTS || e instanceof RefusedBackupException)) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
    return copies.get(0);
  }
}
