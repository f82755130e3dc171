package conclave.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the requests of one connection, and serves one after the other. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  /**
   * The number of bytes of a refused body that are read and discarded, so that the client receives
   * the answer.
   */
  static final long MOST_UNWANTED_BYTES = 64L << 20;

  private final Routes routes;
  private final HttpLimits limits;
  private final InetAddress client;
  private final RequestTimer timer;

  /** The request whose body is arriving, or null. */
  private @Nullable HttpRequest arriving;

  private ByteBuf body = Unpooled.EMPTY_BUFFER;

  /** The request that is being served, until its answer is sent; or null. */
  private @Nullable Exchange current;

  /** Whether a request was refused before its end. The connection serves no other. */
  private boolean hasRefused;

  /** Whether a request is served, or was answered, while its body is arriving. */
  private boolean isBodyOpen;

  private long unwantedBytes;
  private boolean isStopping;

  HttpConnection(Routes routes, HttpLimits limits, InetAddress client, RequestTimer timer) {
    this.routes = routes;
    this.limits = limits;
    this.client = client;
    this.timer = timer;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
    if (hasRefused) {
      discard(ctx, message);
    } else if (isBodyOpen && message instanceof HttpContent content) {
      passOn(ctx, content);
    } else if (current != null) {
      // See Exchange.listen.
      ctx.close();
    } else if (message.decoderResult().isFailure()) {
      refuse(ctx, Page.BAD_REQUEST, false);
    } else if (message instanceof HttpRequest request) {
      begin(ctx, request);
    } else if (message instanceof HttpContent content && arriving != null) {
      collect(ctx, arriving, content);
    }
  }

  private void begin(ChannelHandlerContext ctx, HttpRequest request) {
    boolean waitsForContinue = HttpUtil.is100ContinueExpected(request);
    if (HttpUtil.getContentLength(request, 0L) > limits.maxBodyBytes()) {
      refuse(ctx, Page.TOO_LARGE, !waitsForContinue && HttpUtil.isKeepAlive(request));
      return;
    }
    arriving = request;
    body = Unpooled.buffer(0);
    if (waitsForContinue) {
      PageWriter.sendContinue(ctx);
    }
    RequestHead head = HttpUtil.isTransferEncodingChunked(request) ? headOf(ctx, request) : null;
    if (head != null && routes.isDuplex(head)) {
      forgetRequest();
      timer.arrived();
      isBodyOpen = true;
      current = new Exchange(new Http1Responder(this, ctx, timer, request), head);
      current.serveDuplex(routes);
    }
  }

  private void passOn(ChannelHandlerContext ctx, HttpContent content) {
    isBodyOpen = !(content instanceof LastHttpContent);
    Exchange.Listener listener = listener();
    if (content.decoderResult().isFailure()) {
      ctx.close();
    } else if (listener != null) {
      listener.onBody(content.content(), !isBodyOpen);
    }
  }

  /** Returns null for malformed percent-encoding. */
  private @Nullable RequestHead headOf(ChannelHandlerContext ctx, HttpRequest request) {
    try {
      return RequestHead.of(request, ctx.channel(), client);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private void collect(ChannelHandlerContext ctx, HttpRequest request, HttpContent content) {
    boolean isLast = content instanceof LastHttpContent;
    int bytes = content.content().readableBytes();
    Page refusal = limits.takeBody(body.readableBytes(), bytes);
    if (refusal != null) {
      refuse(ctx, refusal, !isLast);
      return;
    }
    body.writeBytes(content.content());
    if (isLast) {
      byte[] whole = ByteBufUtil.getBytes(body);
      forgetRequest();
      timer.arrived();
      serve(ctx, request, whole);
    }
  }

  private void forgetRequest() {
    limits.bodyMemory().release(body.readableBytes());
    body.release();
    body = Unpooled.EMPTY_BUFFER;
    arriving = null;
  }

  /**
   * Answers at once, and closes the connection.
   *
   * @param awaitsRest whether to read the rest of the body first, because unread bytes would reset
   *     the connection before the client has the answer
   */
  private void refuse(ChannelHandlerContext ctx, Page page, boolean awaitsRest) {
    hasRefused = true;
    forgetRequest();
    PageWriter.send(ctx, routes.refusal(page), false, timer)
        .addListener(
            awaitsRest ? ChannelFutureListener.CLOSE_ON_FAILURE : ChannelFutureListener.CLOSE);
  }

  private void discard(ChannelHandlerContext ctx, HttpObject message) {
    if (message instanceof HttpContent content) {
      unwantedBytes += content.content().readableBytes();
    }
    if (message instanceof LastHttpContent || unwantedBytes > MOST_UNWANTED_BYTES) {
      ctx.close();
    }
  }

  private void serve(ChannelHandlerContext ctx, HttpRequest request, byte[] whole) {
    RequestHead head = headOf(ctx, request);
    if (head == null) {
      refuse(ctx, Page.BAD_REQUEST, false);
      return;
    }
    if (head.isWebSocket() && routes.isDuplex(head)) {
      if (!WebSocketConnection.upgrade(ctx, request, head, routes)) {
        refuse(ctx, Page.BAD_REQUEST, false);
      }
      return;
    }
    Responder responder = new Http1Responder(this, ctx, timer, request);
    Exchange exchange = new Exchange(responder, head, whole);
    current = exchange;
    exchange.serve(routes);
    if (!exchange.isAnswered() && exchange.listener() == null) {
      ctx.channel().config().setAutoRead(false);
    }
  }

  /** Reads the next request only after the client has taken the answer to the current one. */
  void answering(ChannelHandlerContext ctx, ChannelFuture sent, boolean keepAlive) {
    if (!sent.isDone() || !keepAlive) {
      ctx.channel().config().setAutoRead(false);
    }
    sent.addListener(done -> {
      if (keepAlive && !isStopping && done.isSuccess()) {
        current = null;
        ctx.channel().config().setAutoRead(true);
      } else {
        ctx.close();
      }
    });
  }

  boolean isStopping() {
    return isStopping;
  }

  private Exchange.@Nullable Listener listener() {
    return current == null ? null : current.listener();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    Exchange.Listener listener = listener();
    if (listener != null) {
      listener.onWritabilityChanged();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    forgetRequest();
    Exchange.Listener listener = listener();
    if (listener != null) {
      listener.onClosed();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // A page may take longer than the idle timeout, and a stream may be silent for longer.
    boolean isServing = current != null && !current.isAnswered();
    if (event == RequestTimer.Event.LATE || event instanceof IdleStateEvent && !isServing) {
      ctx.close();
    } else if (event instanceof HttpPort.Stop phase) {
      onStop(ctx, phase);
    }
  }

  private void onStop(ChannelHandlerContext ctx, HttpPort.Stop phase) {
    isStopping = true;
    if (current != null) {
      Exchange.Listener listener = current.listener();
      if (listener != null) {
        listener.onStop(phase);
      }
    } else if (arriving == null) {
      ctx.close();
    }
  }

  @Override
  @SuppressWarnings("deprecation") // Only the handler's own exceptions arrive here.
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException) && !(cause instanceof DecoderException)) {
      LOG.warn("Closed the HTTP connection from {}: internal error", client, cause);
    }
    ctx.close();
  }
}
