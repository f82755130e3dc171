package conclave.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.stream.ChunkedNioFile;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one connection, one request after the other. */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  private static final int PIECE_BYTES = 64 * 1024;

  private final Site site;
  private final PageThreads threads;
  private final InetAddress client;
  private final RequestTimer timer;

  /** Whether a page is being created. */
  private boolean busy;

  HttpConnection(Site site, PageThreads threads, InetAddress client, RequestTimer timer) {
    this.site = site;
    this.threads = threads;
    this.client = client;
    this.timer = timer;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    timer.arrived();
    // Reads the next request only after the client has received the answer.
    ctx.channel().config().setAutoRead(false);
    boolean keepAlive = HttpUtil.isKeepAlive(request);
    if (!request.decoderResult().isSuccess()) {
      answer(ctx, Page.plain(400, ""), false);
      return;
    }
    RequestHead head;
    try {
      head = RequestHead.of(request, ctx.channel(), client);
    } catch (IllegalArgumentException e) {
      // Malformed percent-encoding.
      answer(ctx, Page.plain(400, ""), keepAlive);
      return;
    }
    busy = true;
    try {
      Executor thread = threads.of(site.workload(head));
      thread.execute(
          () -> {
            Page page = show(head);
            ctx.executor().execute(() -> shown(ctx, page, keepAlive));
          });
    } catch (RejectedExecutionException e) {
      shown(ctx, Page.BUSY, false);
    }
  }

  private Page show(RequestHead head) {
    try {
      return site.show(head);
    } catch (RuntimeException e) {
      LOG.error("Internal error while responding to {}", head.path(), e);
      return Page.FAILED;
    }
  }

  private void shown(ChannelHandlerContext ctx, Page page, boolean keepAlive) {
    busy = false;
    answer(ctx, page, keepAlive);
  }

  private void answer(ChannelHandlerContext ctx, Page page, boolean keepAlive) {
    FileChannel file = page.file();
    if (file != null) {
      answerWithFile(ctx, page, file);
      return;
    }
    ChannelFuture sent = send(ctx, page, keepAlive, timer);
    sent.addListener(
        done -> {
          if (keepAlive && done.isSuccess()) {
            ctx.channel().config().setAutoRead(true);
          } else {
            ctx.close();
          }
        });
  }

  /**
   * Sends a page without a file, and limits the time for that. For HEAD, the codec omits the
   * content.
   */
  static ChannelFuture send(
      ChannelHandlerContext ctx, Page page, boolean keepAlive, RequestTimer timer) {
    byte[] body = page.text().getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(page.status()),
            Unpooled.wrappedBuffer(body));
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    setHeaders(response, page);
    if (!keepAlive) {
      response.headers().set(HttpHeaderNames.CONNECTION, "close");
    }
    ChannelFuture sent = ctx.writeAndFlush(response);
    timer.answering(ctx, sent, body.length);
    return sent;
  }

  private static void setHeaders(HttpResponse response, Page page) {
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, page.contentType());
    // Prevents browsers from embedding these pages in other sites and from guessing another type.
    response.headers().set("X-Content-Type-Options", "nosniff");
    response.headers().set("X-Frame-Options", "DENY");
    response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    page.headers().forEach((name, value) -> response.headers().set(name, value));
  }

  /** Sends the file in pieces, as fast as the client reads them, then closes the connection. */
  private void answerWithFile(ChannelHandlerContext ctx, Page page, FileChannel file) {
    HttpResponse response =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()));
    setHeaders(response, page);
    try {
      long length = file.size();
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, length);
      response.headers().set(HttpHeaderNames.CONNECTION, "close");
      ctx.write(response);
      ChannelFuture sent =
          ctx.writeAndFlush(new HttpChunkedInput(new ChunkedNioFile(file, PIECE_BYTES)));
      timer.answering(ctx, sent, length);
      sent.addListener(ChannelFutureListener.CLOSE);
    } catch (IOException e) {
      LOG.warn("Cannot read the snapshot to send to {}", client, e);
      ctx.close();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // Creating a page may take longer than the idle timeout.
    if (event == RequestTimer.Event.LATE || event instanceof IdleStateEvent && !busy) {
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
