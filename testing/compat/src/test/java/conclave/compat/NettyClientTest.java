package conclave.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ClientInfo;
import org.junit.jupiter.api.Test;

/**
 * The official client with its Netty socket, which sends requests directly after the handshake
 * without waiting for the reply.
 */
final class NettyClientTest extends OneServer {
  private static final int TIMEOUT_MS = 30_000;

  @Test
  void authenticatingClientConnectsAndReconnects() throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    ZooKeeper client =
        new ZooKeeper(
            server.connectString() + root,
            TIMEOUT_MS,
            event -> states.add(event.getState()),
            config);
    try {
      client.addAuthInfo("digest", "ann:pw".getBytes(UTF_8));
      assertThat(states.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS))
          .isEqualTo(KeeperState.SyncConnected);
      isAnn(client);
      client.create(
          "/e",
          new byte[0],
          ZooDefs.Ids.CREATOR_ALL_ACL,
          org.apache.zookeeper.CreateMode.EPHEMERAL);

      client.getTestable().closeSocket();

      assertThat(states.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS))
          .isEqualTo(KeeperState.Disconnected);
      assertThat(states.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS))
          .isEqualTo(KeeperState.SyncConnected);
      isAnn(client);
      client.getData("/e", false, null);
    } finally {
      client.close();
    }
  }

  private static void isAnn(ZooKeeper client) throws InterruptedException {
    assertThat(client.whoAmI()).extracting(ClientInfo::getUser).contains("ann");
  }
}
