package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.data.Stat;

public final class Visits {
  public static void main(String[] arguments) throws Exception {
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(arguments[0], new ExponentialBackoffRetry(1000, 3))) {
      client.start();
      InterProcessMutex lock = new InterProcessMutex(client, "/locks/visits");
      lock.acquire();
      try {
        if (client.checkExists().forPath("/visits") == null) {
          client.create().forPath("/visits", "0".getBytes(UTF_8));
        }
        Stat stat = new Stat();
        byte[] data = client.getData().storingStatIn(stat).forPath("/visits");
        String visits = Integer.toString(Integer.parseInt(new String(data, UTF_8)) + 1);
        client.setData().withVersion(stat.getVersion()).forPath("/visits", visits.getBytes(UTF_8));
        System.out.println("visit " + visits);
      } finally {
        lock.release();
      }
    }
  }
}
