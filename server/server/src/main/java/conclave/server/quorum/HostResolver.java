package conclave.server.quorum;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Resolves host names again for each attempt to connect, because a server's address may change
 * (ZOOKEEPER-2982). Look-ups block, so they use separate threads; IP addresses need none.
 */
final class HostResolver implements AutoCloseable {
  /** Beyond this number of pending look-ups, a host counts as unknown. */
  private static final int MOST_THREADS = 32;

  private final AtomicInteger threads = new AtomicInteger();
  private final ExecutorService lookups =
      new ThreadPoolExecutor(
          0, MOST_THREADS, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), this::newThread);

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "conclave-names-" + threads.incrementAndGet());
    thread.setDaemon(true);
    return thread;
  }

  /** Passes the addresses to {@code answer} on the event loop; none for an unknown host. */
  void find(String host, EventLoop loop, Consumer<List<InetAddress>> answer) {
    boolean isAddress = NetUtil.createByteArrayFromIpAddressString(host) != null;
    Executor executor = isAddress ? Runnable::run : lookups;
    try {
      executor.execute(
          () -> {
            List<InetAddress> addresses = lookUp(host);
            loop.execute(() -> answer.accept(addresses));
          });
    } catch (RejectedExecutionException e) {
      loop.execute(() -> answer.accept(List.of()));
    }
  }

  private static List<InetAddress> lookUp(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public void close() {
    lookups.shutdownNow();
  }
}
