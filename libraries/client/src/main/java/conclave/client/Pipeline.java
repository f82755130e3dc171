package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.Extensions;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests on one connection: sends them without waiting for replies, and matches the replies.
 * Confined to the client's thread, which may be behind the {@link Connection}.
 */
final class Pipeline {
  private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

  /** The number of queued bytes that are flushed immediately, even if more requests follow. */
  private static final int FLUSH_AT_BYTES = 32 * 1024;

  /** A writer whose buffer has grown beyond this size is replaced after a flush. */
  private static final int KEEP_BYTES = 128 * 1024;

  /** A {@link LeaderProbe} waits behind the requests in flight and their replies. */
  private static final int MAX_REQUESTS_BEFORE_PROBE = 1_000;

  private static final int MAX_BYTES_BEFORE_PROBE = 4 << 20;

  /** What each reply of a new burst of requests counts for, until smaller replies arrive. */
  private static final int UNKNOWN_REPLY_BYTES = MAX_BYTES_BEFORE_PROBE / 16;

  private final Session session;
  private final Connection connection;
  private final InetSocketAddress server;
  private final ClientOptions options;

  /** Bytes for the next flush. */
  private JuteWriter writer = new JuteWriter();

  private final Deque<Numbered> inFlight = new ArrayDeque<>();

  /** Authentication is answered out of order: the server doesn't queue it behind other requests. */
  private final Deque<PendingRequest<?>> authInFlight = new ArrayDeque<>();

  /** The first numbered request of the next flush, or null. */
  private Connection.@Nullable Receipt receipt;

  /** Whether the connection is about to end, so that further frames and requests are useless. */
  private boolean abandoned;

  /** Whether this client has found a reason to end the connection. */
  private boolean left;

  private boolean flushQueued;

  /** The server's extensions; null until a request needs one and the server has listed them. */
  private @Nullable Set<OpCode> extensions;

  private boolean hasAskedForExtensions;

  /** The bytes of all requests that were flushed. */
  private long sentBytes;

  /** The size of the largest recent reply. Each smaller reply lowers it by an eighth. */
  private long expectedReplyBytes;

  /**
   * @param sentAs the type on the wire, which determines that of the reply
   * @param offset the bytes of all earlier requests
   */
  private record Numbered(
      int xid, long sentNanos, OpCode sentAs, long offset, PendingRequest<?> pending) {}

  Pipeline(Session session, Connection connection, ClientOptions options) {
    this.session = session;
    this.connection = connection;
    this.server = connection.server();
    this.options = options;
  }

  InetSocketAddress server() {
    return server;
  }

  private boolean isUsable() {
    return !abandoned && connection.isUsable();
  }

  /**
   * Whether the request may be sent now. A request that may cause the end of a connection is sent
   * alone.
   */
  boolean accepts(PendingRequest<?> pending) {
    if (!isUsable() || extensions == null && pending.request().usesExtension()) {
      return false;
    }
    Numbered head = inFlight.peek();
    return head == null || !pending.isSuspect() && !head.pending.isSuspect() && !delaysProbes(head);
  }

  private boolean delaysProbes(Numbered head) {
    long bytes = sentBytes + writer.length() - head.offset + inFlight.size() * expectedReplyBytes;
    return (inFlight.size() >= MAX_REQUESTS_BEFORE_PROBE || bytes >= MAX_BYTES_BEFORE_PROBE)
        && session.status().isHolder()
        && (extensions == null || extensions.isEmpty() || connection.lacksHeartbeats())
        && !session.isClosing();
  }

  /** Asks for the server's extensions if this request is the first that needs one. */
  void prepareFor(PendingRequest<?> pending) {
    if (isUsable() && pending.request().usesExtension()) {
      askForExtensions(pending);
    }
  }

  /**
   * Lets the connection learn the kind of its server, which decides how a holder's session is
   * proven.
   *
   * @param next the request that follows, or null
   */
  void identifyServer(@Nullable PendingRequest<?> next) {
    if (extensions != null) {
      connection.identifiedSoon(!extensions.isEmpty());
    }
    askForExtensions(next);
  }

  private void askForExtensions(@Nullable PendingRequest<?> next) {
    if (hasAskedForExtensions) {
      return;
    }
    hasAskedForExtensions = true;
    PendingRequest<PendingRequest.Answer> asking =
        PendingRequest.own(new Request.GetData(Extensions.PATH, false), 0);
    asking
        .future()
        .whenComplete((answer, failure) -> {
          extensions = answer == null ? Set.of() : Extensions.announcedBy(answer.body());
          if (answer == null) {
            return;
          }
          connection.identifiedSoon(!extensions.isEmpty());
          // The server closes the connection after this refusal, which applies to any request.
          if (next != null
              && answer.header().err() == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH.code()) {
            next.answered(answer.header(), answer.body());
          }
        });
    send(asking);
  }

  /** Whether the server can decode the request. */
  boolean supports(Request request) {
    if (!request.usesExtension()) {
      return true;
    }
    if (request instanceof Request.Multi multi) {
      return multi.ops().stream().allMatch(this::supports);
    }
    // A server with filtered lists also has the wider multiRead.
    OpCode needed = request instanceof Request.MultiRead ? OpCode.FILTERED_LIST : request.op();
    return extensions != null && extensions.contains(needed);
  }

  /** Sends a request; its future completes with the answer, or when the connection ends. */
  void send(PendingRequest<?> pending) {
    send(pending, pending.request());
  }

  /** Sends {@code form} in place of the pending request itself. */
  void send(PendingRequest<?> pending, Request form) {
    if (!session.status().isHolder() && form.ephemeralCount() > 0) {
      session.status().becomeHolder(session.view().generation());
      identifyServer(pending);
    }
    int xid = pending.xid() == 0 ? connection.nextXid() : pending.xid();
    if (xid == Xid.AUTH) {
      authInFlight.add(pending);
    } else {
      if (inFlight.isEmpty()) {
        expectedReplyBytes = Math.max(expectedReplyBytes, UNKNOWN_REPLY_BYTES);
      }
      long now = receipt == null ? session.ports().nanoTime() : receipt.sentNanos();
      inFlight.add(new Numbered(xid, now, form.op(), sentBytes + writer.length(), pending));
      if (receipt == null && xid > 0) {
        receipt = new Connection.Receipt(xid, form.op(), now);
      }
    }
    writeRequest(xid, form);
  }

  /**
   * Fails the futures of overdue requests. The requests keep their places, since their answers may
   * still come.
   *
   * @return the earliest remaining deadline; {@link Long#MAX_VALUE} for none
   */
  long failOverdue(long nowNanos) {
    long next = Long.MAX_VALUE;
    List<PendingRequest<?>> overdue = new ArrayList<>();
    for (Numbered numbered : inFlight) {
      next = Session.earlier(next, deadlineOf(numbered.pending, nowNanos, overdue));
    }
    for (PendingRequest<?> pending : authInFlight) {
      next = Session.earlier(next, deadlineOf(pending, nowNanos, overdue));
    }
    // Failed last, since a callback may send other requests.
    overdue.forEach(this::failOverdue);
    leaveIfStuck(nowNanos);
    return next;
  }

  /**
   * Disconnects from a server that answers pings but not the next request, which would delay all
   * later requests.
   */
  private void leaveIfStuck(long nowNanos) {
    Numbered head = inFlight.peek();
    if (head == null || !head.pending.isOverdue(nowNanos)) {
      return;
    }
    long waitedMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - head.sentNanos);
    if (waitedMs > session.view().timeoutMs()) {
      close("no answer to " + head.pending.describe() + " for " + waitedMs + " ms");
    }
  }

  /** Returns the deadline, or records that it has passed and returns {@link Long#MAX_VALUE}. */
  private static long deadlineOf(
      PendingRequest<?> pending, long nowNanos, List<PendingRequest<?>> overdue) {
    if (!pending.isOverdue(nowNanos)) {
      return pending.deadlineNanos();
    }
    if (!pending.future().isDone()) {
      overdue.add(pending);
    }
    return Long.MAX_VALUE;
  }

  private void failOverdue(PendingRequest<?> pending) {
    pending.fail(
        new DeadlineException(
            ServerSearch.describe(server)
                + " did not answer "
                + pending.describe()
                + " in time; the request may or may not have been applied"));
  }

  /** Closes the connection. */
  void close(String why) {
    left = true;
    abandoned = true;
    connection.closeSoon(why);
  }

  /** Processes the frames of one read. */
  void received(List<Inbox.Frame> frames) {
    try {
      for (int i = 0; i < frames.size() && !abandoned; i++) {
        process(frames.get(i));
      }
    } catch (RuntimeException | Error e) {
      // Bytes that aren't the protocol, or a reply that the heap can't hold.
      abandoned = true;
      connection.failSoon(e);
    }
  }

  private void process(Inbox.Frame frame) {
    JuteReader in = new JuteReader(frame.bytes());
    ReplyHeader header = ReplyHeader.read(in);
    if (header.xid() != Xid.NOTIFICATION) {
      expectedReplyBytes = Math.max(frame.length(), expectedReplyBytes * 7 / 8);
    }
    if (frame.length() > frame.bytes().length) {
      tooLong(frame.length(), header);
      return;
    }
    switch (header.xid()) {
      case Xid.NOTIFICATION -> notification(header, WatcherEvent.read(in));
      case Xid.AUTH -> authAnswered(header);
      default -> answered(header, in);
    }
  }

  /** Drops only this reply. The connection stays open for other requests. */
  private void tooLong(int length, ReplyHeader header) {
    Numbered head = headFor(header);
    inFlight.remove();
    head.pending.fail(
        new TooLargeException(
            "the reply to "
                + head.pending.describe()
                + " has "
                + length
                + " bytes, more than maxReplyBytes="
                + options.maxReplyBytes()
                + (head.pending.repeatable() ? "" : "; the request itself was applied")));
    session.answered(head.pending, header, Reply.NOTHING);
    session.sendWaiting();
  }

  private void notification(ReplyHeader header, WatcherEvent event) {
    EventType type = EventType.of(event.type());
    if (type == null) {
      throw new IllegalStateException("the server sent an event of an unknown type: " + event);
    }
    session.notified(type, event.path(), header.zxid());
  }

  private void authAnswered(ReplyHeader header) {
    PendingRequest<?> pending = authInFlight.poll();
    if (pending != null) {
      pending.answered(header, Reply.NOTHING);
    }
  }

  /** The request that the server has to answer next. The reply must belong to it. */
  private Numbered headFor(ReplyHeader header) {
    Numbered head = inFlight.peek();
    if (head == null || head.xid != header.xid()) {
      // Replies come in the order of the requests. Anything else is a protocol error.
      throw new IllegalStateException(
          "the server answered request "
              + header.xid()
              + ", expected "
              + (head == null ? "none" : head.xid));
    }
    return head;
  }

  private void answered(ReplyHeader header, JuteReader in) {
    // Stays at the head until its reply is decoded. If that fails, the request fails with the
    // connection.
    Numbered head = headFor(header);
    Reply body = header.err() == 0 ? Reply.read(head.sentAs, in) : Reply.NOTHING;
    inFlight.remove();
    if (Connection.reportsExpiry(header, body)) {
      inFlight.addFirst(
          new Numbered(head.xid, head.sentNanos, head.sentAs, head.offset, head.pending.notDone()));
      abandoned = true;
      connection.expireSoon();
      return;
    }
    session.answered(head.pending, header, body);
    head.pending.answered(header, body);
    session.sendWaiting();
  }

  /**
   * Flushes after the tasks and frames that are queued now, so that their requests share a write.
   */
  private void writeRequest(int xid, Request request) {
    ConnectionOutput.encode(xid, request, writer);
    if (writer.length() >= FLUSH_AT_BYTES) {
      flush();
    } else if (!flushQueued) {
      flushQueued = true;
      session.execute(this::flushQueued);
    }
  }

  private void flushQueued() {
    flushQueued = false;
    flush();
  }

  /** Writes the requests that were sent since the last flush. */
  void flush() {
    if (writer.length() == 0) {
      return;
    }
    if (Thread.interrupted()) {
      // A callback has left the interrupt flag set, which would make the JDK close the socket.
      LOG.debug("Cleared the interrupt flag of the client's own thread");
    }
    sentBytes += writer.length();
    connection.write(writer, receipt);
    receipt = null;
    if (writer.array().length > KEEP_BYTES) {
      writer = new JuteWriter();
    } else {
      writer.reset();
    }
  }

  /**
   * Removes the unanswered requests, because the connection has ended.
   *
   * @param byClient whether this client has closed it, and not the server or the network
   */
  List<PendingRequest<?>> end(boolean byClient) {
    abandoned = true;
    List<PendingRequest<?>> unanswered = new ArrayList<>(authInFlight);
    Numbered head = inFlight.poll();
    if (head != null) {
      // The server had to answer this request next, so the request may be why it closed the
      // connection.
      unanswered.add(left || byClient ? head.pending : head.pending.lostAgain());
    }
    inFlight.forEach(numbered -> unanswered.add(numbered.pending));
    authInFlight.clear();
    inFlight.clear();
    return unanswered;
  }
}
