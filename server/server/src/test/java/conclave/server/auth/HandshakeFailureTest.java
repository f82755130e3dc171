package conclave.server.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class HandshakeFailureTest {
  @Test
  void anAlertThatBoringSslReportsHasItsUsualName() {
    String error = "error:10000412:SSL routines:OPENSSL_internal:SSLV3_ALERT_BAD_CERTIFICATE";

    assertThat(HandshakeFailure.reason(new SSLException(error)))
        .isEqualTo("Received fatal alert: bad_certificate");
  }

  @Test
  void plainTextIsNotRepeatedBecauseItMayHaveAPassword() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    EmbeddedChannel channel = new EmbeddedChannel(new SslHandler(engine));
    String request = "GET / HTTP/1.1\r\nAuthorization: Basic secret\r\n\r\n";

    Throwable failure =
        catchThrowable(() -> channel.writeInbound(Unpooled.copiedBuffer(request, US_ASCII)));

    assertThat(HandshakeFailure.reason(failure)).isEqualTo("not an SSL/TLS record");
    channel.releaseOutbound();
  }
}
