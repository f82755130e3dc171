package conclave.failover;

import org.jspecify.annotations.Nullable;

/**
 * The successive sessions of a {@link Candidacy}, and the in-flight operation of the current
 * session. The pauses between attempts grow until an operation succeeds.
 */
final class ElectionSession {
  /** The pause before a failed operation is repeated. */
  static final long RETRY_MS = 100;

  /** The longest pause after a temporary failure. It is short, because no node may be active. */
  private static final long LONGEST_RETRY_MS = 5_000;

  private static final long LONGEST_BACKOFF_MS = 30_000;

  private enum State {
    NONE,
    OPENING,
    CONNECTED,
    SUSPENDED
  }

  enum Operation {
    CREATE_LOCK,
    READ_LOCK,
    DELETE_LOCK,
    READ_BREADCRUMB,
    WRITE_BREADCRUMB,
    DELETE_BREADCRUMB
  }

  private final Turn turn;
  private final MachineOptions options;
  private int generation;
  private State state = State.NONE;
  private long id;
  private int timeoutMs;
  private long reopenAtMs;
  private String problem = "";
  private @Nullable Operation pending;
  private long pendingSinceMs;
  private long operateAtMs;

  /** Failed connections, operations and fencings since the last success. */
  private int setbacks;

  ElectionSession(Turn turn, MachineOptions options) {
    this.turn = turn;
    this.options = options;
  }

  boolean isOpen() {
    return state != State.NONE;
  }

  boolean isConnected() {
    return state == State.CONNECTED;
  }

  boolean isSuspended() {
    return state == State.SUSPENDED;
  }

  long id() {
    return id;
  }

  int timeoutMs() {
    return timeoutMs;
  }

  int generation() {
    return generation;
  }

  boolean isCurrent(int itsGeneration) {
    return itsGeneration == generation && state != State.NONE;
  }

  /** The time until the next session is opened; 0 while a session exists. */
  long waitsForMs() {
    return state == State.NONE ? Math.max(0, reopenAtMs - turn.nowMs()) : 0;
  }

  void openWhenDue() {
    if (turn.due(reopenAtMs)) {
      generation++;
      state = State.OPENING;
      turn.act(new Action.OpenSession(generation));
    }
  }

  void onConnected(Input.SessionConnected up) {
    if (state == State.OPENING) {
      id = up.sessionId();
      timeoutMs = up.timeoutMs();
      turn.detail(Event.Kind.SESSION, "Session 0x" + Long.toHexString(id) + " is connected.");
    } else {
      turn.detail(Event.Kind.SESSION, "Connected to the ensemble again.");
    }
    problem = "";
    state = State.CONNECTED;
  }

  void onSuspended() {
    state = State.SUSPENDED;
  }

  /** Returns the pause before the next session is opened. */
  long onLost(String why) {
    boolean never = state == State.OPENING;
    String text = (never ? "Can't open a session: " : "The session has ended: ") + why;
    // An unchanged reason is reported once, because servers can be down for a long time.
    if (!text.equals(problem)) {
      problem = text;
      turn.report(Event.Kind.SESSION, Event.Level.WARNING, text);
    }
    return never ? retryMs() : RETRY_MS;
  }

  void close(long reopenAfterMs) {
    turn.act(new Action.CloseSession(generation));
    state = State.NONE;
    pending = null;
    reopenAtMs = turn.nowMs() + reopenAfterMs;
    operateAtMs = turn.nowMs();
  }

  void stayClosed(long forMs) {
    reopenAtMs = Math.max(reopenAtMs, turn.nowMs() + forMs);
  }

  // --- operations

  void begin(Operation operation, Action action) {
    pending = operation;
    pendingSinceMs = turn.nowMs();
    turn.act(action);
  }

  /** The time at which the last operation was sent. */
  long sentAtMs() {
    return pendingSinceMs;
  }

  boolean isPending(Operation operation) {
    return pending == operation;
  }

  /** Whether the next operation can begin. */
  boolean isReady() {
    return state == State.CONNECTED && pending == null && turn.due(operateAtMs);
  }

  /** Whether the in-flight operation is overdue although the client should have ended it by now. */
  boolean isStuck() {
    return state == State.CONNECTED && pending != null && turn.due(pendingSinceMs + 2L * timeoutMs);
  }

  /**
   * Completes the in-flight operation. Returns false if the response belongs to another operation.
   */
  boolean concludes(int itsGeneration, Operation operation) {
    if (itsGeneration != generation || pending != operation) {
      return false;
    }
    pending = null;
    return true;
  }

  /**
   * Ends and returns the in-flight operation; null if the failure belongs to an earlier session.
   */
  @Nullable Operation fail(int itsGeneration) {
    Operation operation = itsGeneration == generation ? pending : null;
    pending = operation == null ? pending : null;
    return operation;
  }

  // --- pauses

  void succeed() {
    setbacks = 0;
  }

  /**
   * Delays the next operation, but leaves enough time to confirm the lock before the session
   * expires.
   */
  void delayNext() {
    operateAtMs = turn.nowMs() + Turn.backoffMs(RETRY_MS, ++setbacks, timeoutMs / 10);
  }

  /** The pause after a temporary failure. */
  long retryMs() {
    return Turn.backoffMs(options.pauseMs(), ++setbacks, LONGEST_RETRY_MS);
  }

  /** The pause after a refusal that an operator has to resolve. */
  long refusedMs() {
    return Turn.backoffMs(
        Math.max(options.pauseMs(), options.cooldownMs()), ++setbacks, LONGEST_BACKOFF_MS);
  }
}
