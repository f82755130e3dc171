package conclave.server.admin;

import conclave.server.activity.Event;
import conclave.server.activity.Span;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a disk that hangs, while it does. For one thread. */
public final class HungDisk {
  private static final Logger LOG = LoggerFactory.getLogger(HungDisk.class);

  /** How often {@link #check} must be called. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /** From this age of a write, the log and {@code status} report the disk. So does the alert. */
  static final long AFTER_MS = 2_000;

  private static final long REPEAT_MS = 30_000;

  private final ServerView view;
  private boolean isReported;
  private long reportedAtMs;

  public HungDisk(ServerView view) {
    this.view = view;
  }

  public void check() {
    long ageMs = view.unsyncedAgeMs();
    if (ageMs >= AFTER_MS) {
      long nowNanos = System.nanoTime();
      view.metrics()
          .activity()
          .happened(
              Event.lasting(
                  Event.Kind.HUNG_DISK, new Span(nowNanos - ageMs * 1_000_000, nowNanos), ""));
    }
    if (ageMs < AFTER_MS) {
      if (isReported) {
        LOG.info("The disk completes writes again.");
      }
      isReported = false;
    } else if (!isReported || view.uptimeMs() - reportedAtMs >= REPEAT_MS) {
      isReported = true;
      reportedAtMs = view.uptimeMs();
      LOG.warn(
          "The disk hangs: a write has waited for {} ms. Check the volumes of dataDir and dataLogDir.",
          ageMs);
    }
  }
}
