package conclave.http;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Certificates;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class ProtocolChoiceTest {
  @TempDir private Path dir;
  private final List<String> served = new ArrayList<>();

  private final class RefusingGrpc implements HttpPort.Http2 {
    @Override
    public ChannelHandler newHandler(SslHandler tls) {
      served.add("HTTP/2");
      return new ChannelInboundHandlerAdapter();
    }

    @Override
    public boolean admit(InetAddress client) {
      served.add("refused");
      return false;
    }
  }

  @ParameterizedTest
  @CsvSource({"h2, refused", "http/1.1 h2, HTTP/2", "http/1.1, HTTP/1.1", "other, HTTP/1.1"})
  void onlyATlsClientThatOffersJustHttp2NeedsAdmission(String offer, String result)
      throws Exception {
    Path store = Certificates.keyStore(dir.resolve("keys"), "CN=test", "ip:127.0.0.1");
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(Certificates.load(store), Certificates.PASSWORD.toCharArray());
    EmbeddedChannel server = new EmbeddedChannel();
    new ProtocolChoice(
            () -> served.add("HTTP/1.1"), new RefusingGrpc(), InetAddress.getLoopbackAddress())
        .install(
            server.pipeline(),
            SslContextBuilder.forServer(keys)
                .sslProvider(SslProvider.JDK)
                .applicationProtocolConfig(HttpPort.ALPN)
                .build()
                .newHandler(server.alloc()));
    SSLEngine engine =
        Certificates.trustingContext(Certificates.toPemCertificate(store, dir.resolve("ca")))
            .createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(offer.split(" "));
    engine.setSSLParameters(parameters);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));

    while (served.isEmpty() && !client.outboundMessages().isEmpty()) {
      forwardInPieces(client, server);
      forwardInPieces(server, client);
    }

    assertThat(served).containsExactly(result);
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  private static void forwardInPieces(EmbeddedChannel from, EmbeddedChannel to) {
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      while (bytes.isReadable() && to.isOpen()) {
        to.writeInbound(bytes.readRetainedSlice(Math.min(3, bytes.readableBytes())));
      }
      bytes.release();
    }
  }
}
