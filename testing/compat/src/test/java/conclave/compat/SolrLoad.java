package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** The manual's application solr, which writes with ZooKeeper's Java client and with etcdctl. */
final class SolrLoad implements AutoCloseable {
  private final ManualEnsemble ensemble;
  private final Queue<String> znodes = new ConcurrentLinkedQueue<>();
  private final Queue<String> keys = new ConcurrentLinkedQueue<>();
  private final AtomicInteger writes = new AtomicInteger();
  private ScheduledExecutorService threads;
  private volatile ZooKeeper client;
  private volatile String endpoints;

  SolrLoad(ManualEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** Starts the application again, with the files and the servers that its folder has now. */
  void restart() throws Exception {
    close();
    String servers = ensemble.target("solr/client.profile").servers();
    endpoints =
        servers
            .replace(":" + ensemble.clientPort, ":" + ensemble.etcdPort)
            .replaceAll("127\\.0\\.0\\.", "https://$0");
    ZKClientConfig config = new ZKClientConfig(ensemble.home.resolve("solr/client.properties"));
    client = new ZooKeeper(servers + "/solr", 30_000, event -> {}, config);
    threads = Executors.newScheduledThreadPool(2);
    threads.scheduleWithFixedDelay(this::create, 0, 50, TimeUnit.MILLISECONDS);
    threads.scheduleWithFixedDelay(this::put, 0, 500, TimeUnit.MILLISECONDS);
  }

  private void create() {
    String name = "load-" + writes.incrementAndGet();
    try {
      client.create("/" + name, new byte[10], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      znodes.add(name);
    } catch (KeeperException unacknowledged) {
      // It may be missing later.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void put() {
    String key = "solr/" + writes.incrementAndGet();
    if (etcdctl("put", key, "value").awaitEnd() == 0) {
      keys.add(key);
    }
  }

  private ChildProcess etcdctl(String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "etcdctl",
                "--endpoints=" + endpoints,
                "--cacert=solr/members-ca.pem",
                "--cert=solr/client.pem",
                "--key=solr/client.pem",
                "--dial-timeout=20s",
                "--command-timeout=20s"));
    command.addAll(List.of(arguments));
    try {
      return ensemble.start(command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Fails unless both clients can write, and find all their acknowledged writes. */
  void check(String step) throws Exception {
    List<String> created = List.copyOf(znodes);
    List<String> put = List.copyOf(keys);
    Await.until(
        step + ": the Java client writes", 120_000, () -> znodes.size() > created.size() + 1);
    Await.until(step + ": etcdctl writes", 120_000, () -> keys.size() > put.size() + 1);
    assertThat(client.getChildren("/", false)).as(step).containsAll(created);
    ChildProcess get = etcdctl("get", "--prefix", "--keys-only", "solr/");
    assertThat(get.awaitEnd()).as(get::log).isZero();
    assertThat(get.log().lines()).as(step).contains("").containsAll(put);
  }

  @Override
  public void close() throws InterruptedException {
    if (threads != null) {
      threads.shutdown();
      assertThat(threads.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
      client.close();
    }
  }
}
