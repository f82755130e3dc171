package conclave.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.EventExecutor;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete request and the way to answer it, once: with a page, or with a stream of chunks. No
 * timeout ends the connection until the answer is complete. Belongs to the connection's event loop.
 */
public final class Exchange {
  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  /** Receives the events of the connection until the answer is complete. */
  public interface Listener {
    void onWritabilityChanged();

    void onClosed();
  }

  private final HttpConnection connection;
  private final ChannelHandlerContext ctx;
  private final RequestTimer timer;
  private final RequestHead request;
  private String body;
  private boolean keepAlive;
  private @Nullable Listener listener;
  private boolean isStreaming;
  private long streamedBytes;
  private boolean isAnswered;

  Exchange(
      HttpConnection connection,
      ChannelHandlerContext ctx,
      RequestTimer timer,
      RequestHead request,
      String body,
      boolean keepAlive) {
    this.connection = connection;
    this.ctx = ctx;
    this.timer = timer;
    this.request = request;
    this.body = body;
    this.keepAlive = keepAlive;
  }

  public RequestHead request() {
    return request;
  }

  /** Returns the body, decoded as UTF-8, and forgets it: a stream may last for months. */
  public String takeBody() {
    String taken = body;
    body = "";
    return taken;
  }

  public EventExecutor eventLoop() {
    return ctx.executor();
  }

  /** Whether the client keeps up with the chunks. */
  public boolean isWritable() {
    return ctx.channel().isWritable();
  }

  /**
   * Reports the connection's events to a listener. Call it within {@link Routes.Handler#serve}. The
   * socket must be read to notice its end, so a pipelined request can't wait there: it closes the
   * connection.
   */
  public void listen(Listener events) {
    listener = events;
  }

  /** Answers with a page. The result completes when it is sent or the connection is closed. */
  public ChannelFuture respond(Page page) {
    requireUnanswered();
    if (isStreaming) {
      throw new IllegalStateException("a stream has begun: path=" + request.path());
    }
    keepAlive &= page.file() == null;
    return answered(PageWriter.send(ctx, page, keepAlive, timer));
  }

  void respondAndClose(Page page) {
    keepAlive = false;
    respond(page);
  }

  /** Answers with a page that any thread may complete. A failure is logged and answered by 500. */
  public void respondLater(CompletionStage<Page> page) {
    page.whenCompleteAsync(
        (made, failure) -> {
          if (failure == null) {
            respond(made);
          } else {
            fail(failure);
          }
        },
        eventLoop());
  }

  void fail(Throwable cause) {
    LOG.error("Internal error while responding to {}", request.path(), cause);
    if (isAnswered || isStreaming) {
      ctx.close();
    } else {
      respond(Page.FAILED);
    }
  }

  /** Whether {@link #beginStream} was called. */
  public boolean isStreaming() {
    return isStreaming;
  }

  /** Begins an answer with the status 200 and without a length. */
  public void beginStream(String contentType) {
    requireUnanswered();
    isStreaming = true;
    HttpResponse head = PageWriter.head(new Page(200, contentType, ""), keepAlive);
    HttpUtil.setTransferEncodingChunked(head, true);
    ctx.write(head);
  }

  /**
   * Sends a part of the stream. The result completes when it is sent or the connection is closed.
   */
  public ChannelFuture sendChunk(String text) {
    requireUnanswered();
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    streamedBytes += bytes.length;
    return ctx.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
  }

  public void endStream() {
    requireUnanswered();
    ChannelFuture sent = ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    timer.answering(ctx, sent, streamedBytes);
    answered(sent);
  }

  private void requireUnanswered() {
    if (isAnswered) {
      throw new IllegalStateException("already answered: path=" + request.path());
    }
  }

  private ChannelFuture answered(ChannelFuture sent) {
    isAnswered = true;
    listener = null;
    connection.answering(ctx, sent, keepAlive);
    return sent;
  }

  boolean isAnswered() {
    return isAnswered;
  }

  /** Null without a listener, and after the answer. */
  @Nullable Listener listener() {
    return listener;
  }
}
