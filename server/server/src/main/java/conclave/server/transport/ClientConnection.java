package conclave.server.transport;

import static java.util.Objects.requireNonNull;

import conclave.protocol.BigEndian;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.security.SessionBinding;
import conclave.replica.Submission;
import conclave.replica.admission.Work;
import conclave.replica.session.ClientLink;
import conclave.replica.session.ClientSession;
import conclave.replica.session.ReadAhead;
import conclave.server.activity.Origin;
import conclave.server.admin.AuditLog;
import conclave.server.admin.ConnectionStats;
import conclave.server.admin.ConnectionView;
import conclave.server.admin.Counter;
import conclave.server.admin.FourLetterWords;
import conclave.server.admin.NamespaceMetric;
import conclave.server.admin.ReportTransfer;
import conclave.server.auth.ClientTls;
import conclave.server.auth.HandshakeFailure;
import conclave.server.auth.Identities;
import conclave.state.Outcome;
import conclave.state.WatchEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The socket of one client: cuts its bytes into frames for the {@link ClientSession}, and stops
 * reading while the session accepts no more. Belongs to the event loop.
 */
final class ClientConnection extends ChannelInboundHandlerAdapter
    implements ClientLink, FrameAssembler.Receiver {
  /**
   * ClickHouse reads up to 65,409 znodes in one request from a server with Keeper's flags. A read
   * reaches neither the log nor other members, so jute.maxbuffer needn't limit it.
   */
  private static final int KEEPER_MULTI_READ_BYTES = 16 << 20;

  /** {@link #inputBytes} is a multiple of this, because all event loops share the total. */
  private static final int INPUT_STEP_BYTES = 16 * 1024;

  private static final int MAX_READ_AHEAD_BYTES = 1024 * 1024;

  /** How a TLS connection begins: a handshake record of a version from 3.0 to 3.4. */
  private static final int TLS_HANDSHAKE = 0x160300;

  private static final int LAST_TLS_HANDSHAKE = 0x160304;

  private final ClientPort port;
  private final ClientPort.Parts server;
  private final IoLoop loop;
  private final Channel channel;
  private final ClientOutput output;
  private final String address;
  private final long acceptedNanos;
  private final long acceptedWallMs;
  private final ConnectionStats stats = new ConnectionStats();
  private final FrameAssembler frames = new FrameAssembler(this);
  private final ClientSession session;
  private final Authentication authentication;
  private final ReadAhead readAhead;
  private final ConnectionProbe probe;

  /** When the unfinished frame began, or reading resumed. */
  private long frameSinceNanos;

  private boolean closing;
  private long closingSinceNanos;

  /** No frames are processed, and the socket is read only for {@link #readAhead}. */
  private boolean paused;

  private boolean isTls;
  private boolean isAnsweringWord;
  private int lastReplyBytes;

  /** The error in the header of the last reply. */
  private int lastError;

  /** The rest of a reply that leaves in pieces. */
  private int unsentPieceBytes;

  /** Bytes of unfinished frames, requests and identities, as counted in {@link #occupiedBytes}. */
  private long inputBytes;

  /** What counts towards maxUnreadBytes: input, and replies that the client leaves unread. */
  private long occupiedBytes;

  ClientConnection(ClientPort port, IoLoop loop, Channel channel, InetAddress address) {
    this.port = port;
    this.server = port.parts();
    this.loop = loop;
    this.channel = channel;
    this.output = new ClientOutput(loop, this, channel);
    this.acceptedNanos = server.clock().nanos();
    this.acceptedWallMs = server.clock().wallMs();
    Identities identities = server.identities();
    List<Id> ids = identities.ofAddress(address);
    this.address = ids.get(0).id();
    this.session = new ClientSession(loop, this, ids, identities.mayAct(ids));
    this.probe = new ConnectionProbe(loop, session, identities, channel.remoteAddress());
    this.readAhead = new ReadAhead(session, MAX_READ_AHEAD_BYTES);
    this.authentication = new Authentication(server, loop.recorder(), this, session);
  }

  ClientSession session() {
    return session;
  }

  /** The client as the lists of activity name it; any thread. */
  Origin origin() {
    return probe.origin();
  }

  // --- bytes in

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    loop.connections().add(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      loop.updateTime();
      if (readAhead.isActive()) {
        readAhead.add(ByteBufUtil.getBytes(in));
        updateReading();
      } else {
        process(in);
      }
      countInput();
    } finally {
      in.release();
    }
  }

  private void process(ByteBuf in) {
    session.bytesReceived(in.readableBytes());
    boolean wasWaiting = frames.isWaiting();
    boolean isComplete = frames.take(in, loop.input());
    if (isComplete || !wasWaiting) {
      frameSinceNanos = loop.nowNanos();
    }
    if (isOpen() && !acceptsFrames() && (frames.isWaiting() || !awaitsOneReply())) {
      pause(true);
    }
  }

  /** Such a client rarely sends more. Pausing only if it does saves two system calls. */
  private boolean awaitsOneReply() {
    return session.isHandshaking()
        || session.isThrottled() && session.outstanding() == 1 && session.requestBytes() == 0;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    loop.finishLater();
  }

  @Override
  public boolean isOpen() {
    return session.isOpen();
  }

  @Override
  public boolean acceptsFrames() {
    return session.acceptsFrames();
  }

  private void pause(boolean on) {
    if (paused != on) {
      paused = on;
      frameSinceNanos = loop.nowNanos();
      updateReading();
    }
  }

  private void updateReading() {
    channel.config().setAutoRead(!paused || readAhead.isReading());
  }

  @Override
  public void resume() {
    if (paused && acceptsFrames()) {
      if (frames.resume()) {
        frameSinceNanos = loop.nowNanos();
      }
      while (acceptsFrames() && processReadAhead()) {
        frameSinceNanos = loop.nowNanos();
      }
      if (acceptsFrames() && channel.isActive()) {
        pause(false);
      }
    }
    countInput();
  }

  /** Processes the oldest bytes that were read ahead; returns false if there are none. */
  private boolean processReadAhead() {
    byte[] bytes = readAhead.poll();
    if (bytes != null) {
      frames.take(bytes);
    }
    return bytes != null;
  }

  @Override
  public boolean frameBegins(int length, byte[] bytes, int offset, int end) {
    if (session.isNew() && FourLetterWords.wordOf(length) != null) {
      answerWord(length, bytes, offset, end);
      return false;
    }
    if (session.isNew() && isTlsHandshake(length >>> 8)) {
      refuse("TLS on a port without it; clients with TLS need secureClientPort");
      return false;
    }
    int allowed = server.config().limits().juteMaxBufferBytes();
    if (length > allowed && mayBeKeepersMultiRead(bytes, offset, end)) {
      allowed = Math.max(allowed, KEEPER_MULTI_READ_BYTES);
    }
    if (length < 0 || length > allowed) {
      refuseFrame(length, allowed, session.isNew() ? null : FrameStart.read(bytes, offset, end));
      return false;
    }
    if (!port.largeRequests().admits(length)) {
      tooLarge(length);
      return false;
    }
    return true;
  }

  private void refuseFrame(int length, int allowed, @Nullable FrameStart start) {
    String why =
        "a frame of %s bytes (allowed: 0 to %s, by jute.maxbuffer)".formatted(length, allowed);
    if (start == null) {
      refuse(why);
    } else {
      port.refusals().refused(probe.closingForFrame(why, start), remoteAddress());
      closeAfterReplies();
    }
  }

  /** Is asked again whenever more of the frame has arrived. The type follows the xid. */
  private boolean mayBeKeepersMultiRead(byte[] bytes, int offset, int end) {
    return session.hasReadKeeperFlags()
        && (end - offset < 2 * Integer.BYTES
            || BigEndian.getInt(bytes, offset + Integer.BYTES) == OpCode.MULTI_READ.code());
  }

  private static boolean isTlsHandshake(int threeBytes) {
    return threeBytes >= TLS_HANDSHAKE && threeBytes <= LAST_TLS_HANDSHAKE;
  }

  private void answerWord(int letters, byte[] bytes, int offset, int end) {
    stats.packetReceived();
    loop.recorder().packetReceived(Integer.BYTES);
    long rest = end - offset >= Long.BYTES ? BigEndian.getLong(bytes, offset) : 0;
    isAnsweringWord = true;
    ClientTls.ignoreInput(channel);
    session.close();
    WordAnswer answer =
        new WordAnswer(requireNonNull(FourLetterWords.wordOf(letters)), this, channel);
    probe.askedWord(answer.word());
    AuditLog audit = server.audit();
    if (audit != null && FourLetterWords.isChange(answer.word())) {
      boolean isEnabled = server.config().enabledWords().contains(answer.word());
      audit.adminCommand(
          server.identities().names(session.ids()), address, answer.word(), isEnabled);
    }
    new ReportTransfer(
            server.words().answer(letters, rest),
            answer,
            server.admission().unread(),
            loop.eventLoop(),
            FourLetterWords.readsFiles(answer.word()) ? loop.wordThread() : Runnable::run,
            server.config().limits().sessionlessCnxnTimeoutMs())
        .start();
  }

  @Override
  public void frame(byte[] bytes, int offset, int length) {
    stats.packetReceived();
    loop.recorder().packetReceived(length);
    if (session.isNew() || port.largeRequests().take(length)) {
      boolean counted = length >= Work.SMALL_BYTES || port.largeRequests().isLarge(length);
      session.processFrame(new JuteReader(bytes, offset, length), counted ? length : 0);
    } else {
      tooLarge(length);
    }
  }

  private void tooLarge(int length) {
    loop.recorder().count(Counter.LARGE_REQUESTS_REJECTED);
    refuse("a request of " + length + " bytes: largeRequestMaxBytes are in process");
  }

  @Override
  public void released(int requestBytes) {
    port.largeRequests().release(requestBytes);
  }

  @Override
  public void authenticate(int xid, Request request) {
    authentication.authenticate(xid, request);
    probe.loggedIn();
  }

  /** The client has started a TLS handshake, which {@code handler} processes. */
  void tlsStarted(SslHandler handler, SocketAddress remote) {
    isTls = true;
    String refusal = server.admission().handshake();
    handler
        .handshakeFuture()
        .addListener(ended -> authentication.tlsEnded(handler, ended.isSuccess()));
    if (refusal != null) {
      loop.recorder().count(Counter.TLS_HANDSHAKE_EXCEEDED);
      port.refusals().refused(refusal, remote);
      loop.eventLoop().execute(this::close);
    }
  }

  @Override
  public SessionBinding sessionBinding() {
    return server.identities().sessionBinding();
  }

  /** The session ends when its timeout has passed, unless the client returns without that login. */
  void closeIfPasswordIsWithdrawn() {
    if (server.identities().haveWithdrawnPassword(session.ids())) {
      reportClosing("a password that was withdrawn");
      close();
    }
  }

  // --- bytes out

  @Override
  public void sendReply(byte[] frame, int length) {
    countReply(length);
    lastError = BigEndian.getInt(frame, ReplyHeader.LENGTH);
    output.write(frame, length);
  }

  @Override
  public void beginPieces(int frameBytes) {
    unsentPieceBytes = frameBytes;
    lastError = 0;
    countReply(frameBytes);
  }

  private void countReply(int frameBytes) {
    lastReplyBytes = frameBytes - Integer.BYTES;
    loop.recorder().responseSize(lastReplyBytes);
    countPacket();
  }

  @Override
  public void sendPiece(byte[] piece, int length) {
    unsentPieceBytes -= length;
    output.writePiece(piece, length);
    if (unsentPieceBytes == 0) {
      probe.piecesSent();
    }
  }

  @Override
  public void sendEvent(WatchEvent event, byte[] frame) {
    loop.recorder().count(Counter.WATCH_BYTES, frame.length);
    probe.sentEvent(event, frame.length);
    send(frame, frame.length);
  }

  void send(byte[] bytes, int length) {
    countPacket();
    output.write(bytes, length);
  }

  private void countPacket() {
    stats.packetSent();
    loop.recorder().packetSent();
  }

  void flush() {
    output.flush();
  }

  @Override
  public boolean isBackedUp() {
    return output.isBackedUp();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    probe.backedUp(!channel.isWritable());
    if (channel.isWritable()) {
      // Later, because the caller may be writing.
      ctx.executor().execute(() -> loop.resume(this));
    }
  }

  // --- figures

  @Override
  public void answered(boolean isWrite, OpCode op, int xid, long zxid, long receivedNanos) {
    long nowNanos = loop.nowNanos();
    long latencyMs = (nowNanos - receivedNanos) / 1_000_000;
    stats.responded(xid, zxid, OperationNames.of(op), nowNanos / 1_000_000, latencyMs);
    if (isWrite) {
      loop.recorder().updateLatency(latencyMs);
    } else {
      loop.recorder().readLatency(latencyMs);
    }
  }

  @Override
  public void read(String path) {
    int bodyBytes = lastReplyBytes - ReplyHeader.LENGTH;
    // A failed read has no body.
    if (bodyBytes > 0) {
      loop.recorder()
          .namespace(NamespaceMetric.READ_PER_NAMESPACE, path, path.length() + bodyBytes);
    }
  }

  /** The parts share the bytes of the reply evenly. */
  @Override
  public void read(Request.MultiRead multi) {
    int partBytes = (lastReplyBytes - ReplyHeader.LENGTH) / Math.max(1, multi.ops().size());
    for (Request part : multi.ops()) {
      if (partBytes > 0 && part instanceof Request.OfPath of) {
        loop.recorder()
            .namespace(
                NamespaceMetric.READ_PER_NAMESPACE, of.path(), of.path().length() + partBytes);
      }
    }
  }

  @Override
  public void served(Request read, long receivedNanos) {
    probe.served(
        read,
        lastError == 0 ? ErrorCode.OK : ErrorCode.of(lastError),
        lastReplyBytes,
        receivedNanos,
        unsentPieceBytes == 0);
  }

  @Override
  public void refused(Request request, ErrorCode error) {
    probe.count(request, error, 0);
  }

  @Override
  public void greeted(boolean isNew, boolean isGranted) {
    probe.greeted(isNew, isGranted);
  }

  @Override
  public void completed(Submission submission) {
    probe.completed(submission);
    AuditLog audit = server.audit();
    if (audit != null) {
      Outcome outcome = submission.outcome();
      String names = server.identities().names(submission.caller().ids());
      AuditLog.Author author = new AuditLog.Author(session.sessionId(), names, address);
      LoggedTxn logged = submission.txn();
      if (logged != null && submission.request().usesExtension()) {
        audit.compiled(author, submission.request(), logged.txn());
      } else {
        audit.answered(author, submission.request(), outcome.error(), outcome.reply());
      }
    }
  }

  /** This connection's statistics; any thread. */
  ConnectionView view() {
    int timeoutMs = session.timeoutMs();
    return stats.view(
        remoteAddress(),
        session.isThrottled() ? 0 : 1,
        session.outstanding(),
        session.sessionId(),
        timeoutMs,
        acceptedWallMs,
        server.clock().wallMs() + timeoutMs,
        isTls);
  }

  void resetStats() {
    stats.reset();
  }

  // --- limits

  private void countInput() {
    long bytes =
        frames.keptBytes()
            + readAhead.keptBytes()
            + session.requestBytes()
            + authentication.idBytes();
    long rounded = bytes - bytes % INPUT_STEP_BYTES;
    if (rounded != inputBytes && channel.isActive()) {
      long change = rounded - inputBytes;
      inputBytes = rounded;
      occupy(change);
    }
  }

  @Override
  public void occupy(long bytes) {
    occupiedBytes += bytes;
    server.admission().unread().add(bytes);
    if (bytes > 0 && server.admission().unread().isExceeded()) {
      loop.closeLargest();
    }
  }

  long occupiedBytes() {
    return occupiedBytes;
  }

  /** Closes the connection because it occupies the most memory of all. */
  void closeAsLargest() {
    reportClosing(
        ("largest user of memory, with %s bytes of unsent replies and %s bytes of requests and"
                + " identities; the total exceeds %s")
            .formatted(
                occupiedBytes - inputBytes, inputBytes, server.admission().unread().setting()));
    releaseMemory();
    close();
  }

  private void releaseMemory() {
    output.release();
    readAhead.clear();
    // Many connections may be closed before the first of them is forgotten.
    frames.clear();
    inputBytes = 0;
    occupy(-occupiedBytes);
  }

  /**
   * Closes the connection if its handshake, an unfinished frame or the last replies take too long.
   */
  void checkDeadlines() {
    long nowNanos = loop.nowNanos();
    session.updateTenant();
    if (session.hasSession() && isOpen() && paused) {
      checkPausedClient();
    }
    long limitNanos = server.config().limits().sessionlessCnxnTimeoutMs() * 1_000_000L;
    if (closing) {
      if (nowNanos - closingSinceNanos > limitNanos) {
        close();
      }
    } else if (!session.hasSession() && !isAnsweringWord && nowNanos - acceptedNanos > limitNanos) {
      loop.recorder().count(Counter.SESSIONLESS_CONNECTIONS_EXPIRED);
      refuse("a connection without a session after " + limitNanos / 1_000_000 + " ms");
    } else if (frames.isWaiting() && !paused) {
      // On a slow network, a large frame may take as long as the session timeout.
      long frameNanos = Math.max(limitNanos, session.timeoutMs() * 1_000_000L);
      if (nowNanos - frameSinceNanos > frameNanos) {
        refuse("a frame that is unfinished after " + frameNanos / 1_000_000 + " ms");
      }
    }
  }

  /** Heartbeats of a client that leaves its replies unread don't count: it misses its events. */
  private void checkPausedClient() {
    readAhead.check(
        !output.isBackedUp() && server.admission().unread().hasSpare(),
        channel.isWritable() || output.noteProgress());
    updateReading();
  }

  // --- the end

  @Override
  public void closeAfterReplies() {
    session.close();
    if (!closing) {
      closing = true;
      closingSinceNanos = server.clock().nanos();
      output.closeAfterwards();
    }
  }

  ChannelFuture closeWithReplies() {
    closeAfterReplies();
    return channel.closeFuture();
  }

  @Override
  public void close() {
    session.close();
    channel.close();
  }

  @Override
  public void closeAfterClient() {
    channel.close();
  }

  @Override
  public void reportClosing(String why) {
    probe.closing(why);
    port.refusals().refused(why, remoteAddress());
  }

  @Override
  public void reportRefusal(String why) {
    port.refusals().answered(why, remoteAddress());
  }

  private SocketAddress remoteAddress() {
    return channel.remoteAddress();
  }

  /** The server stops: requests in process are answered, and no more are read. */
  void stop() {
    session.stop();
    pause(true);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (isOpen()) {
      loop.recorder().count(Counter.CONNECTION_DROP_COUNT);
    }
    probe.ended(isOpen());
    session.disconnected();
    releaseMemory();
    loop.connections().remove(this);
  }

  /** The client sends no more, and may still read an answer to a four-letter word. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !closing && !isAnsweringWord) {
      session.inputEnded();
      loop.finishLater();
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  @SuppressWarnings("deprecation") // the handler's own failures arrive here and nowhere else
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException) {
      // The client has disconnected. After a failed write, what it sent before is still read.
      if (!output.isShutDown()) {
        ctx.close();
      }
    } else if (cause instanceof DecoderException) {
      // Only TLS decodes before this handler.
      refuse("a TLS handshake that failed: " + HandshakeFailure.reason(cause));
    } else {
      port.refusals().failed(cause, remoteAddress());
      close();
    }
  }
}
