package conclave.failover;

import java.util.ArrayList;
import java.util.List;

/** Collects the actions that one input to a {@link FailoverMachine} causes, and holds its time. */
final class Turn {
  static final long NEVER = Long.MAX_VALUE;

  private long nowMs;
  private long wakeAtMs = NEVER;
  private List<Action> actions = new ArrayList<>();
  private boolean changed;
  private long lastId;

  void begin(long nowMs) {
    if (nowMs < this.nowMs) {
      throw new IllegalArgumentException("nowMs=" + nowMs + " after nowMs=" + this.nowMs);
    }
    this.nowMs = nowMs;
    actions = new ArrayList<>();
  }

  long nowMs() {
    return nowMs;
  }

  List<Action> actions() {
    return actions;
  }

  /** The latest time for the next {@link Input.Tick}. */
  long wakeAtMs() {
    return wakeAtMs;
  }

  /** Begins a pass over all rules. Each rule has to request its next wake-up again. */
  void beginPass() {
    changed = false;
    wakeAtMs = NEVER;
  }

  void sleep() {
    wakeAtMs = NEVER;
  }

  /** Whether a rule in this pass changed state that an earlier rule depends on. */
  boolean hasChanged() {
    return changed;
  }

  /** Returns a new id for a hook, a fencing or a check. */
  long newId() {
    return ++lastId;
  }

  void change() {
    changed = true;
  }

  /** Whether the time has been reached. If not, the machine is woken up at that time. */
  boolean due(long atMs) {
    if (nowMs >= atMs) {
      return true;
    }
    wakeAtMs = Math.min(wakeAtMs, atMs);
    return false;
  }

  void act(Action action) {
    actions.add(action);
    changed = true;
  }

  void report(Event.Kind kind, Event.Level level, String text) {
    actions.add(new Action.Tell(new Event(kind, level, text)));
  }

  void detail(Event.Kind kind, String text) {
    report(kind, Event.Level.DETAIL, text);
  }

  /**
   * The pause before an attempt. It doubles with each attempt, up to the greater of both limits.
   *
   * @param attempt counted from 1
   */
  static long backoffMs(long firstMs, int attempt, long longestMs) {
    long ms = Math.max(1, firstMs) << Math.min(20, attempt - 1);
    return Math.max(firstMs, Math.min(longestMs, ms));
  }
}
