package conclave.backup.capture;

import conclave.backup.repository.BackupFile;
import conclave.backup.repository.Pruning;
import conclave.backup.repository.Repository;
import conclave.server.loop.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the retention regularly, with the monotonic clock as a witness. For one thread. */
final class Expiry {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);
  private static final Duration INTERVAL = Duration.ofHours(1);

  private final Repository repository;
  private final Duration keep;
  private final Clock clock;
  private final CautiousTime time;
  private final Schedule schedule;

  /** When each file was first seen, in monotonic time, by its id. */
  private Map<Long, Long> seenAtMs = Map.of();

  Expiry(Repository repository, Duration keep, Clock clock) {
    this.repository = repository;
    this.keep = keep;
    this.clock = clock;
    this.time = new CautiousTime(clock, keep);
    this.schedule = new Schedule(clock, keep.compareTo(INTERVAL) < 0 ? keep : INTERVAL);
  }

  /** Reads the clocks, and prunes if that is due and permitted. */
  void step(Progress progress, boolean mayPrune) throws IOException {
    long nowMs = time.nowMs();
    if (!mayPrune || !schedule.isDue()) {
      return;
    }
    seenAtMs =
        progress.confirm(repository.index()).files().stream()
            .collect(Collectors.toMap(BackupFile::id, this::seenAtMs, Math::max));
    schedule.postpone();
    Pruning.Plan plan =
        Pruning.plan(
            repository,
            nowMs - keep.toMillis(),
            nowMs,
            file -> Math.max(0, clock.monotonicMs() - seenAtMs(file)));
    Pruning.Result result = Pruning.execute(repository, plan);
    if (!result.done().expired().isEmpty()) {
      LOG.info("Deleted {} expired files", result.done().expired().size());
    }
    result.check();
  }

  private long seenAtMs(BackupFile file) {
    return seenAtMs.getOrDefault(file.id(), clock.monotonicMs());
  }
}
