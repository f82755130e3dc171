package conclave.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection of HTTP/1.1, with JSON for the methods that gRPC has, too. Belongs to its event
 * loop.
 */
final class GatewayConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final String JSON = "application/json";
  private static final String METRICS = "text/plain; version=0.0.4";
  private static final String TEXT = "text/plain; charset=utf-8";

  private final RpcMethods methods;
  private final String commonName;
  private final Budget watchers;
  private @Nullable HttpRequest request;
  private @Nullable CompositeByteBuf body;
  private int bodyBytes;
  private @Nullable Future<?> bodyTimer;
  private @Nullable JsonCall<?> call;

  /**
   * @param commonName of the client's certificate, or empty
   */
  GatewayConnection(RpcMethods methods, String commonName) {
    this.commonName = commonName;
    this.methods = methods;
    this.watchers = methods.newWatchers();
  }

  Budget watchers() {
    return watchers;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    if (message instanceof HttpRequest next) {
      if (call != null || next.decoderResult().isFailure()) {
        // Clients of the API wait for an answer before they send the next request.
        context.close();
        return;
      }
      request = next;
      body = context.alloc().compositeBuffer(Integer.MAX_VALUE);
      long timeoutMs = methods.options().requestTimeoutMs();
      bodyTimer =
          context.executor().schedule(() -> context.close(), timeoutMs, TimeUnit.MILLISECONDS);
    }
    if (message instanceof HttpContent content && body != null && request != null) {
      int bytes = content.content().readableBytes();
      // Base64 makes values longer by a third.
      if (bodyBytes + bytes > 2 * methods.options().maxMessageBytes()
          || !methods.memory().take(bytes)) {
        releaseBody();
        answer(
            context, false, page(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, TEXT, "Too large\n"));
        return;
      }
      bodyBytes += bytes;
      body.addComponent(true, content.content().retain());
      if (message instanceof LastHttpContent) {
        String text = body.toString(StandardCharsets.UTF_8);
        releaseBody();
        handle(context, request, text);
      }
    }
  }

  private void releaseBody() {
    if (body != null) {
      body.release();
      body = null;
      if (bodyTimer != null) {
        bodyTimer.cancel(false);
      }
      methods.memory().release(bodyBytes);
      bodyBytes = 0;
    }
  }

  private void handle(ChannelHandlerContext context, HttpRequest to, String text) {
    boolean isKeptAlive = HttpUtil.isKeepAlive(to);
    QueryStringDecoder uri = new QueryStringDecoder(to.uri());
    String path = uri.path();
    RpcMethod<?> method = methods.findByJsonPath(path);
    if (to.headers().contains(HttpHeaderNames.ORIGIN)) {
      // Otherwise any website could write keys through a visitor's browser.
      answer(context, isKeptAlive, page(HttpResponseStatus.FORBIDDEN, TEXT, "Forbidden\n"));
    } else if (method != null && to.method().equals(HttpMethod.POST)) {
      call =
          new JsonCall<>(
              this,
              context,
              method,
              methods,
              new ClientIdentity(to.headers().get(HttpHeaderNames.AUTHORIZATION, ""), commonName),
              text,
              isKeptAlive);
      call.open();
    } else {
      answer(context, isKeptAlive, page(uri, to.method(), method != null));
    }
  }

  private FullHttpResponse page(QueryStringDecoder uri, HttpMethod method, boolean isCall) {
    String path = uri.path();
    boolean isPage = List.of("/version", "/health", "/metrics").contains(path);
    if (!isPage && !isCall) {
      return page(HttpResponseStatus.NOT_FOUND, TEXT, "404 page not found\n");
    }
    if (isCall || !method.equals(HttpMethod.GET)) {
      return page(HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "Method Not Allowed\n");
    }
    if (path.equals("/metrics")) {
      return page(HttpResponseStatus.OK, METRICS, methods.metrics());
    }
    if (path.equals("/version")) {
      return page(HttpResponseStatus.OK, JSON, version());
    }
    boolean ignoresSpace = uri.parameters().getOrDefault("exclude", List.of()).contains("NOSPACE");
    return methods.isHealthy(ignoresSpace)
        ? page(HttpResponseStatus.OK, JSON, "{\"health\":\"true\"}")
        : page(HttpResponseStatus.SERVICE_UNAVAILABLE, JSON, "{\"health\":\"false\"}");
  }

  /** Clients take from it which path the API has. */
  private static String version() {
    String version = ServerMethods.VERSION;
    String cluster = version.substring(0, version.lastIndexOf('.')) + ".0";
    return "{\"etcdserver\":\"" + version + "\",\"etcdcluster\":\"" + cluster + "\"}";
  }

  private static FullHttpResponse page(HttpResponseStatus status, String type, String text) {
    ByteBuf body = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    FullHttpResponse page = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    page.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
    HttpUtil.setContentLength(page, body.readableBytes());
    return page;
  }

  private static ChannelFuture answer(
      ChannelHandlerContext context, boolean isKeptAlive, FullHttpResponse response) {
    HttpUtil.setKeepAlive(response, isKeptAlive);
    ChannelFuture written = context.writeAndFlush(response);
    if (!isKeptAlive) {
      written.addListener(done -> context.close());
    }
    return written;
  }

  /** Sends the whole answer of a call. */
  ChannelFuture answer(
      ChannelHandlerContext context, boolean isKeptAlive, HttpResponseStatus status, String json) {
    return answer(context, isKeptAlive, page(status, JSON, json));
  }

  void onCallEnd() {
    call = null;
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (call != null) {
      call.onWritabilityChanged();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    releaseBody();
    if (call != null) {
      call.onClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // A client that disconnects isn't worth a log line.
    context.close();
  }
}
