package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.support.Child;
import example.support.Demo;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Follows a subtree with Curator's cache, which renews its watch and its session by itself. */
public final class CuratorWatcher {
  static final class Follower {
    public static void main(String[] arguments) throws Exception {
      try (CuratorFramework client = connect(arguments[0]);
          CuratorCache cache = CuratorCache.build(client, "/flags")) {
        // The cache reaches the newest state, but can skip the states in between.
        CuratorCacheListener listener =
            CuratorCacheListener.builder()
                .forInitialized(() -> System.out.println("is watching /flags"))
                .forCreates(node -> print("created", node))
                .forChanges((before, node) -> print("changed", node))
                .forDeletes(node -> print("deleted", node))
                .build();
        cache.listenable().addListener(listener);
        cache.start();
        Child.awaitStop();
      }
    }

    private static void print(String change, ChildData node) {
      String data = node.getData() == null ? "" : new String(node.getData(), UTF_8);
      System.out.println(change + " " + node.getPath() + " \"" + data + "\"");
    }
  }

  private static CuratorFramework connect(String servers) {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(servers, new ExponentialBackoffRetry(1000, 3));
    client.start();
    return client;
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments);
        CuratorFramework client = connect(demo.servers())) {
      Child watcher = demo.start("watcher", Follower.class).await("is watching");
      System.out.println("create /flags/search");
      // Curator repeats a write whose answer is lost. The repetition must not count as a failure.
      client
          .create()
          .idempotent()
          .creatingParentsIfNeeded()
          .forPath("/flags/search", "off".getBytes(UTF_8));
      watcher.await("created /flags/search");
      System.out.println("set /flags/search");
      client.setData().forPath("/flags/search", "on".getBytes(UTF_8));
      watcher.await("changed");
      System.out.println("delete /flags/search");
      client.delete().idempotent().forPath("/flags/search");
      watcher.await("deleted");
    }
  }
}
