package conclave.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Issuer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsHostTest {
  @TempDir Path dir;
  private final List<Throwable> failures = new ArrayList<>();
  private SSLEngine accepting;

  @ParameterizedTest
  @CsvSource({
    "shop_zk1, CN=x, dns:shop_zk1",
    "SHOP_zk1.example., CN=x, dns:shop_zk1.example",
    "shop_zk1.example, CN=x, dns:*.example",
    "shop_zk1, CN=shop_zk1, ip:127.0.0.2"
  })
  void hostWithAnUnderscoreIsAccepted(String host, String subject, String name) throws Exception {
    assertThat(received(host, subject, name)).isEqualTo("secret");
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "shop_zk1, CN=x, dns:shop_zk2",
    "shop_zk1, CN=shop_zk1, dns:shop_zk2",
    "shop_zk1, CN=x, dns:*",
    "a.shop_zk1.example, CN=x, dns:*.example",
    "zk1.example, CN=x, dns:zk2.example"
  })
  void serverForAnotherHostReceivesNothing(String host, String subject, String name)
      throws Exception {
    assertThat(received(host, subject, name)).isEmpty();
    assertThat(failures.get(0)).hasMessageContaining(host);
  }

  @Test
  void validNameIsSentAsServerName() throws Exception {
    assertThat(received("zk1.example", "CN=x", "dns:zk1.example")).isEqualTo("secret");
    assertThat(((ExtendedSSLSession) accepting.getSession()).getRequestedServerNames())
        .containsExactly(new SNIHostName("zk1.example"));
  }

  /** Returns what a server with this certificate gets from a client that writes at once. */
  private String received(String host, String subject, String name) throws Exception {
    Issuer issuer = Issuer.root("CN=ca", Issuer.FAR_FUTURE);
    Path ca = issuer.writeTrustStore(dir.resolve("ca.pem"));
    Path own = issuer.issue(dir.resolve("own.pem"), subject, Issuer.FAR_FUTURE, name);
    accepting = TlsOptions.fromPem(ca, own).context().createSSLEngine();
    accepting.setUseClientMode(false);
    EmbeddedChannel server = new EmbeddedChannel(new SslHandler(accepting));
    EmbeddedChannel client = new EmbeddedChannel(false, false);
    Tls.addTo(
        client,
        InetSocketAddress.createUnresolved(host, 2281),
        ClientOptions.defaults().withTls(TlsOptions.fromPem(ca, null)));
    client.pipeline().addLast(new Greeter());
    client.register();
    for (int round = 0; round < 5; round++) {
      pass(client, server);
      pass(server, client);
    }
    ByteBuf first = server.readInbound();
    return first == null ? "" : first.toString(US_ASCII);
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes; to.isOpen() && (bytes = from.readOutbound()) != null; ) {
      to.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
    }
  }

  private final class Greeter extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.writeAndFlush(Unpooled.copiedBuffer("secret", US_ASCII));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failures.add(cause);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
        failures.add(handshake.cause());
      }
    }
  }
}
