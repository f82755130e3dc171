package conclave.etcd.grpc;

import conclave.etcd.auth.ClientIdentity;
import conclave.etcd.call.ClientAccounts;
import conclave.etcd.call.RpcMethods;
import conclave.etcd.rpc.RpcMethod;
import conclave.http.HttpPort;
import conclave.protocol.status.ClientKind;
import conclave.protocol.status.ClientTie;
import conclave.replica.admission.MovableClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection of HTTP/2 that carries calls of gRPC, and requests for pages. Belongs to its event
 * loop.
 */
public final class GrpcConnection extends Http2ConnectionHandler implements MovableClient {

  /** Cancelled calls that a client may have in 10 s before it counts as an attacker. */
  private static final int MAX_RESETS = 10_000;

  /**
   * The time in which a client can close a drained connection itself. If the server closes it while
   * frames arrive, TCP resets it, and the client can lose the last replies.
   */
  private static final long LINGER_MS = 50;

  /** How long the second GOAWAY waits for a silent client. A stop has an earlier deadline. */
  private static final long CROSSING_MS = 1_000;

  private final RpcMethods methods;
  private final PageStream.Site site;
  private final String commonName;
  private final RequestWindows windows;
  private final PingLimit pings;
  private final Http2Connection.PropertyKey callKey;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ClientAccounts accounts;
  private boolean isFlushScheduled;
  private boolean isStopping;
  private boolean hasSentLastGoAway;
  private boolean hasServedPage;
  private int lastWindowBytes;

  private boolean hasCalled;

  /** Whether the first call has come from another library than gRPC's for Go or Java. */
  private boolean isOtherLibrary;

  private GrpcConnection(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      RpcMethods methods,
      PageStream.Site site,
      String commonName) {
    super(decoder, encoder, settings);
    this.commonName = commonName;
    this.methods = methods;
    this.site = site;
    this.windows = new RequestWindows(this, methods.admission().connectionBytes());
    this.pings = new PingLimit(methods.options().minPingIntervalMs());
    this.callKey = connection().newKey();
    connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                StreamListener call = call(stream);
                if (call != null) {
                  call.onClosed();
                }
                closeIfDrained();
              }
            });
    encoder
        .flowController()
        .listener(stream -> {
          StreamListener call = call(stream);
          if (call != null) {
            call.onWritabilityChanged();
          }
        });
  }

  /**
   * @param commonName of the client's certificate, or empty
   */
  public static GrpcConnection create(RpcMethods methods, PageStream.Site site, String commonName) {
    return new Builder(methods, site, commonName).build();
  }

  private static final class Builder
      extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Builder> {
    private final RpcMethods methods;
    private final PageStream.Site site;
    private final String commonName;
    private final Frames frames = new Frames();

    Builder(RpcMethods methods, PageStream.Site site, String commonName) {
      this.commonName = commonName;
      this.methods = methods;
      this.site = site;
      connection(withoutPriorities());
      frameListener(frames);
      // Watchers never end by themselves.
      gracefulShutdownTimeoutMillis(0);
      decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, 10);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(methods.options().maxStreams())
              .initialWindowSize(RequestWindows.CALL_BYTES)
              .maxHeaderListSize(16_384));
    }

    /** gRPC has no priorities, and Netty's default pays for their tree with each write. */
    private static Http2Connection withoutPriorities() {
      Http2Connection connection = new DefaultHttp2Connection(true);
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(
                  connection, new UniformStreamByteDistributor(connection)));
      return connection;
    }

    @Override
    protected GrpcConnection build() {
      return super.build();
    }

    @Override
    protected GrpcConnection build(
        Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
      GrpcConnection connection =
          new GrpcConnection(decoder, encoder, settings, methods, site, commonName);
      frames.connection = connection;
      return connection;
    }
  }

  // --- for calls

  EventExecutor eventLoop() {
    return context().executor();
  }

  ChannelHandlerContext context() {
    if (context == null) {
      throw new IllegalStateException("not connected");
    }
    return context;
  }

  ClientAccounts accounts() {
    return Objects.requireNonNull(accounts, "not connected");
  }

  RequestWindows windows() {
    return windows;
  }

  boolean isWritable(Http2Stream stream) {
    return encoder().flowController().isWritable(stream);
  }

  ChannelFuture write(Http2Stream stream, Http2Headers headers, boolean isLast) {
    flushLater();
    return encoder()
        .writeHeaders(context(), stream.id(), headers, 0, isLast, context().newPromise());
  }

  void write(Http2Stream stream, ByteBuf data, boolean isLast, ChannelPromise promise) {
    encoder().writeData(context(), stream.id(), data, 0, isLast, promise);
    flushLater();
  }

  void cancel(Http2Stream stream) {
    resetStream(context(), stream.id(), Http2Error.CANCEL.code(), context().newPromise());
    flushLater();
  }

  /** Closes a stream whose client could still send requests, when it has the replies. */
  void closeAfterReplies(Http2Stream stream, ChannelFuture replies) {
    replies.addListener(sent -> {
      if (stream.state() != Http2Stream.State.CLOSED) {
        long code = Http2Error.NO_ERROR.code();
        resetStream(context(), stream.id(), code, context().newPromise());
        flushLater();
      }
    });
  }

  /** Writes replies to the socket after all work that waits in the event loop. */
  void flushLater() {
    pings.reset();
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      eventLoop()
          .execute(() -> {
            isFlushScheduled = false;
            flush(context());
          });
    }
  }

  // --- events

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    this.context = context;
    context.pipeline().addBefore(context.name(), null, new WriteCoalescer());
    super.handlerAdded(context);
    InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
    accounts = methods.newAccounts(eventLoop(), client.getAddress());
    accounts.countConnection();
    methods.clients().add(this, eventLoop());
    windows.open();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
    super.handlerRemoved0(context);
    methods.clients().remove(this);
    if (accounts != null) {
      accounts.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
    if (cause instanceof IOException) {
      // The client has disconnected.
      context.close();
    } else {
      super.exceptionCaught(context, cause);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof HttpPort.Stop phase) {
      onStop(phase);
    } else {
      super.userEventTriggered(context, event);
    }
  }

  /**
   * Sends the first of two GOAWAY frames (RFC 9113, 6.8). It has the highest stream id, so that
   * calls that cross it are served. The answer to the ping follows the last of those calls.
   *
   * @param endCalls ends the calls that wouldn't end by themselves; runs again for crossing calls
   */
  private void takeNoMoreCalls(Runnable endCalls) {
    if (!isStopping) {
      isStopping = true;
      long code = Http2Error.NO_ERROR.code();
      goAway(context(), Integer.MAX_VALUE, code, Unpooled.EMPTY_BUFFER, context().newPromise());
      encoder().writePing(context(), false, 0, context().newPromise());
      Runnable afterCrossing =
          () -> {
            sendLastGoAway();
            endCalls.run();
          };
      eventLoop().schedule(afterCrossing, CROSSING_MS, TimeUnit.MILLISECONDS);
    }
    endCalls.run();
    flush(context());
  }

  /** Tells the client which calls haven't begun, so that it repeats them elsewhere. */
  private void sendLastGoAway() {
    if (isStopping && !hasSentLastGoAway && context().channel().isActive()) {
      hasSentLastGoAway = true;
      sendGoAway(Http2Error.NO_ERROR, Unpooled.EMPTY_BUFFER);
      flush(context());
      closeIfDrained();
    }
  }

  private void onStop(HttpPort.Stop phase) {
    takeNoMoreCalls(() -> calls().forEach(call -> call.onStop(phase)));
    if (phase == HttpPort.Stop.DEADLINE) {
      sendLastGoAway();
    }
  }

  private List<StreamListener> calls() {
    List<StreamListener> calls = new ArrayList<>();
    try {
      connection()
          .forEachActiveStream(stream -> {
            StreamListener call = call(stream);
            return call == null || calls.add(call);
          });
    } catch (Http2Exception e) {
      throw new IllegalStateException("only a visitor throws this", e);
    }
    return calls;
  }

  private List<GrpcCall<?>> lastingCalls() {
    List<GrpcCall<?>> lasting = new ArrayList<>();
    for (StreamListener each : calls()) {
      if (each instanceof GrpcCall<?> call && call.isLasting()) {
        lasting.add(call);
      }
    }
    return lasting;
  }

  @Override
  public @Nullable ClientKind kind() {
    if (isStopping || !context().channel().isActive()) {
      return null;
    }
    if (!lastingCalls().isEmpty()) {
      return ClientKind.ETCD_STREAMS;
    }
    return hasServedPage ? null : ClientKind.ETCD_OTHERS;
  }

  @Override
  public Set<ClientTie> ties() {
    Set<ClientTie> ties = EnumSet.noneOf(ClientTie.class);
    if (isOtherLibrary) {
      ties.add(ClientTie.OTHER_LIBRARY);
    }
    for (GrpcCall<?> call : lastingCalls()) {
      Optional.ofNullable(call.tie()).ifPresent(ties::add);
    }
    return ties;
  }

  private void noteLibrary(String userAgent) {
    isOtherLibrary = !userAgent.contains("grpc-go") && !userAgent.contains("grpc-java");
    if (isOtherLibrary) {
      methods.clients().otherLibraryAt(etcdAddress());
    }
  }

  @Override
  public String etcdAddress() {
    return accounts().address();
  }

  /** Calls that end by themselves, such as a snapshot's download, get all the time they need. */
  @Override
  public void release(Set<ClientTie> despite) {
    if (kind() != null && despite.containsAll(ties())) {
      takeNoMoreCalls(() ->
          lastingCalls().stream()
              .filter(call -> call.tie() == null || despite.contains(call.tie()))
              .forEach(GrpcCall::endForMove));
    }
  }

  private void closeIfDrained() {
    if (hasSentLastGoAway && connection().numActiveStreams() == 0) {
      eventLoop().schedule(() -> context().channel().close(), LINGER_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void sendGoAway(Http2Error error, ByteBuf text) {
    int lastStream = connection().remote().lastStreamCreated();
    goAway(context(), lastStream, error.code(), text, context().newPromise());
  }

  private @Nullable StreamListener call(Http2Stream stream) {
    return stream.getProperty(callKey);
  }

  private void open(Http2Stream stream, Http2Headers headers, boolean isLast) {
    if (!GrpcHeaders.isGrpc(headers)) {
      hasServedPage = true;
      PageStream page = new PageStream(this, stream, site);
      stream.setProperty(callKey, page);
      page.start(headers, isLast);
      return;
    }
    if (!hasCalled) {
      hasCalled = true;
      noteLibrary(headers.get("user-agent", "").toString());
    }
    RpcMethod<?> method = methods.find(String.valueOf(headers.path()));
    String compression = GrpcHeaders.compression(headers);
    boolean needsLeader = GrpcHeaders.needsLeader(headers);
    if (method == null) {
      refuse(stream, "unknown method " + headers.path(), isLast);
    } else if (compression != null && !compression.equals(GrpcHeaders.GZIP)) {
      refuse(
          stream,
          "grpc: Decompressor is not installed for grpc-encoding \"" + compression + '"',
          isLast);
    } else {
      ClientIdentity identity = new ClientIdentity(GrpcHeaders.token(headers), commonName);
      GrpcCall<?> call =
          new GrpcCall<>(this, stream, method, methods, identity, compression != null);
      stream.setProperty(callKey, call);
      call.start(isLast, needsLeader);
    }
  }

  private void refuse(Http2Stream stream, String why, boolean isLast) {
    ChannelFuture end = write(stream, GrpcHeaders.unimplemented(why), true);
    if (!isLast) {
      closeAfterReplies(stream, end);
    }
  }

  private void onPing() {
    int window = encoder().flowController().windowSize(connection().connectionStream());
    if (window != lastWindowBytes) {
      // Clients of gRPC measure their bandwidth by pings while they receive data.
      lastWindowBytes = window;
      pings.reset();
    }
    if (!pings.accept(
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), connection().numActiveStreams() > 0)) {
      ByteBuf text = context().alloc().buffer().writeBytes(PingLimit.REASON);
      sendGoAway(Http2Error.ENHANCE_YOUR_CALM, text);
      context().flush();
      context().close();
    }
  }

  private static final class Frames extends Http2EventAdapter {
    private @Nullable GrpcConnection connection;

    private GrpcConnection connection() {
      if (connection == null) {
        throw new IllegalStateException("not built");
      }
      return connection;
    }

    private @Nullable Http2Stream stream(int id) {
      return connection().connection().stream(id);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean isLast) {
      Http2Stream stream = stream(id);
      if (stream == null) {
        return;
      }
      StreamListener call = connection().call(stream);
      if (call == null) {
        connection().open(stream, headers, isLast);
      } else if (isLast) {
        call.onRequestsEnd();
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isLast) {
      onHeadersRead(context, id, headers, padding, isLast);
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast) {
      Http2Stream stream = stream(id);
      StreamListener call = stream == null ? null : connection().call(stream);
      return padding + (call == null ? data.readableBytes() : call.onData(data, isLast));
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
      connection().onPing();
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) {
      connection().sendLastGoAway();
    }
  }
}
