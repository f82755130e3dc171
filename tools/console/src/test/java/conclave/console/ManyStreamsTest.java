package conclave.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.ConclaveClient;
import conclave.console.web.Limits;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 5,000 streams with 100 changes a second lose nothing. Prints the time from write to event. */
@Tag("slow")
class ManyStreamsTest {
  private static final int STREAMS = 5_000;
  private static final int CHANGES = 1_500;
  private static final int WARM_UP_CHANGES = 500;

  private static final class Reader {
    /** The number of the next change; negative for the event ready. */
    int next;
  }

  private final AtomicLongArray writtenNanos = new AtomicLongArray(CHANGES);
  private final IntStream.Builder delaysMs = IntStream.builder();
  private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  private long events;

  @ParameterizedTest
  @ValueSource(ints = {100, 1})
  void everyStreamGetsEveryChange(int znodes) throws Exception {
    try (Fixture fixture = new Fixture();
        ConclaveClient writer = fixture.connect();
        Selector selector = Selector.open()) {
      IntStream.range(0, znodes).forEach(i -> writer.ensurePath("/n" + i).join());
      for (int i = 0; i < STREAMS; i++) {
        subscribe(fixture.api, selector, i % znodes, znodes);
      }
      receive(selector, znodes, STREAMS);
      IntStream.range(0, CHANGES)
          .forEach(change ->
              timer.schedule(
                  () -> {
                    writtenNanos.set(change, System.nanoTime());
                    writer.setData("/n" + change % znodes, null);
                  },
                  10L * change,
                  TimeUnit.MILLISECONDS));
      receive(selector, znodes, STREAMS + (long) CHANGES * STREAMS / znodes);
      for (SelectionKey key : selector.keys()) {
        assertThat(((Reader) key.attachment()).next).isBetween(CHANGES, CHANGES + znodes - 1);
        key.channel().close();
      }
    }
    int[] sorted = delaysMs.build().sorted().toArray();
    System.out.printf(
        "Streams on %d znodes: p50 %d ms, p99 %d ms%n",
        znodes, sorted[sorted.length / 2], sorted[sorted.length / 100 * 99]);
  }

  @Test
  void droppedStreamsDontCountTowardsTheLimit() throws Exception {
    try (Fixture fixture = new Fixture()) {
      Api api = fixture.api;
      api.create("/dropped", "");
      for (int opened = 0; opened <= Limits.STREAMS; ) {
        String token =
            api.post("login", "{\"user\":\"u\",\"password\":\"p\"}").json().text("token");
        List<Socket> streams = new ArrayList<>();
        for (; streams.size() < 500; opened++) {
          Socket stream =
              api.raw(
                  "GET /api/v1/events?path=/dropped",
                  "Host: localhost",
                  "Conclave-Login: " + token);
          streams.add(stream);
          assertThat(stream.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }
        api.with("Conclave-Login", token).delete("login").ok();
        api.put("znodes/dropped", "").ok();
        for (Socket stream : streams) {
          try (stream) {
            assertThat(stream.getInputStream().readAllBytes()).asString().doesNotContain("change");
          }
        }
      }
    }
  }

  private static void subscribe(Api api, Selector selector, int znode, int znodes)
      throws IOException {
    SocketChannel channel =
        SocketChannel.open(new InetSocketAddress("127.0.0.1", URI.create(api.url()).getPort()));
    channel.write(
        UTF_8.encode(
            "GET /api/v1/events?path=/n" + znode + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
    Reader reader = new Reader();
    reader.next = znode - znodes;
    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, reader);
  }

  private void receive(Selector selector, int znodes, long untilEvents) throws IOException {
    while (events < untilEvents && !Thread.interrupted()) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (((SocketChannel) key.channel()).read(buffer.clear()) < 0) {
          throw new EOFException("a stream was dropped");
        }
        count((Reader) key.attachment(), znodes);
      }
      selector.selectedKeys().clear();
    }
  }

  /** Each event has one closing brace. */
  private void count(Reader reader, int znodes) {
    long nowNanos = System.nanoTime();
    for (int i = 0; i < buffer.position(); i++) {
      if (buffer.get(i) == '}') {
        if (reader.next >= WARM_UP_CHANGES) {
          delaysMs.add(
              (int) TimeUnit.NANOSECONDS.toMillis(nowNanos - writtenNanos.get(reader.next)));
        }
        reader.next += znodes;
        events++;
      }
    }
  }
}
