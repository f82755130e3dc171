package conclave.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the session now, however far the client's thread is behind. The network
 * thread changes it, and any thread reads it.
 */
final class SessionStatus {
  private final ClientRuntime clock;
  private volatile SessionView view;

  /** How the last session ends; null until the client is closing or has ended. */
  private volatile @Nullable SessionState end;

  /** No server counts this session's timeout from an earlier time. */
  private volatile long provenNanos;

  /** The generation of the newest session that has requested an ephemeral znode. */
  private volatile int holderGeneration = -1;

  /** Guarded by this object. */
  private final Set<Alarm> alarms = new LinkedHashSet<>();

  /** Waits for the end of the current session. */
  private final class Alarm implements Registration {
    private final Consumer<SessionState> action;

    Alarm(Consumer<SessionState> action) {
      this.action = action;
    }

    @Override
    public void close() {
      synchronized (SessionStatus.this) {
        alarms.remove(this);
      }
    }
  }

  SessionStatus(ClientRuntime clock, int timeoutMs) {
    this.clock = clock;
    this.view = new SessionView(SessionState.SUSPENDED, 0, timeoutMs, 0);
  }

  SessionView view() {
    return view;
  }

  /** Returns the final state if the client is closing or has ended, otherwise null. */
  @Nullable SessionState ending() {
    return end;
  }

  /**
   * Returns how long the session is certain to stay valid.
   *
   * <p>A server counts from the arrival of a request, which is later than its sending. The newest
   * answered request is the newest one that certainly arrived. {@link LeaderProbe} replaces this
   * rule where the leader may not learn of that request.
   */
  long certainForNanos(int generation) {
    // Read before the view: a later session's time would prolong the session that it has replaced.
    long left = untilExpiryNanos();
    SessionView now = view;
    boolean lives = now.state() == SessionState.SUSPENDED || now.state().isConnected();
    return lives && end == null && now.id() != 0 && now.generation() == generation ? left : 0;
  }

  /** The time until a server may expire the newest session, whatever its state. */
  long untilExpiryNanos() {
    long timeout = TimeUnit.MILLISECONDS.toNanos(view.timeoutMs());
    long proven = provenNanos;
    return Math.max(0, timeout - (clock.nanoTime() - proven));
  }

  /** Records that a request sent at that time has arrived at the server. */
  void proven(long sentNanos) {
    if (sentNanos - provenNanos > 0) {
      provenNanos = sentNanos;
    }
  }

  long provenNanos() {
    return provenNanos;
  }

  /** As {@link #proven}, but also replaces a later time. */
  void provenOnly(long sentNanos) {
    provenNanos = sentNanos;
  }

  /** Records that a session requests an ephemeral znode. From the client's thread. */
  void becomeHolder(int generation) {
    holderGeneration = generation;
  }

  /** Whether the session may own an ephemeral znode, such as a lock's. */
  boolean isHolder() {
    return holderGeneration == view.generation();
  }

  void connected(SessionState state, long id, int timeoutMs) {
    view = new SessionView(state, id, timeoutMs, view.generation());
  }

  void moveTo(SessionState state) {
    view = view.in(state);
  }

  /**
   * Records that the session is lost, and that another will follow.
   *
   * @return runs the alarms; call it after the event is queued, which their tasks must follow
   */
  synchronized Runnable lose() {
    SessionView lost = view;
    view = new SessionView(SessionState.LOST, lost.id(), lost.timeoutMs(), lost.generation() + 1);
    return takeAlarms(SessionState.LOST);
  }

  /** Records that the last session ends. Returns the same as {@link #lose}. */
  synchronized Runnable end(SessionState how) {
    end = how;
    return takeAlarms(how);
  }

  /** Runs the action when that session ends; on the calling thread if it has ended. */
  Registration whenEnded(int generation, Consumer<SessionState> action) {
    Alarm alarm = new Alarm(action);
    SessionState how;
    synchronized (this) {
      how = view.generation() == generation ? end : SessionState.LOST;
      if (how == null) {
        alarms.add(alarm);
      }
    }
    if (how != null) {
      UserCode.notify(action, how);
    }
    return alarm;
  }

  private Runnable takeAlarms(SessionState how) {
    List<Alarm> all = List.copyOf(alarms);
    alarms.clear();
    return () -> all.forEach(alarm -> UserCode.notify(alarm.action, how));
  }
}
