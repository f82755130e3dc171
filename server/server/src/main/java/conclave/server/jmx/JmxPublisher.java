package conclave.server.jmx;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import conclave.server.admin.DaemonThreads;
import conclave.server.admin.ServerView;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.MBeanServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a server's beans registered under the names of its current role and members. A thread of
 * its own does that, because JMX calls listeners while it registers, and these may block.
 */
public final class JmxPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(JmxPublisher.class);
  private static final long PERIOD_MS = 250;

  /** For how many periods a member without a leader postpones its beans at the start. */
  private static final int MAX_START_PERIODS = 8;

  private final ServerView view;
  private final long periodMs;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private boolean isFailing;

  private JmxPublisher(ServerView view, long periodMs) {
    this.view = view;
    this.periodMs = periodMs;
  }

  /** Returns at once; the beans appear in the platform's MBean server shortly afterwards. */
  public static JmxPublisher start(ServerView view) {
    return start(view, ManagementFactory::getPlatformMBeanServer, PERIOD_MS);
  }

  static JmxPublisher start(ServerView view, Supplier<MBeanServer> server, long periodMs) {
    JmxPublisher publisher = new JmxPublisher(view, periodMs);
    DaemonThreads.named("conclave-jmx").newThread(() -> publisher.run(server)).start();
    return publisher;
  }

  /** Returns at once; the beans disappear shortly afterwards. */
  public void stop() {
    stopped.countDown();
  }

  private void run(Supplier<MBeanServer> server) {
    try {
      if (awaitStart()) {
        publish(new BeanRegistry(server.get()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.warn("ZooKeeper's JMX beans are unavailable until a restart: {}", e.toString());
    }
  }

  /**
   * Waits until the server serves, because creating the MBean server would take CPU time from the
   * first election and the first clients. Returns false after a stop.
   */
  private boolean awaitStart() throws InterruptedException {
    int periods = 0;
    while (awaitNextPeriod()) {
      if (view.isServing() || ++periods == MAX_START_PERIODS) {
        return true;
      }
    }
    return false;
  }

  private void publish(BeanRegistry registry) throws InterruptedException {
    try {
      do {
        update(registry, BeanNames.current(view));
      } while (awaitNextPeriod());
    } finally {
      update(registry, Map.of());
    }
  }

  private void update(BeanRegistry registry, Map<String, Supplier<ReadOnlyBean>> wanted) {
    try {
      registry.update(wanted);
      isFailing = false;
    } catch (JMException e) {
      if (!isFailing) {
        LOG.warn("Can't update ZooKeeper's JMX beans; trying again: {}", e.toString());
      }
      isFailing = true;
    }
  }

  /** Returns false after a stop. */
  private boolean awaitNextPeriod() throws InterruptedException {
    return !stopped.await(periodMs, MILLISECONDS);
  }
}
