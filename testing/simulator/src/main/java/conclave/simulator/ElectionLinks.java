package conclave.simulator;

import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Notification;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A server's connections to the election ports of the other members. */
final class ElectionLinks {
  private static final long FIRST_RETRY_US = 20 * Scheduler.MS;
  private static final long MAX_RETRY_US = Scheduler.SECOND;

  /**
   * The election port.
   *
   * @param from the id of the server that connects
   */
  record Port(long from) {}

  private final SimulatedHost host;
  private final SplittableRandom random;
  private final Map<Long, Peer> peers = new TreeMap<>();

  ElectionLinks(SimulatedHost host, SplittableRandom random) {
    this.host = host;
    this.random = random;
  }

  void start() {
    for (Member member : host.ensemble.members()) {
      if (member != host.member) {
        Peer peer = new Peer(member.sid());
        peers.put(member.sid(), peer);
        if (peer.isInitiator()) {
          peer.connectLater();
        }
      }
    }
  }

  void end(boolean silently) {
    for (Peer peer : peers.values()) {
      if (peer.end != null) {
        peer.end.end(silently);
      }
    }
  }

  Network.Handler accepted(Network.End end, Port port) {
    return Objects.requireNonNull(peers.get(port.from())).connected(end);
  }

  void send(long sid, Notification notification) {
    Peer peer = peers.get(sid);
    if (peer != null) {
      peer.send(notification);
    }
  }

  private final class Peer {
    final long sid;
    Network.@Nullable End end;

    /** Is sent when there is a connection. */
    @Nullable Notification waiting;

    boolean connecting;
    long retryUs = FIRST_RETRY_US;

    Peer(long sid) {
      this.sid = sid;
    }

    /** The server with the larger id keeps the connection up; the other one connects on demand. */
    boolean isInitiator() {
      return host.member.sid() > sid;
    }

    void send(Notification notification) {
      if (end == null) {
        waiting = notification;
        connectLater();
      } else {
        JuteWriter out = new JuteWriter(128);
        notification.write(out);
        end.send(out.toByteArray(), out.length());
      }
    }

    void connectLater() {
      if (!connecting) {
        connecting = true;
        host.after(random.nextLong(retryUs), this::connect);
      }
    }

    private void connect() {
      if (end != null) {
        connecting = false;
        return;
      }
      host.connectTo(sid, new Port(host.member.sid()), this::hasConnected);
    }

    private Network.@Nullable Handler hasConnected(Network.@Nullable End established) {
      connecting = false;

      if (established == null) {
        retryUs = Math.min(MAX_RETRY_US, 2 * retryUs);
        if (isInitiator() || waiting != null) {
          host.run(this::connectLater);
        }
        return null;
      }
      return connected(established);
    }

    Network.Handler connected(Network.End established) {
      if (end != null) {
        end.close();
      }
      end = established;
      retryUs = FIRST_RETRY_US;
      host.run(
          () -> {
            host.input(() -> host.replica().peerLinkUp(sid));
            Notification next = waiting;
            if (next != null && end == established) {
              waiting = null;
              send(next);
            }
          });
      return new Network.Handler() {
        @Override
        public void received(Object message) {
          host.run(() -> Peer.this.received((byte[]) message));
        }

        @Override
        public void closed() {
          host.run(() -> Peer.this.closed(established));
        }
      };
    }

    private void received(byte[] bytes) {
      Notification notification = Notification.read(new JuteReader(bytes));
      host.input(() -> host.replica().notified(sid, notification));
    }

    private void closed(Network.End which) {
      if (end == which) {
        end = null;
        host.input(() -> host.replica().peerLinkDown(sid));
        if (isInitiator()) {
          connectLater();
        }
      }
    }
  }
}
