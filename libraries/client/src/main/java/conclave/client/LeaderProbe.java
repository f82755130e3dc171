package conclave.client;

import conclave.protocol.Paths;
import conclave.protocol.Request;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Proves a session by writes that change nothing, at a server that also answers while it is cut
 * off. See docs/internals/decisions/sessions.md. Belongs to the network thread.
 */
final class LeaderProbe {
  /** Not a sync, which a deposed ZooKeeper leader answers without a quorum. */
  private static final Request WRITE =
      new Request.Multi(List.of(new Request.Check(Paths.ZOOKEEPER, -1)));

  private final Connection connection;
  private final SessionKeeper keeper;

  /** When the last three probes were sent. The answer to the next one proves the oldest. */
  private final Queue<Long> sentNanos = new ArrayDeque<>();

  private @Nullable ScheduledFuture<?> timer;
  private int xid;

  LeaderProbe(Connection connection, SessionKeeper keeper) {
    this.connection = connection;
    this.keeper = keeper;
  }

  /** Starts the probes of a connection whose handshake was sent then, unless they are running. */
  void start(long helloNanos) {
    boolean isResumed = keeper.needsProbes();
    // The leader has seen the handshake, but may not have learned of the latest requests yet.
    long ageNanos = isResumed ? 0 : keeper.status().provenNanos() - helloNanos;
    if (timer == null) {
      sentNanos.clear();
      for (int before = 2; before >= 0; before--) {
        sentNanos.add(helloNanos + Math.max(0, ageNanos - before * timeoutNanos() / 8));
      }
      schedule(this::send, isResumed ? 0 : timeoutNanos() / 8);
    }
    if (!isResumed) {
      keeper.distrustAnswers(helloNanos + Math.max(0, ageNanos - timeoutNanos() / 4));
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  boolean awaits(int replyXid) {
    return xid != 0 && replyXid == xid;
  }

  /** The ensemble has committed the probe. */
  void committed() {
    xid = 0;
    keeper.probed(sentNanos.remove());
    schedule(this::send, timeoutNanos() / 8);
  }

  private void send() {
    stop();
    if (keeper.needsProbes()) {
      sentNanos.add(keeper.ports().nanoTime());
      xid = connection.nextXid();
      connection.writeRequest(xid, WRITE);
      // Leaves a third of the timeout for reaching another server.
      long spareNanos = keeper.status().untilExpiryNanos() - timeoutNanos() / 3;
      schedule(
          () -> connection.close("the server gets no answer from its leader"),
          Math.max(spareNanos, timeoutNanos() / 6));
    }
  }

  private void schedule(Runnable task, long delayNanos) {
    stop();
    timer = keeper.ports().network().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
  }

  private long timeoutNanos() {
    return TimeUnit.MILLISECONDS.toNanos(keeper.status().view().timeoutMs());
  }
}
