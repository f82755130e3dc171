package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.support.Child;
import example.support.Demo;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Follows a znode with ZooKeeper's own client, whose watches fire only once. */
public final class ZooKeeperWatcher {
  static final class Follower {
    public static void main(String[] arguments) throws Exception {
      while (true) {
        followUntilExpiry(arguments[0]);
        System.out.println("needs a new client, because its session has expired");
      }
    }

    private static void followUntilExpiry(String servers) throws Exception {
      // Gets the events of the watches, and those of the connection.
      BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
      try (ZooKeeper zooKeeper = new ZooKeeper(servers, 30_000, events::add)) {
        while (true) {
          KeeperState state = events.take().getState();
          if (state == KeeperState.Expired) {
            return;
          } else if (state == KeeperState.AuthFailed) {
            throw new IllegalStateException("the login has failed");
          } else if (state == KeeperState.SyncConnected) {
            readAndWatch(zooKeeper);
          }
        }
      }
    }

    /** Reads the newest state. A change before the watch is set again has no event of its own. */
    private static void readAndWatch(ZooKeeper zooKeeper) throws Exception {
      try {
        // Unlike getData, exists also sets a watch on a missing znode.
        if (zooKeeper.exists("/mode", true) == null) {
          System.out.println("/mode is missing");
        } else {
          byte[] data = zooKeeper.getData("/mode", false, null);
          System.out.println("/mode is " + (data == null ? "empty" : new String(data, UTF_8)));
        }
      } catch (KeeperException.NoNodeException
          | KeeperException.ConnectionLossException
          | KeeperException.SessionExpiredException e) {
        // An event follows, and causes another read: of the deletion, reconnection or expiry.
      }
    }
  }

  public static void main(String[] arguments) throws Exception {
    try (Demo demo = new Demo(arguments);
        ZooKeeper zooKeeper = new ZooKeeper(demo.servers(), 30_000, event -> {})) {
      Child watcher = demo.start("watcher", Follower.class).await("is missing");
      System.out.println("create /mode");
      zooKeeper.create("/mode", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      watcher.await("is empty");
      System.out.println("set /mode");
      zooKeeper.setData("/mode", "read-only".getBytes(UTF_8), -1);
      watcher.await("is read-only");
      System.out.println("delete /mode");
      zooKeeper.delete("/mode", -1);
      watcher.await("is missing");
    }
  }
}
