package conclave.client;

import conclave.protocol.Paths;
import conclave.protocol.Request;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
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

  /** Three intervals are a little longer than the time between two PINGs of the leader. */
  private static final int PROBES_PER_TIMEOUT = 11;

  private final Connection connection;
  private final SessionKeeper keeper;
  private ProbeHistory history = new ProbeHistory(0, 0);
  private long sentNanos;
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
      history =
          new ProbeHistory(
              helloNanos + Math.max(0, ageNanos - timeoutNanos() / 4), timeoutNanos() / 4);
      for (int before = 1; before >= 0; before--) {
        long activeNanos = helloNanos + Math.max(0, ageNanos - before * timeoutNanos() / 8);
        history.add(activeNanos, activeNanos);
      }
      schedule(this::send, isResumed ? 0 : untilNextNanos(helloNanos + ageNanos));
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
    keeper.probed(history.committed(sentNanos, keeper.ports().nanoTime()));
    schedule(this::send, untilNextNanos(sentNanos));
  }

  /** Probes are twice as frequent while less than half of the timeout is certain. */
  private long untilNextNanos(long lastNanos) {
    boolean isShort = keeper.status().untilExpiryNanos() < timeoutNanos() / 2;
    long intervalNanos = timeoutNanos() / PROBES_PER_TIMEOUT / (isShort ? 2 : 1);
    return lastNanos + intervalNanos - keeper.ports().nanoTime();
  }

  private void send() {
    stop();
    if (keeper.needsProbes()) {
      sentNanos = keeper.ports().nanoTime();
      xid = connection.nextXid();
      connection.writeRequest(xid, WRITE);
      // Leaves time to reach another server before "conclave lock" stops its command.
      long spareNanos = keeper.status().untilExpiryNanos() - timeoutNanos() * 3 / 8;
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
