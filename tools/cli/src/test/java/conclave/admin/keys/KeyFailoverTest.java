package conclave.admin.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.admin.connection.HttpEndpoint;
import conclave.admin.connection.Target;
import conclave.client.ClientOptions;
import conclave.harness.Await;
import conclave.keyspace.Event;
import conclave.testkit.Relay;
import conclave.testkit.TestServer;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two relays to one server stand for two members. */
@Tag("full")
@Timeout(300)
class KeyFailoverTest {
  @AutoClose private final TestServer server = TestServer.start("etcdClientPort=0");
  @AutoClose private final Relay first = Relay.to(() -> server.server().etcdClientPort());
  @AutoClose private final Relay second = Relay.to(() -> server.server().etcdClientPort());
  private final KeyClient direct = KeyClient.of(Target.of(server.etcdEndpoint()));

  private void put(String value) {
    direct.put(KeyText.parse("a"), value.getBytes(UTF_8), 0);
  }

  private KeyClient client() {
    List<URI> urls =
        Stream.of(first, second).map(each -> URI.create("http://" + each.connectString())).toList();
    ClientOptions options = ClientOptions.defaults().withConnectTimeoutMs(1_000);
    List<HttpEndpoint> ports = urls.stream().map(url -> new HttpEndpoint(url, null)).toList();
    return new KeyClient(
        new KeyPorts(() -> ports, options), KeyLogin.anonymous(), AnswerMemory.UNLIMITED);
  }

  @Test
  void aWriteAvoidsAMemberThatHangs() {
    first.stall();
    client().put(KeyText.parse("a"), new byte[0], 0);
    first.open();
    assertThat(direct.find(KeyText.parse("a")).orElseThrow().version()).isOne();
  }

  @Test
  void aWatchHasNoGapAfterItsMemberHangsOrCloses() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    AtomicInteger connections = new AtomicInteger();
    KeyWatch.Listener listener =
        new KeyWatch.Listener() {
          @Override
          public boolean onChange(Event event) {
            seen.add(new String(event.kv().value(), UTF_8));
            return seen.size() < 4;
          }

          @Override
          public void onWatching(long fromRevision) {
            connections.incrementAndGet();
          }
        };
    Thread watch = new Thread(() -> client().watch(KeyText.key("a"), 0, listener));
    watch.start();
    try {
      Await.until("the watch", () -> connections.get() == 1);
      put("1");
      Await.until("the first change", () -> seen.size() == 1);
      first.stall();
      put("2");
      put("3");
      Await.until("the changes during the hang", () -> seen.size() == 3);
      first.open();
      second.refuse();
      put("4");
      watch.join();
      assertThat(seen).containsExactly("1", "2", "3", "4");
    } finally {
      watch.interrupt();
    }
  }

  @Test
  void aWatchOutlastsItsReadTimeout() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    KeyWatch.Listener listener =
        new KeyWatch.Listener() {
          @Override
          public boolean onChange(Event event) {
            return !seen.add("change");
          }

          @Override
          public void onWatching(long fromRevision) {
            seen.add("watching");
          }
        };
    Thread watch = new Thread(() -> client().watch(KeyText.key("a"), 0, listener));
    watch.start();
    try {
      Await.until("the watch", () -> !seen.isEmpty());
      watch.join(1_500);
      put("1");
      watch.join();
      assertThat(seen).endsWith("change");
    } finally {
      watch.interrupt();
    }
  }
}
