package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.BranchChoice;
import conclave.backup.repository.Index;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.protocol.Zxid;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores every committed transaction of a source until it is stopped. The thread that calls {@link
 * #run} reads the source and never waits for the store; {@link Uploader} and {@link Upkeep} have a
 * thread each.
 */
public final class ContinuousBackup {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
  private static final long LOG_FILE_BYTES = 64 << 20;
  private static final Duration SOURCE_RETRY_STEP = Duration.ofMillis(50);
  private static final Duration STORE_RETRY_STEP = Duration.ofMillis(500);

  /** Each attempt may cost the leader a snapshot. */
  private static final Duration COPY_RETRY_STEP = Duration.ofSeconds(5);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

  private final Source source;
  private final Repository repository;
  private final FollowOptions options;
  private final long startedMs;
  private final Clock clock;
  private final Outage sourceOutage = new Outage("Reading the source");
  private final Outage storeOutage = new Outage("Writing to the repository");
  private final Outage upkeepOutage = new Outage("A new copy, a merge or the retention");
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable Throwable failure;
  private volatile @Nullable Uploader uploader;

  /** The branch that is being received; 0 while the source is away. */
  private volatile int followed;

  public ContinuousBackup(Source source, Repository repository, FollowOptions options) {
    this(source, repository, options, Clock.SYSTEM);
  }

  public ContinuousBackup(
      Source source, Repository repository, FollowOptions options, Clock clock) {
    this.clock = clock;
    this.startedMs = clock.wallMs();
    this.source = source;
    this.repository = repository;
    this.options = options;
  }

  /** Makes {@link #run} upload the remaining files and return. Any thread. */
  public void stop() {
    stopped.countDown();
  }

  private boolean isRunning() {
    return stopped.getCount() > 0;
  }

  private void pause(Duration time) throws InterruptedException {
    stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Follows the source. Call once.
   *
   * @throws RefusedBackupException if the repository has another ensemble or key, or a damaged
   *     index
   */
  public void run() throws IOException, InterruptedException {
    Index index = awaitRepository();
    if (index == null) {
      return;
    }
    try (Spool spool = new Spool(options.spool(), repository, index.repositoryId())) {
      Uploader uploads = new Uploader(repository, index, options.interval(), storeOutage);
      Upkeep upkeep = new Upkeep(source, repository, spool, options.keep(), clock);
      Reception reception =
          new Reception(spool, uploads, upkeep, index.currentBranch().orElse(null));
      for (LocalFile file : spool.recover()) {
        reception.recovered(file);
      }
      uploader = uploads;
      Thread uploading = start("conclave-backup-upload", uploads::run);
      Thread keeping = start("conclave-backup-upkeep", () -> keepUp(upkeep, uploads));
      try {
        reception.run();
      } finally {
        stop();
        uploads.end();
        keeping.interrupt();
        uploading.join(STOP_LIMIT.toMillis());
        keeping.join(STOP_LIMIT.toMillis());
      }
      reportEnd(uploads.queuedBytes());
    }
  }

  private void reportEnd(long queuedBytes) throws IOException {
    Throwable cause = failure;
    if (cause instanceof IOException e) {
      throw e;
    }
    if (cause instanceof Error e) {
      throw e;
    }
    if (cause != null) {
      throw new IllegalStateException("a thread of the backup has failed: " + cause, cause);
    }
    if (queuedBytes > 0) {
      throw new IOException(
          queuedBytes
              + " bytes were not uploaded"
              + (options.spool() == null ? "" : "; they stay in the spool for the next start"));
    }
  }

  private @Nullable Index awaitRepository() throws RefusedBackupException, InterruptedException {
    while (isRunning()) {
      try {
        return repository.openOrCreate();
      } catch (RefusedBackupException e) {
        throw e;
      } catch (IOException e) {
        pause(storeOutage.failed(e, STORE_RETRY_STEP));
      }
    }
    return null;
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private Thread start(String name, Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (InterruptedException stopping) {
                // Only a stop interrupts these threads.
              } catch (IOException | RuntimeException | Error e) {
                if (isRunning()) {
                  failure = e;
                }
                stop();
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private void keepUp(Upkeep upkeep, Uploader uploads) throws InterruptedException {
    while (isRunning()) {
      try {
        upkeep.step(uploads.stored(), followed, clock.wallMs());
        upkeepOutage.succeeded();
        pause(options.interval());
      } catch (IOException e) {
        if (isRunning()) {
          pause(upkeepOutage.failed(e, COPY_RETRY_STEP));
        }
      }
    }
  }

  /** Returns the current value of a metric. Any thread. */
  public Number value(BackupMetric metric) {
    Uploader uploads = uploader;
    List<BackupFile> files = uploads == null ? List.of() : uploads.stored().files();
    long completeMs = uploads == null ? 0 : uploads.completeMs();
    return switch (metric) {
      case LAG_SECONDS ->
          Math.max(0, clock.wallMs() - (completeMs == 0 ? startedMs : completeMs)) / 1000.0;
      case CONNECTED -> followed == 0 ? 0 : 1;
      case STORED_ZXID ->
          uploads == null
              ? 0
              : uploads.stored().currentBranch().map(branch -> branch.head().zxid()).orElse(0L);
      case SPOOL_BYTES -> uploads == null ? 0 : uploads.queuedBytes();
      case REPOSITORY_BYTES -> files.stream().mapToLong(BackupFile::storedBytes).sum();
      case LAST_COPY_TIMESTAMP_SECONDS ->
          files.stream().filter(BackupFile::isCopy).mapToLong(BackupFile::timeMs).max().orElse(0)
              / 1000;
      case PERIODS -> uploads == null ? 0 : uploads.stored().periods().size();
      case SOURCE_ERRORS_TOTAL -> sourceOutage.total();
      case STORE_ERRORS_TOTAL -> storeOutage.total();
      case UPKEEP_ERRORS_TOTAL -> upkeepOutage.total();
    };
  }

  /** The state of the thread that reads the source. */
  private final class Reception implements Recorder.Output {
    private final Spool spool;
    private final Uploader uploads;
    private final Upkeep upkeep;
    private boolean acceptsForeign = options.acceptsForeign();

    /** Has the end of the last complete file as its head. */
    private @Nullable Branch branch;

    /** Whether a snapshot has begun, and isn't in the spool yet. */
    private boolean isCopying;

    Reception(Spool spool, Uploader uploads, Upkeep upkeep, @Nullable Branch branch) {
      this.spool = spool;
      this.uploads = uploads;
      this.upkeep = upkeep;
      this.branch = branch;
    }

    void recovered(LocalFile file) {
      uploads.add(file);
      Branch next = file.label().branch();
      if (branch == null
          || next.number() != branch.number()
          || next.head().zxid() > branch.head().zxid()) {
        branch = next;
      }
    }

    void run() throws IOException, InterruptedException {
      while (isRunning()) {
        try {
          awaitSpace();
          read();
        } catch (RefusedBackupException e) {
          throw e;
        } catch (IOException e) {
          followed = 0;
          pause(sourceOutage.failed(e, isCopying ? COPY_RETRY_STEP : SOURCE_RETRY_STEP));
        }
        followed = 0;
        isCopying = false;
      }
    }

    private void awaitSpace() throws InterruptedException {
      if (uploads.exceeds(options.spoolBytes())) {
        LOG.error("The spool is full, so the backup pauses until the repository takes files again");
        while (isRunning() && uploads.exceeds(options.spoolBytes() / 2)) {
          pause(options.interval());
        }
      }
    }

    private void read() throws IOException {
      Source.End end =
          branch == null
              ? Source.End.MISSED
              : Recorder.resume(source, branch, true, spool, clock, this);
      followed = 0;
      if (end != Source.End.DONE) {
        int diverged = branch != null && end == Source.End.DIVERGED ? branch.number() : 0;
        BranchChoice choice = new BranchChoice(uploads.expected(), diverged, acceptsForeign);
        Recorder.copy(
            source,
            (head, lineage) -> announce(choice.of(head, lineage), choice.index()),
            spool,
            clock,
            this);
      }
    }

    private Branch announce(Branch chosen, Index known) {
      Branch old = known.branch(chosen.number()).orElse(null);
      LOG.info("Took a copy at {}", Zxid.hex(chosen.head().zxid()));
      if (old == null && chosen.number() > 1) {
        LOG.warn("The source doesn't continue the stored history. {} begins.", chosen.text());
      } else if (old != null && old.head().zxid() < chosen.head().zxid()) {
        upkeep.closeGapAfter(old);
      }
      return chosen;
    }

    @Override
    public void snapshotBegins() {
      isCopying = true;
    }

    @Override
    public void add(LocalFile file) {
      isCopying = false;
      branch = file.label().branch();
      uploads.add(file);
    }

    @Override
    public void following(Branch current) {
      followed = current.number();
      acceptsForeign = false;
      sourceOutage.succeeded();
      LOG.info(
          "Following after {} into branch {} of {}",
          Zxid.hex(current.head().zxid()),
          current.number(),
          repository);
    }

    @Override
    public void completeAt(Branch current, long timeMs) {
      uploads.completeAt(current, timeMs);
    }

    /** While files wait for the store, fewer and larger ones let the upload catch up sooner. */
    @Override
    public boolean isLogDue(Duration age, long bytes) {
      int intervals = uploads.queuedBytes() == 0 ? 1 : 10;
      return bytes >= LOG_FILE_BYTES || age.toMillis() >= intervals * options.interval().toMillis();
    }

    @Override
    public boolean wantsMore(boolean isUpToDate) {
      return isRunning() && !uploads.exceeds(options.spoolBytes());
    }
  }
}
