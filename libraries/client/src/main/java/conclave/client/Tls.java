package conclave.client;

import conclave.protocol.security.HostNames;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Adds encryption to a channel, if it is configured. */
final class Tls {
  static final String TLS_SERVER =
      "the server expects TLS at this port, and the client is configured without it";

  static final String PLAIN_SERVER =
      "the TLS handshake failed; the server may expect connections without TLS at this port, or have reached maxClientCnxns";

  private Tls() {}

  static void addTo(Channel channel, InetSocketAddress server, ClientOptions options) {
    TlsOptions tls = options.tls();
    if (tls == null) {
      return;
    }
    // The name in the connection string, not the result of a reverse look-up.
    String host = server.getHostString();
    SSLEngine engine = tls.context().createSSLEngine(host, server.getPort());
    engine.setUseClientMode(true);
    if (tls.verifyHostname() && !HostNames.isRefusedByJdk(host)) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
    }
    SslHandler handler = new SslHandler(engine);
    handler.setHandshakeTimeoutMillis(options.connectTimeoutMs());
    channel.pipeline().addLast(handler);
    if (tls.verifyHostname() && HostNames.isRefusedByJdk(host)) {
      channel.pipeline().addLast(new HostGate(host, handler));
    }
  }

  /** Reports the channel as active only when the host is verified, so nothing is sent earlier. */
  private static final class HostGate extends ChannelInboundHandlerAdapter {
    private final String host;
    private final SslHandler tls;

    HostGate(String host, SslHandler tls) {
      this.host = host;
      this.tls = tls;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      tls.handshakeFuture()
          .addListener(handshake -> {
            if (handshake.isSuccess()) {
              verify(context);
            }
          });
    }

    private void verify(ChannelHandlerContext context) {
      try {
        HostNames.verify(host, tls.engine().getSession());
        context.fireChannelActive();
      } catch (SSLPeerUnverifiedException e) {
        context.fireExceptionCaught(e);
        context.close();
      }
    }
  }

  /** Whether the first bytes of an answer, read as a length, are those of a TLS record. */
  static boolean isRecord(int first) {
    int typeAndVersion = first >>> 16;
    return typeAndVersion == 0x1503 || typeAndVersion == 0x1603;
  }

  /**
   * Returns the probable reason why a server closed the connection before it answered the
   * handshake.
   *
   * @param encrypted whether the TLS handshake was successful
   */
  static String whyClosed(ClientOptions options, boolean encrypted) {
    String closed = "the server closed the connection without an answer";
    if (options.tls() == null) {
      return closed
          + "; it may have no quorum, have reached maxClientCnxns, or expect TLS at this port";
    }
    return encrypted
        ? closed
            + "; it may have no quorum, or refuse this client's certificate as withdrawn or not listed"
        : PLAIN_SERVER;
  }
}
