package example;

import conclave.client.ConclaveClient;
import io.netty.util.Version;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.ZooKeeper;

/** Uses ZooKeeper's client and Conclave's in one program. */
public final class BothClients {
  public static void main(String[] arguments) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    try (ConclaveClient conclave = ConclaveClient.builder(arguments[0]).connectBlocking();
        ZooKeeper zooKeeper = new ZooKeeper(arguments[0], 10_000, event -> connected.countDown())) {
      connected.await();
      Version version = Objects.requireNonNull(Version.identify().get("netty-common"));
      String netty = version.artifactVersion().substring(0, 3);
      System.out.println(
          netty + conclave.blocking().getChildren("/") + zooKeeper.getChildren("/", false));
    }
  }
}
