package conclave.failover;

import conclave.failover.ElectionSession.Operation;
import org.jspecify.annotations.Nullable;

/**
 * The breadcrumb, a znode that names the last active node. A node that takes the lock fences the
 * node that the breadcrumb names, and then writes its own name.
 */
final class Breadcrumb {
  private enum State {
    UNREAD,
    /** The breadcrumb names another node, which has to be fenced. */
    TO_FENCE,
    /** The breadcrumb is missing, or names this node or a fenced node. */
    TO_WRITE,
    WRITTEN,
    /**
     * The breadcrumb is being deleted because this node gives up the lock. Its service can't become
     * active any more.
     */
    TO_DELETE
  }

  private final Turn turn;
  private final Roster roster;
  private final ElectionSession session;

  private State state = State.UNREAD;
  private String data = "";
  private int version = -1;

  /** Whether this node's own breadcrumb may exist. If so, the next active node fences this one. */
  private boolean marked;

  /**
   * Whether an earlier controller of this node may have called {@code becomeActive}. That call may
   * still take effect.
   */
  private boolean inheritsAttempt = true;

  private long fencingId;
  private boolean fencingIsCurrent;
  private String predecessor = "";
  private String blockedBy = "";

  Breadcrumb(Turn turn, Roster roster, ElectionSession session) {
    this.turn = turn;
    this.roster = roster;
    this.session = session;
  }

  // --- state

  boolean isUnread() {
    return state == State.UNREAD;
  }

  boolean isWritten() {
    return state == State.WRITTEN;
  }

  int version() {
    return version;
  }

  boolean isMarked() {
    return marked;
  }

  /** Whether a {@code becomeActive} call of an earlier controller may still take effect. */
  boolean inheritsAttempt() {
    return inheritsAttempt;
  }

  /**
   * Records that the service is active, so that no earlier {@code becomeActive} call can still take
   * effect.
   */
  void settle() {
    inheritsAttempt = false;
  }

  boolean isFencing() {
    return fencingId != 0;
  }

  /** Whether the breadcrumb names another node, which isn't fenced yet. */
  boolean hasToFence() {
    return state == State.TO_FENCE;
  }

  /** The data of the node that has to be fenced; empty for none. */
  String toFence() {
    return hasToFence() ? data : "";
  }

  /** Whether this node may still have a breadcrumb to delete. */
  boolean leavesTraces() {
    return state == State.WRITTEN
        || state == State.TO_DELETE
        || session.isPending(Operation.WRITE_BREADCRUMB);
  }

  /** Describes the fencing of the last active node, for the log line of a failover. */
  String predecessor() {
    return predecessor;
  }

  /**
   * The reason why this node can't take over, with advice for the operator; empty when nothing
   * blocks it.
   */
  String blockedBy() {
    return blockedBy;
  }

  void unblock() {
    blockedBy = "";
  }

  // --- the lock and its session

  /** Prepares for a lock that this node has just taken. */
  void onLockTaken() {
    state = State.UNREAD;
    version = -1;
    predecessor = "";
  }

  void onSessionClosed() {
    state = State.UNREAD;
    version = -1;
    if (fencingId != 0 && fencingIsCurrent) {
      fencingIsCurrent = false;
      turn.act(new Action.CancelFencing(fencingId));
    }
  }

  /** Forgets what was read, because another node may have written the breadcrumb since. */
  void invalidate() {
    state = State.UNREAD;
  }

  // --- results of znode operations

  void onZnode(Input input) {
    if (input instanceof Input.BreadcrumbSeen seen) {
      if (session.concludes(seen.generation(), Operation.READ_BREADCRUMB)) {
        take(seen.breadcrumb());
      }
    } else if (input instanceof Input.BreadcrumbWritten written) {
      if (session.concludes(written.generation(), Operation.WRITE_BREADCRUMB)) {
        state = State.WRITTEN;
        version = written.version();
        session.succeed();
        blockedBy = "";
      }
    } else if (input instanceof Input.BreadcrumbRefused refused) {
      if (session.concludes(refused.generation(), Operation.WRITE_BREADCRUMB)) {
        state = State.UNREAD;
        session.delayNext();
      }
    }
  }

  private void take(@Nullable Znode seen) {
    version = seen == null ? -1 : seen.version();
    data = seen == null ? "" : seen.data();
    // This controller has made its own service standby, so it doesn't fence its own node.
    boolean own = seen != null && roster.isOwn(seen.data());
    marked = own;
    // If this node's breadcrumb is gone, an earlier controller deleted it when it stopped, or was
    // fenced.
    inheritsAttempt &= own;
    state = seen == null || own ? State.TO_WRITE : State.TO_FENCE;
    predecessor =
        seen == null
            ? "No other node had to be fenced."
            : "This node was also the last active one.";
  }

  void onDeleted() {
    marked = false;
  }

  /**
   * Handles the end of a fencing.
   *
   * @return how long this node stays out of the election because the other node isn't fenced; 0 if
   *     it continues
   */
  long onFencingEnded(Input.FencingEnded ended, boolean holdsLock) {
    if (ended.id() != fencingId) {
      return 0;
    }
    fencingId = 0;
    boolean current = fencingIsCurrent && state == State.TO_FENCE && holdsLock;
    fencingIsCurrent = false;
    if (!current) {
      turn.detail(Event.Kind.FENCING, "Fencing ended after the lock was lost: " + ended.detail());
      turn.change();
      return 0;
    }
    if (ended.fenced()) {
      turn.detail(Event.Kind.FENCING, "Fenced: " + ended.detail());
      predecessor = "It took over from " + ended.detail() + ".";
      state = State.TO_WRITE;
      return 0;
    }
    long pauseMs = session.retryMs();
    blockedBy = "can't take over: " + ended.detail();
    turn.report(
        Event.Kind.FENCING,
        Event.Level.WARNING,
        "Not fenced: " + ended.detail() + ". The next attempt is in " + pauseMs + " ms.");
    return pauseMs;
  }

  // --- next steps

  void read() {
    session.begin(Operation.READ_BREADCRUMB, new Action.ReadBreadcrumb(session.generation()));
  }

  /**
   * Reads the breadcrumb, fences the node that it names, or writes it. Call this only while this
   * node holds the lock.
   */
  void pursue(long token) {
    switch (state) {
      case UNREAD -> read();
      case TO_FENCE -> {
        if (fencingId == 0) {
          fence(token);
        }
      }
      case TO_WRITE -> {
        marked = true;
        session.begin(
            Operation.WRITE_BREADCRUMB, new Action.WriteBreadcrumb(session.generation(), version));
      }
      case WRITTEN, TO_DELETE -> {}
    }
  }

  private void fence(long token) {
    fencingId = turn.newId();
    fencingIsCurrent = true;
    turn.detail(
        Event.Kind.FENCING,
        "Fencing the old active node: " + Identity.quoted(Identity.nodeOf(data)));
    turn.act(new Action.Fence(fencingId, data, token));
  }

  /** Deletes the breadcrumb. Call this only when the service is known to be standby. */
  void delete() {
    if (state == State.WRITTEN && session.isReady()) {
      state = State.TO_DELETE;
      session.begin(
          Operation.DELETE_BREADCRUMB, new Action.DeleteBreadcrumb(session.generation(), version));
    }
  }
}
