package conclave.replica.role;

import conclave.consensus.DiskLog;
import conclave.consensus.Hosting;
import conclave.consensus.LearnerMaster;
import conclave.consensus.LearnerMasterPort;
import conclave.consensus.LearnerView;
import conclave.consensus.Proposal;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.SessionTouches;
import conclave.protocol.Txn;
import conclave.protocol.Zxid;
import conclave.replica.features.Announcements;
import conclave.replica.identity.Introduction;
import conclave.replica.identity.LearnerCheck;
import conclave.replica.liveness.LeaderWatch;
import conclave.replica.liveness.Permissions;
import conclave.replica.liveness.Reported;
import conclave.replica.tracking.SessionTable;
import org.jspecify.annotations.Nullable;

/**
 * The observers that a follower hosts. Forwards their requests to the leader, whose answers arrive
 * in the same stream as the commits, and leave in that order.
 *
 * <p>For the leader, the follower and its observers are one connection. So {@link SessionTable}
 * also keeps track of sessions that move between them, which ZooKeeper's followers don't do.
 */
final class ObserverMaster implements LearnerMaster, LearnerMasterPort {
  private final ReplicaContext context;
  private final DiskLog disk;
  private final LearnerRole follower;
  private final Hosting hosting;
  private final LeaderWatch watch;
  private final Permissions permissions;
  private final HostedObservers observers = new HostedObservers();

  /** A committed configuration, until {@link #activated} names its leader. */
  private @Nullable Proposal change;

  private int losses;
  private boolean hasEnded;
  private long nextBeatMs = Long.MAX_VALUE;

  ObserverMaster(ReplicaContext context, LearnerRole follower, LeaderWatch watch, long epoch) {
    this.context = context;
    this.disk = context.host.diskLog();
    this.follower = follower;
    this.watch = watch;
    this.hosting =
        new Hosting(
            follower.leaderSettings(follower.hostingFeatures()),
            context.memberships,
            context.history,
            disk,
            this,
            epoch,
            context.nowMs());
    this.permissions =
        new Permissions(context, hosting.outboxes(), (link, zxid, untilMs) -> losses++);
    context.peers().hostObservers(true);
  }

  HostedObservers observers() {
    return observers;
  }

  void end() {
    hasEnded = true;
    context.peers().hostObservers(false);
    hosting.outboxes().releaseLog();
    hosting
        .links()
        .forEach(link -> context.peers().close(link, "this server has stopped following"));
  }

  LearnerMaster learners() {
    return this;
  }

  @Override
  public void connected(long link, long nowMs) {
    hosting.connected(link, nowMs);
  }

  /**
   * An observer without heartbeats begins to serve when a quorum knows that syncLimit applies. The
   * leader sends that when it gets the report, and then has a quorum confirm the sync.
   */
  @Override
  public void received(long link, QuorumPacket packet, long nowMs) {
    if (!packet.is(QuorumPacketType.ACK) || !isOlderAndNew(link)) {
      hosting.received(link, packet, nowMs);
      return;
    }
    report();
    follower
        .requests()
        .addSync(() -> {
          if (!hasEnded) {
            hosting.received(link, packet, context.nowMs());
          }
        });
  }

  private boolean isOlderAndNew(long link) {
    return watch.hasHeartbeats()
        && hosting.observers().stream()
            .anyMatch(observer ->
                observer.link() == link
                    && !observer.synced()
                    && (observer.features() & QuorumFeatures.HEARTBEATS) == 0);
  }

  private void report() {
    if (follower.leaderHas(QuorumFeatures.ANNOUNCEMENTS)) {
      follower.send(Announcements.report(hosting.observers()));
    }
  }

  @Override
  public void progressed(long link, boolean isHeard, long nowMs) {
    hosting.progressed(link, permissions.progressed(link, isHeard), nowMs);
  }

  @Override
  public void closed(long link) {
    hosting.closed(link);
  }

  void tick() {
    // The leader forgets them earlier, because observers are slower than this follower.
    if (hosting.endPingRound()) {
      context.sessions.forgetEnded(context.history.committedZxid());
    }
    hosting.tick(context.nowMs());
    if (context.nowMs() >= nextBeatMs) {
      nextBeatMs = context.nowMs() + context.leaderTimeout.beatMs();
      passOnPermission();
      permissions.beat(follower.missesLeader());
    }
  }

  private void passOnPermission() {
    permissions.extend(watch.permittedUntilMs(), watch.timeoutMs());
  }

  /** What the follower reports with its answer to a PING. */
  Reported reported() {
    return permissions.limit(
        new Reported(context.nowMs(), context.state().lastAppliedZxid(), losses));
  }

  @Override
  public long roomBytes(long link) {
    return context.peers().roomBytes(link);
  }

  void keepAlive() {
    permissions.keepAlive();
  }

  long nextWakeMs() {
    return Math.min(hosting.nextWakeMs(), nextBeatMs);
  }

  @Override
  public int requiredFeatures() {
    return context.requiredFeatures();
  }

  @Override
  public @Nullable Answer admit(long sid, byte[] introduction) {
    Introduction observer = Introduction.read(introduction);
    long lastZxid = context.state().lastAppliedZxid();
    if (observer.history().last().zxid() > lastZxid) {
      // An observer may have later transactions of this epoch, and waits for this member then.
      lastZxid = Zxid.beginOf(context.epochs.current()) + Zxid.LAST_COUNTER;
    }
    return new LearnerCheck(
            context,
            disk,
            context.commitRecord,
            context.conflicts,
            context.state().lineage(),
            lastZxid,
            true,
            false)
        .answer(sid, observer, zxid -> false);
  }

  @Override
  public boolean limitsStaleReads() {
    return watch.timeoutMs() != 0;
  }

  @Override
  public byte[] digest() {
    return context.digest();
  }

  @Override
  public void fromLearner(long link, long sid, QuorumPacket packet) {
    if (packet.is(QuorumPacketType.REQUEST)) {
      requested(link, ForwardedRequest.read(packet.data()), packet);
    } else if (packet.is(QuorumPacketType.REVALIDATE)) {
      follower
          .requests()
          .addValidation(link, packet, reply -> hosting.outboxes().send(link, reply));
    } else if (packet.is(QuorumPacketType.HEARTBEAT)) {
      permissions.received(link, packet);
      passOnPermission();
    } else {
      // The answer to the leader's next PING contains these sessions, too.
      SessionTouches.read(packet.data(), context.sessions.timeouts::activeElsewhere);
    }
  }

  private void requested(long link, ForwardedRequest request, QuorumPacket packet) {
    if (request.opCode() == OpCode.SYNC.code()) {
      follower.requests().addSync(packet, reply -> hosting.outboxes().send(link, reply));
    } else if (request.opCode() == KeyForwarding.OPERATION
        || context.sessions.admit(
                request.sessionId(), request.opCode(), ServingRole.sourceOf(request, packet, link))
            == SessionTable.Admission.OK) {
      follower.send(packet);
    } else {
      follower.send(refused(request));
    }
  }

  /**
   * Replaces a request from a connection that the session has left. Only the leader can put a
   * refusal among the transactions, so it is sent a removal of the root, which every leader
   * refuses.
   */
  private static QuorumPacket refused(ForwardedRequest request) {
    JuteWriter body = new JuteWriter(16);
    new Request.Delete("/", -1).write(body);
    return new QuorumPacket(
        QuorumPacketType.REQUEST,
        ForwardedRequest.NO_ZXID,
        ForwardedRequest.toBytes(
            request.sessionId(),
            request.cxid(),
            OpCode.DELETE.code(),
            body.array(),
            0,
            body.length()));
  }

  // --- called by Hosting and the follower

  void committed(Proposal proposal) {
    if (proposal.payload() instanceof LoggedTxn txn && txn.txn() instanceof Txn.CloseSession) {
      context.sessions.closing(txn.header().clientId(), txn.zxid());
    }
    if (Configurations.in(proposal) == null) {
      hosting.committed(proposal);
    } else {
      change = proposal;
    }
  }

  void passOnAnnouncements() {
    context.announcements.sendTo(hosting.observers(), hosting.outboxes());
  }

  /** The committed configuration is in force, and names its leader. */
  void activated(long leader) {
    if (change != null) {
      hosting.activated(change, leader);
      change = null;
      // The leader keeps the features only of members.
      report();
    }
  }

  @Override
  public void send(long link, QuorumPacket packet) {
    context.peers().send(link, packet);
  }

  @Override
  public long sendSnapshot(long link) {
    return context.sendSnapshot(link);
  }

  @Override
  public void close(long link, String why) {
    context.peers().close(link, why);
  }

  @Override
  public void learnerReady(long link, long sid) {
    passOnPermission();
    permissions.ready(link, hosting.observers());
    nextBeatMs = watch.hasHeartbeats() ? context.nowMs() : Long.MAX_VALUE;
    updateObservers();
    report();
    context.logMember(sid, " is synchronised and observes through this server.");
  }

  @Override
  public void learnerDisconnected(long link, long sid, boolean wasReady) {
    permissions.closed(link);
    updateObservers();
    if (wasReady) {
      context.logMember(sid, " has stopped observing through this server.");
    }
  }

  private void updateObservers() {
    observers.ids(
        hosting.observers().stream().filter(LearnerView::synced).map(LearnerView::sid).toList());
  }

  @Override
  public boolean offersKeeperWrites() {
    return context.keeperOffer.isMade();
  }
}
