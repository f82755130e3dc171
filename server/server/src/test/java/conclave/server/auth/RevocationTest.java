package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Command;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.config.ZooCfg;
import conclave.server.transport.IoLoops;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ssl.crl}, with a list of revocations that the test serves on loopback. */
@Tag("slow")
@ParameterizedClass
@ValueSource(strings = {"auto", "JDK"})
class RevocationTest {
  private static final int TIMEOUT_MS = 20_000;

  /** The JDK waits 15 s for a list. */
  private static final int BELOW_FETCH_TIMEOUT_S = 12;

  private static final String CERTIFICATES =
      """
      key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
      openssl req -x509 $key -keyout ca.key -out ca.pem -subj /CN=ca
      echo "crlDistributionPoints=URI:http://127.0.0.1:$1/list" >extensions
      for name in good revoked; do
        openssl req $key -keyout $name.pem -out request -subj /CN=$name
        openssl x509 -req -in request -CA ca.pem -CAkey ca.key -CAcreateserial \\
          -extfile extensions -out $name.crt
        cat $name.crt >>$name.pem
      done
      printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\ndefault_md=sha256\\n' >config
      touch index
      ca='openssl ca -config config -cert ca.pem -keyfile ca.key'
      $ca -revoke revoked.crt
      $ca -gencrl -crldays 1 -out list
      """;

  @Parameter private String provider;
  @TempDir Path dir;
  private volatile Channel accepted;

  @Test
  void revokedClientIsRefusedAndASlowListBlocksNoEventLoop() throws Exception {
    EventLoopGroup loop = newLoop();
    try (ServerSocket lists = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      lists.setSoTimeout(TIMEOUT_MS);
      makeCertificates(lists.getLocalPort());
      try (ClientTls tls = new ClientTls(settings("good", true))) {
        int port = openEchoPort(loop, tls);
        SSLContext good = ClientTls.outgoingContext(settings("good", false));
        SSLContext revoked = ClientTls.outgoingContext(settings("revoked", false));

        try (Socket impatient = connect(good, port);
            Socket fetch = lists.accept()) {
          impatient.setSoTimeout(1);
          loop.submit(() -> accepted.close()).get(BELOW_FETCH_TIMEOUT_S, TimeUnit.SECONDS);
          answer(fetch);
        }
        new Thread(() -> answerAll(lists)).start();

        assertThat(isServed(good, port)).isTrue();
        assertThat(isServed(revoked, port)).isFalse();
        assertThat(isServed(revoked, port)).as("with a resumed session").isFalse();
      }
    } finally {
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void aMissingListIsNamedAndAClosedConnectionAsksForNone() throws Exception {
    ServerSocket lists = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    AtomicInteger fetches = new AtomicInteger();
    Thread.startVirtualThread(() -> {
      while (!lists.isClosed()) {
        try (Socket fetch = lists.accept()) {
          fetches.incrementAndGet();
        } catch (IOException closed) {
          // The test has ended.
        }
      }
    });
    makeCertificates(lists.getLocalPort());
    Tls client = settings("good", false);
    List<Runnable> checks = new ArrayList<>();
    List<Throwable> failures = new ArrayList<>();
    try (lists;
        ClientTls tls = new ClientTls(settings("good", true))) {
      for (boolean isClosed : List.of(true, false)) {
        SSLEngine engine = ClientTls.outgoingContext(client).createSSLEngine();
        engine.setUseClientMode(true);
        CheckedSslHandler server =
            tls.context.apply(clients ->
                clients
                    .side()
                    .newHandler(
                        UnpooledByteBufAllocator.DEFAULT,
                        "127.0.0.2",
                        1,
                        Runnable::run,
                        checks::add,
                        CertificateRules.Port.withoutNames(null)));
        try (MemoryConnection connection = new MemoryConnection(new SslHandler(engine), server)) {
          if (isClosed) {
            connection.server.close();
          }
          checks.removeFirst().run();
          connection.exchange();
          assertThat(fetches.get() == 0).isEqualTo(isClosed);
          failures.add(server.handshakeFuture().cause());
        }
      }
    }
    assertThat(failures.getLast()).hasMessageContaining("revocation status is unknown");
  }

  @Test
  void revocationsAreAlsoCheckedForTheJvmsAuthorities() throws Exception {
    EventLoopGroup loop = newLoop();
    try (ServerSocket lists = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      makeCertificates(lists.getLocalPort());
      new Thread(() -> answerAll(lists)).start();
      Command.of(
              Path.of(System.getProperty("java.home"), "bin/keytool"),
              List.of(
                  "-importcert -noprompt -file ca.pem -keystore jvm.jks -storetype JKS -storepass secret"
                      .split(" ")))
          .in(dir)
          .run()
          .orFail();
      System.setProperty("javax.net.ssl.trustStore", dir.resolve("jvm.jks").toString());
      String text =
          "dataDir=/d\nsecureClientPort=0\nssl.keyStore.location=%s\nssl.allowedNames=cn:good,cn:revoked\nssl.crl=true\nssl.sslProvider=%s\n"
              .formatted(dir.resolve("good.pem"), provider);
      try (ClientTls tls = new ClientTls(ZooCfg.parse(text, Map.of()).clientTls())) {
        int port = openEchoPort(loop, tls);

        assertThat(isServed(ClientTls.outgoingContext(settings("good", false)), port)).isTrue();
        assertThat(isServed(ClientTls.outgoingContext(settings("revoked", false)), port)).isFalse();
      }
    } finally {
      System.clearProperty("javax.net.ssl.trustStore");
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }

  private void makeCertificates(int listPort) throws Exception {
    Command.of("sh", "-ec", CERTIFICATES, "sh", listPort).in(dir).run().orFail();
  }

  private Tls settings(String name, boolean checksList) throws Exception {
    String text =
        "dataDir=/d\nsecureClientPort=0\nssl.keyStore.location=%s\nssl.trustStore.location=%s\nssl.crl=%s\nssl.sslProvider=%s\n"
            .formatted(dir.resolve(name + ".pem"), dir.resolve("ca.pem"), checksList, provider);
    return ZooCfg.parse(text, Map.of()).clientTls();
  }

  private int openEchoPort(EventLoopGroup loop, ClientTls tls) throws IOException {
    Channel listener =
        IoLoops.bind(
            IoLoops.newBootstrap(
                loop,
                channel -> {
                  accepted = channel;
                  InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
                  channel.pipeline().addLast(tls.newHandler(channel.alloc(), client), new Echo());
                }),
            new InetSocketAddress("127.0.0.1", 0));
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      context.writeAndFlush(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }

  private static Socket connect(SSLContext client, int port) throws IOException {
    Socket socket = client.getSocketFactory().createSocket("127.0.0.1", port);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.getOutputStream().write(1);
    return socket;
  }

  private static boolean isServed(SSLContext client, int port) {
    try (Socket socket = connect(client, port)) {
      return socket.getInputStream().read() == 1;
    } catch (IOException refused) {
      return false;
    }
  }

  private void answerAll(ServerSocket lists) {
    while (!lists.isClosed()) {
      try (Socket fetch = lists.accept()) {
        answer(fetch);
      } catch (IOException closed) {
        // The test has ended.
      }
    }
  }

  private void answer(Socket fetch) throws IOException {
    new BufferedReader(new InputStreamReader(fetch.getInputStream(), StandardCharsets.US_ASCII))
        .lines()
        .anyMatch(String::isEmpty);
    fetch.getOutputStream().write("HTTP/1.0 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    Files.copy(dir.resolve("list"), fetch.getOutputStream());
  }

  private static EventLoopGroup newLoop() {
    return new MultiThreadIoEventLoopGroup(
        1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }
}
