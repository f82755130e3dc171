package conclave.server.auth;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Computes the answer to each ClientHello in a task, because it has the server's signature. In TLS
 * 1.3, a HelloRetryRequest causes a second ClientHello, for which BoringSSL creates no task itself.
 */
class HelloHandler extends SslHandler {
  private static final int HANDSHAKE_RECORD = 22;
  private static final int HEADER_BYTES = 5;

  /** More than any ClientHello, with early data. */
  private static final int MAX_UNANSWERED_BYTES = 128 << 10;

  private final Executor tasks;
  private boolean isUnwrappingInTask;
  private boolean ignoresInput;

  HelloHandler(SSLEngine engine, Executor tasks) {
    super(engine, tasks);
    this.tasks = tasks;
    // Netty's default for BoringSSL would keep a whole buffer for each byte of a slow peer.
    setCumulator(MERGE_CUMULATOR);
  }

  /** A server that is short of CPU has its backlog in the kernel, before any step is queued. */
  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    if (tasks instanceof HandshakeQueue.Steps steps
        && context.channel() instanceof EpollSocketChannel socket
        && socket.isActive()) {
      steps.accepted(socket.tcpInfo().lastDataRecv());
    }
    super.handlerAdded(context);
  }

  /** See {@link ClientTls#ignoreInput}. */
  void ignoreInput() {
    ignoresInput = true;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws SSLException {
    int unreadBytes = in.readableBytes();
    if (ignoresInput) {
      in.skipBytes(unreadBytes);
      return;
    }
    if (!isUnwrappingInTask) {
      if (isHello(in)) {
        decodeHello(context, in, out);
      } else {
        super.decode(context, in, out);
      }
    }
    // Netty keeps reading, without a limit, while a task waits for its turn.
    if (!context.isRemoved()
        && unreadBytes > MAX_UNANSWERED_BYTES
        && in.readableBytes() == unreadBytes
        && (isUnwrappingInTask
            || (tasks instanceof HandshakeQueue.Steps steps && steps.isAtHello()))) {
      context.close();
    }
  }

  /** In TLS 1.3, all other messages of a client are in encrypted records, of another type. */
  private boolean isHello(ByteBuf in) {
    if (super.handshakeFuture().isDone()
        || in.getByte(in.readerIndex()) != HANDSHAKE_RECORD
        || engine().getUseClientMode()) {
      return false;
    }
    SSLSession begun = engine().getHandshakeSession();
    return begun == null || begun.getProtocol().equals("TLSv1.3");
  }

  private void decodeHello(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws SSLException {
    if (in.readableBytes() < HEADER_BYTES) {
      return;
    }
    int recordBytes = HEADER_BYTES + in.getUnsignedShort(in.readerIndex() + 3);
    if (in.readableBytes() < recordBytes) {
      return;
    }
    if (tasks instanceof HandshakeQueue.Steps steps) {
      steps.expectHello();
    }
    if (engine() instanceof ReferenceCountedOpenSslEngine
        && engine().getHandshakeSession() != null) {
      ByteBuffer record = ByteBuffer.allocate(recordBytes);
      in.readBytes(record);
      isUnwrappingInTask = true;
      tasks.execute(() -> unwrap(context, record.flip()));
    } else {
      super.decode(context, in, out);
    }
  }

  /** Runs off the event loop. The engine keeps its answer until the next flush. */
  private void unwrap(ChannelHandlerContext context, ByteBuffer record) {
    Exception failure = unwrap(record);
    if (!context.executor().isShuttingDown()) {
      context.executor().execute(() -> resume(context, failure));
    }
  }

  private @Nullable Exception unwrap(ByteBuffer record) {
    try {
      engine().unwrap(record, ByteBuffer.allocate(record.remaining()));
      return record.hasRemaining() ? new SSLHandshakeException("unexpected ClientHello") : null;
    } catch (SSLException | RuntimeException e) {
      return e;
    }
  }

  private void resume(ChannelHandlerContext context, @Nullable Exception failure) {
    isUnwrappingInTask = false;
    if (context.isRemoved()) {
      return;
    }
    if (failure != null) {
      fail(context, failure);
      return;
    }
    try {
      flush(context);
      channelRead(context, Unpooled.EMPTY_BUFFER);
      channelReadComplete(context);
    } catch (Exception e) {
      fail(context, e);
    }
  }

  private void fail(ChannelHandlerContext context, Exception cause) {
    if (super.handshakeFuture() instanceof Promise<?> handshake) {
      handshake.tryFailure(cause);
    }
    context.fireExceptionCaught(
        cause instanceof DecoderException ? cause : new DecoderException(cause));
    context.close();
  }
}
