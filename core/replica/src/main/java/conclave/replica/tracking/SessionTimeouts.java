package conclave.replica.tracking;

import conclave.protocol.JuteWriter;
import conclave.protocol.SessionTouches;
import conclave.replica.ExpiryPause;
import conclave.replica.tracking.SessionEntries.Entry;
import conclave.state.SessionExpiry;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** Finds the sessions that have been silent for their timeout, and reports the active ones. */
public final class SessionTimeouts {
  private final SessionEntries entries;
  private final int tickMs;
  private final ExpiryPause pause;
  private final LongSupplier clockMs;
  private final LongConsumer endLocal;
  private SessionExpiry expiry;

  /** Activity of sessions that have no connection here, for the next report to the leader. */
  private JuteWriter activity = new JuteWriter();

  private long reportedMs;

  SessionTimeouts(
      SessionEntries entries,
      int tickMs,
      ExpiryPause pause,
      LongSupplier clockMs,
      LongConsumer endLocal) {
    this.pause = pause;
    this.entries = entries;
    this.tickMs = tickMs;
    this.clockMs = clockMs;
    this.endLocal = endLocal;
    this.expiry = new SessionExpiry(tickMs, this::isEndedHere);
  }

  private boolean isEndedHere(SessionExpiry.Handle handle) {
    return entries.monitorsAll || entries.of(handle.sessionId()).isLocal;
  }

  void beginTerm() {
    expiry = new SessionExpiry(tickMs, this::isEndedHere);
    activity = new JuteWriter();
    reportedMs = clockMs.getAsLong();
  }

  /** Monitors a session of the last term, with its whole timeout. */
  void adopt(SessionExpiry.Handle handle) {
    expiry.adopt(handle, clockMs.getAsLong());
  }

  /** A session has lost its connection with this learner. */
  void disconnected(Entry entry) {
    SessionExpiry.Handle handle = entry.handle;
    if (handle != null && takeActivity(entry, handle)) {
      SessionTouches.write(activity, handle.sessionId(), handle.timeoutMs());
    }
  }

  SessionExpiry.Handle monitor(Entry entry, long id, int timeoutMs) {
    SessionExpiry.Handle handle = entry.handle;
    if (handle == null) {
      handle = expiry.add(id, timeoutMs, clockMs.getAsLong());
      entry.handle = handle;
    }
    return handle;
  }

  void stopMonitoring(long id, Entry entry) {
    SessionExpiry.Handle handle = entry.handle;
    if (handle != null) {
      expiry.remove(handle);
      entry.handle = null;
    }
    entries.release(id, entry);
  }

  /** Whether {@link #expire} has something to do. */
  boolean hasExpired() {
    return expiry.isDue(clockMs.getAsLong());
  }

  /**
   * Ends silent local sessions, and returns the other silent sessions. May leave some for the next
   * call.
   */
  public List<Long> expire(ActivityReports reports) {
    return expire(reports, id -> false);
  }

  /**
   * Like {@link #expire(ActivityReports)}.
   *
   * @param isLast is asked once for each silent session, and leaves the later ones
   */
  public List<Long> expire(ActivityReports reports, LongPredicate isLast) {
    List<Long> ids =
        expiry.expire(clockMs.getAsLong(), handle -> isPostponed(handle, reports), isLast);
    ids.removeIf(id -> {
      Entry entry = entries.of(id);
      if (entry.isLocal) {
        endLocal.accept(id);
        return true;
      }
      return entry.isClosing;
    });
    return ids;
  }

  private boolean isPostponed(SessionExpiry.Handle handle, ActivityReports reports) {
    long heardMs = handle.heardMs();
    int timeoutMs = handle.timeoutMs();
    if (clockMs.getAsLong() < heardMs + timeoutMs + pause.extensionMs(heardMs, timeoutMs)) {
      return true;
    }
    Entry entry = entries.of(handle.sessionId());
    return !entry.isLocal
        && reports.areMissing(
            entry.source, entry.moveZxid, heardMs, ActivityReports.withDrift(timeoutMs));
  }

  /** A session was active at another member. Returns false if there is no such session. */
  public boolean touch(long id, int timeoutMs) {
    Entry entry = entries.byId.get(id);
    SessionExpiry.Handle handle = entry == null || entry.isClosing ? null : entry.handle;
    if (handle == null) {
      return false;
    }
    handle.timeoutMs(timeoutMs);
    handle.touch(clockMs.getAsLong());
    return true;
  }

  /**
   * Records activity at that time for the sessions of a learner, and for those that have moved
   * after the last transaction that it has applied.
   */
  public void touchAll(long link, long appliedZxid, long atMs) {
    for (Entry entry : entries.byId.values()) {
      SessionExpiry.Handle handle = entry.handle;
      if (handle != null && (entry.source == link || entry.moveZxid > appliedZxid)) {
        handle.touchUnlessLater(atMs);
      }
    }
  }

  /** A session was active at an observer that this member hosts. */
  public void activeElsewhere(long id, int timeoutMs) {
    SessionTouches.write(activity, id, timeoutMs);
  }

  /** Returns the sessions that were active since the last call, as a PING contains them. */
  public byte[] takeActivity() {
    JuteWriter report = activity;
    entries.byId.forEach((id, entry) -> {
      SessionExpiry.Handle handle = entry.handle;
      if (handle != null && !entry.isLocal && takeActivity(entry, handle)) {
        SessionTouches.write(report, id, handle.timeoutMs());
      }
    });
    activity = new JuteWriter();
    reportedMs = clockMs.getAsLong();
    return report.toByteArray();
  }

  /** Returns whether the next report must have a session. */
  private boolean takeActivity(Entry entry, SessionExpiry.Handle handle) {
    long before = entry.reportedHeardMs;
    entry.reportedHeardMs = handle.heardMs();
    // An event loop may record a time from before the last report, or the same millisecond again.
    return entry.reportedHeardMs != before || before >= reportedMs;
  }
}
