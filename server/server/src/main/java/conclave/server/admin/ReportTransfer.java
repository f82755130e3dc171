package conclave.server.admin;

import conclave.replica.admission.ReplyMemory;
import conclave.replica.admission.UnreadBytes;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a {@link Report}: waits for its memory, captures it, and encodes each piece when the socket
 * has taken the one before it. Belongs to the connection's event loop.
 */
public final class ReportTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(ReportTransfer.class);

  /** Probes and ordinary monitoring never wait for memory. */
  private static final int UNRESERVED_BYTES = 128 << 10;

  private static final long CHECK_MS = 10;
  private static final long MAX_WAIT_MS = 30_000;

  /** The connection. */
  public interface Target {
    ChannelFuture send(byte[] piece);

    /** Sends the last piece, which may be the only one. */
    void finish(byte[] piece);

    /** Answers that the server is too busy, before the first piece. */
    void refuse(String why);

    /** Closes the connection. */
    void abort();
  }

  private enum Stage {
    WAITING,
    CAPTURING,
    SENDING,
    ENDED
  }

  private final Report report;
  private final Target target;
  private final UnreadBytes unread;
  private final EventExecutor eventLoop;
  private final Executor capturing;
  private final long pieceTimeoutMs;
  private final ReplyMemory.Reservation memory;
  private final Report.Retention retention = new Report.Retention();
  private Stage stage = Stage.WAITING;
  private long sinceNanos = System.nanoTime();

  /**
   * @param capturing the thread for the capture
   * @param pieceTimeoutMs the time in which the client must take each piece
   */
  public ReportTransfer(
      Report report,
      Target target,
      UnreadBytes unread,
      EventExecutor eventLoop,
      Executor capturing,
      long pieceTimeoutMs) {
    this.report = report;
    this.target = target;
    this.unread = unread;
    this.eventLoop = eventLoop;
    this.capturing = capturing;
    this.pieceTimeoutMs = pieceTimeoutMs;
    this.memory = unread.replies().newReservation();
  }

  public void start() {
    check();
  }

  private void check() {
    long waitedMs = (System.nanoTime() - sinceNanos) / 1_000_000;
    if (stage == Stage.WAITING) {
      if (tryReserve(0)) {
        capture();
      } else if (waitedMs > MAX_WAIT_MS || report.memoryBytes() > unread.replies().largestBytes()) {
        end();
        target.refuse("its answer doesn't fit into " + unread.setting());
      }
    } else if (stage == Stage.SENDING
        && (waitedMs > pieceTimeoutMs || !tryReserve(retention.bytes()))) {
      end();
      target.abort();
    }
    if (stage != Stage.ENDED) {
      eventLoop.schedule(this::check, CHECK_MS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean tryReserve(long retainedBytes) {
    long bytes = report.memoryBytes() + retainedBytes;
    return bytes <= UNRESERVED_BYTES || memory.tryResize(bytes);
  }

  private void capture() {
    stage = Stage.CAPTURING;
    try {
      CompletableFuture.supplyAsync(() -> report.capture().apply(retention), capturing)
          .whenCompleteAsync(
              (pieces, failure) -> {
                if (failure == null) {
                  stage = Stage.SENDING;
                  send(pieces);
                } else {
                  fail(failure);
                }
              },
              this::onEventLoop);
    } catch (RejectedExecutionException e) {
      end();
      target.refuse("too many requests are waiting");
    }
  }

  private void onEventLoop(Runnable task) {
    if (eventLoop.inEventLoop()) {
      task.run();
    } else {
      eventLoop.execute(task);
    }
  }

  private void send(Iterator<byte[]> pieces) {
    if (stage != Stage.SENDING) {
      return;
    }
    sinceNanos = System.nanoTime();
    byte[] piece;
    try {
      piece = pieces.next();
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    if (!pieces.hasNext()) {
      end();
      target.finish(piece);
      return;
    }
    unread.add(piece.length);
    target
        .send(piece)
        .addListener(sent -> {
          unread.add(-piece.length);
          if (sent.isSuccess()) {
            // Unlike execute(), this lets the event loop read its sockets first.
            eventLoop.schedule(() -> send(pieces), 0, TimeUnit.MILLISECONDS);
          } else {
            end();
            target.abort();
          }
        });
  }

  private void fail(Throwable cause) {
    LOG.error("Internal error in an answer for monitoring", cause);
    end();
    target.abort();
  }

  private void end() {
    stage = Stage.ENDED;
    memory.close();
  }
}
