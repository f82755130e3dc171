package conclave.etcd;

import conclave.etcd.EtcdServer.Admission;
import conclave.etcd.EtcdServer.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Prepares new connections for HTTP/2 or HTTP/1.1, which share the port. Failures of connections
 * aren't logged, because anything can connect.
 */
final class Protocols extends ChannelInitializer<Channel> {
  /** The time in which a client must begin. */
  private static final int TIMEOUT_S = 20;

  private final RpcMethods methods;
  private final @Nullable TlsHandlers tls;
  private final ChannelGroup connections;
  private final Admission admission;

  Protocols(
      RpcMethods methods,
      @Nullable TlsHandlers tls,
      ChannelGroup connections,
      Admission admission) {
    this.admission = admission;
    this.methods = methods;
    this.tls = tls;
    this.connections = connections;
  }

  @Override
  protected void initChannel(Channel channel) {
    connections.add(channel);
    InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
    if (!admission.admits(client, connections.size())) {
      channel.close();
    } else if (tls == null) {
      channel.pipeline().addLast(new Detector());
    } else {
      SslHandler handler = tls.newHandler(channel.alloc(), client);
      handler
          .engine()
          .setHandshakeApplicationProtocolSelector((engine, offered) -> choose(offered));
      channel.pipeline().addLast(handler, new Negotiated());
    }
  }

  /**
   * Chooses HTTP/1.1 for a client that could speak both, because clients of gRPC accept only
   * HTTP/2, and only those need it.
   */
  private static String choose(List<String> offered) {
    return offered.contains(ApplicationProtocolNames.HTTP_1_1)
        ? ApplicationProtocolNames.HTTP_1_1
        : offered.contains(ApplicationProtocolNames.HTTP_2) ? ApplicationProtocolNames.HTTP_2 : "";
  }

  private void serve(ChannelPipeline pipeline, boolean isHttp2, String commonName) {
    if (isHttp2) {
      pipeline.addLast(GrpcConnection.create(methods, commonName));
    } else {
      pipeline.addLast(
          new HttpServerCodec(),
          new HttpServerExpectContinueHandler(),
          new GatewayConnection(methods, commonName));
    }
  }

  /** With TLS, the handshake has chosen the protocol. */
  private final class Negotiated extends ApplicationProtocolNegotiationHandler {
    Negotiated() {
      super(ApplicationProtocolNames.HTTP_1_1);
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext context, String unknown) {
      // Netty knows the protocol only if it has configured the engine.
      SSLEngine engine = context.pipeline().get(SslHandler.class).engine();
      serve(
          context.pipeline(),
          ApplicationProtocolNames.HTTP_2.equals(engine.getApplicationProtocol()),
          ClientIdentity.commonName(engine.getSession()));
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
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() >= PREFACE.length()) {
        String first = in.toString(in.readerIndex(), PREFACE.length(), StandardCharsets.US_ASCII);
        serve(context.pipeline(), first.equals(PREFACE), "");
        context.pipeline().remove(this);
      }
    }
  }
}
