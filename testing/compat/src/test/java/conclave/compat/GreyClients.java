package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.support.Observers;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/** One member's clients: an idle and a writing session of 6 s, and jetcd with a lease of 5 s. */
final class GreyClients {
  static final int SESSION_MS = 6_000;
  private static final ByteSequence KEY = ByteSequence.from(new byte[] {'k'});

  final CuratorFramework idle;
  final Client etcd;
  final Writer sets;
  final Writer puts;
  final List<ConnectionState> changes = new CopyOnWriteArrayList<>();
  volatile boolean isWriting = true;
  private final long lease;

  /** Repeats a write, and measures the longest time without a success. */
  final class Writer {
    private long lastNanos = System.nanoTime();
    private long gapNanos;

    Writer(Callable<?> write) throws Exception {
      write.call();
      Executors.newSingleThreadScheduledExecutor()
          .scheduleWithFixedDelay(() -> attempt(write), 0, 50, TimeUnit.MILLISECONDS);
    }

    private void attempt(Callable<?> write) {
      try {
        if (isWriting) {
          write.call();
        }
        endGap();
      } catch (Exception e) {
        System.out.println("A write has failed: " + e);
      }
    }

    private synchronized void endGap() {
      long nowNanos = System.nanoTime();
      gapNanos = Math.max(gapNanos, nowNanos - lastNanos);
      lastNanos = nowNanos;
    }

    /** The longest gap since the last call. */
    synchronized long takeGapMs() {
      endGap();
      long ms = gapNanos / 1_000_000;
      gapNanos = 0;
      return ms;
    }
  }

  GreyClients(GreyMember member) throws Exception {
    idle = connect(member);
    CuratorFramework writing = connect(member);
    etcd = Client.builder().endpoints("http://" + member.host + ":2379").build();
    sets = new Writer(() -> writing.setData().forPath("/", new byte[1]));
    puts = new Writer(() -> etcd.getKVClient().put(KEY, KEY).get());
    lease = etcd.getLeaseClient().grant(5).get().getID();
    etcd.getLeaseClient().keepAlive(lease, Observers.observer(reply -> {}));
  }

  private CuratorFramework connect(GreyMember member) throws InterruptedException {
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(member.address())
            .ensembleTracker(false)
            .defaultData(new byte[0])
            .sessionTimeoutMs(SESSION_MS)
            .connectionTimeoutMs(SESSION_MS)
            .retryPolicy(new RetryForever(50))
            .build();
    client.getConnectionStateListenable().addListener((ignored, state) -> changes.add(state));
    client.start();
    client.blockUntilConnected();
    return client;
  }

  void assertNothingIsLost() throws Exception {
    idle.setData().forPath("/", new byte[1]);
    assertThat(changes).doesNotContain(ConnectionState.LOST);
    assertThat(etcd.getLeaseClient().timeToLive(lease, LeaseOption.DEFAULT).get().getTTL())
        .as("the lease's TTL")
        .isNotNegative();
  }
}
