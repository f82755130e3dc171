package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import conclave.testkit.ConclaveExtension;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GreetingTest {
  @RegisterExtension static final ConclaveExtension SERVER = new ConclaveExtension();

  @Test
  void isStored() throws Exception {
    try (ZooKeeper client = new ZooKeeper(SERVER.connectString(), 10_000, event -> {})) {
      byte[] hello = "hello".getBytes(UTF_8);
      client.create("/greeting", hello, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertArrayEquals(hello, client.getData("/greeting", false, null));
    }
  }
}
