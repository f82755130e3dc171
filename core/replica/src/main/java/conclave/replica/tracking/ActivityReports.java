package conclave.replica.tracking;

/** Says whether a session that looks silent may be active without this member's knowledge. */
public interface ActivityReports {
  /** For sessions that only this member serves. */
  ActivityReports COMPLETE = (source, moveZxid, heardMs, timeoutMs) -> false;

  /**
   * Whether the session must not expire yet.
   *
   * @param source the link of its learner; see {@link SessionTable#admit}
   * @param moveZxid of its last {@link SessionMove}, or 0
   * @param heardMs its last known activity
   */
  boolean areMissing(long source, long moveZxid, long heardMs, long timeoutMs);

  /** Returns a duration that is long enough for all clocks whose rates differ by 0.1 % at most. */
  static long withDrift(long ms) {
    return ms + ms / 1000 + 2;
  }
}
