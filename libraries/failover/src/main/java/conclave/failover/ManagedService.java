package conclave.failover;

import org.jspecify.annotations.Nullable;

/**
 * The role that a {@link FailoverMachine} has given its service, and the running hook. Only one
 * hook runs at a time.
 */
final class ManagedService {
  private static final long LONGEST_BACKOFF_MS = 30_000;

  /**
   * After this number of failures, hooks are not repeated for an unhealthy service until its health
   * changes.
   */
  private static final int MOST_ATTEMPTS_WHILE_ILL = 3;

  /** The consequence of an ended hook for the election. */
  enum Outcome {
    NOTHING,
    ACTIVE,
    NOT_ACTIVE,
    NOT_STANDBY
  }

  /**
   * @param outdated whether the health has changed since the hook began. The service may have
   *     restarted then, and lost the effect of the hook
   * @param confirming whether the hook has ended and its result is being verified by a check of the
   *     role
   */
  private record Running(
      long id,
      Transition transition,
      String active,
      boolean outdated,
      boolean cancelled,
      boolean confirming) {
    Running withOutdated() {
      return new Running(id, transition, active, true, cancelled, confirming);
    }

    Running withCancelled() {
      return new Running(id, transition, active, outdated, true, confirming);
    }

    Running withConfirming(long newId) {
      return new Running(newId, transition, active, outdated, cancelled, true);
    }
  }

  private final Turn turn;
  private final MachineOptions options;
  private ServiceState state = ServiceState.UNKNOWN;
  private @Nullable Running running;
  private long hookAtMs;
  private int failedHooks;
  private String followed = "";

  /** Whether an ended {@code becomeActive} hook may still take effect. */
  private boolean uncertain;

  private String failure = "";

  ManagedService(Turn turn, MachineOptions options) {
    this.turn = turn;
    this.options = options;
  }

  ServiceState state() {
    return state;
  }

  boolean isBusy() {
    return running != null;
  }

  /** The name of the running hook; empty for none. */
  String doing() {
    Running hook = running;
    return hook == null ? "" : hook.transition().key();
  }

  boolean isUncertain() {
    return uncertain;
  }

  /** Records that the service is active, so that no earlier hook can still make it active. */
  void settle() {
    uncertain = false;
  }

  /** The reason why the last hook failed. */
  String failure() {
    return failure;
  }

  /**
   * Resets the state, because the service may have restarted or another program may have changed
   * it.
   */
  void forget() {
    state = ServiceState.UNKNOWN;
    Running hook = running;
    running = hook == null ? null : hook.withOutdated();
    tryAgain();
  }

  /** Resets the role, because another program may have changed it. */
  void distrust() {
    state = ServiceState.UNKNOWN;
    tryAgain();
  }

  /** Ends the pause after failed hooks, because the situation has changed. */
  void tryAgain() {
    failedHooks = 0;
    hookAtMs = turn.nowMs();
  }

  boolean mayTryStandby(boolean healthy) {
    return (healthy || failedHooks < MOST_ATTEMPTS_WHILE_ILL) && turn.due(hookAtMs);
  }

  boolean hasToFollow(String active) {
    return options.follows() && !active.isEmpty() && !active.equals(followed) && turn.due(hookAtMs);
  }

  void run(Transition transition, HookContext context) {
    long id = turn.newId();
    running = new Running(id, transition, context.active(), false, false, false);
    turn.act(new Action.RunHook(id, transition, context));
  }

  /** Ends the running hook if it is for this transition. */
  void cancel(Transition transition) {
    Running hook = running;
    if (hook != null && hook.transition() == transition && !hook.cancelled()) {
      running = hook.withCancelled();
      turn.act(new Action.CancelHook(hook.id()));
    }
  }

  Outcome onHookEnded(Input.HookEnded ended) {
    Running hook = running;
    if (hook == null || hook.id() != ended.id() || hook.confirming()) {
      return Outcome.NOTHING;
    }
    boolean done = ended.ending() == Ending.DONE;
    failure = ended.ending().verb() + (ended.detail().isEmpty() ? "" : ": " + ended.detail());
    turn.report(
        Event.Kind.SERVICE,
        done || hook.cancelled() ? Event.Level.DETAIL : Event.Level.WARNING,
        hook.transition().key() + " " + failure);
    running = null;
    return switch (hook.transition()) {
      case BECOME_ACTIVE -> endActivation(hook, ended.ending());
      case BECOME_STANDBY -> {
        if (done && options.reportsRole()) {
          // The next active node relies on this result, so check the role as well as the exit code.
          long id = turn.newId();
          running = hook.withConfirming(id);
          turn.act(new Action.CheckRole(id));
          yield Outcome.NOTHING;
        }
        yield endStandby(hook, done);
      }
      case FOLLOW -> {
        followed = done ? hook.active() : followed;
        if (!hook.cancelled()) {
          count(done);
        }
        yield Outcome.NOTHING;
      }
    };
  }

  Outcome onRoleSeen(Input.RoleSeen seen) {
    Running hook = running;
    if (hook == null || hook.id() != seen.id() || !hook.confirming()) {
      return Outcome.NOTHING;
    }
    running = null;
    boolean standby = seen.role() == ServiceState.STANDBY;
    if (!standby) {
      failure =
          seen.role() == ServiceState.ACTIVE
              ? "succeeded, but the service is still active"
              : "succeeded, but the service doesn't report the role standby: " + seen.detail();
      turn.report(Event.Kind.SERVICE, Event.Level.WARNING, "becomeStandby " + failure);
    }
    return endStandby(hook, standby);
  }

  private Outcome endActivation(Running hook, Ending ending) {
    boolean done = ending == Ending.DONE;
    uncertain |= ending.isUncertain();
    state =
        done && !hook.outdated() && !hook.cancelled() ? ServiceState.ACTIVE : ServiceState.UNKNOWN;
    tryAgain();
    if (state == ServiceState.ACTIVE) {
      return Outcome.ACTIVE;
    }
    return done || hook.cancelled() ? Outcome.NOTHING : Outcome.NOT_ACTIVE;
  }

  private Outcome endStandby(Running hook, boolean done) {
    state = done && !hook.outdated() ? ServiceState.STANDBY : ServiceState.UNKNOWN;
    followed = hook.active();
    count(done);
    return done ? Outcome.NOTHING : Outcome.NOT_STANDBY;
  }

  private void count(boolean done) {
    failedHooks = done ? 0 : failedHooks + 1;
    hookAtMs =
        done
            ? turn.nowMs()
            : turn.nowMs() + Turn.backoffMs(options.pauseMs(), failedHooks, LONGEST_BACKOFF_MS);
  }
}
