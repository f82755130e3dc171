package conclave.etcd.json;

import conclave.etcd.call.Call;
import conclave.etcd.host.EtcdOptions;
import conclave.etcd.rpc.GrpcStatus;
import conclave.keyspace.Refusal;
import conclave.keyspace.UnavailableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects a request's body while it arrives, and returns its JSON objects as they are complete.
 * Belongs to the call's event loop.
 */
final class OpenBody implements AutoCloseable {
  private final Call<?> call;
  private final EtcdOptions options;
  private final ByteBuf bytes = Unpooled.buffer(0);

  /** The bytes that were examined, and the state of the examination after them. */
  private int scanned;

  private int depth;
  private boolean isInString;
  private boolean isEscaped;
  private boolean hasEnded;

  /** Limits the time for the rest of an incomplete object. */
  private @Nullable Future<?> timer;

  OpenBody(Call<?> call, EtcdOptions options) {
    this.call = call;
    this.options = options;
  }

  /** Adds a part, or ends the call if its unread messages are too large. */
  void add(ByteBuf data, boolean isLast) {
    int length = data.readableBytes();
    if (bytes.readableBytes() + length > 2 * options.maxMessageBytes()) {
      call.end(GrpcStatus.of(Refusal.REQUEST_TOO_LARGE));
    } else if (call.memory().take(length)) {
      bytes.discardSomeReadBytes().writeBytes(data, data.readerIndex(), length);
      hasEnded = isLast;
    } else {
      call.endForLackOfMemory();
    }
  }

  /**
   * Returns the next object, or null if it is incomplete. At the end of the body, returns what is
   * left.
   */
  @Nullable String next() {
    while (scanned < bytes.readableBytes()) {
      byte next = bytes.getByte(bytes.readerIndex() + scanned++);
      scan(next);
      if (depth <= 0) {
        // Anything but an object is for the parser to refuse.
        String text = take();
        if (!text.isBlank()) {
          return text;
        }
      }
    }
    if (scanned > 0 && timer == null) {
      timer =
          call.eventLoop()
              .schedule(
                  () -> call.end(GrpcStatus.of(UnavailableException.Reason.TIMED_OUT)),
                  options.requestTimeoutMs(),
                  TimeUnit.MILLISECONDS);
    }
    return hasEnded ? take() : null;
  }

  private void scan(byte next) {
    if (isInString) {
      isInString = isEscaped || next != '"';
      isEscaped = !isEscaped && next == '\\';
    } else if (next == '"') {
      isInString = true;
    } else if (next == '{') {
      depth++;
    } else if (next == '}') {
      depth--;
    }
  }

  private String take() {
    String text = bytes.toString(bytes.readerIndex(), scanned, StandardCharsets.UTF_8);
    discard(scanned);
    return text;
  }

  private void discard(int length) {
    call.memory().release(length);
    scanned = 0;
    if (!bytes.skipBytes(length).isReadable()) {
      bytes.clear().capacity(0);
    }
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  @Override
  public void close() {
    discard(bytes.readableBytes());
    bytes.release();
  }
}
