package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.tenant.TenantLimit;
import conclave.replica.Submission;
import conclave.replica.admission.RecentCount;
import conclave.replica.admission.RequestThrottle;
import conclave.replica.admission.WaitReason;
import conclave.replica.admission.Waits;
import conclave.state.Caller;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one client, in the order in which they are processed: a read waits for the writes
 * before it, and everything behind such a read waits for the read.
 *
 * <p>The client isn't read while its requests, or those of all clients of the event loop, exceed
 * their limits. Otherwise, it could fill the server's memory with requests.
 */
final class RequestQueue {

  /**
   * @param request null for an unknown one, which ends the connection
   * @param frameBytes its length, which counts towards the tenant's rate when it is processed
   * @param throttled whether it waits for the request throttle
   */
  private record Waiting(
      int xid,
      @Nullable Request request,
      int bytes,
      int frameBytes,
      long receivedNanos,
      boolean throttled) {}

  /** Requests that may wait before no more are read. */
  private static final int MOST_WAITING = 1024;

  /** Pings and authentications within one to two seconds that never wait for a turn. */
  private static final int MOST_AT_ONCE = 32;

  private final ClientSession session;
  private final SessionLoop loop;
  private final ClientLink link;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
  private final Waits waits = new Waits();

  private long requestBytes;

  /** What the shared budget allows. Changes only with a new request, so no wake-up is missed. */
  private long allowedBytes = Long.MAX_VALUE;

  private long writesSubmitted;
  private long writesAnswered;

  /** No frame is read until the session's next turn, after a flood of pings or authentications. */
  private boolean framesWaitForTurn;

  /** Pings and authentications, by seconds. */
  private final RecentCount atOnce = new RecentCount();

  private boolean awaitsHeartbeat;

  /** An unknown request is the last one. */
  private boolean ended;

  /** The server stops. */
  private boolean stopped;

  RequestQueue(ClientSession session, SessionLoop loop, ClientLink link) {
    this.session = session;
    this.loop = loop;
    this.link = link;
  }

  /** Whether more requests may be added. */
  boolean isOpen() {
    return !ended
        && !stopped
        && (session.isLeaving()
            || waiting.size() < MOST_WAITING
                && !isThrottled()
                && !framesWaitForTurn
                && !session.isBeingReleased()
                && !waits.isActive(WaitReason.NO_LEADER)
                && !hasTooManyBytes()
                && !isBackedUp());
  }

  private boolean isBackedUp() {
    return session.isSendingPieces() || link.isBackedUp();
  }

  /** Writes that the replica hasn't answered. */
  long outstanding() {
    return writesSubmitted - writesAnswered;
  }

  /** Whether reads see the effects of all writes before them. */
  boolean isSettled() {
    return writesSubmitted == writesAnswered;
  }

  /** Whether a request goes through the replica. */
  private static boolean isWrite(@Nullable Request request) {
    return request != null && request.op().isOrdered();
  }

  void add(int xid, @Nullable Request request, int bytes, int frameBytes) {
    if (session.isLeaving() && !isWrite(request)) {
      release(bytes);
    } else if (!session.isLeaving() && waiting.isEmpty() && admit(request)) {
      session.tenant().started(frameBytes, loop.nowNanos());
      process(xid, request, bytes, loop.nowNanos());
    } else {
      waiting.addLast(
          new Waiting(
              xid,
              request,
              bytes,
              frameBytes,
              loop.nowNanos(),
              waits.isActive(WaitReason.THROTTLE)));
    }
  }

  /** A ping or an authentication has passed the queue. A flood of them takes turns, too. */
  void answeredAtOnce() {
    long second = loop.nowNanos() / 1_000_000_000;
    atOnce.add(second);
    framesWaitForTurn |= atOnce.get(second) > MOST_AT_ONCE && mustWaitForTurn();
  }

  /** An unknown request ends the connection, when everything before it is answered. */
  void addUnknown(int xid) {
    ended = true;
    add(xid, null, 0, 0);
  }

  /**
   * Returns whether the first request can be processed. If only the request throttle or the end of
   * the event loop's turn prevents it, the event loop continues here when it can.
   */
  private boolean admit(@Nullable Request request) {
    // Waits until no write is in flight, because only then can a new quota take effect.
    session.tenancy().update();
    if (session.tenancy().isOutdated() || loop.isPaused() || mustWaitForQuota(request)) {
      return false;
    }
    if (!isWrite(request)) {
      return isSettled() && !waits.isActive(WaitReason.MEMORY) && !mustWaitForTurn();
    }
    if (stopped
        || isThrottled()
        || mustWaitForAudit(request)
        || !isSettled() && (exceedsEphemerals(request) || mustWaitForEvents())) {
      return false;
    }
    boolean isFull = loop.queues().isThrottling();
    if (isFull && !waits.isActive(WaitReason.THROTTLE)) {
      loop.count(SessionFigure.THROTTLE_WAITS, 1);
    }
    return !waitIf(isFull, WaitReason.THROTTLE);
  }

  /** Returns the condition, and lets the session wait if it is true. */
  private boolean waitIf(boolean condition, WaitReason reason) {
    if (condition && waits.begin(reason, loop.nowNanos())) {
      loop.queues().await(reason, session);
    }
    return condition;
  }

  private boolean exceedsEphemerals(@Nullable Request request) {
    return request != null && session.tenancy().exceedsEphemerals(request);
  }

  private boolean mustWaitForQuota(@Nullable Request request) {
    boolean isOver =
        session.tenant().exceedsQuota(loop.nowNanos()) && !session.tenancy().exempt(request);
    return waitIf(isOver, WaitReason.QUOTA);
  }

  private boolean mustWaitForAudit(@Nullable Request request) {
    boolean isAudited =
        !(request instanceof Request.CloseSession || request instanceof Request.Sync);
    return waitIf(isAudited && loop.isAuditFull(), WaitReason.AUDIT);
  }

  private boolean mustWaitForEvents() {
    boolean areTooMany = session.tenant().expectedEvents() > loop.eventsPerTurn();
    return waitIf(areTooMany, WaitReason.EVENTS);
  }

  /**
   * Some clients, such as kazoo 2.8, ping only after a third of their timeout without any reply.
   * The steady replies at a limited rate would cost them their sessions. No client pings after
   * closeSession.
   */
  private boolean mustWaitForHeartbeat() {
    awaitsHeartbeat =
        session.quota().hasRates()
            && !session.isBeingReleased()
            && !isClosing()
            && session.silentMs() > session.timeoutMs() * 2L / 5;
    return awaitsHeartbeat;
  }

  private boolean isClosing() {
    return !waiting.isEmpty() && waiting.getLast().request() instanceof Request.CloseSession;
  }

  /** The client has extended its session. */
  void heard() {
    if (awaitsHeartbeat) {
      awaitsHeartbeat = false;
      loop.ready(session);
    }
  }

  boolean mustWaitForTurn() {
    return waitIf(loop.isTurnOver(), WaitReason.TURN);
  }

  private void process(int xid, @Nullable Request request, int bytes, long receivedNanos) {
    if (request == null) {
      // As in ZooKeeper, with zxid -1.
      session.reply(xid, -1, ErrorCode.UNIMPLEMENTED, Reply.NOTHING);
      link.closeAfterReplies();
    } else if (session.tenancy().isRefused()) {
      release(bytes);
    } else if (isSettled() && exceedsEphemerals(request)) {
      link.reportRefusal(
          session
              .tenant()
              .refuse(TenantLimit.EPHEMERALS, "ephemerals", session.quota().ephemerals()));
      session.replyWithNewestZxid(xid, ErrorCode.BAD_ARGUMENTS);
      link.refused(request, ErrorCode.BAD_ARGUMENTS);
      release(bytes);
    } else if (isWrite(request)) {
      submit(xid, request, bytes, receivedNanos);
    } else if (loop.reads().serve(session, xid, request, receivedNanos)) {
      release(bytes);
    } else {
      waiting.addFirst(new Waiting(xid, request, bytes, 0, receivedNanos, false));
      mustWaitForTurn();
    }
  }

  /** Ends the session. After a mere closing of the connection, the client would return with it. */
  void refuseSession(String why) {
    submit(0, new Request.CloseSession(), 0, loop.nowNanos());
    link.refuse(why);
  }

  // --- limits

  boolean isThrottled() {
    return waits.isActive(WaitReason.CAPACITY);
  }

  /** Bytes of requests that wait or are being processed, without small ones. */
  long requestBytes() {
    return requestBytes;
  }

  private boolean hasTooManyBytes() {
    return requestBytes > Math.min(allowedBytes, loop.settings().clientRequestBytes());
  }

  /** A request of that length has arrived. */
  void occupy(int length) {
    requestBytes += length;
    if (length > 0) {
      allowedBytes = loop.admission().unread().requestBytesOfOneClient();
    }
  }

  /** A request is answered or dropped. */
  void release(int length) {
    if (length > 0) {
      boolean hadTooMany = hasTooManyBytes();
      requestBytes -= length;
      link.released(length);
      if (hadTooMany && !hasTooManyBytes()) {
        loop.ready(session);
      }
    }
  }

  /** Stops reading the client, until the event loop has caught up. */
  void throttle() {
    waitIf(true, WaitReason.CAPACITY);
  }

  /** The current read waits until {@link #retryRead}. */
  void awaitMemory() {
    waitIf(true, WaitReason.MEMORY);
  }

  void retryRead() {
    if (waits.isActive(WaitReason.MEMORY)) {
      waitEnded(WaitReason.MEMORY);
      loop.ready(session);
    }
  }

  void awaitLeader() {
    waitIf(true, WaitReason.NO_LEADER);
  }

  /** The time since {@link #awaitLeader}. */
  long leaderlessMs() {
    return waits.waitedNanos(WaitReason.NO_LEADER, loop.nowNanos()) / 1_000_000;
  }

  void waitEnded(WaitReason reason) {
    long nanos = waits.end(reason, loop.nowNanos());
    switch (reason) {
      case QUOTA -> session.tenant().waitedForQuota(nanos);
      case CAPACITY, TURN, EVENTS, MEMORY -> session.tenant().waited(nanos);
      case THROTTLE, NO_LEADER, AUDIT -> {
        // The first is counted for each request, and no tenant causes the others.
      }
    }
  }

  // --- the replica

  void submit(int xid, Request request, int bytes, long receivedNanos) {
    Caller caller = new Caller(session.sessionId(), xid, session.ids());
    Submission submission = new Submission(session, caller, request, receivedNanos, bytes);
    submission.queued(loop.nowNanos() - receivedNanos);
    if (request.usesExtension()
        && request.parts().stream().anyMatch(Request.RemoveRecursive.class::isInstance)) {
      int descendants = loop.look(tree -> tree.descendantsRemovedBy(request));
      submission.removes(descendants);
      session.tenant().removes(descendants);
    }
    submit(submission);
    if (loop.queues().exceedsCapacity(session.tenant())) {
      throttle();
    }
  }

  void submit(Submission submission) {
    writesSubmitted++;
    session.tenancy().submitted(submission);
    loop.queues().submitted(session.tenant(), submission.requestBytes());
    loop.submit(submission);
  }

  /** The replica has answered a request. */
  void answered(int bytes) {
    writesAnswered++;
    release(bytes);
    if (isSettled()) {
      session.tenancy().settled();
      if (waits.isActive(WaitReason.EVENTS)) {
        waitEnded(WaitReason.EVENTS);
      }
      if (!waiting.isEmpty() || session.isBeingReleased()) {
        loop.ready(session);
      }
    }
  }

  // --- requests that wait

  /** Continues with the requests that wait, then with those not read yet. */
  void proceed() {
    if (waits.isActive(WaitReason.TURN)) {
      framesWaitForTurn = false;
      waitEnded(WaitReason.TURN);
    }
    if (session.isSendingPieces()) {
      session.longReply().proceed();
    }
    while (session.isServing() && !isBackedUp() && processFirst()) {
      continue;
    }
    if (session.isBeingReleased() && waiting.isEmpty() && isSettled()) {
      session.finishRelease();
    }
    link.resume();
    loop.flush();
  }

  /** Processes the first request that waits, if there is one whose turn it is. */
  private boolean processFirst() {
    Waiting first = waiting.peekFirst();
    if (first == null || loop.isPaused() || mustWaitForHeartbeat()) {
      return false;
    }
    long waitedMs = (loop.nowNanos() - first.receivedNanos()) / 1_000_000;
    RequestThrottle throttle = first.throttled() ? loop.settings().throttle() : RequestThrottle.OFF;
    boolean isStale = throttle.isStale(waitedMs, session.timeoutMs());
    boolean canWait = first.request() instanceof Request.CloseSession;
    if (isStale && throttle.dropStale() && !canWait) {
      // The requests behind it must not be executed without it.
      loop.count(SessionFigure.DROPPED_REQUESTS, waiting.size());
      clear();
      link.refuse("a request that has waited for longer than its session lasts");
      return false;
    }
    boolean isRefused = first.request() != null && !canWait && throttle.refuses(waitedMs);
    if (isRefused ? !isSettled() : !admit(first.request())) {
      return false;
    }
    waiting.removeFirst();
    if (first.throttled()) {
      session.tenant().waited(waitedMs * 1_000_000);
      loop.count(SessionFigure.THROTTLE_QUEUE_TIME_MS, waitedMs);
      loop.count(SessionFigure.STALE_REQUESTS, isStale ? 1 : 0);
    }
    if (isRefused) {
      loop.count(SessionFigure.THROTTLED_REQUESTS, 1);
      session.replyWithNewestZxid(first.xid(), ErrorCode.THROTTLED_OP);
      if (first.request() != null) {
        link.refused(first.request(), ErrorCode.THROTTLED_OP);
      }
      release(first.bytes());
    } else {
      session.tenant().started(first.frameBytes(), loop.nowNanos());
      process(first.xid(), first.request(), first.bytes(), first.receivedNanos());
      if (isClosing() && session.quota().hasRates()) {
        // The expiry would drop the last writes of a client that waits for its closeSession.
        session.touch();
      }
    }
    return true;
  }

  // --- the end

  /** Drops the requests that wait. */
  void clear() {
    leaveAudit();
    for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
      release(next.bytes());
    }
  }

  private void leaveAudit() {
    if (waits.isActive(WaitReason.AUDIT)) {
      loop.queues().leaveAudit(session);
    }
  }

  /** The server stops: takes no more requests. */
  void stop() {
    stopped = true;
  }

  /**
   * The client has disconnected: submits its writes. Clients often do so after closeSession. Writes
   * that wait for the quota or the audit log are dropped, because a client could otherwise bypass
   * it by reconnecting.
   */
  void submitWrites() {
    boolean drops =
        stopped
            || session.tenancy().isRefused()
            || waits.isActive(WaitReason.QUOTA)
            || awaitsHeartbeat
            || loop.isAuditFull();
    leaveAudit();
    for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
      Request request = next.request();
      drops |= next.throttled() && loop.settings().throttle().dropsWithConnection();
      drops |= exceedsEphemerals(request);
      boolean closes = request instanceof Request.CloseSession && !stopped;
      if (request != null && isWrite(request) && (!drops || closes)) {
        submit(next.xid(), request, next.bytes(), next.receivedNanos());
      } else {
        release(next.bytes());
        loop.count(SessionFigure.DROPPED_REQUESTS, drops && !stopped ? 1 : 0);
      }
    }
    loop.flush();
  }
}
