package conclave.replica.session;

import conclave.replica.Delivery;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds back an event loop's deliveries and lets its sessions wait: during an election, and while
 * the member has no permission to answer. The event loop compares the permission with its own
 * clock, so a blocked replica silences its member.
 */
final class DeliveryGate {
  /** A client whose pings stay unanswered for longer has too little time to reconnect elsewhere. */
  private static final int TIMEOUT_DIVISOR = 3;

  /** Also with a shorter electionPauseMs, because each term begins without a permission. */
  private static final long MIN_WAIT_MS = 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final SessionLoop loop;
  private final Queue<Delivery> held = new ArrayDeque<>();
  private boolean isElecting;

  /** When the permission has ended, or {@link #NEVER} while there is one. */
  private long lapsedAtMs = NEVER;

  DeliveryGate(SessionLoop loop) {
    this.loop = loop;
  }

  boolean isPaused() {
    return isElecting || lapsedAtMs != NEVER;
  }

  private long nowMs() {
    return loop.nowNanos() / 1_000_000;
  }

  /** Returns whether the member may answer, and otherwise lets all sessions wait. */
  boolean checkPermission() {
    long untilMs = loop.answersUntilMs();
    if (nowMs() < untilMs) {
      return true;
    }
    if (lapsedAtMs == NEVER) {
      lapsedAtMs = untilMs;
      letSessionsWait();
    }
    return false;
  }

  private void letSessionsWait() {
    loop.sessions().filter(session -> !session.isNew()).forEach(ClientSession::awaitLeader);
  }

  private void releaseUnlessPaused() {
    if (!isPaused()) {
      // Their heartbeats have waited in the sockets.
      loop.queues().withoutLeader().forEach(ClientSession::touch);
    }
    // A touch checks the permission again.
    if (!isPaused()) {
      loop.queues().releaseAfterElection();
    }
  }

  boolean hasMore() {
    return !isPaused() && !held.isEmpty() || loop.hasDeliveries();
  }

  /** Returns the next delivery that may be passed on, or null. */
  @Nullable Delivery poll() {
    // Before the queue is read: the replica closes connections before it extends the permission.
    boolean isPermitted = checkPermission();
    while (isPaused() || held.isEmpty()) {
      Delivery next = loop.poll();
      if (next instanceof Delivery.Pause step) {
        process(step);
      } else if (next == null && isPermitted && lapsedAtMs != NEVER) {
        closeOverdue();
        lapsedAtMs = NEVER;
        releaseUnlessPaused();
      } else if (next == null || !isPaused() || next instanceof Delivery.Close) {
        return next;
      } else {
        held.add(next);
      }
    }
    return held.poll();
  }

  private void process(Delivery.Pause step) {
    isElecting = step == Delivery.Pause.BEGIN;
    if (isElecting) {
      letSessionsWait();
      return;
    }
    if (step == Delivery.Pause.ABORT) {
      close(session -> true);
    }
    // The new term has its own permission.
    lapsedAtMs = NEVER;
    checkPermission();
    releaseUnlessPaused();
  }

  /**
   * Closes the connections that have waited for a third of their session's timeout, or for the
   * whole pause.
   */
  void closeOverdue() {
    long lapsedMs = lapsedAtMs == NEVER ? 0 : nowMs() - lapsedAtMs;
    boolean isOver = !isElecting && lapsedMs >= Math.max(MIN_WAIT_MS, loop.electionPauseMs());
    close(session ->
        isOver
            || Math.max(lapsedMs, session.requests().leaderlessMs())
                >= session.timeoutMs() / TIMEOUT_DIVISOR);
  }

  private void close(Predicate<ClientSession> which) {
    for (ClientSession session : loop.queues().withoutLeader()) {
      if (session.isOpen() && which.test(session)) {
        session.requests().clear();
        session.link().close();
      }
    }
  }
}
