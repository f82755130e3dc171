package conclave.replica.role;

import static conclave.replica.role.Roles.ofEnsemble;

import conclave.consensus.Epochs;
import conclave.consensus.Following;
import conclave.consensus.History;
import conclave.consensus.Leading;
import conclave.consensus.Memberships;
import conclave.protocol.MemberRecord;
import conclave.protocol.Notification;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.replica.Client;
import conclave.replica.ClientRequest;
import conclave.replica.Host;
import conclave.replica.KeyCall;
import conclave.replica.LogPosition;
import conclave.replica.PeerListener;
import conclave.replica.ReplicaConfig;
import conclave.replica.RoleView;
import conclave.replica.Submission;
import conclave.replica.features.FeatureTable;
import conclave.replica.identity.Conflict;
import conclave.replica.members.Wait;
import conclave.state.SessionExpiry;
import conclave.state.StateMachine;
import conclave.state.StoredSnapshot;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One member: orders changes or forwards them to the leader, applies committed transactions, and
 * answers its clients.
 *
 * <p>A change is prepared against the tree and the transactions in flight, gets the next zxid, is
 * logged and proposed, and is applied when it is committed. As in ZooKeeper, a refused request
 * becomes a transaction, too.
 *
 * <p>Belongs to one thread. Inputs come in batches: {@link #begin}, any inputs, {@link #finish}.
 * Methods for other threads say so.
 */
public final class Replica implements PeerListener {
  /** After this time, a leader that hands over steps down without a successor. */
  public static final long HAND_OVER_TIMEOUT_MS = LeaderHandOver.TIMEOUT_MS;

  private final ReplicaContext context;
  private final AtomicLong nextSessionId;
  private final Roles roles;

  /** Voters with another configuration, as last logged. */
  private SortedSet<Long> differentlyConfigured = Collections.emptySortedSet();

  private long snapshotDueZxid = Long.MAX_VALUE;

  /**
   * @param state recovered from disk
   * @param acceptedEpoch from disk; 0 for a standalone server
   * @param currentEpoch from disk; 0 for a standalone server
   * @param wallMs milliseconds since 1970
   */
  public Replica(
      ReplicaConfig config,
      StateMachine state,
      long acceptedEpoch,
      long currentEpoch,
      long wallMs,
      Host host) {
    this.nextSessionId = new AtomicLong(SessionIds.first(config.serverId(), state, wallMs));
    this.context =
        new ReplicaContext(
            config, state, acceptedEpoch, currentEpoch, host, nextSessionId::getAndIncrement);
    this.roles = new Roles(context);
    context.work.keepAliveBy(() -> roles.current().keepAlive());
  }

  // --- batches

  /**
   * Begins a batch of inputs.
   *
   * @param nowMs monotonic milliseconds
   * @param wallMs milliseconds since 1970
   */
  public void begin(long nowMs, long wallMs) {
    context.time(nowMs, wallMs);
    context.keyCalls.checkRenewals();
  }

  /** The first input. Recovered sessions have their whole timeout left. */
  public void start() {
    context.started();
    roles.start();
  }

  /** Ends a batch: applies committed transactions, and sends what has gathered. */
  public void finish() {
    do {
      roles.finish();
      context.cutOff.update();
    } while (context.pause.proceed()
        || context.keyCalls.proceed(roles.current()::submit)
        || context.writes.proceed());
    context.commitRecord.store();
    roles.publishDetails();
    if (!context.isReplacingState()
        && context.state().lastAppliedZxid() >= snapshotDueZxid
        && !context.haveKeysDiverged()) {
      snapshotDueZxid = Long.MAX_VALUE;
      context.host.beginSnapshot();
    }
  }

  // --- clients of this server

  /** A client of this server has sent a request that needs the leader. */
  public void submit(ClientRequest request) {
    long sinceMs = context.nowMs();
    if (!request.takesTurns() || context.writes.admit(request)) {
      start(request, sinceMs);
    } else {
      context.writes.add(
          request.tenantKey(),
          () -> {
            request.waited(context.nowMs() - sinceMs);
            start(request, sinceMs);
          });
    }
  }

  private void start(ClientRequest request, long sinceMs) {
    if (request.takesTurns()) {
      context.writes.started(request);
    }
    if (request instanceof Submission submission) {
      order(submission);
    } else if (request instanceof KeyCall call && context.keyCalls.admit(call, sinceMs)) {
      roles.current().submit(call);
    }
    context.work.endStep();
  }

  private void order(Submission submission) {
    if (submission.isRenewal()) {
      context.sessions.renewing(submission);
    } else if (submission.hasClient() && context.sessions.isClosed(submission.client())) {
      // The session continues on another connection, and must not be overtaken.
      context.sessions.replies.lose(submission);
      return;
    }
    if (context.pause.isActive() && submission.hasClient()) {
      context.sessions.replies.expect(submission);
    } else {
      roles.current().submit(submission);
    }
  }

  /**
   * New connections have long waited for their handshakes; see {@link
   * conclave.replica.ExpiryPause}.
   */
  public void handshakesDelayed() {
    context.expiryPause.report(context.nowMs());
  }

  /** For tests: ends a global session early. Only a leader or a standalone server does. */
  public void expireSession(long id) {
    if (context.sessions.isAlive(id) && !context.sessions.isLocal(id)) {
      roles.current().expireSession(id);
    }
  }

  /** A connection has ended. Its session continues until it expires. */
  public void detach(Client client, long sessionId) {
    context.sessions.replies.cancel(sessionId, client);
    if (context.writes.isEmpty()) {
      context.sessions.detach(sessionId, client);
    } else {
      context.writes.add(client.tenantKey(), () -> context.sessions.detach(sessionId, client));
    }
  }

  /**
   * Reports whether a delivery of this moment is valid, for clients without an event loop. During
   * an election, a reply may belong to a transaction that will never be committed.
   */
  public void validateDelivery(Consumer<Boolean> onResult) {
    context.pause.validate(onResult);
  }

  /** Returns a new id; any thread. */
  public long newSessionId() {
    return nextSessionId.getAndIncrement();
  }

  /** The sessions that this member monitors; any thread. */
  public Collection<SessionExpiry.Handle> sessions() {
    return context.sessions.handles();
  }

  /** The approximate number of {@link #sessions}; any thread. */
  public int sessionCount() {
    return context.sessions.size();
  }

  // --- an operator

  /**
   * Starts to replace the state of a standalone server by one from an operator; {@link
   * #stateReplaced} ends it. All connections are closed, their requests in flight are lost, and all
   * sessions end.
   *
   * @param made has no sessions, and a zxid greater than all of this server
   * @return why it is refused, or null
   */
  public @Nullable String restore(StoredSnapshot made) {
    return roles.current() instanceof StandaloneRole alone
        ? alone.restore(made)
        : "this server belongs to an ensemble";
  }

  /**
   * Starts to make another voter the leader: this leader orders nothing more, commits what is in
   * flight, and then follows that voter. {@link #role} shows the result.
   *
   * @return why it is refused, or null
   */
  public @Nullable String handOver(long successor) {
    if (successor < 0) {
      return "server " + successor + " is not a voter that follows this leader";
    }
    return roles.current() instanceof LeaderRole leader && leader.isEstablished()
        ? leader.handOver().to(successor)
        : "this server is not the leader";
  }

  /** Why this leader has given up its latest {@link #handOver}, or null. */
  public @Nullable String handOverFailure() {
    return roles.current() instanceof LeaderRole leader ? leader.handOver().failure() : null;
  }

  // --- the log

  /** The log is durable up to that transaction. */
  public void durable(long zxid) {
    context.backlog.durable(zxid);
    roles.current().durable(zxid);
    roles.inputProcessed();
  }

  /**
   * {@link Host#truncate} or {@link Host#install} is complete on disk, and readers see the new
   * state.
   */
  public void stateReplaced(StateMachine replacement) {
    context.stateReplaced(replacement, true);
    roles.current().stateReplaced(true);
    roles.inputProcessed();
  }

  /**
   * The files don't suffice for {@link Host#truncate}, or the snapshot of {@link Host#install}
   * can't be loaded. The files are unchanged.
   *
   * @param reloaded everything in the files, as after a restart
   */
  public void stateReloaded(StateMachine reloaded) {
    context.stateReplaced(reloaded, false);
    roles.current().stateReplaced(false);
    roles.inputProcessed();
  }

  /** {@link Host#dropProposals} is complete on disk. */
  public void proposalsDropped(long lastZxid) {
    context.proposalsDropped(lastZxid);
    roles.current().stateReplaced(true);
    roles.inputProcessed();
  }

  /** Takes a snapshot once a zxid is applied, so that a start needs no log up to that zxid. */
  public void snapshotDue(long zxid) {
    snapshotDueZxid = Math.min(snapshotDueZxid, zxid);
  }

  // --- the election port

  @Override
  public void notified(long sid, Notification notification) {
    boolean counts = ofEnsemble(roles.gate).admit(sid, notification, roles.current());
    if (counts && context.memberships.mayChange()) {
      roles.adopt(notification.config());
    }
    review();
    if (!counts) {
      return;
    }
    context.leaderTimeout.notified(sid, notification);
    // The role decides first, because it may begin the election that counts this vote.
    ofEnsemble(roles.election).voters().heard(sid, notification, context.nowMs());
    roles.current().notified();
    roles.inputProcessed();
    if (notification.state() == ServerState.LOOKING && !notification.isQuestion()) {
      roles.current().voted(sid, notification);
      roles.inputProcessed();
    }
    ofEnsemble(roles.election).received(sid, notification, context.nowMs());
    warnOfDifferentConfigurations();
    roles.inputProcessed();
  }

  @Override
  public void notifiedFromElsewhere(long sid, String address, Notification notification) {
    ofEnsemble(roles.gate).heardFromElsewhere(sid, address, notification, roles.current());
  }

  private void review() {
    ofEnsemble(roles.gate).review(roles.current());
    roles.inputProcessed();
  }

  /** During a rolling change of the members, this is normal. Otherwise it is a mistake. */
  private void warnOfDifferentConfigurations() {
    SortedSet<Long> now = ofEnsemble(roles.election).configurations().differing();
    if (!now.equals(differentlyConfigured)) {
      differentlyConfigured = now;
      if (!now.isEmpty()) {
        context.host.warn(
            "Servers "
                + now
                + " have other voters in their server.N lines than this server."
                + " Until all are equal, an election takes a quorum of each configuration.");
      }
    }
  }

  @Override
  public void peerLinkUp(long sid) {
    ofEnsemble(roles.election).linkUp(sid, context.nowMs());
    ofEnsemble(roles.gate).linkUp(sid);
    roles.current().peerConnected(sid);
    roles.inputProcessed();
  }

  @Override
  public void calledByUnlisted(long sid) {
    context.peerReports.calledBy(sid);
    review();
  }

  @Override
  public void peerLinkDown(long sid) {
    ofEnsemble(roles.election).linkDown(sid, context.nowMs());
    context.conflicts.end(sid);
    context.leaderTimeout.disconnected(sid);
    roles.current().peerDisconnected(sid);
    roles.inputProcessed();
    ofEnsemble(roles.gate).linkDown(sid);
    review();
  }

  // --- an oracle

  /**
   * An oracle has answered whether this one of two voters may continue without the other one. An
   * answer expires after syncLimit.
   *
   * @param alone false also without an answer
   * @param askedAtMs monotonic milliseconds, from before the question
   */
  public void oracleAnswered(boolean alone, long askedAtMs) {
    ofEnsemble(roles.oracle).said(alone, askedAtMs);
    ofEnsemble(roles.election).oracleSaid(context.nowMs());
    roles.inputProcessed();
    roles.current().oracleAnswered();
    roles.inputProcessed();
  }

  // --- the quorum port

  @Override
  public void learnerConnected(long link) {
    roles.current().learnerConnected(link);
    roles.inputProcessed();
  }

  @Override
  public void learnerPacket(long link, QuorumPacket packet) {
    roles.current().learnerPacket(link, packet);
    roles.inputProcessed();
    endStep(packet);
  }

  /** These two kinds of packets cost hardly more than reading the clock. */
  private void endStep(QuorumPacket packet) {
    if (!packet.is(QuorumPacketType.ACK) && !packet.is(QuorumPacketType.COMMIT)) {
      context.work.endStep();
    }
  }

  @Override
  public void learnerProgress(long link, boolean isIncoming) {
    roles.current().learnerProgress(link, isIncoming);
    roles.inputProcessed();
  }

  @Override
  public void learnerClosed(long link) {
    roles.current().learnerClosed(link);
    roles.inputProcessed();
  }

  // --- the link to the leader

  @Override
  public void leaderReached(long link) {
    if (roles.current() instanceof LearnerRole learner) {
      learner.leaderReached(link);
    }
  }

  @Override
  public void leaderConnected(long link) {
    roles.current().leaderConnected(link);
    roles.inputProcessed();
  }

  @Override
  public void leaderPacket(long link, QuorumPacket packet) {
    toLeader(link, leader -> leader.received(packet, context.nowMs()));
    endStep(packet);
  }

  @Override
  public void leaderProgress(long link) {
    toLeader(link, leader -> leader.progressed(context.nowMs()));
  }

  @Override
  public void leaderSnapshot(long link, StoredSnapshot snapshot) {
    Following leader = roles.current().leader(link);
    if (leader == null || !leader.snapshot(snapshot, context.nowMs())) {
      snapshot.close();
    }
    roles.inputProcessed();
  }

  private void toLeader(long link, Consumer<Following> input) {
    Following leader = roles.current().leader(link);
    if (leader != null) {
      input.accept(leader);
    }
    roles.inputProcessed();
  }

  @Override
  public void leaderClosed(long link, String why) {
    roles.current().leaderClosed(link, why);
    roles.inputProcessed();
  }

  // --- time

  /** To be called when {@link #nextWakeMs} has come, or more often. */
  public void tick() {
    context.conflicts.expire();

    context.pause.tick();
    context.keyCalls.tick();
    roles.current().tick();
    roles.inputProcessed();
    if (roles.election != null) {
      ofEnsemble(roles.gate).tick(roles.current());
      roles.inputProcessed();
      roles.election.tick(context.nowMs());
      roles.inputProcessed();
    }
  }

  /** When {@link #tick} must be called, in monotonic milliseconds. */
  public long nextWakeMs() {
    long next = Math.min(roles.current().nextWakeMs(), context.writes.nextWakeMs());
    next = Math.min(next, Math.min(context.pause.nextWakeMs(), context.keyCalls.nextWakeMs()));
    next = Math.min(next, context.cutOff.nextWakeMs());
    next = roles.gate == null ? next : Math.min(next, roles.gate.nextWakeMs());
    return roles.election == null ? next : Math.min(next, roles.election.nextWakeMs());
  }

  // --- the end

  /**
   * Prepares {@link #stop}, which should follow when this member {@link #isIdle}. A leader hands
   * over to the most up-to-date voter, and this member joins no later election.
   */
  public void beginStop() {
    context.beginStop();
    if (roles.current() instanceof LeaderRole leader && leader.isEstablished()) {
      leader.handOver().beforeStop();
    }
  }

  /** Whether all requests are answered. */
  public boolean isIdle() {
    return roles.current().isIdle() && context.writes.isEmpty() && context.keyCalls.isEmpty();
  }

  /** Leaves the ensemble. Requests in flight return as lost. */
  public void stop() {
    if (roles.stop()) {
      context.beginStop();
      if (!(roles.current() instanceof StandaloneRole)) {
        roles.current().close();
        context.writes.proceed();
        context.peers().flushLinks();
        context.host.flushClients();
      }
    }
  }

  // --- views

  /**
   * Returns this member and the servers that it reaches: a leader's learners, or else the voters
   * that this member could elect and follow. Not for a standalone server.
   */
  public Set<Long> reachedServers() {
    Set<Long> reached = new TreeSet<>(Set.of(context.ensemble().sid()));
    Leading leading = leading();
    if (leading != null) {
      leading.learners().forEach(learner -> reached.add(learner.sid()));
    } else {
      memberships().electorate().voters().stream()
          .filter(context.peers()::isLocated)
          .forEach(reached::add);
    }
    return reached;
  }

  /** The member's role; any thread. */
  public RoleView role() {
    return roles.view;
  }

  /** Until when the event loops may answer sessions, in monotonic milliseconds; any thread. */
  public long answersUntilMs() {
    return context.pause.answersUntilMs();
  }

  /** Whether this member would keep answering for syncLimit if it were cut off; any thread. */
  public boolean usesSyncLimit() {
    return context.pause.usesSyncLimit();
  }

  /** Whether this member is in a term, but has long had no contact with a quorum; any thread. */
  public boolean isCutOff(long nowMs) {
    return nowMs >= context.cutOff.fromMs();
  }

  /** Whether this member is behind its leader, which it hears; any thread. */
  public boolean isCatchingUp(long nowMs) {
    return context.cutOff.isCatchingUp(nowMs);
  }

  /** Whether this member has lost its leader longer ago than an election takes; any thread. */
  public boolean isLeaderOverdue(long nowMs) {
    return nowMs >= context.keyCalls.leaderDueMs();
  }

  /** See {@link conclave.replica.ReplicaState#downMembers}. */
  public List<Long> downMembers() {
    return context.downMembers;
  }

  /** For how long the leader may be silent; 0 if syncLimit applies. Any thread. */
  public int leaderTimeoutMs() {
    return roles.leaderTimeoutMs;
  }

  /** For how long this member waits for a leader or a candidate that shows no progress. */
  public long longestWaitMs() {
    return Math.max(context.leaderTimeout.longestCandidateMs(), leaderTimeoutMs());
  }

  /** What the members have last announced; any thread. */
  public FeatureTable announced() {
    return context.announcements.table();
  }

  /** What this member knows of the members, and of recoveries; any thread. */
  public MemberRecord memberRecord() {
    return context.record.get();
  }

  /** Why this member has no leader, if a rule for its vote is the reason; any thread. */
  public @Nullable Wait waitReason() {
    return roles.gate == null ? null : roles.gate.waitReason();
  }

  /** Whether reads that need no leader may see this member's data; any thread. */
  public boolean answersStaleReads() {
    return roles.answersStaleReads;
  }

  /**
   * Whether clients may see the keys that the host has. After a start, the last changes in the log
   * may be uncommitted until this member joins a quorum. Any thread.
   */
  public boolean showsKeys() {
    return roles.answersStaleReads && context.keyCalls.areReportedKeysCommitted();
  }

  /** The id in this member's tree, or 0; any thread. */
  public long ensembleId() {
    return roles.ensembleId;
  }

  /** The end of this member's log; null while it serves all clients. Any thread. */
  public @Nullable LogPosition position() {
    return roles.position;
  }

  /** The servers that this member can't work with; any thread. */
  public List<Conflict> conflicts() {
    return context.conflicts.all();
  }

  /** A leader's figures, or null; any thread. */
  public @Nullable LeaderFigures leaderFigures() {
    return roles.figures;
  }

  /** The observers of a follower that hosts some, or null; any thread. */
  public @Nullable HostedObservers hostedObservers() {
    return roles.hostedObservers;
  }

  /** The tree. A truncation or a leader's snapshot replaces it. */
  public StateMachine state() {
    return context.state();
  }

  public History history() {
    return context.history;
  }

  public Epochs epochs() {
    return context.epochs;
  }

  public Memberships memberships() {
    return context.memberships;
  }

  /** The leader's protocol, or null. */
  public @Nullable Leading leading() {
    return roles.current() instanceof LeaderRole leader ? leader.leading() : null;
  }
}
