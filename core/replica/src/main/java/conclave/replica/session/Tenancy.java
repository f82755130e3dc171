package conclave.replica.session;

import conclave.protocol.Extensions;
import conclave.protocol.Paths;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantSpec;
import conclave.replica.Submission;
import conclave.replica.admission.Tenant;
import conclave.replica.admission.TenantRules;
import org.jspecify.annotations.Nullable;

/**
 * The tenant of one session. It changes with the client's identities and with the quotas, but only
 * while the replica has no request of the client: the requests of a tenant have turns together, and
 * those of one client must stay in order.
 */
final class Tenancy {
  /** ClickHouse may read this outside of its chroot when it connects. */
  private static final String AVAILABILITY_ZONE = "/keeper/availability_zone";

  /** Bounds the memory of a connection. */
  private static final int MAX_PATH_LENGTH = 512;

  /** Enough to change a limit several times. */
  private static final int MAX_EXEMPTIONS = 100;

  private final ClientSession session;
  private final SessionLoop loop;
  private Tenant tenant;

  /** The rules that {@link #tenant} was found by; null if it must be found again. */
  private @Nullable TenantRules rules;

  /** The first path that shows which application the client is, or one that doesn't show it yet. */
  private String firstPath = Paths.ROOT;

  /** The limited path that contains it, or "" for none; null while it doesn't show that. */
  private @Nullable String place;

  /**
   * The rules under which this connection has created its session, until that session creates an
   * ephemeral. So long it can be refused for a tenant that its login or its first path reveals.
   */
  private @Nullable TenantRules rulesOfNewSession;

  private boolean isRefused;

  private boolean hasSession;
  private boolean hasEnded;
  private int exemptions;

  /** The session's ephemerals in the tree; with a quota for them, also those in flight. */
  private int ephemerals;

  /** Whether the session has written since {@link #ephemerals} was counted. */
  private boolean hasWritten;

  Tenancy(ClientSession session, SessionLoop loop) {
    this.session = session;
    this.loop = loop;
    this.rules = loop.rules();
    this.tenant =
        loop.tenants().connected(loop.rules().nameOf(session.ids(), null), loop.nowNanos());
  }

  Tenant tenant() {
    return tenant;
  }

  /** The client has asked for a session. */
  void sessionBegins() {
    hasSession = true;
    tenant.sessionConnected(1);
  }

  void disconnected() {
    hasEnded = true;
    leave(tenant);
  }

  private void leave(Tenant left) {
    left.sessionConnected(hasSession ? -1 : 0);
    left.addEphemerals(-ephemerals);
    loop.tenants().disconnected(left);
  }

  /** The client's identities have changed. */
  void authenticated() {
    rules = null;
    update();
  }

  /** Learns from a request which path the client uses, unless that is known. */
  void learnPlace(Request request) {
    if (place == null
        && !request.parts().isEmpty()
        && request.parts().getFirst() instanceof Request.OfPath of
        && !Extensions.isAnnouncement(of.path())
        && !of.path().equals(AVAILABILITY_ZONE)) {
      firstPath = of.path().substring(0, Math.min(of.path().length(), MAX_PATH_LENGTH));
      place = loop.rules().placeOf(firstPath);
      rules = place == null || place.isEmpty() ? rules : null;
      update();
    }
  }

  /** A client that is denied access to a tenant's path must not use up that tenant's limits. */
  private @Nullable String admittedPlace() {
    String top = place;
    return top == null || top.isEmpty() || loop.look(tree -> tree.admits(top, session.ids()))
        ? top
        : null;
  }

  /** Whether the session is ending, because its tenant has too many. */
  boolean isRefused() {
    return isRefused;
  }

  /**
   * Lets a request pass a tenant's exceeded rate, and returns whether it did. The end of a session
   * makes room for other sessions, and an operator at a limited address must be able to remove the
   * limit.
   */
  boolean exempt(@Nullable Request request) {
    if (request != null && exemptions < MAX_EXEMPTIONS && servesChangeOfLimits(request)) {
      exemptions++;
      return true;
    }
    return request instanceof Request.CloseSession;
  }

  /** The console and the commands check permissions before they read or write the limits. */
  private static boolean servesChangeOfLimits(Request request) {
    return switch (request) {
      case Request.WhoAmI _, Request.GetAcl _, Request.Sync _ -> true;
      case Request.OfChildren of when of.path().equals(Paths.ROOT) -> true;
      default ->
          request.parts().stream()
              .allMatch(part ->
                  part instanceof Request.OfPath of
                      && ((of.path() + "/").startsWith(Paths.ZOOKEEPER + "/")
                          || of.path().equals(TenantSpec.NO_TENANT_PATH)));
    };
  }

  /** Whether a request would create more ephemerals than the quota permits. */
  boolean exceedsEphemerals(Request request) {
    long most = tenant.quota().ephemerals();
    int more = most < 0 ? 0 : request.ephemeralCount();
    return more > 0 && loop.admission().usage(tenant).ephemerals() + more > most;
  }

  /** A request was passed to the replica. */
  void submitted(Submission submission) {
    Request request = submission.request();
    if (!submission.isRenewal() && request instanceof Request.CreateSession) {
      rulesOfNewSession = loop.rules();
    } else if (rulesOfNewSession != null && request.ephemeralCount() > 0) {
      rulesOfNewSession = null;
    }
    // A new session has no ephemerals, but a renewed one may have.
    hasWritten |= submission.isRenewal() || !(request instanceof Request.CreateSession);
    if (tenant.quota().ephemerals() >= 0 && !hasEnded) {
      addEphemerals(request.ephemeralCount());
    }
  }

  /** The replica has answered all requests. */
  void settled() {
    if (tenant.quota().ephemerals() >= 0) {
      countEphemerals();
    }
  }

  /** Takes the number of ephemerals from the tree, where other clients can delete them, too. */
  void countEphemerals() {
    boolean hasInFlight = tenant.quota().ephemerals() >= 0 && !session.requests().isSettled();
    if ((hasWritten || ephemerals > 0) && !hasEnded && !hasInFlight) {
      hasWritten = !session.requests().isSettled();
      addEphemerals(loop.look(tree -> tree.ephemeralCount(session.sessionId())) - ephemerals);
    }
  }

  int ephemerals() {
    return ephemerals;
  }

  private void addEphemerals(int change) {
    ephemerals += change;
    tenant.addEphemerals(change);
  }

  /** Whether {@link #update} has work to do when the replica has answered all requests. */
  @SuppressWarnings("ReferenceEquality") // the rules are replaced when they change
  boolean isOutdated() {
    return rules != loop.rules() && !hasEnded;
  }

  /** Finds the tenant again if anything has changed. */
  @SuppressWarnings("ReferenceEquality") // the rules are replaced when they change
  void update() {
    if (!isOutdated() || !session.requests().isSettled()) {
      return;
    }
    rules = loop.rules();
    place = place == null ? null : rules.placeOf(firstPath);
    Tenant before = tenant;
    tenant =
        loop.tenants().connected(rules.nameOf(session.ids(), admittedPlace()), loop.nowNanos());
    String refusal =
        tenant != before && rules == rulesOfNewSession && session.isServing()
            ? loop.admission().admitToTenant(tenant, loop.nowNanos())
            : null;
    tenant.sessionConnected(hasSession ? 1 : 0);
    tenant.addEphemerals(ephemerals);
    leave(before);
    if (tenant != before) {
      loop.look(tree -> {
        loop.watches().recount(session);
        return true;
      });
    }
    if (refusal != null) {
      isRefused = true;
      session.requests().refuseSession(refusal);
    }
  }
}
