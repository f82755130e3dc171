package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.BlockingClient;
import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.WatchEvent;
import conclave.client.WatchMode;
import conclave.protocol.CreateMode;
import conclave.protocol.EventType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Watches of all kinds on the same path of one client. ZooKeeper before 3.9 supports only one kind
 * for each path (ZOOKEEPER-4466), which the client must hide.
 */
@Timeout(300)
@Tag("full")
final class WatchKindsTest {
  /** Sets a watch at a path. */
  private interface Kind {
    CompletableFuture<?> set(ConclaveClient client, String path);
  }

  private static final Map<String, Kind> KINDS =
      new TreeMap<>(
          Map.of(
              "getDataAndWatch",
              ConclaveClient::getDataAndWatch,
              "getChildrenAndWatch",
              ConclaveClient::getChildrenAndWatch,
              "existsAndWatch",
              ConclaveClient::existsAndWatch,
              "persistent",
              (c, path) -> c.addWatch(path, WatchMode.PERSISTENT, event -> {}),
              "recursive",
              (c, path) -> c.addWatch(path, WatchMode.PERSISTENT_RECURSIVE, event -> {}),
              "closedCache",
              (c, path) ->
                  c.cache(path, Cache.Depth.NODE).start().thenAccept(cache -> cache.close())));

  @ParameterizedTest
  @EnumSource(
      value = Target.class,
      names = {"APACHE_3_8", "CONCLAVE"})
  void kindsOfWatchesDoNotReplaceEachOther(Target target) throws Exception {
    try (ServerProcess server = ServerProcess.start(target, ServerSpec.full());
        ConclaveClient client = ConclaveClient.connect(server.connectString()).join();
        ConclaveClient other = ConclaveClient.connect(server.connectString()).join()) {
      for (Map.Entry<String, Kind> kind : KINDS.entrySet()) {
        for (String order : List.of("before", "after", "together")) {
          String path = "/" + kind.getKey() + "-" + order;
          other.blocking().create(path, null, CreateMode.PERSISTENT);
          Cache cache = client.cache(path, Cache.Depth.TREE);
          Stream.of(
                  order.equals("before") ? kind.getValue().set(client, path) : cache.start(),
                  order.equals("after") ? kind.getValue().set(client, path) : cache.start(),
                  kind.getValue().set(client, path))
              .forEach(CompletableFuture::join);
          assertFollows(cache, path, other.blocking());
          assertOneShotWatchesFire(client, path, other.blocking());
          cache.close();
        }
      }
      assertPersistentWatchIsNotifiedOnce(client, other.blocking());
    }
  }

  private static void assertFollows(Cache cache, String path, BlockingClient other) {
    for (int i = 0; i < 2; i++) {
      other.setData(path, new byte[] {(byte) i}, ConclaveClient.ANY_VERSION);
      other.create(path + "/" + i, null, CreateMode.PERSISTENT);
      other.create(path + "/" + i + "/below", null, CreateMode.PERSISTENT);
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          assertThat(cache.nodes().keySet())
              .containsExactly(
                  path, path + "/0", path + "/0/below", path + "/1", path + "/1/below");
          assertThat(cache.get(path).orElseThrow().data()).containsExactly(1);
        });
  }

  private static void assertOneShotWatchesFire(
      ConclaveClient client, String path, BlockingClient other) throws Exception {
    CompletableFuture<WatchEvent> data = client.getDataAndWatch(path).join().orThrow().event();
    CompletableFuture<WatchEvent> children =
        client.getChildrenAndWatch(path).join().orThrow().event();
    other.create(path + "/new", null, CreateMode.PERSISTENT);
    assertThat(children.get(60, TimeUnit.SECONDS).type())
        .isEqualTo(EventType.NODE_CHILDREN_CHANGED);
    other.setData(path, null, ConclaveClient.ANY_VERSION);
    assertThat(data.get(60, TimeUnit.SECONDS).type()).isEqualTo(EventType.NODE_DATA_CHANGED);
  }

  private static void assertPersistentWatchIsNotifiedOnce(
      ConclaveClient client, BlockingClient other) {
    List<EventType> heard = new CopyOnWriteArrayList<>();
    other.create("/once", null, CreateMode.PERSISTENT);
    client.addWatch("/once", WatchMode.PERSISTENT, event -> heard.add(event.type())).join();
    client.cache("/once", Cache.Depth.TREE).start().join();
    for (int i = 0; i < 2; i++) {
      other.create("/once/" + i, null, CreateMode.PERSISTENT);
      other.setData("/once", null, ConclaveClient.ANY_VERSION);
    }
    client.blocking().sync("/");
    client.blocking().exists("/");
    assertThat(heard)
        .containsExactly(
            EventType.NODE_CHILDREN_CHANGED,
            EventType.NODE_DATA_CHANGED,
            EventType.NODE_CHILDREN_CHANGED,
            EventType.NODE_DATA_CHANGED);
  }
}
