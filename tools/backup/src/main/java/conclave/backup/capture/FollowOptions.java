package conclave.backup.capture;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ContinuousBackup}.
 *
 * @param interval how long transactions are collected for one log file
 * @param keep how far back moments stay restorable; null to keep everything
 * @param spool null for a temporary directory
 * @param spoolBytes reading pauses while more bytes of logs than this wait for their upload
 * @param acceptsForeign see {@link BranchChoice}; applies only until the source is first up to date
 */
public record FollowOptions(
    Duration interval,
    @Nullable Duration keep,
    @Nullable Path spool,
    long spoolBytes,
    boolean acceptsForeign) {

  /** Shortens a pause between attempts in proportion to an interval below one second. */
  Duration paced(Duration pause) {
    return pause.multipliedBy(Math.max(1, Math.min(interval.toMillis(), 1_000))).dividedBy(1_000);
  }
}
