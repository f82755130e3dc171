package conclave.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Finds sessions that have timed out.
 *
 * <p>Deadlines are rounded up to whole ticks as in ZooKeeper: {@code ((heard + timeout) / tick + 1)
 * * tick}. A heartbeat only writes a field. A session stays in the bucket of its old deadline until
 * that passes, and then moves to the bucket of its new one. So the work is one step per session and
 * timeout, regardless of the number of requests.
 *
 * <p>Times are monotonic milliseconds. Only the owning thread may use this class; other threads use
 * {@link Handle}.
 */
public final class SessionExpiry {

  /** The ends of so many sessions take a few milliseconds. */
  public static final int MAX_AT_ONCE = 500;

  private final long tickMs;
  private final Predicate<Handle> isEndedHere;
  private final TreeMap<Long, Set<Handle>> buckets = new TreeMap<>();
  private boolean checked;
  private long lastCheckMs;

  /** Records a session's activity and timeout. Any thread may use it. */
  public static final class Handle {
    private static final AtomicLongFieldUpdater<Handle> HEARD_MS =
        AtomicLongFieldUpdater.newUpdater(Handle.class, "heardMs");

    private final long sessionId;
    private volatile long heardMs;
    private volatile int timeoutMs;

    /** The session's bucket, 0 if it is in none. Only for the owning thread. */
    private long deadlineMs;

    private Handle(long sessionId, int timeoutMs, long nowMs) {
      this.sessionId = sessionId;
      this.timeoutMs = timeoutMs;
      this.heardMs = nowMs;
    }

    public long sessionId() {
      return sessionId;
    }

    public int timeoutMs() {
      return timeoutMs;
    }

    /** Records activity of the session. */
    public void touch(long nowMs) {
      HEARD_MS.lazySet(this, nowMs);
    }

    /** Records earlier activity, without overwriting what another thread records. */
    public void touchUnlessLater(long atMs) {
      HEARD_MS.accumulateAndGet(this, atMs, Math::max);
    }

    /** Changes the timeout, for example after a reconnection. */
    public void timeoutMs(int newTimeoutMs) {
      timeoutMs = newTimeoutMs;
    }

    /** The time of the session's last activity. */
    public long heardMs() {
      return heardMs;
    }

    private void extendBy(long pauseMs, long nowMs) {
      long heard = heardMs();
      // If another thread has just recorded activity, the pause doesn't matter.
      HEARD_MS.compareAndSet(this, heard, Math.min(heard + pauseMs, Math.max(heard, nowMs)));
    }
  }

  public SessionExpiry(long tickMs) {
    this(tickMs, handle -> true);
  }

  /**
   * @param isEndedHere false if another server expires that session. A pause of this process
   *     doesn't extend such a session, because that server's time has continued.
   */
  public SessionExpiry(long tickMs, Predicate<Handle> isEndedHere) {
    if (tickMs <= 0) {
      throw new IllegalArgumentException("tickMs=" + tickMs);
    }
    this.tickMs = tickMs;
    this.isEndedHere = isEndedHere;
  }

  /** Starts monitoring a session. */
  public Handle add(long sessionId, int timeoutMs, long nowMs) {
    Handle handle = new Handle(sessionId, timeoutMs, nowMs);
    put(handle, deadline(handle));
    return handle;
  }

  /** Monitors a session that an abandoned instance has monitored, with its whole timeout. */
  public void adopt(Handle handle, long nowMs) {
    handle.touch(nowMs);
    put(handle, deadline(handle));
  }

  /** Stops monitoring a session; does nothing if it has expired or was removed. */
  public void remove(Handle handle) {
    long deadlineMs = handle.deadlineMs;
    Set<Handle> bucket = buckets.get(deadlineMs);
    if (bucket != null && bucket.remove(handle)) {
      handle.deadlineMs = 0;
      if (bucket.isEmpty()) {
        buckets.remove(deadlineMs);
      }
    }
  }

  /**
   * Returns newly expired sessions, at most {@link #MAX_AT_ONCE}, so that other requests are
   * executed between the ends of thousands of sessions. {@link #isDue} tells about the rest. Must
   * be called twice a tick. A gap of more than a tick means that the process was paused and
   * couldn't receive heartbeats, so the delay doesn't count towards the timeouts.
   *
   * @param isPostponed whether a silent session is checked again by the next call
   * @param isLast is asked once for each expired session, and leaves the later ones to the next
   *     call
   */
  public List<Long> expire(long nowMs, Predicate<Handle> isPostponed, LongPredicate isLast) {
    noticePause(nowMs);
    List<Long> expired = new ArrayList<>();
    boolean isFull = false;
    while (isDue(nowMs) && !isFull) {
      Map.Entry<Long, Set<Handle>> due = buckets.firstEntry();
      Iterator<Handle> handles = due.getValue().iterator();
      while (handles.hasNext() && !isFull) {
        Handle handle = handles.next();
        handles.remove();
        long deadlineMs = deadline(handle);
        if (deadlineMs > nowMs) {
          put(handle, deadlineMs);
        } else if (isPostponed.test(handle)) {
          put(handle, nowMs + 1);
        } else {
          handle.deadlineMs = 0;
          expired.add(handle.sessionId);
          isFull = isLast.test(handle.sessionId) || expired.size() == MAX_AT_ONCE;
        }
      }
      if (due.getValue().isEmpty()) {
        buckets.remove(due.getKey());
      }
    }
    return expired;
  }

  /** Whether {@link #expire} has something to do. */
  public boolean isDue(long nowMs) {
    return !buckets.isEmpty() && buckets.firstKey() <= nowMs;
  }

  private void noticePause(long nowMs) {
    long gapMs = nowMs - lastCheckMs;
    if (checked && gapMs > tickMs) {
      for (Set<Handle> bucket : buckets.values()) {
        for (Handle handle : bucket) {
          if (isEndedHere.test(handle)) {
            handle.extendBy(gapMs - tickMs / 2, nowMs);
          }
        }
      }
    }
    checked = true;
    lastCheckMs = nowMs;
  }

  private void put(Handle handle, long deadlineMs) {
    handle.deadlineMs = deadlineMs;
    buckets.computeIfAbsent(deadlineMs, d -> new LinkedHashSet<>()).add(handle);
  }

  private long deadline(Handle handle) {
    return nextTickMs(handle.heardMs() + handle.timeoutMs());
  }

  private long nextTickMs(long afterMs) {
    return (Math.floorDiv(afterMs, tickMs) + 1) * tickMs;
  }
}
