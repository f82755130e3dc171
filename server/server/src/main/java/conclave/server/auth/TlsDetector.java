package conclave.server.auth;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Detects TLS by a connection's first byte. A TLS handshake begins with 22. A frame that begins
 * with 22 would be longer than 350 MB, and no four-letter word starts with it.
 */
public final class TlsDetector extends ByteToMessageDecoder {

  private static final byte HANDSHAKE_RECORD = 22;

  private final BiConsumer<ChannelHandlerContext, ByteBuf> whenTls;

  /**
   * @param whenTls called on the event loop, with the bytes so far; replaces this handler, or
   *     closes the connection
   */
  public TlsDetector(BiConsumer<ChannelHandlerContext, ByteBuf> whenTls) {
    this.whenTls = whenTls;
  }

  /** Adds the handler for TLS if the connection uses it. */
  static TlsDetector adding(Function<ByteBufAllocator, SslHandler> newHandler) {
    return new TlsDetector((context, in) ->
        context.pipeline().replace(context.handler(), "tls", newHandler.apply(context.alloc())));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
      whenTls.accept(context, in);
    } else {
      context.pipeline().remove(this);
    }
  }
}
