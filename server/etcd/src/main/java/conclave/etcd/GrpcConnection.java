package conclave.etcd;

import conclave.keyspace.UnavailableException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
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
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection of HTTP/2 that carries calls of gRPC. Belongs to its event loop. */
final class GrpcConnection extends Http2ConnectionHandler {
  /** What a client may send before the server has handled it. */
  private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

  /** Less, so that a call that waits doesn't stop the others. */
  private static final int CALL_WINDOW_BYTES = 1 << 18;

  /** Cancelled calls that a client may have in 10 s before it counts as an attacker. */
  private static final int MAX_RESETS = 10_000;

  private final RpcMethods methods;
  private final String commonName;
  private final Budget watchers;
  private final PingLimit pings = new PingLimit();
  private final Http2Connection.PropertyKey callKey;
  private @Nullable ChannelHandlerContext context;
  private boolean isFlushScheduled;
  private int lastWindowBytes;

  private GrpcConnection(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      RpcMethods methods,
      String commonName) {
    super(decoder, encoder, settings);
    this.commonName = commonName;
    this.methods = methods;
    this.watchers = methods.newWatchers();
    this.callKey = connection().newKey();
    connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                GrpcCall<?> call = call(stream);
                if (call != null) {
                  call.onClosed();
                }
              }
            });
    encoder
        .flowController()
        .listener(
            stream -> {
              GrpcCall<?> call = call(stream);
              if (call != null) {
                call.onWritabilityChanged();
              }
            });
  }

  /**
   * @param commonName of the client's certificate, or empty
   */
  static GrpcConnection create(RpcMethods methods, String commonName) {
    return new Builder(methods, commonName).build();
  }

  private static final class Builder
      extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Builder> {
    private final RpcMethods methods;
    private final String commonName;
    private final Frames frames = new Frames();

    Builder(RpcMethods methods, String commonName) {
      this.commonName = commonName;
      this.methods = methods;
      connection(withoutPriorities());
      frameListener(frames);
      // Watchers never end by themselves.
      gracefulShutdownTimeoutMillis(0);
      decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, 10);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(methods.options().maxStreams())
              .initialWindowSize(CALL_WINDOW_BYTES)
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
          new GrpcConnection(decoder, encoder, settings, methods, commonName);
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

  Budget watchers() {
    return watchers;
  }

  boolean isWritable(Http2Stream stream) {
    return encoder().flowController().isWritable(stream);
  }

  ChannelFuture write(Http2Stream stream, Http2Headers headers, boolean isLast) {
    flushLater();
    return encoder()
        .writeHeaders(context(), stream.id(), headers, 0, isLast, context().newPromise());
  }

  void write(Http2Stream stream, ByteBuf data, ChannelPromise promise) {
    encoder().writeData(context(), stream.id(), data, 0, false, promise);
    flushLater();
  }

  /** Closes a stream whose client could still send requests, when it has the replies. */
  void closeAfterReplies(Http2Stream stream, ChannelFuture replies) {
    replies.addListener(
        sent -> {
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
          .execute(
              () -> {
                isFlushScheduled = false;
                flush(context());
              });
    }
  }

  /** Lets the client send as many bytes again. */
  void consume(Http2Stream stream, int bytes) {
    try {
      if (bytes > 0 && connection().local().flowController().consumeBytes(stream, bytes)) {
        flushLater();
      }
    } catch (Http2Exception e) {
      onError(context(), true, e);
    }
  }

  // --- events

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    this.context = context;
    super.handlerAdded(context);
    Http2LocalFlowController window = connection().local().flowController();
    Http2Stream whole = connection().connectionStream();
    window.incrementWindowSize(whole, CONNECTION_WINDOW_BYTES - window.windowSize(whole));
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

  private @Nullable GrpcCall<?> call(Http2Stream stream) {
    return stream.getProperty(callKey);
  }

  private void open(Http2Stream stream, Http2Headers headers, boolean isLast) {
    if (!GrpcHeaders.isGrpc(headers)) {
      write(stream, new DefaultHttp2Headers().status("415"), true);
      return;
    }
    RpcMethod<?> method = methods.find(String.valueOf(headers.path()));
    String compression = GrpcHeaders.compression(headers);
    boolean needsLeader = GrpcHeaders.needsLeader(headers);
    if (method == null) {
      refuse(stream, unimplemented("unknown method " + headers.path()), isLast);
    } else if (compression != null) {
      refuse(
          stream,
          unimplemented(
              "grpc: Decompressor is not installed for grpc-encoding \"" + compression + '"'),
          isLast);
    } else if (needsLeader && !methods.hasLeader()) {
      refuse(stream, GrpcStatus.of(UnavailableException.Reason.NO_LEADER), isLast);
    } else {
      ClientIdentity identity = new ClientIdentity(GrpcHeaders.token(headers), commonName);
      GrpcCall<?> call = new GrpcCall<>(this, stream, method, methods, identity);
      stream.setProperty(callKey, call);
      call.start(isLast, needsLeader);
    }
  }

  private static GrpcStatus unimplemented(String text) {
    return new GrpcStatus(GrpcStatus.UNIMPLEMENTED, text);
  }

  private void refuse(Http2Stream stream, GrpcStatus status, boolean isLast) {
    ChannelFuture end = write(stream, GrpcHeaders.onlyTrailers(status), true);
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
      goAway(
          context(),
          connection().remote().lastStreamCreated(),
          Http2Error.ENHANCE_YOUR_CALM.code(),
          text,
          context().newPromise());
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
      GrpcCall<?> call = connection().call(stream);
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
      GrpcCall<?> call = stream == null ? null : connection().call(stream);
      return padding + (call == null ? data.readableBytes() : call.onData(data, isLast));
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
      connection().onPing();
    }
  }
}
