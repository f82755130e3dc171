package conclave.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private final List<Runnable> threads = new ArrayList<>();
  private final List<String> done = new ArrayList<>();
  private long nowMs;
  private final HandshakeQueue queue = new HandshakeQueue(threads::add, 1, () -> nowMs);

  private HandshakeQueue.Steps connect(String name) {
    HandshakeQueue.Steps steps = queue.new Steps();
    steps.execute(() -> done.add(name));
    return steps;
  }

  @Test
  void begunHandshakesGoFirstThenTheOldestAndNoClosedOnes() {
    HandshakeQueue.Steps begun = connect("begun");
    threads.remove(0).run();
    connect("old");
    connect("closed").cancel();
    connect("new");
    begun.execute(() -> done.add("continued"));

    assertThat(threads).hasSize(1);
    threads.remove(0).run();

    assertThat(done).containsExactly("begun", "continued", "old", "new");
  }

  @Test
  void aSecondHelloWaitsBeforeNewConnections() {
    HandshakeQueue.Steps retried = connect("first hello");
    threads.remove(0).run();
    connect("new");
    retried.expectHello();
    retried.execute(() -> done.add("second hello"));
    assertThat(done).containsExactly("first hello");

    threads.remove(0).run();

    assertThat(done).containsExactly("first hello", "second hello", "new");
  }

  @Test
  void aLongQueueIsServedFromBothEnds() {
    for (int i = 1; i <= 100; i++) {
      connect("" + i);
    }
    threads.remove(0).run();
    assertThat(done).hasSize(100).startsWith("100", "1", "99", "2");
  }

  @Test
  void onlyALongWaitIsReported() {
    queue.onDelay(() -> done.add("delay"));
    for (int waitMs : List.of(100, 1000)) {
      connect("after " + waitMs);
      nowMs += waitMs;
      threads.remove(0).run();
    }
    assertThat(done).containsExactly("after 100", "delay", "after 1000");
  }

  @Test
  void aWaitingConnectionCannotFillTheMemory() throws Exception {
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine(true)));
    EmbeddedChannel server =
        new EmbeddedChannel(
            new CheckedSslHandler(
                engine(false), queue.new Steps(), (chain, handshake) -> new CompletableFuture<>()));
    server.writeInbound(client.<Object>readOutbound());
    server.writeInbound(Unpooled.wrappedBuffer(new byte[20_000]));
    assertThat(server.isOpen()).isTrue();

    server.writeInbound(Unpooled.wrappedBuffer(new byte[200_000]));

    assertThat(server.isOpen()).isFalse();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  private static SSLEngine engine(boolean isClient) throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(isClient);
    return engine;
  }
}
