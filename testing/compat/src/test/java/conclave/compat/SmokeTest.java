package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.client.BlockingClient;
import conclave.client.ConclaveClient;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Real clients with a server process: the only test of this module that every build runs. */
final class SmokeTest {
  private static ServerProcess server;

  @BeforeAll
  static void startServer() {
    server = ServerProcess.start(Target.CONCLAVE, ServerSpec.standard());
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Test
  void zooKeepersClientIsNotifiedOfAWriteByConclavesClient() throws Exception {
    try (ZooKeeper watching = OfficialClients.connect(server.connectString());
        ConclaveClient client = ConclaveClient.connect(server.connectString()).join()) {
      watching.create("/watched", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      CompletableFuture<WatchedEvent> event = new CompletableFuture<>();
      watching.getData("/watched", event::complete, null);

      BlockingClient writing = client.blocking();
      writing.setData("/watched", "new".getBytes(UTF_8), 0);

      assertThat(event.get(60, SECONDS).getType()).isEqualTo(EventType.NodeDataChanged);
      assertThat(watching.getData("/watched", false, null)).asString(UTF_8).isEqualTo("new");
    }
  }

  @Test
  void curatorsLockIsReleasedWhenItsSessionEnds() throws Exception {
    try (CuratorFramework second = curator()) {
      InterProcessMutex lock = new InterProcessMutex(second, "/lock");
      try (CuratorFramework first = curator()) {
        assertThat(new InterProcessMutex(first, "/lock").acquire(60, SECONDS)).isTrue();
        assertThat(lock.acquire(0, SECONDS)).isFalse();
      }
      assertThat(lock.acquire(60, SECONDS)).isTrue();
    }
  }

  private static CuratorFramework curator() {
    CuratorFramework curator =
        CuratorFrameworkFactory.newClient(server.connectString(), new RetryOneTime(100));
    curator.start();
    return curator;
  }

  @Test
  void acknowledgedWriteSurvivesAKill() throws Exception {
    byte[] data = "kept".getBytes(UTF_8);
    try (ZooKeeper client = OfficialClients.connect(server.connectString())) {
      client.create("/durable", data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      server.kill();
    }
    server.restart();
    try (ZooKeeper client = OfficialClients.connect(server.connectString())) {
      assertThat(client.getData("/durable", false, null)).isEqualTo(data);
    }
  }
}
