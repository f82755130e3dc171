package conclave.failover;

import java.util.List;

/**
 * Decides for one node when to take part in the election, when to fence, and which role its service
 * has. It uses no threads, clocks or I/O: time is an argument, and each side effect is an {@link
 * Action} that the controller executes.
 *
 * <p>Three rules prevent two services from being active at once:
 *
 * <ul>
 *   <li>A controller calls {@code becomeActive} only while it holds the lock, and after it has
 *       written its own data into the breadcrumb. If it finds another node's data there, it fences
 *       that node first, and continues only when that has succeeded.
 *   <li>The breadcrumb is deleted only after a hook has made the service standby. The request has
 *       the expected version, so it can't delete another node's breadcrumb.
 *   <li>A node that is asked to stand down agrees only when its service is standby and no hook can
 *       make it active.
 * </ul>
 *
 * <p>A controller whose session may expire soon makes its active service standby, which usually
 * makes fencing unnecessary. Safety doesn't depend on that, because a controller process can be
 * suspended for longer than any timeout.
 *
 * <p>While failover is paused, a service keeps its role even if its controller or the ensemble
 * stops, and only the last active node takes the lock. The three rules above still hold.
 *
 * <p>After each input, {@link #decide} compares the actual state with the desired one and requests
 * the next actions.
 */
final class FailoverMachine {
  private final Turn turn = new Turn();
  private final MachineOptions options;
  private final FailBack failBack;
  private final Candidacy candidacy;
  private final Breadcrumb breadcrumb;
  private final ManagedService service;
  private final RoleCheck roles;
  private final PendingRequests requests;

  private HealthState health = HealthState.INITIALIZING;
  private String healthDetail = "";
  private boolean paused;
  private String pauseDetail = "";

  /**
   * The time until which no hook is called, because the controller doesn't know yet whether
   * failover is paused.
   */
  private long pauseKnownAtMs = Turn.NEVER;

  private long activeToken;

  private boolean stopping;
  private long stopAtMs = Turn.NEVER;
  private boolean exited;
  private ElectorState reported = ElectorState.INIT;

  FailoverMachine(MachineOptions options) {
    this.options = options;
    failBack = new FailBack(turn, options.failBackAfterMs());
    candidacy = new Candidacy(turn, options, failBack);
    breadcrumb = candidacy.breadcrumb();
    service = new ManagedService(turn, options);
    roles = new RoleCheck(turn, options, candidacy, service);
    requests = new PendingRequests(turn);
  }

  /** Handles an input, and returns the resulting actions. Times are of a monotonic clock. */
  List<Action> on(long nowMs, Input input) {
    turn.begin(nowMs);
    if (pauseKnownAtMs == Turn.NEVER) {
      pauseKnownAtMs = nowMs + options.awaitPauseMs();
    }
    if (!exited) {
      // After the process was suspended, the queue holds outdated inputs. So check the lease first.
      candidacy.giveUpExpiredLease();
      take(input);
      decide();
    }
    return turn.actions();
  }

  /** The latest time for the next {@link Input.Tick}. */
  long wakeAtMs() {
    return turn.wakeAtMs();
  }

  // --- the state, for the status

  ElectorState elector() {
    if (candidacy.isSuspended()) {
      return ElectorState.NEUTRAL;
    }
    if (!candidacy.isConnected()) {
      return ElectorState.INIT;
    }
    return candidacy.holdsLock() && service.state() == ServiceState.ACTIVE && !service.isBusy()
        ? ElectorState.ACTIVE
        : ElectorState.STANDBY;
  }

  HealthState health() {
    return health;
  }

  String healthDetail() {
    return healthDetail;
  }

  ServiceState service() {
    return service.state();
  }

  /** The data of the node that holds the lock; empty when it is free or not known. */
  String active() {
    return candidacy.active();
  }

  /** The czxid of the lock while this node holds it; else 0. */
  long token() {
    return candidacy.holdsLock() ? candidacy.token() : 0;
  }

  /** The running hook, fencing or wait, for the status; empty for none. */
  String doing() {
    if (service.isBusy()) {
      return service.doing();
    }
    if (breadcrumb.isFencing()) {
      return "fencing";
    }
    if (stopping) {
      return "stopping";
    }
    long outMs = Math.max(requests.awayForMs(), candidacy.waitsForMs());
    return outMs > 0 ? "staying out of the election for " + outMs + " ms" : "";
  }

  /**
   * The reason why this node can't take over, with advice for the operator; empty if nothing blocks
   * it.
   */
  String problem() {
    return breadcrumb.blockedBy();
  }

  /** The time, operator and reason of a pause; empty without a pause. */
  String pause() {
    return paused ? pauseDetail : "";
  }

  // --- inputs

  private void take(Input input) {
    switch (input) {
      case Input.Health news -> takeHealth(news);
      case Input.HookEnded ended -> takeOutcome(service.onHookEnded(ended));
      case Input.RoleSeen seen -> takeOutcome(service.onRoleSeen(seen));
      case Input.FencingEnded ended -> candidacy.onFencingEnded(ended);
      case Input.SessionConnected up -> candidacy.onConnected(up);
      case Input.SessionSuspended down -> candidacy.onSuspended(down);
      case Input.SessionLost lost -> candidacy.onLost(lost);
      case Input.Yield yield -> takeYield(yield);
      case Input.StandDown standDown -> takeStandDown(standDown);
      case Input.Take take -> takeTake(take);
      case Input.Paused news -> takePaused(news);
      case Input.Stop _ -> takeStop();
      case Input.Tick _ -> {}
      default -> candidacy.onZnodes(input);
    }
  }

  private void takeHealth(Input.Health news) {
    healthDetail = news.detail();
    if (news.state() == health) {
      roles.onReport(news.reported(), isPaused());
      return;
    }
    turn.report(
        Event.Kind.HEALTH,
        news.state() != HealthState.SERVICE_HEALTHY
            ? Event.Level.WARNING
            : health == HealthState.INITIALIZING ? Event.Level.DETAIL : Event.Level.NOTICE,
        news.state().sentence() + (news.detail().isEmpty() ? "." : ": " + news.detail()));
    health = news.state();
    if (service.state() == ServiceState.ACTIVE) {
      candidacy.forget();
    }
    service.forget();
    failBack.restart();
  }

  private void takeOutcome(ManagedService.Outcome outcome) {
    switch (outcome) {
      case NOTHING -> {}
      case ACTIVE -> {
        candidacy.remember();
        if (!options.reportsRole()) {
          roles.settle();
        }
        requests.endTaking();
        activeToken = candidacy.token();
        turn.report(
            Event.Kind.ELECTION,
            Event.Level.NOTICE,
            options.roster().self().node() + " is active: " + candidacy.victory());
      }
      case NOT_ACTIVE -> {
        requests.endTaking();
        candidacy.stayOut(options.cooldownMs());
      }
      case NOT_STANDBY -> {
        candidacy.setDisorderly(true);
        requests.refuseAll("becomeStandby " + service.failure());
      }
    }
  }

  private void takeYield(Input.Yield yield) {
    if (!requests.takeYield(yield)) {
      return;
    }
    request("Received a request to stay out of the election for " + yield.forMs() + " ms.");
    candidacy.setDisorderly(false);
    if (paused) {
      // An operator may have made the service active without the controller.
      service.distrust();
    } else {
      service.tryAgain();
    }
  }

  private void takeStandDown(Input.StandDown standDown) {
    // The next active node repeats this request while its fencing fails, so it is logged as a
    // detail.
    turn.detail(
        Event.Kind.REQUEST,
        "Received a request to stand down from "
            + Identity.quoted(standDown.holder())
            + ", which holds the lock with token "
            + standDown.token()
            + ".");
    if (candidacy.holdsLock() && candidacy.token() >= standDown.token()) {
      requests.answer(standDown.requestId(), false, ControlServer.NEWER_LOCK);
      return;
    }
    if (isUncertain()) {
      requests.answer(
          standDown.requestId(), false, "an attempt to become active may still take effect");
      return;
    }
    if (health == HealthState.SERVICE_NOT_RESPONDING) {
      requests.answer(standDown.requestId(), false, "the service doesn't respond");
      return;
    }
    if (candidacy.holdsLock()) {
      turn.detail(Event.Kind.ELECTION, "Another node holds the lock.");
      candidacy.stayOut(options.pauseMs());
    }
    service.distrust();
    requests.takeStandDown(standDown);
  }

  private void takeTake(Input.Take take) {
    request("Received a request to become active.");
    if (!isHealthy()) {
      requests.answer(take.requestId(), false, "the service is not healthy");
      return;
    }
    requests.takeTake(take);
    service.tryAgain();
    requests.answer(take.requestId(), true, "the node takes part in the election");
  }

  private void takePaused(Input.Paused news) {
    if (news.paused() != paused) {
      request(
          news.paused()
              ? "Automatic failover is paused: " + news.detail()
              : "Automatic failover is resumed.");
    }
    paused = news.paused();
    pauseDetail = news.detail();
    pauseKnownAtMs = turn.nowMs();
  }

  private void takeStop() {
    if (!stopping) {
      stopping = true;
      stopAtMs = turn.nowMs() + options.stopWithinMs();
      candidacy.setDisorderly(false);
      service.tryAgain();
      request("Received a request to stop.");
    }
  }

  private void request(String text) {
    turn.report(Event.Kind.REQUEST, Event.Level.NOTICE, text);
  }

  // --- decisions

  private void decide() {
    do {
      turn.beginPass();
      roles.forgetPromotionWhenStandby();
      candidacy.giveUpExpiredLease();
      leave();
      candidacy.pursue(!mustLeave(), service.state() == ServiceState.STANDBY, isPaused());
      serve();
      answerRequests();
      exit();
    } while (turn.hasChanged() && !exited);
    failBack.setActive(service.state() == ServiceState.ACTIVE);
    reportElector();
  }

  private boolean isHealthy() {
    return health == HealthState.SERVICE_HEALTHY;
  }

  /** Whether an earlier hook may still make the service active. */
  private boolean isUncertain() {
    return service.isUncertain() || breadcrumb.inheritsAttempt();
  }

  /**
   * Whether this node keeps its role because failover is paused. False for a node that an operator
   * has asked to become active.
   */
  private boolean isPaused() {
    return paused && !requests.isTaking();
  }

  private boolean mustLeave() {
    return stopping || requests.isAway() || (!isHealthy() && !isPaused());
  }

  /** Whether the service keeps its role because failover is paused and no request is pending. */
  private boolean keepsRole() {
    return isPaused() && !requests.isAway() && !requests.isWaiting() && !roles.isPromotedByHand();
  }

  private void leave() {
    requests.endYieldWhenDue();
    if (!candidacy.isOpen() || !mustLeave()) {
      return;
    }
    boolean inOrder = isHealthy() && !candidacy.isDisorderly() && !keepsRole();
    if (!breadcrumb.leavesTraces() || !inOrder) {
      candidacy.end();
    } else if (!service.isBusy() && service.state() == ServiceState.STANDBY) {
      if (isUncertain()) {
        candidacy.setDisorderly(true);
        turn.change();
      } else {
        breadcrumb.delete();
      }
    }
  }

  private boolean mayBeActive() {
    return candidacy.hasWon() && !mustLeave();
  }

  /** Whether {@code follow} may run. If it hangs, it must not delay a takeover or a response. */
  private boolean mayFollow() {
    return !candidacy.holdsLock() && !mustLeave() && !requests.isWaiting();
  }

  private void serve() {
    if (service.isBusy()) {
      if (!mayBeActive()) {
        service.cancel(Transition.BECOME_ACTIVE);
      }
      if (!mayFollow()) {
        service.cancel(Transition.FOLLOW);
      }
      return;
    }
    ServiceState state = service.state();
    if (mayBeActive()) {
      boolean active = state == ServiceState.ACTIVE && activeToken == candidacy.token();
      if (!active && candidacy.isVerified() && isHealthy()) {
        run(Transition.BECOME_ACTIVE, candidacy.active());
      }
    } else if (state != ServiceState.STANDBY) {
      if (!keepsRole() && mayTouchService() && service.mayTryStandby(isHealthy())) {
        run(Transition.BECOME_STANDBY, candidacy.otherActive());
      }
    } else if (mayFollow() && service.hasToFollow(candidacy.otherActive())) {
      run(Transition.FOLLOW, candidacy.otherActive());
    }
  }

  private boolean mayTouchService() {
    return health != HealthState.INITIALIZING
        && (requests.isWaiting() || stopping || turn.due(pauseKnownAtMs));
  }

  private void run(Transition transition, String active) {
    service.run(transition, new HookContext(candidacy.token(), breadcrumb.version(), active));
  }

  private void answerRequests() {
    if (requests.isWaiting() && !service.isBusy() && service.state() == ServiceState.STANDBY) {
      requests.answerStandby(candidacy.isOpen(), isUncertain());
    }
  }

  private void exit() {
    if (!stopping) {
      return;
    }
    boolean late = turn.due(stopAtMs);
    if (late) {
      candidacy.end();
    }
    boolean gone = !candidacy.isOpen() && !service.isBusy() && !breadcrumb.isFencing();
    boolean settled =
        service.state() == ServiceState.STANDBY
            || candidacy.isDisorderly()
            || keepsRole()
            || health == HealthState.INITIALIZING;
    if (late || (gone && settled)) {
      requests.refuseAll("the controller is stopping");
      exited = true;
      turn.sleep();
      turn.act(exitAction());
    }
  }

  private Action.Exit exitAction() {
    if (!breadcrumb.isMarked()) {
      return new Action.Exit(true, "Stopped.");
    }
    return keepsRole()
        ? new Action.Exit(true, "Stopped. Failover is paused, so the service keeps its role.")
        : new Action.Exit(
            false,
            "Stopped, but the service may still be active: the next active node will fence this node.");
  }

  private void reportElector() {
    ElectorState now = elector();
    if (now != reported) {
      boolean lost = reported == ElectorState.ACTIVE && now != ElectorState.NEUTRAL;
      reported = now;
      turn.report(
          Event.Kind.ELECTION,
          lost ? Event.Level.NOTICE : Event.Level.DETAIL,
          lost
              ? options.roster().self().node() + " is no longer active."
              : "Election state: " + now + ".");
    }
  }
}
