package conclave.client;

import static java.util.Objects.requireNonNull;

import conclave.client.ConnectionLostException.Obstacle;
import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.ErrorCode;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.OpCode;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to connect to one server and, if it succeeds, the connection: handshake, login and
 * heartbeats. Replies and events go to the {@link Pipeline}. It ends with exactly one call of
 * {@link SessionKeeper#connectionEnded}. Methods run on the network thread unless they say
 * otherwise.
 */
final class Connection extends ChannelInboundHandlerAdapter implements FrameSplitter.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private static final String EXPIRED = "the server has expired it";

  /** The letters "HTTP", read as a length. */
  private static final int HTTP = 0x48545450;

  /**
   * A request whose reply shows that the server has heard from the session.
   *
   * @param sentNanos not later than the request was written
   */
  record Receipt(int xid, OpCode op, long sentNanos) {}

  private final SessionKeeper keeper;
  private final InetSocketAddress server;
  private final ClientOptions options;
  private final ConnectRequest hello;
  private final int withinMs;
  private final long startedNanos;
  private final FrameSplitter frames;

  /** One for each write of the client's thread, so that certainty doesn't depend on that thread. */
  private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();

  /** When the newest of the receipts was sent. */
  private volatile long requestedNanos;

  private volatile @Nullable ConnectionOutput output;
  private @Nullable Inbox inbox;
  private volatile boolean isUsable = true;

  /** Whether the inbox has been full since the last proof of the session. */
  private boolean isBacklogged;

  /** The number of this connection's own request that awaits a reply; 0 for none. */
  private int ownXid;

  private OpCode ownOp = OpCode.SASL;

  private @Nullable Channel channel;
  private @Nullable ScheduledFuture<?> timer;
  private @Nullable String whyEnded;

  private @Nullable Obstacle obstacle;

  /** Whether the TLS handshake was successful. */
  private boolean encrypted;

  /** Whether the server has answered the handshake. */
  private boolean open;

  private boolean ended;

  /** Whether this client has closed the connection, and not the server or the network. */
  private boolean left;

  /** The heartbeat; null until the server has accepted a session. */
  private @Nullable Heartbeat heartbeat;

  /** The times at which the unanswered pings were sent. */
  private final Deque<Long> pingsSentNanos = new ArrayDeque<>();

  private final LeaderProbe probe;

  /** Whether the server also answers while it is cut off from the quorum. */
  private volatile boolean lacksHeartbeats;

  private @Nullable SaslLogin saslLogin;
  private @Nullable CompletableFuture<LoginStep> loginStep;
  private @Nullable ConnectResponse agreed;
  private long helloNanos;

  /**
   * @param withinMs the time limit for the server's answer to the handshake
   */
  Connection(
      SessionKeeper keeper,
      InetSocketAddress server,
      ClientOptions options,
      ConnectRequest hello,
      int withinMs) {
    this.keeper = keeper;
    this.startedNanos = keeper.ports().nanoTime();
    this.server = server;
    this.options = options;
    this.hello = hello;
    this.withinMs = withinMs;
    this.frames = new FrameSplitter(options.maxReplyBytes());
    this.probe = new LeaderProbe(this, keeper);
  }

  InetSocketAddress server() {
    return server;
  }

  private boolean isPlain() {
    return options.tls() == null;
  }

  /** Whether requests have a chance of an answer. From any thread. */
  boolean isUsable() {
    return isUsable;
  }

  /** From any thread. */
  int nextXid() {
    return keeper.nextXid();
  }

  /** Writes the frames of requests. From the client's thread. */
  void write(JuteWriter requests, @Nullable Receipt receipt) {
    if (receipt != null) {
      requestedNanos = receipt.sentNanos();
      receipts.add(receipt);
    }
    write(requests);
  }

  private void write(JuteWriter requests) {
    ConnectionOutput out = output;
    if (out != null) {
      out.write(requests);
    }
  }

  /** Closes the connection. From any thread. */
  void closeSoon(String why) {
    keeper.execute(() -> close(why));
  }

  /** Ends the connection because a frame can't be processed. From any thread. */
  void failSoon(Throwable cause) {
    keeper.execute(() -> fail(cause));
  }

  /** Reports that a reply says that the session has expired. From any thread. */
  void expireSoon() {
    keeper.execute(() -> {
      // Otherwise the next server reports the expiry.
      if (isUsable) {
        keeper.lose(EXPIRED);
      }
    });
  }

  /** Reports whether the server has Conclave's extensions. From any thread. */
  void identifiedSoon(boolean isConclave) {
    keeper.execute(() -> chooseProof(lacksHeartbeats || !isConclave));
  }

  /** From any thread. */
  boolean lacksHeartbeats() {
    return lacksHeartbeats;
  }

  private void chooseProof(boolean withoutHeartbeats) {
    lacksHeartbeats = withoutHeartbeats;
    if (mayProbe() && lacksHeartbeats) {
      probe.start(helloNanos);
    } else if (mayProbe()) {
      keeper.trustAnswers(helloNanos);
    }
  }

  private boolean mayProbe() {
    SessionStatus status = keeper.status();
    return isUsable && status.isHolder() && status.view().state() == SessionState.CONNECTED;
  }

  /** Passes replies and events to the receiver from now on, on the client's thread. */
  void deliverTo(Executor clientThread, Consumer<List<Inbox.Frame>> receiver) {
    inbox = new Inbox(requireNonNull(channel), keeper::execute, clientThread, receiver);
  }

  /** Asks the server to end the session. */
  void closeSession() {
    sendOwn(new Request.CloseSession());
  }

  /** Sets up the channel: first encryption, if configured, then this connection. */
  ChannelHandler initializer() {
    Connection conversation = this;
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel fresh) {
        Tls.addTo(fresh, server, options);
        if (isPlain()) {
          // Decryption keeps its input until it has a whole record.
          fresh.config().setRecvByteBufAllocator(keeper.received());
        }
        fresh.pipeline().addLast(conversation);
      }
    };
  }

  /** Closes the connection. */
  void close(String why) {
    left = true;
    end(why);
  }

  /** Stops processing frames. New requests wait for the next connection. */
  void abandon() {
    isUsable = false;
  }

  private void end(String why) {
    abandon();
    if (whyEnded == null) {
      whyEnded = why;
    }
    Channel current = channel;
    if (current != null) {
      current.close();
    } else {
      end();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (ended) {
      // The session has already abandoned this attempt.
      context.close();
      return;
    }
    channel = context.channel();
    helloNanos = keeper.ports().nanoTime();
    requestedNanos = helloNanos;
    output = new ConnectionOutput(context.channel(), isPlain());
    JuteWriter frame = new JuteWriter();
    frame.writeInt(0);
    hello.write(frame);
    frame.putInt(0, frame.length() - 4);
    write(frame);
    long usedNanos = helloNanos - startedNanos;
    timer =
        context
            .executor()
            .schedule(
                () -> close("no answer to the handshake within " + withinMs + " ms"),
                TimeUnit.MILLISECONDS.toNanos(withinMs) - usedNanos,
                TimeUnit.NANOSECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      Heartbeat beating = heartbeat;
      if (beating != null) {
        beating.received(keeper.ports().nanoTime());
      }
      frames.take(bytes, this);
    } finally {
      bytes.release();
      flushInbox();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    end();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(cause);
  }

  /** Ends the connection after an I/O error, or bytes that aren't the protocol. */
  private void fail(Throwable cause) {
    LOG.debug("Connection to {} failed", server, cause);
    // A server that refuses this client causes a reset if the handshake has arrived unread.
    boolean isRefusal = cause instanceof SocketException && !open && !encrypted;
    end(isRefusal ? whyUnanswered() : messageOf(cause));
  }

  /** Called when the socket could not be opened. */
  void connectFailed(Throwable cause) {
    if (cause instanceof ConnectTimeoutException) {
      whyEnded = "no connection within " + withinMs + " ms";
    } else if (cause instanceof ConnectException) {
      whyEnded = "connection refused";
      obstacle = Obstacle.CONNECTION_REFUSED;
    } else {
      whyEnded = messageOf(cause);
    }
    end();
  }

  private static String messageOf(Throwable cause) {
    for (Throwable t = cause; t != null; t = t.getCause()) {
      if (t instanceof NotSslRecordException) {
        return Tls.PLAIN_SERVER;
      } else if (t instanceof SSLException) {
        return "TLS failed: " + t.getMessage();
      }
    }
    String message = cause.getMessage();
    return message == null ? cause.toString() : message;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    encrypted |= event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess();
    context.fireUserEventTriggered(event);
  }

  /** Drops only this reply. The connection stays open for other requests. */
  @Override
  public void tooLong(int length, JuteReader in) {
    if (!isUsable) {
      return;
    }
    if (!open && length == HTTP) {
      obstacle = Obstacle.HTTP_PORT;
      throw new IllegalStateException(
          "it speaks HTTP, as etcd's port does; sessions need clientPort, or --listen-zookeeper-url");
    }
    if (!open) {
      throw new IllegalStateException(
          Tls.isRecord(length)
              ? Tls.TLS_SERVER
              : "the server answered the handshake with " + length + " bytes");
    }
    JuteWriter header = new JuteWriter();
    ReplyHeader.read(in).write(header);
    received(new Inbox.Frame(length, header.toByteArray()));
  }

  @Override
  public void frame(byte[] bytes) {
    if (!isUsable) {
      return;
    }
    if (open) {
      received(new Inbox.Frame(bytes.length, bytes));
    } else {
      handshake(ConnectResponse.read(new JuteReader(bytes)));
    }
  }

  private void received(Inbox.Frame frame) {
    JuteReader in = new JuteReader(frame.bytes());
    ReplyHeader header = ReplyHeader.read(in);
    if (header.xid() == Xid.PING && in.remaining() > 0) {
      // Not an answer: the server reports that syncLimit applies, or no longer does.
      chooseProof(in.readBool());
      return;
    }
    if (header.xid() == Xid.PING) {
      pingAnswered();
      return;
    }
    if (probe.awaits(header.xid())) {
      probeAnswered(header, in);
      return;
    }
    if (ownXid != 0 && header.xid() == ownXid) {
      ownAnswered(header, in);
      return;
    }
    Inbox to = inbox;
    if (to == null) {
      throw new IllegalStateException(
          "the server answered request " + header.xid() + ", expected none");
    }
    keeper.saw(header);
    checkReceipt(header, in);
    to.add(frame);
    if (header.xid() == Xid.AUTH && header.err() != 0) {
      flushInbox();
      keeper.authFailed();
    } else if (header.xid() != Xid.NOTIFICATION && reportsExpiry(header, Reply.NOTHING)) {
      flushInbox();
      keeper.lose(EXPIRED);
    }
  }

  private void checkReceipt(ReplyHeader header, JuteReader in) {
    Receipt next = receipts.peek();
    if (next != null && next.xid() == header.xid()) {
      receipts.remove();
      boolean hasResults = next.op() == OpCode.MULTI && header.err() == 0 && in.remaining() > 0;
      if (!reportsExpiry(header, hasResults ? Reply.read(OpCode.MULTI, in) : Reply.NOTHING)) {
        proven(next.sentNanos());
      }
    }
  }

  private void proven(long sentNanos) {
    if (!keeper.needsProbes()) {
      keeper.status().proven(sentNanos);
    }
    isBacklogged = false;
  }

  /** A failed check is a transaction, too. Other errors may come from the server alone. */
  private void probeAnswered(ReplyHeader header, JuteReader in) {
    if (reportsExpiry(header, header.err() == 0 ? Reply.read(OpCode.MULTI, in) : Reply.NOTHING)) {
      flushInbox();
      keeper.lose(EXPIRED);
    } else if (header.err() == 0) {
      probe.committed();
    }
  }

  private void flushInbox() {
    Inbox current = inbox;
    if (current != null) {
      current.flush();
      isBacklogged |= current.isFull();
    }
  }

  private void ownAnswered(ReplyHeader header, JuteReader in) {
    ownXid = 0;
    if (ownOp == OpCode.CLOSE_SESSION) {
      flushInbox();
      keeper.closedAtServer();
    } else if (reportsExpiry(header, Reply.NOTHING)) {
      keeper.lose(EXPIRED);
    } else {
      saslAnswered(header, header.err() == 0 ? Reply.read(OpCode.SASL, in) : Reply.NOTHING);
    }
  }

  private void handshake(ConnectResponse response) {
    cancelTimer();
    if (response.timeoutMs() <= 0) {
      keeper.lose(EXPIRED);
      return;
    }
    open = true;
    agreed = response;
    SaslOptions sasl = options.sasl();
    if (sasl == null) {
      startBeating(response);
      keeper.connected(this, response, helloNanos);
    } else {
      beginSasl(sasl);
    }
  }

  private void startBeating(ConnectResponse response) {
    Heartbeat beating = new Heartbeat(response.timeoutMs(), keeper.ports().nanoTime());
    heartbeat = beating;
    beat(beating);
  }

  /**
   * Logs in before any other request, so that the server checks permissions for the right client.
   */
  private void beginSasl(SaslOptions sasl) {
    loginStep(() -> {
      SaslLogin login = SaslLogin.begin(sasl, server.getHostString());
      return new LoginStep(login, login.firstToken());
    });
  }

  /**
   * The result of a login step.
   *
   * @param token the token to send; null at the end
   */
  private record LoginStep(SaslLogin login, byte @Nullable [] token) {}

  @FunctionalInterface
  private interface LoginWork {
    LoginStep done() throws SaslException;
  }

  /**
   * Runs a login step, which may wait for a key distribution centre, and continues with its result.
   * Meanwhile there are no heartbeats, as in ZooKeeper's client: if a server requires a login
   * (enforce.auth.enabled), an earlier ping ends the connection.
   */
  private void loginStep(LoginWork work) {
    cancelTimer();
    CompletableFuture<LoginStep> taken =
        ClientPorts.supply(
            () -> {
              try {
                return work.done();
              } catch (SaslException e) {
                throw new CompletionException(e);
              }
            },
            keeper.ports().logins());
    loginStep = taken;
    taken.whenComplete((done, failure) -> keeper.execute(() -> loginStepTaken(done, failure)));
  }

  private void loginStepTaken(@Nullable LoginStep step, @Nullable Throwable failure) {
    ConnectResponse response = agreed;
    Channel current = channel;
    if (ended || response == null || current == null || !current.isOpen()) {
      // The login, or the whole session, was cancelled meanwhile.
      return;
    }
    if (step == null) {
      loginFailed(ConclaveException.causeOf(failure));
      return;
    }
    startBeating(response);
    saslLogin = step.login();
    byte[] token = step.token();
    if (token == null) {
      keeper.connected(this, response, helloNanos);
    } else {
      sendOwn(new Request.Sasl(token));
    }
  }

  private void loginFailed(Throwable cause) {
    if (cause instanceof SaslException && !SaslLogin.isPassing(cause)) {
      LOG.warn("SASL login at {} failed: {}", server, cause.getMessage());
      keeper.authFailed();
    } else {
      close("SASL login failed: " + messageOf(cause));
    }
  }

  private void saslAnswered(ReplyHeader header, Reply body) {
    SaslLogin login = saslLogin;
    if (login == null) {
      throw new IllegalStateException("unexpected SASL reply: no request is in progress");
    }
    if (header.err() != 0) {
      LOG.warn("{} refused the SASL login", server);
      keeper.authFailed();
      return;
    }
    byte[] given = body instanceof Reply.OfToken answer ? answer.token() : null;
    byte[] token = given == null ? new byte[0] : given;
    loginStep(() -> new LoginStep(login, login.next(token)));
  }

  /** Pings when necessary, and disconnects from a silent server. */
  private void beat(Heartbeat beating) {
    Channel current = channel;
    if (current == null || ended) {
      return;
    }
    long now = keeper.ports().nanoTime();
    if (isBacklogged && isProofOverdue(beating, now)) {
      // The next connection has no watches or requests until the client's thread has caught up.
      close("more than " + (Inbox.MAX_BYTES >> 20) + " MiB wait for the client's thread");
      return;
    }
    beating.sent(requestedNanos);
    if (beating.isTimeToDisconnect(now)) {
      close("no data received for " + beating.silentMs(now) + " ms");
      return;
    }
    if (beating.isTimeToPing(now)) {
      pingsSentNanos.add(now);
      writeRequest(Xid.PING, new Request.Ping());
      beating.pinged(now);
      if (keeper.needsProbes() && mayProbe()) {
        // The client's thread may be too busy to identify this server.
        probe.start(helloNanos);
      }
    }
    timer =
        current
            .eventLoop()
            .schedule(() -> beat(beating), beating.nextCheckNanos(now), TimeUnit.NANOSECONDS);
  }

  /** Whether the session is at risk, because the answers to pings are behind unread frames. */
  private boolean isProofOverdue(Heartbeat beating, long nowNanos) {
    SessionStatus status = keeper.status();
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(status.view().timeoutMs());
    return status.untilExpiryNanos() < timeoutNanos / 2 || beating.isTimeToDisconnect(nowNanos);
  }

  private void pingAnswered() {
    Long sentNanos = pingsSentNanos.poll();
    if (sentNanos != null) {
      proven(sentNanos);
    }
  }

  /** Whether a reply says that the session has expired. */
  static boolean reportsExpiry(ReplyHeader header, Reply body) {
    return header.err() == ErrorCode.SESSION_EXPIRED.code() || isRolledBackAsExpired(body);
  }

  /** ZooKeeper's servers report the end of the session for the first operation of a transaction. */
  private static boolean isRolledBackAsExpired(Reply body) {
    if (body instanceof Reply.OfMulti multi) {
      for (Reply.OpResult result : multi.results()) {
        if (result.error() == ErrorCode.SESSION_EXPIRED) {
          return true;
        }
      }
    }
    return false;
  }

  private void sendOwn(Request request) {
    ownXid = nextXid();
    ownOp = request.op();
    writeRequest(ownXid, request);
  }

  void writeRequest(int xid, Request request) {
    JuteWriter frame = new JuteWriter();
    ConnectionOutput.encode(xid, request, frame);
    write(frame);
  }

  private void end() {
    if (ended) {
      return;
    }
    ended = true;
    abandon();
    flushInbox();
    cancelTimer();
    probe.stop();
    CompletableFuture<LoginStep> step = loginStep;
    if (step != null) {
      // Prevents the start of a login that still waits for another connection's login.
      step.cancel(false);
    }
    String why = whyEnded;
    if (why == null) {
      why = open ? "the server closed the connection" : whyUnanswered();
    }
    keeper.connectionEnded(this, why, left);
  }

  private String whyUnanswered() {
    if (Tls.isRecord(frames.begun())) {
      return Tls.TLS_SERVER;
    }
    obstacle = options.tls() == null || encrypted ? Obstacle.CLOSED : null;
    return Tls.whyClosed(options, encrypted);
  }

  /** Why the attempt has failed; null for an uncommon reason. */
  @Nullable Obstacle obstacle() {
    return obstacle;
  }

  private void cancelTimer() {
    ScheduledFuture<?> current = timer;
    if (current != null) {
      current.cancel(false);
    }
  }
}
