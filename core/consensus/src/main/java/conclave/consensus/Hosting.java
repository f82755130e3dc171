package conclave.consensus;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.LearnerInfo;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.util.List;

/**
 * A follower that hosts observers, as ZooKeeper's ObserverMaster does: synchronises them with its
 * own committed history, and forwards what its leader commits. It orders and commits nothing.
 *
 * <p>It uses the same classes as a leader, because a second implementation of the synchronisation
 * would have bugs of its own, such as ZOOKEEPER-5088.
 *
 * <p><b>An observer never loses committed transactions.</b> It may come from a faster follower, and
 * its clients have seen those transactions. So it waits until its new follower has caught up.
 * ZooKeeper's follower would truncate it instead, so Conclave's observer leaves such a follower.
 *
 * <p><b>The follower tracks which server has each session.</b> The leader sees a follower and its
 * observers as one server, and can't notice that a session has moved between them. The follower
 * must therefore refuse requests from the session's old connection. Only the leader can order a
 * refusal among the transactions. So the follower replaces the request by a deletion of {@code /},
 * which every leader refuses.
 */
public final class Hosting implements LearnerMaster {
  private final Memberships memberships;
  private final Learners observers;
  private final LearnerSync sync;
  private final Heartbeats heartbeats;
  private final long epoch;

  /**
   * @param history the follower's, which changes while it follows
   * @param epoch of the follower's leader
   */
  public Hosting(
      LeaderSettings settings,
      Memberships memberships,
      History history,
      DiskLog disk,
      LearnerMasterPort port,
      long epoch,
      long nowMs) {
    this.memberships = memberships;
    this.epoch = epoch;
    this.observers = new Learners(settings, memberships, history, disk, port, observer -> {});
    this.sync = new LearnerSync(observers, history, disk, (observer, zxid) -> {});
    this.heartbeats = new Heartbeats(observers, history::committedZxid);
    observers.isBroadcast = true;
    heartbeats.start(nowMs);
  }

  @Override
  public void connected(long link, long nowMs) {
    observers.connected(link, nowMs);
  }

  @Override
  public void received(long link, QuorumPacket packet, long nowMs) {
    observers.received(link, packet, nowMs, this::receive);
  }

  private void receive(LearnerLink observer, QuorumPacket packet, long nowMs) {
    if (packet.is(QuorumPacketType.FOLLOWERINFO)) {
      observers.close(observer, "only observers are hosted here");
    } else if (packet.is(QuorumPacketType.OBSERVERINFO)) {
      LearnerInfo info = LearnerInfo.read(packet.requiredData());
      if (observers.admit(observer, packet, info) && observers.introduce(observer, packet, info)) {
        observers.sendLeaderInfo(observer, epoch, nowMs);
      }
    } else if (packet.is(QuorumPacketType.ACKEPOCH)) {
      observer.lastZxid = packet.zxid();
      observer.stage(Stage.EPOCH_ACKED);
      sync.synchronise(epoch, memberships.current(), nowMs);
    } else if (!packet.is(QuorumPacketType.ACK)) {
      observers.forward(observer, packet);
    } else if (observer.stage() == Stage.SYNCHRONISING && packet.zxid() == Zxid.beginOf(epoch)) {
      sync.acknowledged(observer);
      sync.sendUpToDate(nowMs);
      sync.synchronise(epoch, memberships.current(), nowMs);
    }
  }

  @Override
  public void progressed(long link, boolean isHeard, long nowMs) {
    LearnerLink observer = observers.find(link);
    if (observer != null) {
      observers.progressed(observer, isHeard, nowMs);
      sync.sendUpToDate(nowMs);
    }
  }

  @Override
  public void closed(long link) {
    LearnerLink observer = observers.find(link);
    if (observer != null) {
      observers.disconnected(observer);
    }
  }

  /** The leader has committed this, and so has {@link History}. */
  public void committed(Proposal proposal) {
    observers.sendCommitted(proposal);
  }

  /** The same for a new configuration, by which the named server leads. */
  public void activated(Proposal change, long leader) {
    observers.sendActivated(change, leader);
  }

  public void tick(long nowMs) {
    heartbeats.closeSilent(nowMs);
    if (heartbeats.isDue(nowMs) || sync.canProceed()) {
      observers.unansweredIntroductions().forEach((link, packet) -> received(link, packet, nowMs));
      observers.reportWork(LearnerLink::awaitsSearch, nowMs);
      sync.proceed();
      sync.synchronise(epoch, memberships.current(), nowMs);
      sync.sendUpToDate(nowMs);
    }
    if (heartbeats.isDue(nowMs)) {
      heartbeats.pingAll(nowMs);
    }
  }

  /** The time of the next {@link #tick}. */
  public long nextWakeMs() {
    return sync.canProceed() ? Heartbeats.AT_ONCE : heartbeats.nextWakeMs();
  }

  /** See {@link Leading#endPingRound}. */
  public boolean endPingRound() {
    return observers.endPingRound();
  }

  /** The observers that have introduced themselves. */
  public List<LearnerView> observers() {
    return observers.views();
  }

  public Outboxes outboxes() {
    return observers;
  }

  /** All connections. */
  public List<Long> links() {
    return observers.links();
  }
}
