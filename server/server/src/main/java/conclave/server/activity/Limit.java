package conclave.server.activity;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A limit that an operator should hear of before it is reached.
 *
 * @param most 0 or less for no limit
 */
public record Limit(String setting, long most) {
  private static final double NEAR = 0.8;

  private static final Pattern PERCENT = Pattern.compile("Up to (\\d{1,18}) %");

  /** Returns the percentage in an event of {@link #check}; 0 for other events. */
  static long percentIn(Event event) {
    Matcher percent = PERCENT.matcher(event.text());
    return percent.lookingAt() ? Long.parseLong(percent.group(1)) : 0;
  }

  public boolean isNear(long used) {
    return most > 0 && used >= NEAR * most;
  }

  /**
   * Lists an event if the limit is near.
   *
   * @param user what uses it; a path comes last, because an ACL may hide the rest
   */
  public void check(ActivityInbox inbox, long used, Origin client, String user, long nowNanos) {
    if (isNear(used)) {
      String text =
          "Up to %s %% of %s=%s is used by %s"
              .formatted(Math.round(100.0 * used / most), setting, most, user);
      inbox.happened(
          new Event(Event.Kind.LIMIT, new Span(nowNanos, nowNanos), 0, 0, text, client, ""));
    }
  }
}
