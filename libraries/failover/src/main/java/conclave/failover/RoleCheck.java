package conclave.failover;

/**
 * Compares the role that the service reports with the one that the last hook gave it. So a {@link
 * FailoverMachine} detects a service that was restarted between two health checks, or changed by
 * another program.
 */
final class RoleCheck {
  /** The first report that differs can be older than the last hook. */
  private static final int REPORTS = 2;

  private final Turn turn;
  private final MachineOptions options;
  private final Candidacy candidacy;
  private final ManagedService service;
  private int unexpectedReports;
  private boolean promotedByHand;

  RoleCheck(Turn turn, MachineOptions options, Candidacy candidacy, ManagedService service) {
    this.turn = turn;
    this.options = options;
    this.candidacy = candidacy;
    this.service = service;
  }

  /** Whether another program has made the service active while failover is paused. */
  boolean isPromotedByHand() {
    return promotedByHand;
  }

  /** Forgets the other program's change when the service is standby again. */
  void forgetPromotionWhenStandby() {
    promotedByHand &= service.state() != ServiceState.STANDBY;
  }

  void onReport(ServiceState role, boolean paused) {
    if (role == ServiceState.ACTIVE && service.state() == role && !service.isBusy()) {
      settle();
    }
    unexpectedReports = isUnexpected(role, paused) && !service.isBusy() ? unexpectedReports + 1 : 0;
    if (unexpectedReports < REPORTS) {
      return;
    }
    unexpectedReports = 0;
    promotedByHand = paused && role == ServiceState.ACTIVE;
    turn.report(
        Event.Kind.SERVICE,
        Event.Level.WARNING,
        promotedByHand
            ? "Another program made the service active. Making it standby again, because the last"
                + " active node may return. To change the active node, use \"conclave failover"
                + " --to\"."
            : "The service reports the role "
                + role
                + ", but the last hook made it "
                + service.state()
                + ".");
    if (service.state() == ServiceState.ACTIVE) {
      candidacy.forget();
    }
    service.distrust();
    if (candidacy.holdsLock() && !paused) {
      candidacy.stayOut(options.pauseMs());
    }
  }

  /**
   * Records that no earlier {@code becomeActive} call can still take effect. A successful hook
   * alone doesn't prove that; a report of the role does.
   */
  void settle() {
    service.settle();
    candidacy.breadcrumb().settle();
  }

  /**
   * Whether the reported role contradicts the controller's. While failover is paused, only the last
   * active node may be active.
   */
  private boolean isUnexpected(ServiceState role, boolean paused) {
    ServiceState made = service.state();
    if (paused && role == ServiceState.ACTIVE) {
      return candidacy.isReplaced()
          || (made == ServiceState.STANDBY && !candidacy.breadcrumb().isMarked());
    }
    return role != ServiceState.UNKNOWN && made != ServiceState.UNKNOWN && role != made;
  }
}
