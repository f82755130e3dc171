package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Branch;
import conclave.backup.repository.Index;
import conclave.backup.repository.LocalFile;
import conclave.backup.repository.Refounding;
import conclave.backup.repository.RefusedBackupException;
import conclave.backup.repository.Repository;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves files from the spool to the repository in their order, and retries while the store is away.
 * {@link #run} has a thread of its own; other threads may call the rest.
 */
final class Uploader {
  private static final Duration RETRY_STEP = Duration.ofMillis(250);

  /** While the source is idle, the index is rewritten once in this many intervals. */
  private static final int IDLE_INTERVALS = 5;

  /** A bucket counts as emptied after this many refusals in a row, because a store can be wrong. */
  private static final int REFUSALS_BEFORE_REFOUNDING = 10;

  /**
   * @param monotonicMs when the file had the source's last transaction
   */
  private record Waiting(LocalFile file, long monotonicMs) {}

  private record Idle(Branch branch, long timeMs) {}

  private final Repository repository;
  private final Clock clock;
  private final Outage outage;
  private final Losses losses;
  private final Duration retryStep;
  private final Schedule idleWrites;
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private volatile Progress progress;
  private long queuedBytes;
  private long queuedLogBytes;
  private @Nullable Idle idle;

  /** The last monotonic time at which the repository is known to have had every transaction. */
  private long completeMs;

  private boolean isRestorable;
  private boolean isFailing;
  private long partsAtFailure;
  private boolean isEnding;
  private int refusals;

  Uploader(
      Repository repository,
      Index index,
      FollowOptions options,
      Clock clock,
      Outage outage,
      Losses losses) {
    this.repository = repository;
    this.clock = clock;
    this.outage = outage;
    this.losses = losses;
    this.retryStep = options.paced(RETRY_STEP);
    this.idleWrites = new Schedule(clock, options.interval().multipliedBy(IDLE_INTERVALS));
    this.progress = Progress.atStart(index);
    this.isRestorable = index.isRestorableToItsEnd(progress.branch());
    // Only the wall clock can estimate how long no backup has run.
    long absenceMs = progress.lastFile().map(file -> clock.wallMs() - file.completeMs()).orElse(0L);
    this.completeMs = clock.monotonicMs() - Math.max(0, absenceMs);
  }

  /** Queues a new file. On a slow link, its last transaction is older than the source's. */
  synchronized void add(LocalFile file) {
    long ageMs = Math.max(0, clock.wallMs() - file.label().file().completeMs());
    queue(new Waiting(file, clock.monotonicMs() - ageMs));
  }

  /** Queues a file of an earlier run. */
  synchronized void addRecovered(LocalFile file) {
    queue(new Waiting(file, completeMs));
  }

  private void queue(Waiting waiting) {
    idle = null;
    queue.add(waiting);
    count(waiting.file(), 1);
    notifyAll();
  }

  private void count(LocalFile local, int sign) {
    BackupFile file = local.label().file();
    queuedBytes += sign * file.storedBytes();
    queuedLogBytes += file.isCopy() ? 0 : sign * file.storedBytes();
  }

  /** The files so far have every transaction, at this time of the wall clock. */
  synchronized void completeAt(Branch branch, long timeMs) {
    idle = new Idle(branch, timeMs);
    if (queue.isEmpty() && !isFailing && isRestorable) {
      completeMs = clock.monotonicMs();
    }
    notifyAll();
  }

  Progress progress() {
    return progress;
  }

  /** Returns the index of the last upload, with the heads of the waiting files. */
  synchronized Index expected() throws RefusedBackupException {
    Index index = progress.index().withoutFiles();
    for (Waiting waiting : queue) {
      index = index.with(waiting.file().label().branch());
    }
    return index;
  }

  synchronized long queuedBytes() {
    return queuedBytes;
  }

  /**
   * One copy may exceed the limit while the store works; otherwise a large tree could never be
   * followed.
   */
  synchronized boolean exceeds(long limitBytes) {
    boolean isStuck = isFailing && repository.sentParts() == partsAtFailure;
    return (isStuck ? queuedBytes : queuedLogBytes) > limitBytes;
  }

  /** Returns the time since the repository last had every transaction. */
  synchronized long lagMs() {
    return clock.monotonicMs() - completeMs;
  }

  /** Lets {@link #run} return when the queue is empty or an upload fails. */
  synchronized void end() {
    isEnding = true;
    notifyAll();
  }

  void run() throws InterruptedException {
    while (awaitWork()) {
      try {
        uploadOrRefound();
        outage.succeeded();
      } catch (IOException e) {
        if (pauseAfter(e)) {
          return;
        }
      }
    }
  }

  private synchronized boolean awaitWork() throws InterruptedException {
    while (queue.isEmpty() && (idle == null || !(isEnding || idleWrites.isDue()))) {
      if (isEnding) {
        return false;
      }
      wait();
    }
    return true;
  }

  /** Returns whether to give up. */
  private synchronized boolean pauseAfter(IOException e) throws InterruptedException {
    isFailing = true;
    partsAtFailure = repository.sentParts();
    boolean wasEnding = isEnding;
    long deadline = System.nanoTime() + outage.failed(e, retryStep).toNanos();
    while (!isEnding && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return wasEnding;
  }

  private void uploadOrRefound() throws IOException {
    try {
      uploadNext();
      refusals = 0;
    } catch (RefusedBackupException e) {
      if (++refusals >= REFUSALS_BEFORE_REFOUNDING
          && Refounding.attempt(repository, progress.index())) {
        losses.report(repository + " was emptied. Its history is lost; a new full backup follows");
        return;
      }
      throw e;
    }
  }

  private void uploadNext() throws IOException {
    Waiting waiting;
    Idle quiet;
    synchronized (this) {
      waiting = queue.peek();
      quiet = idle;
    }
    if (waiting != null) {
      uploaded(waiting, upload(waiting.file()));
      waiting.file().close();
    } else if (quiet != null) {
      Index index =
          repository.update(
              // An older index may have been put back. With the head, it shows what it lacks.
              before ->
                  progress
                      .confirm(before)
                      .with(quiet.branch())
                      .idleUntil(quiet.branch(), quiet.timeMs()));
      recorded(quiet, index);
    }
  }

  private Index upload(LocalFile file) throws IOException {
    if (Files.notExists(file.path())) {
      // The new head shows the upkeep a gap, which it closes or ends with a copy.
      Index index =
          repository.update(before -> progress.confirm(before).with(file.label().branch()));
      losses.report(file.path() + " was deleted before its upload; asking the source again");
      return index;
    }
    return repository.add(file);
  }

  private synchronized void uploaded(Waiting waiting, Index index) {
    count(queue.remove().file(), -1);
    advance(index, waiting.file().label().branch());
    if (isRestorable) {
      completeMs = Math.max(completeMs, waiting.monotonicMs());
    }
  }

  private synchronized void recorded(Idle quiet, Index index) {
    if (quiet.equals(idle)) {
      idle = null;
    }
    advance(index, quiet.branch());
  }

  private void advance(Index index, Branch branch) {
    progress = Progress.at(index, branch);
    isRestorable = index.isRestorableToItsEnd(branch.number());
    isFailing = false;
    idleWrites.postpone();
  }
}
