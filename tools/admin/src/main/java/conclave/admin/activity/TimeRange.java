package conclave.admin.activity;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time that the lists cover, in milliseconds since 1970.
 *
 * @param isChosen false for the present: recent causes and traffic, and all kept entries of the
 *     other lists
 */
public record TimeRange(long sinceMs, long untilMs, boolean isChosen) {
  static final long RECENT_MS = TimeUnit.MINUTES.toMillis(15);

  /** Members keep less. */
  private static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(2);

  public static TimeRange present(long nowMs) {
    return of(null, null, nowMs);
  }

  /**
   * @param sinceMs null for 15 minutes before the end
   * @param untilMs null for now
   */
  public static TimeRange of(@Nullable Long sinceMs, @Nullable Long untilMs, long nowMs) {
    long endMs = untilMs == null ? nowMs : Math.min(nowMs, untilMs);
    return new TimeRange(
        sinceMs == null ? endMs - RECENT_MS : sinceMs,
        untilMs == null || untilMs >= nowMs ? Long.MAX_VALUE : untilMs,
        sinceMs != null || untilMs != null);
  }

  public boolean isEmpty(long nowMs) {
    return sinceMs >= Math.min(nowMs, untilMs);
  }

  /** Whether it has no end. */
  public boolean isOpen() {
    return untilMs == Long.MAX_VALUE;
  }

  /** Returns the command that asks a member for the lists of this range. */
  public String command(long nowMs) {
    return "activity?table"
        + (isChosen ? "&since_ago_ms=" + age(sinceMs, nowMs) : "")
        + (isOpen() ? "" : "&until_ago_ms=" + age(untilMs, nowMs));
  }

  private static long age(long timeMs, long nowMs) {
    return Math.max(1, Math.min(MAX_AGE_MS, nowMs - timeMs));
  }

  boolean overlaps(long fromMs, long toMs) {
    return fromMs <= untilMs && toMs >= sinceMs;
  }

  /** Whether the lists show an entry of this time. */
  boolean lists(long fromMs, long toMs) {
    return !isChosen || overlaps(fromMs, toMs);
  }
}
