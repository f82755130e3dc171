package conclave.server.transport;

import conclave.replica.session.SessionLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import org.jspecify.annotations.Nullable;

/**
 * Collects a client's replies and events in one buffer until the event loop flushes it, or until
 * the client reads again. A buffer for each batch would cost more than its content. Belongs to the
 * event loop.
 */
final class ClientOutput {
  static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

  /** With little memory left, slow clients wait earlier, so that none has to be disconnected. */
  private static final WriteBufferWaterMark LOW_MEMORY_MARK =
      new WriteBufferWaterMark(16 * 1024, 32 * 1024);

  /** Enough for most batches. */
  private static final int FIRST_BYTES = 1024;

  /** A buffer begins with the size of the last batch up to this, because growing copies it. */
  private static final int MAX_FIRST_BYTES = 8 * 1024;

  /** A larger batch leaves in parts. */
  private static final int LARGE_BYTES = 256 * 1024;

  /** Bytes that are on their way count in such steps, because all event loops share the total. */
  private static final int STEP_BYTES = 16 * 1024;

  private final IoLoop loop;
  private final ClientConnection connection;
  private final Channel channel;

  private @Nullable ByteBuf buffer;
  private int firstBytes = FIRST_BYTES;

  /** Whether the event loop will call {@link #flushInTurn}. */
  private boolean isFlushScheduled;

  /** Whether {@link #countUnread} follows when the channel has sent its present bytes. */
  private boolean isRecountScheduled;

  /** Closes the connection after the next flush. */
  private boolean closing;

  /** Replies that the client leaves unread, as counted by {@link ClientConnection#occupy}. */
  private long unreadBytes;

  /** Unsent bytes of the channel at the last {@link #noteProgress}. */
  private long lastPendingBytes;

  /** Whether a piece has replaced bytes that the client has taken since then. */
  private boolean hasRefilled;

  ClientOutput(IoLoop loop, ClientConnection connection, Channel channel) {
    this.loop = loop;
    this.connection = connection;
    this.channel = channel;
  }

  /** Appends a frame. Closes the connection if the client leaves too much unread. */
  void write(byte[] bytes, int length) {
    int most = SessionLoop.MAX_REPLY_BYTES;
    if (buffer != null && buffer.readableBytes() > most - length) {
      connection.reportClosing("a client that leaves more than " + most + " bytes unread");
      connection.close();
      return;
    }
    try {
      if (buffer == null) {
        buffer = channel.alloc().directBuffer(Math.max(length, firstBytes));
        scheduleFlush();
      }
      buffer.writeBytes(bytes, 0, length);
    } catch (OutOfMemoryError e) {
      // The client must not wait for a reply that never comes.
      connection.refuse("a client for whose next " + length + " bytes there is no memory");
      return;
    }
    if (buffer.readableBytes() >= LARGE_BYTES && channel.isWritable()) {
      flush();
    } else if (unreadBytes > 0 && !channel.isWritable()) {
      // No flush would count it.
      count(length);
    }
  }

  /** Sends a piece of a long reply at once, so that {@link #isBackedUp} is exact afterwards. */
  void writePiece(byte[] bytes, int length) {
    hasRefilled = true;
    write(bytes, length);
    flush();
  }

  private void scheduleFlush() {
    if (!isFlushScheduled) {
      isFlushScheduled = true;
      loop.flushLater(this);
    }
  }

  /** Closes the connection after the next flush. */
  void closeAfterwards() {
    closing = true;
    scheduleFlush();
  }

  /** The flush that {@link IoLoop#flushLater} has scheduled. */
  void flushInTurn() {
    isFlushScheduled = false;
    flush();
  }

  void flush() {
    ByteBuf bytes = buffer;
    if (!channel.isActive() || isShutDown() && !closing) {
      releaseBuffer();
    } else if (closing) {
      buffer = null;
      channel
          .writeAndFlush(bytes == null ? Unpooled.EMPTY_BUFFER : bytes)
          .addListener(ChannelFutureListener.CLOSE);
    } else if (bytes != null && channel.isWritable()) {
      buffer = null;
      firstBytes = Math.max(FIRST_BYTES, Math.min(MAX_FIRST_BYTES, bytes.readableBytes()));
      channel.writeAndFlush(bytes, channel.voidPromise());
    }
    countUnread();
  }

  /** Whether the client leaves its replies unread. */
  boolean isBackedUp() {
    return !channel.isWritable() && !isShutDown();
  }

  /** Whether a write has failed, because the client has disconnected. */
  boolean isShutDown() {
    return channel instanceof DuplexChannel duplex && duplex.isOutputShutdown();
  }

  /** Returns whether the client has taken any unsent bytes since the last call. */
  boolean noteProgress() {
    long bytes = pendingBytes();
    boolean progressed = hasRefilled || bytes != lastPendingBytes;
    hasRefilled = false;
    lastPendingBytes = bytes;
    return progressed;
  }

  private long pendingBytes() {
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    return unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
  }

  /** Also counts below the high water mark: many such connections could use up direct memory. */
  private void countUnread() {
    long unread = 0;
    if (channel.isActive() && !isShutDown()) {
      unread =
          channel.isWritable()
              ? pendingBytes() / STEP_BYTES * STEP_BYTES
              : channel.bytesBeforeWritable() + (buffer == null ? 0 : buffer.readableBytes());
    }
    if (unread != unreadBytes) {
      count(unread - unreadBytes);
      channel
          .config()
          .setWriteBufferWaterMark(
              loop.admission().unread().hasSpare() ? WATER_MARK : LOW_MEMORY_MARK);
    }
    if (unreadBytes > 0 && channel.isWritable() && !isRecountScheduled) {
      isRecountScheduled = true;
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> recount(sent.isSuccess()));
    }
  }

  private void recount(boolean isSent) {
    isRecountScheduled = false;
    if (isSent) {
      // Later, because the channel is writing.
      channel.eventLoop().execute(this::countUnread);
    }
  }

  private void count(long more) {
    unreadBytes += more;
    connection.occupy(more);
  }

  /** The connection is closed: frees the buffer. */
  void release() {
    releaseBuffer();
    count(-unreadBytes);
  }

  private void releaseBuffer() {
    if (buffer != null) {
      buffer.release();
      buffer = null;
    }
  }
}
