package conclave.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a new connection uses HTTP/2 or HTTP/1.1, on a port that serves both. Failures
 * of connections aren't logged, because anything can connect.
 */
final class ProtocolChoice {
  /** The time in which a client must begin. */
  private static final int TIMEOUT_S = 20;

  private final Runnable serveHttp1;
  private final HttpPort.Http2 http2;
  private final InetAddress client;
  private boolean offersHttp1;

  ProtocolChoice(Runnable serveHttp1, HttpPort.Http2 http2, InetAddress client) {
    this.client = client;
    this.serveHttp1 = serveHttp1;
    this.http2 = http2;
  }

  /**
   * @param encryption an {@link SslHandler}, or null
   */
  void install(ChannelPipeline pipeline, @Nullable ChannelHandler encryption) {
    if (encryption == null) {
      pipeline.addLast(new Detector());
    } else {
      pipeline.addLast(new Offer(), encryption, new Negotiated());
    }
  }

  private void serve(ChannelPipeline pipeline, boolean isHttp2, @Nullable SslHandler tls) {
    if (isHttp2 && !offersHttp1 && !http2.admit(client)) {
      pipeline.close();
    } else if (isHttp2) {
      pipeline.addLast(http2.newHandler(tls));
    } else {
      serveHttp1.run();
    }
  }

  /** Searches the client's first TLS record, because BoringSSL reports only what it has chosen. */
  private final class Offer extends ByteToMessageDecoder {
    private static final int HANDSHAKE_RECORD = 22;
    private static final int HEADER_BYTES = 5;

    /** The entry in the list of ALPN, with its length. */
    private static final String HTTP_1 = "\10" + ApplicationProtocolNames.HTTP_1_1;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      int start = in.readerIndex();
      if (in.getByte(start) == HANDSHAKE_RECORD) {
        if (in.readableBytes() < HEADER_BYTES
            || in.readableBytes() < HEADER_BYTES + in.getUnsignedShort(start + 3)) {
          return;
        }
        offersHttp1 = in.toString(StandardCharsets.ISO_8859_1).contains(HTTP_1);
      }
      context.pipeline().remove(this);
    }
  }

  /** With TLS, the handshake has chosen the protocol. */
  private final class Negotiated extends ApplicationProtocolNegotiationHandler {
    Negotiated() {
      super(ApplicationProtocolNames.HTTP_1_1);
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext context, String protocol) {
      serve(
          context.pipeline(),
          ApplicationProtocolNames.HTTP_2.equals(protocol),
          context.pipeline().get(SslHandler.class));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof HttpPort.Stop) {
        context.close();
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void handshakeFailure(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }

  /** Without TLS, the first bytes show it: no method of HTTP/1.1 begins like HTTP/2's preface. */
  private final class Detector extends ByteToMessageDecoder {
    private static final String PREFACE = "PRI";

    private @Nullable Future<?> timeout;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      timeout = context.executor().schedule(() -> context.close(), TIMEOUT_S, TimeUnit.SECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (timeout != null) {
        timeout.cancel(false);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof HttpPort.Stop) {
        context.close();
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() >= PREFACE.length()) {
        String first = in.toString(in.readerIndex(), PREFACE.length(), StandardCharsets.US_ASCII);
        serve(context.pipeline(), first.equals(PREFACE), null);
        context.pipeline().remove(this);
      }
    }
  }
}
