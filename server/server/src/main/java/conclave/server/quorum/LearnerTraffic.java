package conclave.server.quorum;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.server.admin.ServerView.ObserverView;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Statistics of a connection with a learner, for the AdminServer's command {@code observers}. The
 * event loop writes; any thread may read.
 */
public final class LearnerTraffic {
  private final long sid;
  private final @Nullable SocketAddress remote;
  private final long establishedEpochMs = System.currentTimeMillis();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicLong queuedOrSent = new AtomicLong();
  private final AtomicLong lastZxid = new AtomicLong(-1);
  private volatile int queuedPackets;
  private volatile long queuedBytes;

  LearnerTraffic(long sid, @Nullable SocketAddress remote) {
    this.sid = sid;
    this.remote = remote;
  }

  void received(QuorumPacket packet) {
    received.incrementAndGet();
    if (packet.is(QuorumPacketType.REQUEST)) {
      requests.incrementAndGet();
    }
  }

  void send(QuorumPacket packet) {
    queuedOrSent.incrementAndGet();
    if (packet.zxid() > 0) {
      lastZxid.set(packet.zxid());
    }
  }

  void queued(int packets, long bytes) {
    queuedPackets = packets;
    queuedBytes = bytes;
  }

  /** Resets the counters. */
  public void reset() {
    received.set(0);
    requests.set(0);
    queuedOrSent.set(0);
    lastZxid.set(-1);
  }

  public long sid() {
    return sid;
  }

  public ObserverView view() {
    int queued = queuedPackets;
    return new ObserverView(
        String.valueOf(remote),
        sid,
        establishedEpochMs,
        queued,
        queuedBytes,
        received.get(),
        Math.max(0, queuedOrSent.get() - queued),
        requests.get(),
        lastZxid.get());
  }
}
