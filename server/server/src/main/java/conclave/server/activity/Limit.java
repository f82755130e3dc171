package conclave.server.activity;

/**
 * A limit that an operator should hear of before it is reached.
 *
 * @param most 0 or less for no limit
 */
public record Limit(String setting, long most) {
  /** The share of a limit from which it is near. */
  public static final double NEAR = 0.8;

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
      long percent = Math.round(100.0 * used / most);
      inbox.happened(Event.nearLimit(this, percent, user, client, nowNanos));
    }
  }
}
