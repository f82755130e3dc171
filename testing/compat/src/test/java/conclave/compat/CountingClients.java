package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import conclave.harness.ChildProcess;
import conclave.harness.Command;
import conclave.harness.Directories;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.function.Executable;

/**
 * ZooKeeper's client, Curator, kazoo and jetcd on one server. They increment the version of a znode
 * or key without conditions and retries, so a lost or repeated write changes the count.
 */
final class CountingClients implements AutoCloseable {
  private static final int TIMEOUT_MS = 40_000;

  private final String path;
  private final ZooKeeper zooKeeper;
  private final CuratorFramework curator;
  private final ChildProcess kazoo;
  private final Jetcd jetcd;
  private final List<Object> disturbances = new CopyOnWriteArrayList<>();
  private final Map<String, AtomicInteger> counts = new HashMap<>();
  private final AtomicInteger events = new AtomicInteger();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isEnding;

  CountingClients(ServerProcess server, String path) throws Exception {
    this.path = path;
    zooKeeper = OfficialClients.connect(server.connectString(), TIMEOUT_MS);
    zooKeeper.register(disturbances::add);
    zooKeeper.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    zooKeeper.addWatch(path, event -> events.incrementAndGet(), AddWatchMode.PERSISTENT);
    curator =
        CuratorFrameworkFactory.builder()
            .connectString(server.connectString())
            .ensembleTracker(false)
            .sessionTimeoutMs(TIMEOUT_MS)
            .retryPolicy(new RetryNTimes(0, 0))
            .build();
    curator
        .getConnectionStateListenable()
        .addListener((client, state) -> {
          if (state != ConnectionState.CONNECTED) {
            disturbances.add(state);
          }
        });
    curator.start();
    jetcd = new Jetcd(server, path);
    try (InputStream script = getClass().getResourceAsStream("/kazoo_counter.py")) {
      String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      kazoo =
          Command.of(KazooTest.PYTHON, "-c", text, server.connectString(), path)
              .start(Directories.temporary().resolve("kazoo.log"));
    }
    startWriting();
  }

  private void startWriting() {
    InterProcessMutex lock = new InterProcessMutex(curator, "/lock");
    for (int i = 0; i < 3; i++) {
      repeat("ZooKeeper", () -> zooKeeper.setData(path, null, -1));
      repeat("jetcd", () -> jetcd.put(1));
    }
    repeat(
        "Curator",
        () -> {
          lock.acquire();
          curator.setData().forPath(path, new byte[0]);
          lock.release();
        });
    repeat("lease", () -> assertThat(jetcd.timeToLiveSeconds()).isBetween(1L, 30L));
    AtomicInteger ofKazoo = count("kazoo");
    start(() -> {
      try {
        String line;
        while ((line = kazoo.readLine(Duration.ofHours(1))) != null) {
          if (line.equals("written")) {
            ofKazoo.incrementAndGet();
          } else {
            disturbances.add("kazoo: " + line);
          }
        }
      } catch (InterruptedException e) {
        disturbances.add(e);
      }
    });
  }

  private AtomicInteger count(String name) {
    return counts.computeIfAbsent(name, absent -> new AtomicInteger());
  }

  private void repeat(String name, Executable request) {
    AtomicInteger count = count(name);
    start(() -> {
      while (!isEnding) {
        assertDoesNotThrow(request, name);
        count.incrementAndGet();
      }
    });
  }

  private void start(Runnable work) {
    Thread thread = new Thread(work, "counting " + path);
    thread.setUncaughtExceptionHandler((ended, failure) -> disturbances.add(failure));
    threads.add(thread);
    thread.start();
  }

  void awaitProgress() {
    counts.forEach((name, count) -> {
      int goal = count.get() + 20;
      Ensemble.await("requests of " + name, () -> count.get() >= goal || !disturbances.isEmpty());
    });
    assertThat(disturbances).isEmpty();
  }

  /** Checks that no client was disturbed, and that each write has had one effect and one event. */
  void endAndCheck() throws Exception {
    isEnding = true;
    kazoo.closeInput();
    for (Thread thread : threads) {
      thread.join();
    }
    int sets = Stream.of("ZooKeeper", "Curator", "kazoo").mapToInt(name -> count(name).get()).sum();
    int puts = count("jetcd").get();
    assertThat(disturbances).isEmpty();
    assertThat(jetcd.failures).isEmpty();
    assertThat(zooKeeper.exists(path, false).getVersion()).isEqualTo(sets);
    assertThat(jetcd.version()).isEqualTo(puts);
    Ensemble.await("each event once", () -> events.get() == sets && jetcd.events.get() == puts);
  }

  @Override
  public void close() throws InterruptedException {
    isEnding = true;
    kazoo.close();
    jetcd.close();
    curator.close();
    zooKeeper.close();
  }
}
