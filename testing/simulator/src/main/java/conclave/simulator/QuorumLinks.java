package conclave.simulator;

import conclave.protocol.QuorumPacket;
import conclave.replica.peers.LearnerAdmission;
import conclave.replica.peers.Route;
import conclave.state.SnapshotImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A server's connections for quorum packets, by their numbers. Negative ones lead to a leader,
 * positive ones to a learner.
 */
final class QuorumLinks {
  private final SimulatedHost host;
  private final ElectionLinks election;
  private final LearnerAdmission admission;
  private final SplittableRandom random;
  private final Map<Long, QuorumLink> links = new HashMap<>();

  /** Links with packets that haven't been flushed. */
  private final List<QuorumLink> dirty = new ArrayList<>();

  /** Links that the replica closes later in the current batch. */
  private final List<QuorumLink> closing = new ArrayList<>();

  private long lastAccepted;

  QuorumLinks(SimulatedHost host, ElectionLinks election, SplittableRandom random) {
    this.host = host;
    this.election = election;
    this.admission =
        new LearnerAdmission(election, election.peers, host.ensemble.options().tickTimeMs);
    this.random = random;
  }

  void end(boolean silently) {
    links.values().forEach(link -> link.end(silently));
    closing.forEach(link -> link.end(silently));
  }

  @SuppressWarnings("ReferenceEquality")
  Network.@Nullable Handler accepted(Network.End end, Object port) {
    if (port == SimulatedHost.OBSERVER_MASTER_PORT && !host.hostsObservers()) {
      end.close();
      return null;
    }
    long number = ++lastAccepted;
    QuorumLink link = new QuorumLink(this, host, random, number);
    link.connected(end);
    host.run(() -> links.put(number, link));
    return link;
  }

  void connect(long number, long sid, Object port) {
    QuorumLink link = new QuorumLink(this, host, random, number);
    links.put(number, link);
    Route route = election.route(sid);
    if (route == null) {
      link.closed("no address");
      return;
    }
    new Dial(
            host,
            sid,
            route,
            port,
            end -> {
              if (!isOpen(link)) {
                return null;
              }
              if (end == null) {
                host.run(() -> link.closed("can't connect"));
                return null;
              }
              link.connected(end);
              host.run(() -> host.input(() -> host.replica().leaderConnected(number)));
              return link;
            })
        .start();
  }

  void send(long number, QuorumPacket packet) {
    QuorumLink link = links.get(number);
    if (link != null) {
      link.send(packet);
    }
  }

  long roomBytes(long number) {
    QuorumLink link = links.get(number);
    return link == null ? 0 : link.roomBytes();
  }

  void setReading(long number, boolean isReading) {
    QuorumLink link = links.get(number);
    if (link != null) {
      link.setReading(isReading);
    }
  }

  void batchEnded() {
    links.values().forEach(QuorumLink::batchEnded);
  }

  void sendSnapshot(long number, SnapshotImage image) {
    QuorumLink link = links.get(number);
    if (link == null) {
      host.snapshots.endImage(image);
    } else {
      link.sendSnapshot(image);
    }
  }

  void flush() {
    dirty.forEach(QuorumLink::flush);
    dirty.clear();
  }

  void close(long number) {
    QuorumLink link = links.remove(number);
    if (link != null) {
      link.flush();
      link.endTransfers();
      closing.add(link);
      host.batches.output(() -> closing.remove(0).end(false));
      admission.closed(link);
    }
  }

  // --- for the links

  /** A learner has sent its first packet. */
  void introduced(QuorumLink link) {
    if (election.route(link.sid()) == null) {
      link.admit();
    } else {
      admission.introduced(link);
    }
  }

  boolean isOpen(QuorumLink link) {
    return links.get(link.number) == link;
  }

  boolean remove(QuorumLink link) {
    admission.closed(link);
    return links.remove(link.number, link);
  }

  void mustFlush(QuorumLink link) {
    dirty.add(link);
  }
}
