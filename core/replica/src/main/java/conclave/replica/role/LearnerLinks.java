package conclave.replica.role;

import conclave.consensus.DiskLog;
import conclave.consensus.Election;
import conclave.consensus.LeaderPort;
import conclave.consensus.Leading;
import conclave.consensus.LearnerMaster;
import conclave.consensus.LearnerView;
import conclave.consensus.Membership;
import conclave.consensus.Oracle;
import conclave.consensus.Proposal;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.SessionTouches;
import conclave.replica.identity.Introduction;
import conclave.replica.identity.LearnerCheck;
import conclave.replica.liveness.OwnProgress;
import conclave.replica.liveness.Permissions;
import conclave.replica.liveness.QuorumContact;
import conclave.replica.members.JoinRecorder;
import conclave.replica.tracking.LearnerReports;
import org.jspecify.annotations.Nullable;

/**
 * A leader's connections with its learners: which may join, what they announce, their heartbeats,
 * and the output of {@link Leading}. Requests go on to the {@link LeaderRole}.
 */
final class LearnerLinks implements LearnerMaster, LeaderPort {
  final Leading leading;
  final Permissions permissions;
  final QuorumContact contact;
  final OwnProgress progress;
  final JoinRecorder joins;
  final LearnerReports reports;
  final LeaderFigures figures;
  final LiveMembers live;

  private final ReplicaContext context;
  private final DiskLog disk;
  private final LeaderRole role;
  private final LearnerGate gate;
  private long epoch = -1;
  private long confirmedRound;

  /** The voters at the last {@link #announce}. */
  private @Nullable Membership announcedFor;

  /** Whether packets were sent after the last {@link #flush}. */
  private boolean hasSent;

  LearnerLinks(LeaderRole role, Election election, Oracle oracle) {
    this.role = role;
    this.context = role.context;
    this.disk = context.host.diskLog();
    this.reports = new LearnerReports(context.config.tickTimeMs());
    this.figures = new LeaderFigures(context.nowMs());
    this.leading =
        new Leading(
            role.leaderSettings(context.features()),
            context.memberships,
            context.history,
            disk,
            context.epochs,
            oracle,
            this);
    this.permissions =
        new Permissions(context, leading.outboxes(), context.sessions.timeouts::touchAll);
    this.contact = new QuorumContact(context, leading, permissions, context.leaderTimeout);
    this.joins = new JoinRecorder(context, context.record, leading);
    this.progress =
        new OwnProgress(
            context, leading, election, contact, context.leaderTimeout, joins::isWaiting);
    this.live = new LiveMembers(context, leading, contact, figures);
    this.gate = new LearnerGate(context, leading, contact, joins);
  }

  /** The epoch that a quorum has agreed on, or -1. */
  long epoch() {
    return epoch;
  }

  /** The last round of {@link Leading#confirm} that a quorum has answered. */
  long confirmedRound() {
    return confirmedRound;
  }

  /** Sends a packet behind everything that was proposed and committed before. */
  void reply(long link, QuorumPacket packet) {
    leading.outboxes().send(link, packet);
  }

  /** The term is established. */
  void begin() {
    contact.begin(context.announcements.table());
    figures.established();
    announce();
  }

  void end() {
    leading.outboxes().releaseLog();
    leading.links().forEach(link -> context.peers().close(link, "this server has stopped leading"));
  }

  void tick() {
    // These learners get no PING, so their silence must not end their clients' sessions.
    leading.linksAwaitingLog().forEach(link -> reports.received(link, false, context.nowMs()));
    contact.tick();
    live.tick();
  }

  /**
   * Ends a batch of inputs: lets waiting learners continue, and announces changes of the voters.
   */
  void finish() {
    gate.proceed();
    joins.finish(confirmedRound);
    if (announcedFor != context.memberships.electorate()) {
      live.publish();
      announce();
    }
  }

  void flush() {
    context.peers().flushLinks();
    hasSent = false;
  }

  boolean needsFlush() {
    return hasSent;
  }

  /** The learners or the voters have changed. */
  private void announce() {
    if (!role.isEstablished()) {
      return;
    }
    announcedFor = context.memberships.electorate();
    context.announcements.connected(
        context.ensemble().sid(), context.features(), leading.learners(), epoch);
    contact.announced(context.announcements.table());
    context.announcements.sendTo(leading.learners(), leading.outboxes());
    context.keeperOffer.update(context.announcements.allVotersHave(QuorumFeatures.KEEPER_WRITES));
  }

  // --- inputs

  @Override
  public void connected(long link, long nowMs) {
    reports.connected(link, nowMs);
    leading.connected(link, nowMs);
  }

  @Override
  public void received(long link, QuorumPacket packet, long nowMs) {
    reports.received(link, packet.is(QuorumPacketType.PING), nowMs);
    permissions.heard(link);
    Leading.Phase before = leading.phase();
    leading.received(link, packet, nowMs);
    if (leading.phase() != before) {
      progress.advanced();
    }
    boolean isFirst =
        packet.is(QuorumPacketType.FOLLOWERINFO) || packet.is(QuorumPacketType.OBSERVERINFO);
    if (isFirst && leading.learners().stream().anyMatch(learner -> learner.link() == link)) {
      announce();
    }
  }

  /** Continues to search the log for the learners that {@link #admit} hasn't answered. */
  void repeatIntroductions() {
    leading
        .unansweredIntroductions()
        .forEach((link, packet) -> received(link, packet, context.nowMs()));
  }

  @Override
  public void progressed(long link, boolean isHeard, long nowMs) {
    progress.advanced();
    leading.progressed(link, permissions.progressed(link, isHeard), nowMs);
  }

  @Override
  public void closed(long link) {
    endReports(link);
    leading.closed(link);
  }

  /** The clients of a learner whose report never came need time to reconnect elsewhere. */
  private void endReports(long link) {
    if (reports.isLate(link, context.nowMs())) {
      context.sessions.timeouts.touchAll(link, Long.MAX_VALUE, context.nowMs());
    }
    reports.closed(link);
  }

  // --- called by Leading

  @Override
  public void fromLearner(long link, long sid, QuorumPacket packet) {
    if (packet.is(QuorumPacketType.HEARTBEAT)) {
      permissions.received(link, packet);
      contact.update();
    } else if (packet.is(QuorumPacketType.PING)) {
      SessionTouches.read(packet.data(), context.sessions.timeouts::touch);
      if (!context.hasHeartbeats()) {
        contact.update();
      }
    } else if (!role.handOver().isActive()) {
      // During a hand-over, the learner sends these to the next leader, or loses them.
      requested(link, packet);
    }
  }

  private void requested(long link, QuorumPacket packet) {
    if (packet.is(QuorumPacketType.ANNOUNCEMENTS)) {
      context.announcements.reported(packet, epoch);
      announce();
    } else {
      role.requested(link, packet);
    }
  }

  @Override
  public @Nullable Answer admit(long sid, byte[] introduction) {
    Introduction learner = Introduction.read(introduction);
    LearnerCheck check =
        new LearnerCheck(
            context,
            disk,
            context.commitRecord,
            context.conflicts,
            role.lineage(),
            context.history.lastZxid(),
            role.isEstablished(),
            role.isEstablished());
    if (context.record.provesEmptied(sid, learner.report())) {
      return check.refuseEmptied();
    }
    Answer answer = check.answer(sid, learner, leading::isDigestShared);
    if (answer != null && answer.isAccepted()) {
      context.announcements.adoptIfLater(learner.announced());
    }
    return answer;
  }

  @Override
  public boolean synchronised(LearnerView learner) {
    return gate.synchronised(learner);
  }

  @Override
  public int requiredFeatures() {
    return context.requiredFeatures();
  }

  @Override
  public boolean offersKeeperWrites() {
    return context.keeperOffer.isMade();
  }

  @Override
  public boolean limitsStaleReads() {
    return contact.timeoutMs() != 0;
  }

  @Override
  public byte[] digest() {
    return context.digest();
  }

  @Override
  public void send(long link, QuorumPacket packet) {
    context.peers().send(link, packet);
    hasSent = true;
  }

  @Override
  public long roomBytes(long link) {
    return context.peers().roomBytes(link);
  }

  @Override
  public long sendSnapshot(long link) {
    return context.sendSnapshot(link);
  }

  @Override
  public void close(long link, String why) {
    endReports(link);
    context.peers().close(link, why);
  }

  @Override
  public void learnerReady(long link, long sid) {
    permissions.ready(link, leading.learners());
    contact.update();
    announce();
    live.publish();
    context.logMember(sid, " is synchronised and follows.");
    for (LearnerView learner : leading.learners()) {
      String warning = LearnerCheck.replacedData(learner, role.lineage());
      if (learner.link() == link && warning != null) {
        context.host.warn(warning);
        figures.warning(warning);
      }
    }
  }

  @Override
  public void learnerDisconnected(long link, long sid, boolean wasReady) {
    permissions.closed(link);
    announce();
    live.publish();
    if (wasReady) {
      context.logMember(sid, " has stopped following.");
    }
  }

  @Override
  public void epochBegins(long newEpoch) {
    epoch = newEpoch;
  }

  @Override
  public void lead(long newEpoch) {
    role.lead(newEpoch);
  }

  @Override
  public void committed(Proposal proposal) {
    context.commits.add(proposal);
  }

  @Override
  public void confirmed(long round) {
    confirmedRound = round;
  }

  @Override
  public void stepDown(String why) {
    role.stepDown(why);
  }
}
