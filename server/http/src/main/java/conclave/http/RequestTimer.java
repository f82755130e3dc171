package conclave.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time for a client to send a complete request and to receive the complete answer. An
 * idle timeout isn't enough: a client that sends a byte now and then is never idle. The limit grows
 * with the number of bytes, to permit large snapshots. Time in which the server is busy doesn't
 * count.
 *
 * <p>A TLS handshake behind this handler counts as part of the request. On the event loop only,
 * except for {@link #waitingNanos}.
 */
final class RequestTimer extends ChannelInboundHandlerAdapter {

  /** Fired when a request takes too long to arrive; the receiver closes the connection. */
  enum Event {
    LATE
  }

  /** The slowest transfer that is accepted: 64 KiB a second. */
  private static final long NANOS_PER_BYTE = 1_000_000_000L >> 16;

  private final long limitNanos;

  /** The next check of the time limit; null unless a request is arriving. */
  private @Nullable ScheduledFuture<?> check;

  private boolean paused;
  private long bytes;

  /**
   * Total waiting time for this request's bytes, without the current wait since {@link
   * #resumedNanos}.
   */
  private long waitedNanos;

  private long resumedNanos;

  /**
   * Whether a request is being served. If not, the server has been waiting for one since {@link
   * #waitingSinceNanos}.
   */
  private volatile boolean serving;

  private volatile long waitingSinceNanos = System.nanoTime();

  /**
   * @param limitMs the time limit for receiving a small request, and for sending a small response
   */
  RequestTimer(long limitMs) {
    this.limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMs);
  }

  /** The time for which the server has been waiting for a request; negative while it serves one. */
  long waitingNanos() {
    return serving ? -1 : Math.max(0, System.nanoTime() - waitingSinceNanos);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (check == null && !serving) {
      paused = false;
      bytes = 0;
      waitedNanos = 0;
      resumedNanos = System.nanoTime();
      checkAfter(ctx, limitNanos);
    }
    if (message instanceof ByteBuf buffer) {
      bytes += buffer.readableBytes();
    }
    ctx.fireChannelRead(message);
  }

  private void checkAfter(ChannelHandlerContext ctx, long nanos) {
    check = ctx.executor().schedule(() -> check(ctx), nanos, TimeUnit.NANOSECONDS);
  }

  private void check(ChannelHandlerContext ctx) {
    if (paused) {
      checkAfter(ctx, limitNanos);
      return;
    }
    long waited = waitedNanos + System.nanoTime() - resumedNanos;
    long left = limitNanos + bytes * NANOS_PER_BYTE - waited;
    if (left > 0) {
      checkAfter(ctx, left);
    } else {
      ctx.fireUserEventTriggered(Event.LATE);
    }
  }

  /** Stops the time while the server processes a part of the body. */
  void pause() {
    if (!paused) {
      paused = true;
      waitedNanos += System.nanoTime() - resumedNanos;
    }
  }

  /** Restarts the time when the server waits for the next part of the body. */
  void resume() {
    if (paused) {
      paused = false;
      resumedNanos = System.nanoTime();
    }
  }

  /** Marks the rest of this request as wanted, so that the connection isn't closed to make room. */
  void accepted() {
    serving = true;
  }

  /** Ends the time limit, because the request is complete. */
  void arrived() {
    serving = true;
    if (check != null) {
      check.cancel(false);
      check = null;
    }
  }

  /** Starts the time limit for the client to receive the answer. */
  void answering(ChannelHandlerContext ctx, ChannelFuture sent, long answerBytes) {
    if (sent.isDone()) {
      answered();
      return;
    }
    ScheduledFuture<?> end =
        ctx.executor()
            .schedule(
                (Runnable) ctx::close,
                limitNanos + answerBytes * NANOS_PER_BYTE,
                TimeUnit.NANOSECONDS);
    sent.addListener(done -> {
      end.cancel(false);
      answered();
    });
  }

  private void answered() {
    waitingSinceNanos = System.nanoTime();
    serving = false;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    // The scheduled check would keep a closed connection in memory.
    arrived();
  }
}
