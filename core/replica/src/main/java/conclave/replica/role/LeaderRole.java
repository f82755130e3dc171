package conclave.replica.role;

import conclave.consensus.Election;
import conclave.consensus.Leading;
import conclave.consensus.LearnerMaster;
import conclave.consensus.Membership;
import conclave.consensus.Oracle;
import conclave.consensus.Proposal;
import conclave.protocol.ErrorCode;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.HandOverRequest;
import conclave.protocol.JuteWriter;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Notification;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.Revalidation;
import conclave.protocol.Txn;
import conclave.replica.KeyCall;
import conclave.replica.ReplicaConfig;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.keys.KeyOrder;
import conclave.replica.liveness.LeaderPlacement;
import conclave.replica.liveness.QuorumContact;
import conclave.replica.tracking.SessionMove;
import conclave.replica.tracking.SessionTable;
import conclave.state.Caller;
import conclave.state.Lineage;
import conclave.state.Outcome;
import conclave.state.SessionExpiry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Leads: orders the requests of its own clients and of its learners, and answers its own clients.
 * {@link Leading} replicates the transactions without knowing their content.
 */
final class LeaderRole extends ServingRole {
  /** An elected server that no quorum has reached within this time may be unreachable. */
  private static final long UNREACHED_MS = 1_000;

  private final Election election;
  private final Leading leading;
  private final LeaderHandOver handOver;
  private final LeaderDecisions decisions;
  private final LeaderLiveness liveness;
  private final LearnerLinks links;
  private final QuorumContact contact;
  private final Map<Long, LookingRole.EarlyLearner> earlyLearners;
  private final OrderedTasks tasks = new OrderedTasks(context.history);
  private final JuteWriter scratch = new JuteWriter(4096);
  private @Nullable LeaderExpiry expiry;

  /** Set with {@link #expiry}. */
  private @Nullable KeyOrder keys;

  private boolean isTermDue;
  private Lineage proposedLineage = Lineage.NONE;

  LeaderRole(
      ReplicaContext context,
      ReplicaConfig.Ensemble ensemble,
      Election election,
      Oracle oracle,
      Map<Long, LookingRole.EarlyLearner> earlyLearners) {
    super(context, ensemble);
    this.election = election;
    this.earlyLearners = earlyLearners;
    this.links = new LearnerLinks(this, election, oracle);
    this.leading = links.leading;
    this.contact = links.contact;
    this.handOver =
        new LeaderHandOver(
            this,
            election,
            leading,
            links.permissions,
            new LeaderPlacement(context, leading, links.permissions, context.leaderTimeout));
    this.decisions = new LeaderDecisions(context, leading, handOver, links.live);
    this.liveness = new LeaderLiveness(context, election, leading);
  }

  @Override
  RoleView view() {
    return new RoleView(RoleView.Kind.LEADING, ensemble.sid(), links.epoch(), serving);
  }

  /** With {@code leaderServes=no}, a leader becomes established without serving clients. */
  @Override
  boolean isChangedSince(RoleView published) {
    return super.isChangedSince(published)
        || links.epoch() != published.epoch() && leading.phase() == Leading.Phase.BROADCAST;
  }

  @Override
  boolean isEstablished() {
    return expiry != null;
  }

  @Override
  int leaderTimeoutMs() {
    return contact.timeoutMs();
  }

  LeaderFigures figures() {
    return links.figures;
  }

  @Override
  LearnerMaster learners() {
    return links;
  }

  Leading leading() {
    return leading;
  }

  @Override
  void notified() {
    links.progress.notified();
  }

  @Override
  boolean lacksProgress() {
    return links.progress.isOverdue();
  }

  @Override
  void voted(long sid, Notification vote) {
    liveness.voted(sid, vote);
  }

  @Override
  void peerDisconnected(long sid) {
    liveness.peerDisconnected(sid);
  }

  @Override
  void oracleAnswered() {
    liveness.oracleAnswered();
  }

  @Override
  void start() {
    // A new leader commits everything in its log.
    while (context.history.tailSize() > 0) {
      context.commits.add(context.history.commit());
    }
    context.commits.run();
    leading.start(context.nowMs());
    earlyLearners.forEach((link, learner) -> {
      learnerConnected(link);
      learner.packets().forEach(packet -> learnerPacket(link, packet));
    });
  }

  @Override
  void close() {
    // ZooKeeper's voters give up on a refused connection sooner, and elect the same server again.
    boolean mayBeUnreachable =
        context.nowMs() - links.figures.sinceMs() >= UNREACHED_MS
            || election.isElectedAgain(context.ensemble().sid());
    if (links.epoch() < 0 && mayBeUnreachable) {
      election.markOwnFailure();
    }
    handOver.endProbe();
    links.end();
    context.commits.run();
    ArrayDeque<Submission> newestFirst = new ArrayDeque<>();
    for (Proposal proposal : context.history.tail()) {
      if (proposal.payload() instanceof Submission own && !own.isAnswered() && !own.isExpected()) {
        newestFirst.addFirst(own);
      }
    }
    newestFirst.forEach(context.sessions.replies::expectFirst);
    stopServing(links.epoch(), context.features());
    tasks.clear();
    context.state().discardPrepared();
  }

  // --- clients of this member

  @Override
  void answerInTurn(Submission submission, Outcome outcome, SessionExpiry.@Nullable Handle handle) {
    context.sessions.replies.expect(submission);
    answerAfterAll(submission, 0, outcome, handle);
  }

  private void answerAfterAll(
      Submission submission, long round, Outcome outcome, SessionExpiry.@Nullable Handle handle) {
    submission.orderedBehind(context.history.lastZxid());
    tasks.add(round, () -> context.sessions.replies.answer(submission, outcome, handle));
  }

  /** Whether requests of this member's clients wait for the next leader. */
  private boolean defersOwnRequests() {
    return endReason() != null || handOver.isActive() && !handOver.isDraining();
  }

  @Override
  void order(Submission submission) {
    if (defersOwnRequests()) {
      context.sessions.replies.expect(submission);
      return;
    }
    if (!submission.isLogged()) {
      context.sessions.replies.expect(submission);
      boolean isSync = submission.request() instanceof Request.Sync;
      long round = isSync ? leading.confirm() : 0;
      answerAfterAll(submission, round, submission.unloggedOutcome(), null);
      return;
    }
    if (context.sessions.replies.isExpecting(submission.caller().sessionId())) {
      context.sessions.replies.expect(submission);
    }
    long source = submission.hasClient() ? SessionTable.HERE : SessionTable.NONE;
    propose(submission.request(), submission.caller(), submission, source);
  }

  /**
   * Waits for everything that the session has requested elsewhere. A session that was local to
   * another member may become known only while its client waits here. Then its requests came from
   * there until that moment.
   */
  @Override
  void renew(Submission renewal) {
    long id = renewal.caller().sessionId();
    if (defersOwnRequests()) {
      return;
    }
    if (context.sessions.isLocal(id)) {
      tasks.add(0, () -> context.sessions.replies.answer(renewal, Submission.OK, null));
    } else if (context.sessions.move(id, SessionTable.HERE)) {
      afterMove(id, zxid -> context.sessions.answerRenewal(renewal, Submission.OK, zxid));
    } else {
      tasks.add(
          0,
          () -> {
            if (context.sessions.isAlive(id)) {
              renew(renewal);
            } else {
              context.sessions.replies.answer(renewal, Submission.OK, null);
            }
          });
    }
  }

  /**
   * Logs a {@link SessionMove}, and confirms it when it is committed. So the client sees the
   * effects of its earlier requests, which ZooKeeper doesn't ensure.
   *
   * @param confirmation receives the zxid of the move, or -1 if moves aren't logged
   */
  private void afterMove(long id, LongConsumer confirmation) {
    if ((context.features() & QuorumFeatures.KEPT_CONNECTIONS) == 0) {
      tasks.add(0, () -> confirmation.accept(-1));
      return;
    }
    order(zxid -> SessionMove.toTxn(id, zxid, context.wallMs()));
    if (endReason() == null) {
      long zxid = context.history.lastZxid();
      context.sessions.moveOrdered(id, zxid);
      tasks.add(0, () -> confirmation.accept(zxid));
    }
  }

  // --- keys of the etcd API

  /** Also with {@code leaderServes=no}: clients of etcd expect to reach every member. */
  @Override
  void submit(KeyCall call) {
    KeyOrder order = keys;
    if (order == null || defersOwnRequests()) {
      super.submit(call);
    } else {
      order.submit(call, action -> tasks.add(leading.confirm(), action));
    }
  }

  private void order(LongFunction<LoggedTxn> prepare) {
    beforeProposal();
    if (endReason() == null) {
      propose(prepare.apply(leading.nextZxid()), null);
    }
  }

  // --- order

  @Override
  void expireSession(long id) {
    if (expiry != null && !handOver.isActive()) {
      expiry.expireSession(id);
    }
  }

  private void orderOwn(Caller caller, Request request) {
    propose(request, caller, null, SessionTable.NONE);
  }

  /**
   * Decides on a request and proposes the transaction.
   *
   * @param own the submission of one of this member's clients, or null
   * @param source as for {@link SessionTable#admit}
   */
  private void propose(Request request, Caller caller, @Nullable Submission own, long source) {
    beforeProposal();
    if (endReason() != null) {
      if (own != null) {
        context.sessions.replies.expect(own);
      }
      return;
    }
    long zxid = leading.nextZxid();
    long session = caller.sessionId();
    LoggedTxn txn = decisions.decide(request, caller, source, zxid);
    propose(txn, own);
    if (txn.txn() instanceof Txn.CloseSession) {
      context.sessions.closing(session, zxid);
    }
  }

  /** Precedes every proposal, and may end this role. */
  private void beforeProposal() {
    beginTermIfDue();
    // The zxid's counter must not overflow into the epoch (ZOOKEEPER-1277).
    if (leading.isEpochUsedUp()) {
      end("the zxids of this epoch are used up");
    }
  }

  /** The first transaction of an epoch adds this leader's term to the {@link Lineage}. */
  private void beginTermIfDue() {
    if (!isTermDue || endReason() != null) {
      return;
    }
    isTermDue = false;
    LoggedTxn txn =
        context
            .state()
            .prepareTerm(context.host.randomToken(), leading.nextZxid(), context.wallMs());
    if (txn != null && txn.txn() instanceof Txn.SetData set) {
      proposedLineage = Lineage.parse(set.data());
    }
    links.joins.beginTerm(proposedLineage.ensembleId(), context.announcements.table());
    if (txn != null) {
      propose(txn, null);
    } else {
      context.host.warn(Lineage.PREVENTED);
    }
  }

  private void propose(LoggedTxn txn, @Nullable Submission own) {
    scratch.reset();
    txn.write(scratch);
    byte[] body = scratch.toByteArray();
    if (own != null) {
      own.ordered(txn);
    }
    links.figures.proposed(body.length);
    Proposal proposal = new Proposal(txn.zxid(), body, own != null ? own : txn);
    Membership next = Configurations.in(txn.txn());
    if (next == null) {
      leading.propose(proposal);
    } else {
      links.joins.beforeChange(next);
      leading.propose(proposal, next);
      links.permissions.rolesChanged(leading.learners());
    }
    context.append(txn.zxid(), body);
  }

  // --- learners

  @Override
  void learnerClosed(long link) {
    super.learnerClosed(link);
    liveness.learnerClosed();
  }

  /** Handles a learner's REQUEST or REVALIDATE. */
  void requested(long link, QuorumPacket packet) {
    if (packet.is(QuorumPacketType.REQUEST)) {
      forwarded(link, ForwardedRequest.read(packet.data()), packet);
    } else {
      revalidate(link, packet);
    }
  }

  private void forwarded(long link, ForwardedRequest forwarded, QuorumPacket packet) {
    KeyOrder order = Objects.requireNonNull(keys, "only an established leader gets requests");
    OpCode op = OpCode.of(forwarded.opCode());
    if (op == OpCode.SYNC) {
      SessionClaim.accept(forwarded, link, context.sessions);
      boolean isConfirmed = KeyForwarding.isRead(forwarded) && leading.isConfirmedByRequest(link);
      long round = isConfirmed ? 0 : leading.confirm();
      boolean isViaZooKeeper = packet.zxid() == ForwardedRequest.VIA_ZOOKEEPER;
      leading.answerSync(link, KeyForwarding.answer(forwarded, order), round, isViaZooKeeper);
      return;
    }
    if (forwarded.opCode() == KeyForwarding.OPERATION) {
      order.execute(forwarded, KeyForwarding.read(forwarded));
      return;
    }
    Caller caller =
        new Caller(
            forwarded.sessionId(),
            forwarded.cxid(),
            packet.authInfo() == null ? List.of() : packet.authInfo());
    Request request = LeaderDecisions.read(op, forwarded);
    if (request == null) {
      ErrorCode error = op == null ? ErrorCode.UNIMPLEMENTED : ErrorCode.MARSHALLING_ERROR;
      beforeProposal();
      if (endReason() == null) {
        propose(decisions.refusal(caller, leading.nextZxid(), error), null);
      }
    } else {
      propose(request, caller, null, sourceOf(forwarded, packet, link));
    }
  }

  private void revalidate(long link, QuorumPacket packet) {
    Revalidation.Ask ask = Revalidation.Ask.read(packet.requiredData());
    if (!context.sessions.isLocal(ask.sessionId())
        && context.sessions.move(ask.sessionId(), link)) {
      context.sessions.timeouts.touch(ask.sessionId(), ask.timeoutMs());
      afterMove(ask.sessionId(), zxid -> links.reply(link, revalidated(ask, zxid)));
    } else {
      // A ZooKeeper follower compares an answer only with the oldest question of its observers.
      QuorumPacket refusal = revalidated(ask, -1);
      tasks.add(0, () -> links.reply(link, refusal));
    }
  }

  /** As in ZooKeeper, a leader's local session doesn't exist for learners. */
  private QuorumPacket revalidated(Revalidation.Ask ask, long moveZxid) {
    boolean valid =
        !context.sessions.isLocal(ask.sessionId())
            && context.sessions.timeouts.touch(ask.sessionId(), ask.timeoutMs());
    return new QuorumPacket(
        QuorumPacketType.REVALIDATE,
        moveZxid,
        new Revalidation.Answer(ask.sessionId(), valid).toBytes());
  }

  // --- hand-over

  @Override
  long successor() {
    return handOver.successor();
  }

  @Override
  void leaderConnected(long link) {
    handOver.connected(link);
  }

  @Override
  void leaderClosed(long link, String why) {
    handOver.connectionFailed(link);
  }

  LeaderHandOver handOver() {
    return handOver;
  }

  // --- the term

  Lineage lineage() {
    return proposedLineage.exists() ? proposedLineage : context.state().lineage();
  }

  /** A quorum is synchronised. */
  void lead(long newEpoch) {
    context.commits.run();
    // This member's history is that of the ensemble.
    context.condition.resynchronised();
    context.needsSnapshot(false);
    context.mayOnlyObserve(false);
    context.joinedQuorum();
    context.leaderTimeout.established(ensemble.sid());
    isTermDue = context.checksIdentity();
    context.pause.termBegan(newEpoch, context.features(), false);
    if (!ensemble.leaderServes()) {
      context.pause.abort("this server leads, and has leaderServes=no");
    }
    context.sessions.monitorAll(context.state().sessions());
    boolean isForKeys = context.memberships.current().config().hasOnePeerPort();
    keys = new KeyOrder(context, context.keyCalls, this::canAllStoreKeys, isForKeys, this::order);
    expiry = new LeaderExpiry(context, contact, links.reports, keys, this::orderOwn);
    context.configuration(context.memberships.current().text());
    election.established(newEpoch);
    links.begin();
    context.pause.permit(contact.permittedUntilMs(), contact.timeoutMs() == 0);
    serve(ensemble.leaderServes() ? Serving.ALL : Serving.NONE);
    context.keyCalls.termBegan(newEpoch);
    resumeClients(newEpoch);
  }

  void stepDown(String why) {
    if (context.memberships.current().isVoter(ensemble.sid())) {
      end(why);
    } else {
      endAsPlanned(why);
    }
  }

  // --- time and the log

  @Override
  void keepAlive() {
    // The proposals leave with the heartbeats, and their commit may need this member's log.
    context.flushLog();
    links.permissions.keepAlive();
  }

  @Override
  void durable(long zxid) {
    leading.durable(zxid);
  }

  @Override
  boolean isIdle() {
    return !handOver.isActive() && !hasRequestsInFlight();
  }

  private int pendingSyncs() {
    return tasks.size() + leading.pendingSyncs();
  }

  private boolean hasRequestsInFlight() {
    return context.history.tailSize() > 0
        || pendingSyncs() > 0
        || handOver.isDraining() && !context.writes.isEmpty();
  }

  @Override
  void tick() {
    handOver.tick();
    if (endReason() != null) {
      return;
    }
    if (isEstablished()) {
      links.tick();
      liveness.probeAbsentMembers();
    }
    if (expiry != null && !handOver.isActive()) {
      expiry.tick();
    }

    if (leading.endPingRound()) {
      context.sessions.forgetEnded(context.history.committedZxid());
    }
    links.repeatIntroductions();
    links.progress.tick();
    leading.tick(context.nowMs());
  }

  @Override
  long nextWakeMs() {
    long next =
        Math.min(leading.nextWakeMs(), Math.min(handOver.nextWakeMs(), contact.nextWakeMs()));
    next = Math.min(next, links.progress.nextWakeMs());
    return expiry == null || handOver.isActive() ? next : Math.min(next, expiry.nextWakeMs());
  }

  @Override
  void finish() {
    beginTermIfDue();
    if (handOver.needsTransaction()) {
      order(zxid -> decisions.refusal(new Caller(0, 0, List.of()), zxid, HandOverRequest.ACCEPTED));
    }
    handOver.beginIfProven();
    // Without commits, all members stop sending writes, and this member's disk catches up.
    if (endReason() == null && (!context.backlog.isFull() || handOver.isActive())) {
      leading.flush(context.nowMs());
    }
    links.finish();
    // Learners first: their acknowledgements take longest.
    links.flush();
    context.flushLog();
    context.commits.run();
    if (context.haveKeysDiverged()) {
      end("a transaction in this server's log doesn't fit its keys");
    } else if (isEstablished()) {
      context.commitRecord.update(links.epoch());
      context.pause.permit(contact.permittedUntilMs(), contact.timeoutMs() == 0);
    }
    tasks.run(links.confirmedRound());
    if (!hasRequestsInFlight()) {
      handOver.completeIfReady();
    }
    links.figures.pendingSyncs(pendingSyncs());
    if (links.needsFlush()) {
      links.flush();
      // A task may have proposed a transaction.
      context.flushLog();
    }
    context.host.flushClients();
  }

  /** The leader knows hosted observers only by their announcements. */
  private boolean canAllStoreKeys() {
    return leading.allHave(QuorumFeatures.KEYS)
        && context.announcements.table().noneLacks(QuorumFeatures.KEYS);
  }
}
