package conclave.failover;

import conclave.failover.ElectionSession.Operation;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in the election for a {@link FailoverMachine}: handles sessions and the lock, and lets
 * the {@link Breadcrumb} continue while this node holds the lock.
 */
final class Candidacy {
  private enum Lock {
    UNKNOWN,
    FREE,
    MINE,
    OTHERS
  }

  private final Turn turn;
  private final MachineOptions options;
  private final Roster roster;
  private final FailBack failBack;
  private final ElectionSession session;
  private final Breadcrumb breadcrumb;

  private Lock lock = Lock.UNKNOWN;
  private String holder = "";
  private long holderToken;
  private long heldSinceMs;
  private long token;
  private long leaseEndMs;
  private boolean verified;
  private long verifyAtMs;
  private long joinAtMs;

  /** Whether this node took the lock while failover was paused. It then fences no other node. */
  private boolean takenWhilePaused;

  /**
   * Whether this node's service was active and may have restarted since, perhaps without its data.
   * This node then delays taking a free lock, until another node has held it.
   */
  private boolean mayHaveLostData;

  /** Whether becoming standby, or deleting the breadcrumb, has failed while giving up the lock. */
  private boolean disorderly;

  Candidacy(Turn turn, MachineOptions options, FailBack failBack) {
    this.turn = turn;
    this.options = options;
    this.failBack = failBack;
    roster = options.roster();
    session = new ElectionSession(turn, options);
    breadcrumb = new Breadcrumb(turn, roster, session);
  }

  // --- state

  Breadcrumb breadcrumb() {
    return breadcrumb;
  }

  boolean isOpen() {
    return session.isOpen();
  }

  boolean isConnected() {
    return session.isConnected();
  }

  boolean isSuspended() {
    return session.isSuspended();
  }

  boolean holdsLock() {
    return lock == Lock.MINE;
  }

  /**
   * Whether this node holds the lock and the breadcrumb names it, so that its service may be
   * active.
   */
  boolean hasWon() {
    return lock == Lock.MINE && breadcrumb.isWritten();
  }

  /** Whether the ensemble has confirmed this node's lock since the last reconnect. */
  boolean isVerified() {
    return session.isConnected() && verified;
  }

  /** The czxid of the last lock that this node held; 0 for none. */
  long token() {
    return token;
  }

  /** The data of the node that holds the lock; empty when it is free or not known. */
  String active() {
    return lock == Lock.MINE ? roster.self().data() : lock == Lock.OTHERS ? holder : "";
  }

  /** The data of another node that holds the lock; empty for none. */
  String otherActive() {
    return lock == Lock.OTHERS && !roster.isOwn(holder) ? holder : "";
  }

  /**
   * Whether another node holds the lock, or wrote the breadcrumb while the lock is free. Compares
   * only node names, because an earlier controller of this node may not have written a host proof.
   */
  boolean isReplaced() {
    String last = lock == Lock.OTHERS ? holder : breadcrumb.toFence();
    return !last.isEmpty() && !Identity.nodeOf(last).equals(roster.self().node());
  }

  boolean isDisorderly() {
    return disorderly;
  }

  void setDisorderly(boolean failed) {
    disorderly = failed;
  }

  long waitsForMs() {
    return session.waitsForMs();
  }

  /** Describes how this node became active, for the log line of a failover. */
  String victory() {
    return "token "
        + token
        + ", "
        + (turn.nowMs() - heldSinceMs)
        + " ms after it got the lock. "
        + breadcrumb.predecessor();
  }

  /** Records that the service may have restarted without its data. */
  void forget() {
    mayHaveLostData = true;
  }

  void remember() {
    mayHaveLostData = false;
  }

  // --- sessions

  void onConnected(Input.SessionConnected up) {
    if (session.isCurrent(up.generation())) {
      session.onConnected(up);
      verified = false;
      verifyAtMs = turn.nowMs();
      if (lock != Lock.MINE) {
        lock = Lock.UNKNOWN;
      }
    }
  }

  void onSuspended(Input.SessionSuspended down) {
    if (session.isCurrent(down.generation()) && session.isConnected()) {
      session.onSuspended();
      // A server without heartbeats may have answered the last reads while it was cut off.
      leaseEndMs = Math.min(leaseEndMs, turn.nowMs() + down.certainForMs());
      verified = false;
      turn.report(
          Event.Kind.SESSION,
          lock == Lock.MINE ? Event.Level.WARNING : Event.Level.DETAIL,
          "Lost the connection to the ensemble.");
    }
  }

  void onLost(Input.SessionLost lost) {
    if (session.isCurrent(lost.generation())) {
      end(session.onLost(lost.why()));
    }
  }

  /** Closes the session, and so releases the lock, before the ensemble can expire it. */
  void giveUpExpiredLease() {
    long aheadMs =
        options.demoteAheadMs() > 0
            ? Math.min(options.demoteAheadMs(), session.timeoutMs() / 2)
            : session.timeoutMs() / 6;
    if (lock == Lock.MINE && turn.due(leaseEndMs - aheadMs)) {
      turn.report(
          Event.Kind.SESSION,
          Event.Level.WARNING,
          "Releasing the lock: the ensemble doesn't respond, and the session may expire soon.");
      end(ElectionSession.RETRY_MS);
    }
  }

  /** Leaves the election for at least the given time. */
  void stayOut(long forMs) {
    end(0);
    session.stayClosed(forMs);
  }

  void end() {
    end(0);
  }

  private void end(long reopenAfterMs) {
    if (!session.isOpen()) {
      return;
    }
    session.close(reopenAfterMs);
    lock = Lock.UNKNOWN;
    holder = "";
    verified = false;
    breadcrumb.onSessionClosed();
  }

  // --- results of znode operations

  void onZnodes(Input input) {
    switch (input) {
      case Input.LockCreated created -> {
        if (session.concludes(created.generation(), Operation.CREATE_LOCK)) {
          hold(created.czxid());
        }
      }
      case Input.LockExists exists -> {
        if (session.concludes(exists.generation(), Operation.CREATE_LOCK)) {
          lock = Lock.UNKNOWN;
        }
      }
      case Input.LockSeen seen -> {
        if (session.concludes(seen.generation(), Operation.READ_LOCK)) {
          takeLock(seen.lock());
        }
      }
      case Input.LockDeleted deleted -> {
        if (session.concludes(deleted.generation(), Operation.DELETE_LOCK)) {
          lock = Lock.UNKNOWN;
        }
      }
      case Input.LockChanged changed -> {
        if (changed.generation() == session.generation() && lock != Lock.MINE) {
          lock = Lock.UNKNOWN;
        } else if (changed.generation() == session.generation()) {
          verifyAtMs = turn.nowMs();
        }
      }
      case Input.OperationFailed failed -> takeFailure(failed);
      case Input.BreadcrumbDeleted deleted -> {
        if (session.concludes(deleted.generation(), Operation.DELETE_BREADCRUMB)) {
          breadcrumb.onDeleted();
          end(0);
        }
      }
      default -> breadcrumb.onZnode(input);
    }
  }

  private void takeFailure(Input.OperationFailed failed) {
    Operation operation = session.fail(failed.generation());
    if (operation == null) {
      return;
    }
    if (failed.hopeless()) {
      turn.report(
          Event.Kind.SESSION,
          Event.Level.WARNING,
          "The ensemble refused a request: " + failed.why());
      stayOut(session.refusedMs());
      return;
    }
    session.delayNext();
    switch (operation) {
      case CREATE_LOCK, DELETE_LOCK -> lock = Lock.UNKNOWN;
      case READ_LOCK -> verifyAtMs = turn.nowMs();
      case READ_BREADCRUMB, WRITE_BREADCRUMB -> breadcrumb.invalidate();
      case DELETE_BREADCRUMB -> {
        // The server may have deleted the breadcrumb. If not, the next active node fences this one.
        turn.detail(Event.Kind.ELECTION, "The breadcrumb may still exist: " + failed.why());
        disorderly = true;
        end(0);
      }
    }
  }

  private void takeLock(@Nullable Znode seen) {
    if (seen != null && seen.owner() == session.id()) {
      hold(seen.czxid());
    } else if (lock == Lock.MINE) {
      turn.report(Event.Kind.ELECTION, Event.Level.WARNING, "Another client has deleted the lock.");
      end(options.pauseMs());
    } else if (seen == null) {
      if (lock != Lock.FREE) {
        // Leave other nodes a session timeout to take the lock: each live node notices within that
        // time.
        joinAtMs =
            turn.nowMs()
                + Math.max(options.joinDelayMs(), mayHaveLostData ? session.timeoutMs() : 0);
        breadcrumb.invalidate();
      }
      lock = Lock.FREE;
      verifyAtMs = turn.nowMs() + session.timeoutMs();
    } else {
      takeOther(seen);
    }
  }

  private void takeOther(Znode seen) {
    boolean same = seen.data().equals(holder);
    if (!same) {
      failBack.restart();
      if (roster.isNamesake(seen.data())) {
        turn.report(
            Event.Kind.ELECTION,
            Event.Level.WARNING,
            "Another controller, "
                + Identity.quoted(seen.data())
                + ", holds the lock and also uses the node name "
                + roster.self().node()
                + ". Give each node a unique name, and use the same names in all configurations.");
      }
    }
    holder = seen.data();
    holderToken = seen.czxid();
    lock = Lock.OTHERS;
    verifyAtMs = turn.nowMs() + session.timeoutMs();
    if (!roster.isOwn(holder)) {
      session.succeed();
      mayHaveLostData = false;
      if (same) {
        // The other node has held the lock for a session timeout, so its controller is running.
        breadcrumb.unblock();
      }
    }
  }

  /** Handles a response which proves that this node held the lock when it sent the request. */
  private void hold(long czxid) {
    if (lock != Lock.MINE) {
      lock = Lock.MINE;
      heldSinceMs = turn.nowMs();
      token = czxid;
      disorderly = false;
      breadcrumb.onLockTaken();
      turn.detail(Event.Kind.ELECTION, "Holding the lock, token " + czxid + ".");
    }
    if (breadcrumb.isWritten()) {
      session.succeed();
    }
    verified = session.isConnected();
    leaseEndMs = session.sentAtMs() + session.timeoutMs();
    verifyAtMs = turn.nowMs() + session.timeoutMs() / 6;
  }

  void onFencingEnded(Input.FencingEnded ended) {
    long pauseMs = breadcrumb.onFencingEnded(ended, holdsLock());
    if (pauseMs > 0) {
      stayOut(pauseMs);
    }
  }

  // --- next steps

  /**
   * Requests the next operation that is needed to get the lock and write the breadcrumb.
   *
   * @param stays whether this node may take part in the election
   * @param ready whether the service is standby, which is required before taking the lock
   * @param paused whether failover is paused: only the last active node may take the lock then, in
   *     whatever role its service is
   */
  void pursue(boolean stays, boolean ready, boolean paused) {
    if (!session.isOpen()) {
      if (stays && (ready || paused)) {
        session.openWhenDue();
      }
    } else if (session.isStuck()) {
      turn.report(
          Event.Kind.SESSION,
          Event.Level.WARNING,
          "A request to the ensemble did not complete in time. Opening a new session.");
      end(ElectionSession.RETRY_MS);
    } else if (session.isReady()) {
      switch (lock) {
        case UNKNOWN ->
            session.begin(Operation.READ_LOCK, new Action.ReadLock(session.generation(), true));
        case FREE -> {
          if (stays) {
            takeFreeLock(ready, paused);
          }
          if (session.isReady() && turn.due(verifyAtMs)) {
            // getData sets no watch on a missing znode, and another node may have taken the lock
            // since.
            session.begin(Operation.READ_LOCK, new Action.ReadLock(session.generation(), true));
          }
        }
        case OTHERS -> watchOther(stays && (ready || paused), paused);
        case MINE -> prepareToBeActive(stays, paused);
      }
    }
  }

  private void takeFreeLock(boolean ready, boolean paused) {
    if (paused && breadcrumb.isUnread()) {
      breadcrumb.read();
    } else if (paused ? breadcrumb.isMarked() : ready && turn.due(joinAtMs)) {
      takenWhilePaused = paused;
      session.begin(Operation.CREATE_LOCK, new Action.CreateLock(session.generation()));
    }
  }

  private void watchOther(boolean takesPart, boolean paused) {
    if (takesPart && roster.isOwn(holder)) {
      // The lock belongs to an earlier session of this node, which may live until its timeout.
      session.begin(
          Operation.DELETE_LOCK, new Action.DeleteLock(session.generation(), holderToken));
    } else if (turn.due(verifyAtMs)) {
      // Read the lock regularly, in case a watch event was lost.
      session.begin(Operation.READ_LOCK, new Action.ReadLock(session.generation(), false));
    } else if (takesPart && !paused && isLessPreferred(holder) && failBack.isDue()) {
      failBack.attempt();
    }
  }

  private boolean isLessPreferred(String data) {
    String node = roster.nodeOf(data);
    return node != null && roster.lessPreferred().contains(node);
  }

  private void prepareToBeActive(boolean stays, boolean paused) {
    if (!verified || turn.due(verifyAtMs)) {
      session.begin(Operation.READ_LOCK, new Action.ReadLock(session.generation(), false));
    } else if (stays && paused && takenWhilePaused && breadcrumb.hasToFence()) {
      // Another node has become active since this node read the breadcrumb.
      stayOut(options.pauseMs());
    } else if (stays) {
      breadcrumb.pursue(token);
    }
  }
}
