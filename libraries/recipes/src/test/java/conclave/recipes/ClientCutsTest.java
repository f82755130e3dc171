package conclave.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import conclave.client.Cache;
import conclave.client.ConclaveClient;
import conclave.client.WatchEvent;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The client's guarantees when the connection breaks before or after the server handles any
 * request.
 */
@Tag("full")
class ClientCutsTest extends CutTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cacheConvergesAfterACutAtAnyRequest(boolean loseSession) throws Exception {
    Cuts.everywhere(
        server(),
        loseSession,
        (fragile, name) -> {
          String at = path + "/" + name;
          direct.create(at, null, CreateMode.PERSISTENT);
          direct.create(at + "/a", null, CreateMode.PERSISTENT);
          Cache cache = fragile.cache(at, Cache.Depth.TREE).start().get(60, TimeUnit.SECONDS);
          direct.setData(at + "/a", bytes("new"), ConclaveClient.ANY_VERSION);
          direct.create(at + "/a/b", null, CreateMode.PERSISTENT);
          direct.delete(at + "/a/b", ConclaveClient.ANY_VERSION);
          direct.create(at + "/c", null, CreateMode.PERSISTENT);
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() ->
                  cache.nodes().keySet().equals(java.util.Set.of(at, at + "/a", at + "/c"))
                      && text(cache.get(at + "/a").orElseThrow().data()).equals("new"));
        });
  }

  /** The watch's future completes with the event, or fails with the session. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneShotWatchAlwaysCompletes(boolean loseSession) throws Exception {
    Cuts.everywhere(
        server(),
        loseSession,
        (fragile, name) -> {
          String at = path + "/" + name;
          direct.create(at, null, CreateMode.PERSISTENT);
          direct.create(at + "/a", null, CreateMode.PERSISTENT);
          CompletableFuture<WatchEvent> deleted =
              fragile.getDataAndWatch(at + "/a").join().orThrow().event();
          CompletableFuture<WatchEvent> children =
              fragile.getChildrenAndWatch(at).join().orThrow().event();
          fragile.exists(at).join();
          direct.delete(at + "/a", ConclaveClient.ANY_VERSION);
          for (CompletableFuture<WatchEvent> event : java.util.List.of(deleted, children)) {
            if (loseSession) {
              event.handle((fired, lost) -> null).get(60, TimeUnit.SECONDS);
            } else {
              event.get(60, TimeUnit.SECONDS);
            }
          }
        });
  }

  /** The lost session's ephemeral znodes are deleted, too. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void guardedCreateCreatesOneZnode(boolean loseSession) throws Exception {
    Cuts.everywhere(
        server(),
        loseSession,
        (fragile, name) -> {
          String at = path + "/" + name;
          fragile.ensurePath(at).exceptionally(lost -> null).join();
          direct.ensurePath(at);
          int expected = 1;
          try {
            fragile
                .createGuarded(at + "/n-", null, CreateMode.PERSISTENT_SEQUENTIAL, Acl.OPEN)
                .join();
          } catch (CompletionException e) {
            assertThat(loseSession).as("failed without a lost session: " + e.getCause()).isTrue();
            expected = direct.getChildren(at).size();
          }
          assertThat(direct.getChildren(at)).hasSize(expected).hasSizeLessThanOrEqualTo(1);
          fragile.deleteSurely(at + "/missing").exceptionally(lost -> null).join();
        });
  }
}
