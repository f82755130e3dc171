package conclave.backup.restore;

import conclave.backup.restore.RestoreSource.Loaded;
import conclave.protocol.Zxid;
import conclave.state.NewEnsemble;
import java.time.Duration;

/**
 * The default amounts by which a restore raises the backup's highest epoch and revision. They grow
 * faster than an ensemble can use them, so a second restore of a backup begins above the first.
 */
public record Margins(long epochs, long revisions) {
  private static final long REVISIONS_PER_S = 1_000_000;

  /** Keeps a wrong clock from using up the epochs. */
  private static final long LONGEST_S = Duration.ofDays(5 * 365).toSeconds();

  /**
   * @param sinceEndMs the time since the backup's end
   */
  public static Margins of(Loaded data, Leftovers leftovers, long sinceEndMs) {
    long seconds = Math.min(LONGEST_S, Math.max(0, sinceEndMs / 1_000));
    long epochsSeen = Math.max(0, leftovers.epoch() - Zxid.epoch(data.highestZxid()));
    long revisionsSeen = Math.max(0, leftovers.revision() - data.highestRevision());
    return new Margins(
        NewEnsemble.EPOCH_MARGIN + epochsSeen + seconds,
        NewEnsemble.REVISION_MARGIN + revisionsSeen + seconds * REVISIONS_PER_S);
  }
}
