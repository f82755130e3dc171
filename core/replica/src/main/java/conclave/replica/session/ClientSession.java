package conclave.replica.session;

import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.RecordTooLargeException;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import conclave.protocol.status.ClientKind;
import conclave.protocol.status.ClientTie;
import conclave.replica.Client;
import conclave.replica.Delivery;
import conclave.replica.Submission;
import conclave.replica.admission.ClientGate;
import conclave.replica.admission.MovableClient;
import conclave.replica.admission.Tenant;
import conclave.replica.admission.WaitReason;
import conclave.replica.admission.Waiter;
import conclave.state.Caller;
import conclave.state.CapturedReply;
import conclave.state.ClientQuota;
import conclave.state.SessionExpiry;
import conclave.state.WatchCount;
import conclave.state.WatchEvent;
import conclave.state.Watcher;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one client connection: answers reads, passes writes to the replica, and
 * sends replies and events in the order that clients rely on.
 *
 * <ul>
 *   <li>Replies leave in the order of their requests, except those to pings and authentication
 *       ({@link RequestQueue}).
 *   <li>The event of a change leaves before any reply that shows the change ({@link Reads}).
 *   <li>The zxids of replies never decrease, except 0 after authentication and -1 after an unknown
 *       request.
 * </ul>
 *
 * <p>Belongs to an event loop, except {@link #deliver}. The simulator's tests replace single rules
 * to check that it would notice.
 */
public class ClientSession implements Client, Waiter, MovableClient {

  private enum Stage {
    NEW,
    /** The replica creates or renews the session; requests behind the handshake wait. */
    HANDSHAKE,
    OPEN,
    /** The client has disconnected; writes that it sent earlier are still taken. */
    LEAVING,
    /** No more requests are processed; replies may still leave. */
    CLOSING,
    CLOSED
  }

  /** xid and type. */
  private static final int REQUEST_HEADER_BYTES = 8;

  private final SessionLoop loop;
  private final ClientLink link;
  private final Handshake handshake;
  private final RequestQueue requests;
  private final Tenancy tenancy;

  private Stage stage = Stage.NEW;
  private List<Id> ids;

  /** Whether the client has authenticated as the configuration demands. */
  private boolean isAuthenticated;

  private Caller reader;
  private long sessionId;
  private SessionExpiry.@Nullable Handle session;
  private boolean hasWatches;
  private final Dialect dialect = new Dialect();
  private boolean hasAnnouncedSyncLimit;
  private boolean hasInputEnded;
  private @Nullable LongReply longReply;

  /** The ties despite which the client is being released; null unless it is. */
  private @Nullable Set<ClientTie> releaseDespite;

  /** The zxid of the newest reply. */
  private long newestZxid;

  /**
   * @param ids of the client's address
   * @param isAuthenticated whether they suffice for requests
   */
  public ClientSession(SessionLoop loop, ClientLink link, List<Id> ids, boolean isAuthenticated) {
    this.loop = loop;
    this.link = link;
    this.ids = ids;
    this.isAuthenticated = isAuthenticated;
    this.reader = new Caller(0, 0, ids);
    this.handshake = new Handshake(this, loop, link);
    this.requests = new RequestQueue(this, loop, link);
    this.tenancy = new Tenancy(this, loop);
  }

  // --- any thread

  @Override
  public long sessionId() {
    return sessionId;
  }

  @Override
  public Object tenantKey() {
    return tenant().name();
  }

  @Override
  public boolean hasReadKeeperFlags() {
    return dialect.hasReadKeeperFlags();
  }

  @Override
  public WatchCount watchCount() {
    return tenant().watches();
  }

  @Override
  public void deliver(Delivery delivery) {
    loop.offer(delivery);
  }

  @Override
  public void deliverToAll(WatchEvent event, List<Watcher> watchers) {
    loop.offer(new Delivery.Events(this, event, watchers));
  }

  // --- the state of the connection

  /** Whether the client hasn't sent its handshake yet. */
  public boolean isNew() {
    return stage == Stage.NEW;
  }

  public boolean isHandshaking() {
    return stage == Stage.HANDSHAKE;
  }

  /** Whether the client gets replies and events. */
  public boolean isServing() {
    return stage == Stage.OPEN;
  }

  boolean isLeaving() {
    return stage == Stage.LEAVING;
  }

  /** Whether requests may still be processed. */
  public boolean isOpen() {
    return stage.compareTo(Stage.CLOSING) < 0;
  }

  boolean isClosed() {
    return stage == Stage.CLOSED;
  }

  public boolean hasSession() {
    return session != null;
  }

  /** For how long the client has sent nothing that extends its session. */
  public long silentMs() {
    return session == null ? 0 : loop.nowNanos() / 1_000_000 - session.heardMs();
  }

  /** The negotiated session timeout. */
  public int timeoutMs() {
    return handshake.timeoutMs();
  }

  /** Whether the client isn't read because the event loop has too many requests in process. */
  public boolean isThrottled() {
    return requests.isThrottled();
  }

  /** Writes that the replica hasn't answered. */
  public long outstanding() {
    return requests.outstanding();
  }

  /** Bytes of requests that wait or are being processed, without small ones. */
  public long requestBytes() {
    return requests.requestBytes();
  }

  /** The session's ephemerals, as of {@link #updateTenant}. */
  public int ephemeralCount() {
    return tenancy.ephemerals();
  }

  /** The number of paths that the client watches. */
  public int watchedPaths() {
    return hasWatches ? loop.look(tree -> loop.watches().size(this)) : 0;
  }

  // --- from the client

  /** Whether the next frame may be passed on; otherwise {@link ClientLink#resume} follows. */
  public boolean acceptsFrames() {
    return isOpen() && !isHandshaking() && requests.isOpen();
  }

  /** The client has sent bytes, complete frames or not. */
  public void bytesReceived(int bytes) {
    touch();
    countBytes(bytes);
  }

  /** Counts bytes that are about to be processed towards the tenant's use and limits. */
  void countBytes(int bytes) {
    tenant().received(bytes);
    if (isServing() && loop.queues().hasTooManyBytes(tenant())) {
      requests.throttle();
    }
  }

  /**
   * Extends the session by its timeout. If that has passed, the leader may be ending the session.
   * Then the connection is closed, so that the client must renew its session with the leader.
   */
  public void touch() {
    loop.checkPermission();
    if (session == null || !isOpen()) {
      return;
    }
    if (loop.mayHaveExpired(session.heardMs(), session.timeoutMs())) {
      requests.clear();
      link.close();
    } else {
      session.touch(loop.nowNanos() / 1_000_000);
      requests.heard();
    }
  }

  /**
   * Processes a frame: first the handshake, then requests.
   *
   * @param bytes what the frame counts towards the client's limit; {@link ClientLink#released}
   *     returns it
   */
  public void processFrame(JuteReader in, int bytes) {
    if (isNew()) {
      handshake.process(in);
      return;
    }
    if (in.remaining() < REQUEST_HEADER_BYTES) {
      link.refuse("a request of " + in.remaining() + " bytes");
      return;
    }
    int frameBytes = in.remaining();
    int xid = in.readInt();
    int type = in.readInt();
    OpCode op = OpCode.of(type);
    if (op == null || !op.isClientRequest()) {
      link.released(bytes);
      link.reportClosing("request type " + type + " is not allowed for clients");
      requests.addUnknown(xid);
    } else if (op == OpCode.AUTH || op == OpCode.SASL) {
      link.authenticate(xid, read(op, in));
      link.released(bytes);
      loop.charge(this, SessionLoop.CONNECTION_BYTES + (long) SessionLoop.REPLY_BYTES * ids.size());
      requests.answeredAtOnce();
    } else {
      request(xid, read(op, in), bytes, frameBytes);
    }
  }

  private Request read(OpCode op, JuteReader in) {
    try {
      return Request.read(op, in);
    } catch (MalformedRecordException e) {
      link.reportRefusal("a request that can't be read, " + op);
      return new Request.Unreadable(op);
    }
  }

  /**
   * Processes a request, or lets it wait for its turn.
   *
   * @param bytes see {@link #processFrame}
   * @param frameBytes what it counts towards its tenant's rate
   */
  public void request(int xid, Request request, int bytes, int frameBytes) {
    requests.occupy(bytes);
    if (!isAuthenticated) {
      link.reportClosing("a request before authentication");
      reply(xid, 0, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, Reply.NOTHING);
      link.closeAfterReplies();
      requests.release(bytes);
    } else if (request instanceof Request.Ping) {
      replyWithNewestZxid(Xid.PING, ErrorCode.OK);
      requests.release(bytes);
      requests.answeredAtOnce();
    } else {
      tenancy.learnPlace(request);
      requests.add(xid, dialect.interpret(request), bytes, frameBytes);
    }
  }

  // --- authentication

  @Override
  public List<Id> ids() {
    return ids;
  }

  /** The client has proven identities. Requests in process keep those that it had before. */
  public void authenticated(List<Id> proven, boolean suffices) {
    ids = proven;
    isAuthenticated = suffices;
    reader = new Caller(sessionId, 0, proven);
    tenancy.authenticated();
  }

  /**
   * Replies at once, before requests that wait. The body follows also an error, as in ZooKeeper.
   */
  public void replyToAuthentication(int xid, ErrorCode error, Reply reply) {
    // Only the frames of a client that has left are processed without a leader.
    if (!isLeaving() || !loop.isPaused()) {
      reply(xid, 0, error, reply);
    }
  }

  /** The client as reads see it. */
  Caller reader() {
    return reader;
  }

  // --- from the replica

  /** The replica has answered a request. */
  void answered(Submission submission) {
    tenant().waited(submission.waitedMs() * 1_000_000);
    submission.delivered();
    tenant().fired(submission.events());
    requests.answered(submission.requestBytes());
    if (submission.request() instanceof Request.CreateSession) {
      handshake.answered(submission.isLost(), submission.session());
    } else if (submission.isLost() || submission.outcome().error() == ErrorCode.SESSION_MOVED) {
      // The outcome is unknown, or the session has moved and a reply here would be taken for one
      // of its new connection. As in ZooKeeper, the connection ends.
      if (isOpen()) {
        requests.clear();
        link.close();
      }
    } else {
      if (isOpen()) {
        reply(submission);
      }
      link.completed(submission);
    }
  }

  /** A watch has fired. The event leaves if the client may read the znode. */
  void notify(WatchEvent event) {
    SessionSettings settings = loop.settings();
    if (isServing()
        && (loop.isForAll(event)
            || settings.skipAcl()
            || event.isVisibleTo(ids, settings.schemes()))) {
      byte[] frame = loop.frameOf(event);
      tenant().sent(frame.length, loop.nowNanos());
      if (isSendingPieces()) {
        longReply().hold(frame.length, () -> link.sendEvent(event, frame));
      } else {
        link.sendEvent(event, frame);
      }
    }
  }

  // --- replies

  /** Starts a frame, to be sent with {@link #endReply} before another one is started. */
  JuteWriter beginReply() {
    JuteWriter writer = loop.scratch();
    writer.writeInt(0);
    return writer;
  }

  /** Notifies Conclave's client whether the following replies prove that its session is alive. */
  private void announceSyncLimit() {
    if (dialect.isConclave() && hasAnnouncedSyncLimit != loop.usesSyncLimit()) {
      hasAnnouncedSyncLimit = !hasAnnouncedSyncLimit;
      JuteWriter notice = new JuteWriter();
      notice.writeInt(0);
      ReplyHeader.write(notice, Xid.PING, newestZxid, ErrorCode.OK.code());
      notice.writeBool(hasAnnouncedSyncLimit);
      send(notice);
    }
  }

  void endReply(JuteWriter writer) {
    announceSyncLimit();
    send(writer);
  }

  private void send(JuteWriter writer) {
    writer.putInt(0, writer.length() - Integer.BYTES);
    tenant().sent(writer.length(), loop.nowNanos());
    if (isSendingPieces()) {
      byte[] frame = writer.toByteArray();
      longReply().hold(frame.length, () -> link.sendReply(frame, frame.length));
    } else {
      link.sendReply(writer.array(), writer.length());
    }
    loop.charge(this, Math.max(writer.length(), SessionLoop.REPLY_BYTES));
  }

  void reply(int xid, long zxid, ErrorCode error, Reply body) {
    boolean isForOldClients = loop.settings().legacyErrorCodes();
    JuteWriter writer = beginReply();
    ReplyHeader.write(writer, xid, zxid, (isForOldClients ? error.forOldClients() : error).code());
    if (isForOldClients && body instanceof Reply.OfMulti multi) {
      multi.forOldClients().write(writer);
    } else {
      body.write(writer);
    }
    endReply(writer);
  }

  /** Sends the reply to a read, in pieces if it is long. */
  void reply(int xid, long zxid, CapturedReply body) {
    JuteWriter writer = beginReply();
    ReplyHeader.write(writer, xid, zxid, body.error().code());
    if (body.remainingBytes() > loop.settings().pieceBytes()) {
      announceSyncLimit();
      longReply().begin(writer, body);
    } else {
      body.write(writer, Integer.MAX_VALUE);
      endReply(writer);
    }
  }

  /** Sends the reply to a request that the replica has executed. */
  private void reply(Submission submission) {
    Request request = submission.request();
    int xid = submission.caller().cxid();
    long zxid = submission.zxid();
    try {
      reply(xid, zxid, submission.outcome().error(), submission.outcome().reply());
    } catch (RecordTooLargeException e) {
      // A multi can be shorter than its reply. It is executed all the same.
      refuseReply(request.op(), e);
      return;
    }
    replied(true, request.op(), xid, zxid, submission.receivedNanos());
    if (request instanceof Request.CloseSession) {
      link.closeAfterReplies();
    }
  }

  private void refuseReply(OpCode op, RecordTooLargeException cause) {
    loop.charge(this, SessionLoop.MAX_REPLY_BYTES);
    link.refuse("a " + op + " whose reply can't be sent: " + cause.getMessage());
  }

  /** Refuses a read without showing a later zxid than the last reply. */
  void refuseRead(int xid, ErrorCode error) {
    reply(xid, newestZxid, error, Reply.NOTHING);
  }

  /** A reply has left that shows the tree at this zxid. */
  void replied(boolean isWrite, OpCode op, int xid, long zxid, long receivedNanos) {
    newestZxid = zxid;
    tenant().answered();
    link.answered(isWrite, op, xid, zxid, receivedNanos);
  }

  /**
   * Replies with the newest zxid whose events have left: a client that reconnects asks for the
   * events after the last zxid that it has seen. A write in process may have an older one.
   */
  void replyWithNewestZxid(int xid, ErrorCode error) {
    if (!isServing()) {
      return;
    }
    long applied = loop.lastAppliedZxid();
    boolean isCurrent = loop.catchUp();
    if (isServing()) {
      newestZxid = isCurrent && requests.isSettled() ? Math.max(newestZxid, applied) : newestZxid;
      reply(xid, newestZxid, error, Reply.NOTHING);
    }
  }

  /** Returns the long reply to the current read, which the first call creates. */
  LongReply longReply() {
    if (longReply == null) {
      longReply = new LongReply(this, loop);
      loop.longReplies().add(longReply);
    }
    return longReply;
  }

  boolean isSendingPieces() {
    return longReply != null && longReply.isSending();
  }

  void endLongReply() {
    if (longReply != null) {
      loop.longReplies().remove(longReply);
      longReply.release();
      longReply = null;
    }
  }

  // --- for the other classes of the session

  ClientLink link() {
    return link;
  }

  RequestQueue requests() {
    return requests;
  }

  /** The member has no leader: the handshake or the next frames wait. */
  void awaitLeader() {
    stage = isNew() ? Stage.HANDSHAKE : stage;
    requests.awaitLeader();
  }

  /** The handshake asks for this session. */
  void connecting(long id) {
    stage = Stage.HANDSHAKE;
    sessionId = id;
    reader = new Caller(id, 0, ids);
    tenancy.sessionBegins();
  }

  void connected(SessionExpiry.Handle handle) {
    stage = Stage.OPEN;
    session = handle;
    tenant().answered();
    newestZxid = loop.lastAppliedZxid();
    touch();
  }

  /** Applies changed quotas, and counts the session's ephemerals. Call regularly. */
  public void updateTenant() {
    tenancy.update();
    tenancy.countEphemerals();
  }

  Tenancy tenancy() {
    return tenancy;
  }

  /** What the clients of this tenant may use. */
  public ClientQuota quota() {
    return tenant().quota();
  }

  @Override
  public Tenant tenant() {
    return tenancy.tenant();
  }

  @Override
  public void waitEnded(WaitReason reason) {
    requests.waitEnded(reason);
  }

  /** The client has set watches, which are removed when it disconnects. */
  void setsWatches() {
    hasWatches = true;
  }

  // --- the move to another member

  @Override
  public @Nullable ClientKind kind() {
    return isServing() ? ClientKind.SESSIONS : null;
  }

  @Override
  public Set<ClientTie> ties() {
    Set<ClientTie> ties = EnumSet.allOf(ClientTie.class);
    ties.removeIf(tie -> !has(tie));
    return ties;
  }

  private boolean has(ClientTie tie) {
    return switch (tie) {
      case SHORT_TIMEOUT -> timeoutMs() < ClientGate.MIN_TIMEOUT_MS;
      case RETURNED -> loop.admission().gate().hasReturned(sessionId);
      case CLICKHOUSE -> dialect.isClickHouse();
      case LOCAL_SESSION -> loop.look(tree -> tree.sessionTimeoutMs(sessionId) == null);
      // ClickHouse always has ephemerals, and the option that releases it ends them.
      case EPHEMERALS ->
          !dialect.isClickHouse() && loop.look(tree -> tree.ephemeralCount(sessionId) > 0);
      case JSON, OTHER_LIBRARY, LOCK_WAIT -> false;
    };
  }

  /** {@link SessionLoop#processDeliveries} must follow. */
  @Override
  public void release(Set<ClientTie> despite) {
    if (isServing()) {
      releaseDespite = despite;
      loop.ready(this);
    }
  }

  boolean isBeingReleased() {
    return releaseDespite != null;
  }

  /** All requests are answered. The ties count only here, because a request may have added one. */
  void finishRelease() {
    Set<ClientTie> despite = releaseDespite;
    if (despite == null || isSendingPieces()) {
      return;
    }
    releaseDespite = null;
    if (despite.containsAll(ties()) && isServing()) {
      // A client pings after a third of its timeout. Any longer silence shortens the refusal.
      long overdueMs = Math.max(0, silentMs() - timeoutMs() / 3);
      loop.admission().gate().releasing(sessionId, loop.nowNanos() / 1_000_000 - overdueMs);
      link.closeAfterReplies();
    }
  }

  // --- the end

  /** The server stops: answers the requests in process, and takes no more. */
  public void stop() {
    requests.stop();
  }

  /**
   * The client has closed its side. The connection is closed in the tenant's turn, because
   * thousands may end at the same time.
   */
  public void inputEnded() {
    hasInputEnded = true;
    if (isServing() && loop.isTurnOver()) {
      loop.ready(this);
    } else {
      closeAfterInput();
    }
  }

  private void closeAfterInput() {
    hasInputEnded = false;
    long watches = watchedPaths();
    loop.charge(this, SessionLoop.CONNECTION_BYTES + SessionLoop.WATCH_BYTES * watches);
    link.closeAfterClient();
  }

  /** It is this session's turn. */
  void proceed() {
    if (hasInputEnded) {
      closeAfterInput();
    } else {
      handshake.proceed();
      requests.proceed();
    }
  }

  /** The connection is being closed. */
  public void close() {
    if (isOpen()) {
      stage = Stage.CLOSING;
    }
    endLongReply();
  }

  /** The client has disconnected. Writes that it sent earlier are still executed. */
  public void disconnected() {
    if (isClosed()) {
      return;
    }
    endLongReply();
    if (isServing()) {
      stage = Stage.LEAVING;
      link.resume();
    }
    stage = Stage.CLOSED;
    tenancy.disconnected();
    requests.submitWrites();
    if (hasWatches) {
      loop.look(tree -> {
        loop.watches().remove(this);
        return true;
      });
    }
    if (sessionId != 0) {
      loop.detach(this);
    }
  }
}
