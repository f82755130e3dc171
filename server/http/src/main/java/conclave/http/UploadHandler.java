package conclave.http;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams large request bodies to an {@link Upload}, before the handler that aggregates small ones
 * in memory. Reads the next piece from the socket only when the previous one is stored. Such a
 * request is the last one of its connection.
 */
final class UploadHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(UploadHandler.class);

  private enum Stage {
    /** The request is not an upload, and is passed on. */
    NONE,
    /** The route decides whether to accept the body. */
    BEGINNING,
    TAKING,
    /** The rest of the body is discarded. */
    ANSWERED
  }

  private final Predicate<RequestHead> isUpload;
  private final Function<RequestHead, UploadDecision> receiver;
  private final PageThread uploads;
  private final InetAddress client;
  private final RequestTimer timer;
  private final ArrayDeque<HttpContent> pieces = new ArrayDeque<>();
  private Stage stage = Stage.NONE;
  private @Nullable Upload upload;

  /** Whether the uploads' thread is working; nothing is read from the socket meanwhile. */
  private boolean busy;

  private boolean continueExpected;
  private boolean lastSeen;
  private boolean late;
  private long unwantedBytes;

  UploadHandler(
      Predicate<RequestHead> isUpload,
      Routes.UploadRoute route,
      InetAddress client,
      RequestTimer timer) {
    this.isUpload = isUpload;
    this.receiver = route.receiver();
    this.uploads = route.thread();
    this.client = client;
    this.timer = timer;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (stage == Stage.NONE) {
      RequestHead head = head(ctx, message);
      if (head == null) {
        ctx.fireChannelRead(message);
        return;
      }
      begin(ctx, head, (HttpRequest) message);
      if (!(message instanceof HttpContent)) {
        return;
      }
    }
    if (lastSeen || !(message instanceof HttpContent content)) {
      // Further requests of this connection are ignored.
      ReferenceCountUtil.release(message);
      return;
    }
    if (content instanceof LastHttpContent) {
      lastSeen = true;
      timer.arrived();
    }
    if (stage == Stage.ANSWERED) {
      discard(ctx, content);
    } else if (!content.decoderResult().isSuccess()) {
      content.release();
      answer(ctx, Page.plain(400, "Cannot read the request's body.\n"));
      abandon();
    } else {
      pieces.add(content);
      work(ctx);
    }
  }

  private @Nullable RequestHead head(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof HttpRequest request) || !request.decoderResult().isSuccess()) {
      return null;
    }
    try {
      RequestHead head = RequestHead.of(request, ctx.channel(), client);
      return isUpload.test(head) ? head : null;
    } catch (IllegalArgumentException badPercentSign) {
      return null;
    }
  }

  private void begin(ChannelHandlerContext ctx, RequestHead head, HttpRequest request) {
    stage = Stage.BEGINNING;
    continueExpected = HttpUtil.is100ContinueExpected(request);
    pause(ctx);
    onUploads(
        ctx,
        () -> {
          UploadDecision decision = receive(head);
          ctx.executor().execute(() -> begun(ctx, decision));
        });
  }

  private void pause(ChannelHandlerContext ctx) {
    busy = true;
    timer.pause();
    ctx.channel().config().setAutoRead(false);
  }

  private void readOn(ChannelHandlerContext ctx) {
    timer.resume();
    ctx.channel().config().setAutoRead(true);
  }

  private UploadDecision receive(RequestHead head) {
    try {
      return receiver.apply(head);
    } catch (RuntimeException e) {
      LOG.error("Internal error in a request to {}", head.path(), e);
      return Page.FAILED;
    }
  }

  private void begun(ChannelHandlerContext ctx, UploadDecision decision) {
    busy = false;
    if (decision instanceof Page page) {
      answer(ctx, page);
      return;
    }
    upload = (Upload) decision;
    if (!ctx.channel().isActive() || stage == Stage.ANSWERED) {
      abandon();
      return;
    }
    stage = Stage.TAKING;
    timer.accepted();
    if (continueExpected) {
      PageWriter.sendContinue(ctx);
    }
    work(ctx);
  }

  /** Stores the next piece, or reads more from the socket. */
  private void work(ChannelHandlerContext ctx) {
    Upload into = upload;
    if (busy || into == null) {
      return;
    }
    HttpContent piece = pieces.poll();
    if (piece == null) {
      readOn(ctx);
      return;
    }
    pause(ctx);
    onUploads(
        ctx,
        () -> {
          Page page = take(into, piece);
          ctx.executor().execute(() -> taken(ctx, page));
        });
  }

  /** Returns the answer, or null if there is none yet. */
  private static @Nullable Page take(Upload into, HttpContent piece) {
    Page page;
    try {
      page = into.take(piece.content(), piece instanceof LastHttpContent);
    } catch (RuntimeException e) {
      LOG.error("Internal error while an upload was stored", e);
      page = Page.FAILED;
    } finally {
      piece.release();
    }
    if (page != null) {
      into.abandon();
    }
    return page;
  }

  private void taken(ChannelHandlerContext ctx, @Nullable Page page) {
    busy = false;
    if (page != null) {
      upload = null;
      answer(ctx, page);
    } else if (!ctx.channel().isActive() || stage == Stage.ANSWERED) {
      abandon();
    } else {
      work(ctx);
    }
  }

  private void onUploads(ChannelHandlerContext ctx, Runnable task) {
    try {
      uploads.execute(task);
    } catch (RejectedExecutionException e) {
      busy = false;
      answer(ctx, Page.BUSY);
      abandon();
    }
  }

  /**
   * Answers immediately, even if the rest of the body is still arriving, then closes the
   * connection.
   */
  private void answer(ChannelHandlerContext ctx, Page page) {
    if (stage == Stage.ANSWERED) {
      return;
    }
    // After a refusal, a client that waits for "100 Continue" doesn't send the body.
    boolean nothingComes = lastSeen || late || continueExpected && stage == Stage.BEGINNING;
    stage = Stage.ANSWERED;
    pieces.forEach(HttpContent::release);
    pieces.clear();
    ChannelFuture sent = PageWriter.send(ctx, page, false, timer);
    sent.addListener(
        nothingComes ? ChannelFutureListener.CLOSE : ChannelFutureListener.CLOSE_ON_FAILURE);
    readOn(ctx);
  }

  private void discard(ChannelHandlerContext ctx, HttpContent content) {
    unwantedBytes += content.content().readableBytes();
    content.release();
    if (lastSeen || unwantedBytes > HttpConnection.MOST_UNWANTED_BYTES) {
      ctx.close();
    }
  }

  /** Deletes what was stored, after the uploads' thread has finished its current piece. */
  private void abandon() {
    Upload begun = upload;
    if (busy || begun == null) {
      return;
    }
    upload = null;
    try {
      uploads.execute(begun::abandon);
    } catch (RejectedExecutionException e) {
      begun.abandon();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    pieces.forEach(HttpContent::release);
    pieces.clear();
    abandon();
    ctx.fireChannelInactive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == RequestTimer.Event.LATE && stage != Stage.NONE) {
      late(ctx);
      return;
    }
    // Storing a piece or installing the snapshot may take longer than the idle timeout.
    if (!(busy && event instanceof IdleStateEvent)) {
      ctx.fireUserEventTriggered(event);
    }
  }

  private void late(ChannelHandlerContext ctx) {
    late = true;
    if (stage == Stage.ANSWERED) {
      ctx.close();
      return;
    }
    answer(ctx, Page.TOO_SLOW);
    abandon();
  }
}
