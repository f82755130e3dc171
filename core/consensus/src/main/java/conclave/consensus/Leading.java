package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.consensus.LearnerLink.Stage;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of ZAB 1.0: agrees on an epoch with a quorum ({@link Discovery}), synchronises
 * learners ({@link LearnerSync}), then orders and commits transactions ({@link Broadcast}) until it
 * loses the quorum ({@link Heartbeats}).
 *
 * <p>One object is one attempt to lead. Its methods are events, and it acts through its {@link
 * LeaderPort}. Acknowledgements are counted by {@link #flush} at the end of a batch of events.
 */
public final class Leading implements LearnerMaster {
  /** The progress of a leader, in this order. */
  public enum Phase {
    NEW,
    /** Waits for a quorum of voters to introduce themselves. */
    DISCOVERY,
    /** Waits for a quorum to promise that it follows no earlier epoch. */
    EPOCH_PROPOSED,
    /** Waits for a quorum to have the leader's initial history on disk. */
    SYNCHRONISATION,
    /** Orders and commits transactions. */
    BROADCAST,
    /** Has stepped down. */
    OVER
  }

  private final LeaderSettings settings;
  private final Memberships memberships;
  private final History history;
  private final LeaderPort port;
  private final Learners learners;
  private final FollowerQuorum quorum;
  private final Discovery discovery;
  private final LearnerSync sync;
  private final Broadcast broadcast;
  private final Heartbeats heartbeats;
  private final SyncRounds rounds;
  private final SyncReplies syncs;
  private final ConfigurationChange change;

  private Phase phase = Phase.NEW;

  /**
   * @param memberships changed by the transactions that this leader orders
   * @param history counts as committed, and must be applied and durable
   */
  public Leading(
      LeaderSettings settings,
      Memberships memberships,
      History history,
      DiskLog disk,
      Epochs epochs,
      Oracle oracle,
      LeaderPort port) {
    this.settings = settings;
    this.memberships = memberships;
    this.history = history;
    this.port = port;
    this.learners = new Learners(settings, memberships, history, disk, port, this::disconnected);
    this.quorum = new FollowerQuorum(learners, oracle);
    this.discovery = new Discovery(this, learners, quorum, epochs, history, port);
    this.syncs = new SyncReplies(learners, history);
    this.broadcast = new Broadcast(learners, quorum, history, syncs, port);
    this.sync = new LearnerSync(learners, history, disk, broadcast::sendUncommitted);
    this.heartbeats = new Heartbeats(learners, this::lastProposed);
    this.change = new ConfigurationChange(learners);
    this.rounds = new SyncRounds(learners, quorum, heartbeats, port);
  }

  // --- discovery and synchronisation

  /** This server was elected. */
  public void start(long nowMs) {
    check(history.tailSize() == 0, "a new leader commits its whole log", history);
    check(history.isDurable(), "a new leader's history is on disk", history);
    check(memberships.electorate().isVoter(settings.self()), "only a voter leads", memberships);
    heartbeats.start(nowMs);
    discovery.start(nowMs);
  }

  /** All learners begin an epoch with the newest configuration. Later a pending one is proposed. */
  void synchronise(long nowMs) {
    if (phase == Phase.SYNCHRONISATION || phase == Phase.BROADCAST) {
      boolean begins = phase == Phase.SYNCHRONISATION;
      sync.synchronise(epoch(), begins ? memberships.newest() : memberships.current(), nowMs);
    }
  }

  /** Begins the broadcast when a quorum is synchronised. */
  void leadIfSynced(long nowMs) {
    if (phase != Phase.SYNCHRONISATION
        || !quorum.isQuorum(LearnerLink::isSynced) && !quorum.isSoleVoter()) {
      return;
    }
    phase(Phase.BROADCAST);
    learners.isBroadcast = true;
    if (memberships.isPending()) {
      memberships.activate(memberships.newest());
      learners.updateVoters();
    }
    port.lead(epoch());
    sync.sendUpToDate(nowMs);
    if (!memberships.electorate().isVoter(settings.self())) {
      stepDown("the new configuration does not list this server as a voter");
    }
  }

  // --- connections

  @Override
  public void connected(long link, long nowMs) {
    if (phase != Phase.OVER) {
      learners.connected(link, nowMs);
    }
  }

  @Override
  public void received(long link, QuorumPacket packet, long nowMs) {
    stepDownIfLate(nowMs);
    if (phase != Phase.OVER) {
      learners.received(link, packet, nowMs, this::receive);
    }
  }

  private void receive(LearnerLink learner, QuorumPacket packet, long nowMs) {
    switch (Objects.requireNonNull(packet.type())) {
      case FOLLOWERINFO, OBSERVERINFO -> discovery.introduce(learner, packet, nowMs);
      case ACKEPOCH -> discovery.epochAcked(learner, packet, nowMs);
      case ACK -> acked(learner, packet, nowMs);
      default -> {
        long before = lastProposed();
        learners.forward(learner, packet);
        if (lastProposed() != before) {
          learner.requestedZxid = lastProposed();
        }
      }
    }
  }

  private void acked(LearnerLink learner, QuorumPacket packet, long nowMs) {
    long zxid = packet.zxid();
    if (zxid == Zxid.beginOf(epoch())) {
      // Learners send this ACK again after UPTODATE.
      if (learner.stage() == Stage.SYNCHRONISING && port.synchronised(learner.view())) {
        count(learner.link, nowMs);
      }
    } else if (zxid < 0 || zxid > history.lastZxid()) {
      learners.close(learner, packet + " acknowledges more than " + Zxid.hex(history.lastZxid()));
    } else if (zxid > learner.ackedZxid) {
      // Also valid before the ACK of NEWLEADER (ZOOKEEPER-4685).
      learner.ackedZxid = zxid;
      broadcast.acknowledged();
    }
  }

  /** Counts a learner that has acknowledged NEWLEADER, see {@link LeaderPort#synchronised}. */
  public void count(long link, long nowMs) {
    LearnerLink learner = learners.find(link);
    if (phase == Phase.OVER || learner == null || learner.stage() != Stage.SYNCHRONISING) {
      return;
    }
    sync.acknowledged(learner);
    broadcast.acknowledged();
    leadIfSynced(nowMs);
    if (phase == Phase.BROADCAST) {
      sync.sendUpToDate(nowMs);
    }
    synchronise(nowMs);
  }

  @Override
  public void progressed(long link, boolean isHeard, long nowMs) {
    stepDownIfLate(nowMs);
    LearnerLink learner = learners.find(link);
    if (phase != Phase.OVER && learner != null) {
      if (phase == Phase.SYNCHRONISATION && learner.voter) {
        discovery.extendInitLimit(nowMs);
        // The other voters may be a quorum, and would take this leader for one without progress.
        learners.reportWork(other -> other != learner, nowMs);
      }
      learners.progressed(learner, isHeard, nowMs);
    }
  }

  /**
   * Until the broadcast, all learners may have to wait for one voter's search. Promises are never
   * collected for longer than initLimit: a voter that has lost its promise votes again after that.
   */
  private void reportSearches(long nowMs) {
    boolean doAllWait =
        phase != Phase.BROADCAST
            && learners.all().stream()
                .anyMatch(each -> each.awaitsSearch() && learners.electorate().isVoter(each.sid));
    if (doAllWait && phase != Phase.EPOCH_PROPOSED) {
      discovery.extendInitLimit(nowMs);
    }
    learners.reportWork(learner -> doAllWait || learner.awaitsSearch(), nowMs);
  }

  /** The packets that the caller passes to {@link #received} again before each tick, by link. */
  public Map<Long, QuorumPacket> unansweredIntroductions() {
    return learners.unansweredIntroductions();
  }

  @Override
  public void closed(long link) {
    LearnerLink learner = learners.find(link);
    if (phase != Phase.OVER && learner != null) {
      learners.disconnected(learner);
    }
  }

  private void disconnected(LearnerLink learner) {
    if (phase != Phase.BROADCAST || !learner.voter || quorum.isPresent()) {
      return;
    }
    if (quorum.isSoleVoter()) {
      broadcast.acknowledged();
    } else {
      stepDown("lost quorum (last follower lost: server " + learner.sid + ")");
    }
  }

  // --- broadcast

  /** This server's log is durable up to this transaction. Updates {@link History}. */
  public void durable(long zxid) {
    broadcast.durable(zxid);
  }

  /** The zxid of the next proposal. */
  public long nextZxid() {
    return lastProposed() + 1;
  }

  private long lastProposed() {
    return Math.max(history.lastZxid(), Zxid.beginOf(epoch()));
  }

  /** Whether the caller must step down, so that another epoch begins (ZOOKEEPER-1277). */
  public boolean isEpochUsedUp() {
    return Zxid.counter(nextZxid()) >= settings.lastCounter();
  }

  /** Orders a transaction. The caller writes it to its log. */
  public void propose(Proposal proposal) {
    check(phase == Phase.BROADCAST, "a leader proposes only with a synchronised quorum", phase);
    long zxid = proposal.zxid();
    check(zxid == nextZxid() && !isEpochUsedUp(), "zxids count up within the epoch", zxid, history);
    broadcast.propose(proposal);
  }

  /**
   * Orders a transaction that changes the configuration. Until it is committed, everything requires
   * quorums of both configurations.
   */
  public void propose(Proposal proposal, Membership next) {
    check(!memberships.isPending(), "one change of members is pending at a time", memberships);
    check(next.version() == proposal.zxid(), "a configuration's version is its zxid", next);
    memberships.seen(next);
    new Promotion(learners).promoteSynchronised(epoch(), broadcast, history.committedZxid());
    votersChanged();
    propose(proposal);
  }

  /** See {@link ConfigurationChange#hasSyncedQuorum}. */
  public boolean hasSyncedQuorum(Membership of, LongPredicate isUp, long nowMs) {
    return change.hasSyncedQuorum(of, isUp, epoch(), nowMs);
  }

  /** See {@link ConfigurationChange#defersPromotion}. */
  public boolean defersPromotion(
      Membership next, LongPredicate isUp, boolean mayBeHosted, long nowMs) {
    return change.defersPromotion(next, isUp, mayBeHosted, epoch(), nowMs);
  }

  private void votersChanged() {
    learners.updateVoters();
    rounds.votersChanged();
  }

  /**
   * Requests proof that a quorum still follows this leader (ZOOKEEPER-1675). {@link
   * LeaderPort#confirmed} gets the returned number, unless this leader steps down.
   */
  public long confirm() {
    check(phase.compareTo(Phase.BROADCAST) >= 0, "only an established leader confirms", phase);
    return rounds.request();
  }

  /**
   * Whether a request that has arrived on this link replaces {@link #confirm} for a read that began
   * before the request was sent. It does if that follower and this leader are a quorum: neither had
   * promised a later epoch when the read began, so no later leader had committed anything.
   */
  public boolean isConfirmedByRequest(long link) {
    return phase == Phase.BROADCAST && rounds.isQuorumWith(link);
  }

  /**
   * Answers a learner's sync, after the commits of all earlier proposals; see {@link SyncReplies}.
   *
   * @param round of {@link #confirm}, or 0
   * @param isViaZooKeeper see {@link conclave.protocol.ForwardedRequest#VIA_ZOOKEEPER}
   */
  public void answerSync(long link, byte @Nullable [] data, long round, boolean isViaZooKeeper) {
    syncs.add(link, new QuorumPacket(QuorumPacketType.SYNC, 0, data), round, isViaZooKeeper);
    syncs.send(rounds.ended());
  }

  /** The number of learners' syncs that wait for their answers. */
  public int pendingSyncs() {
    return syncs.size();
  }

  /** Ends a batch of events: commits what a quorum has acknowledged. */
  public void flush(long nowMs) {
    while (phase == Phase.BROADCAST) {
      discovery.checkPromise();
      Proposal configuration = broadcast.commit();
      if (configuration == null) {
        sync.sendUpToDate(nowMs);
        rounds.advance();
        syncs.send(rounds.ended());
        broadcast.sendOwnAck();
        return;
      }
      long leader = change.activate(configuration);
      // From now on, new voters are sent all proposals.
      broadcast.sendMissing(history.lastZxid());
      votersChanged();
      if (leader != settings.self()) {
        stepDown("the new configuration makes server " + leader + " the leader");
      }
    }
  }

  /**
   * Returns a hand-over that has not begun.
   *
   * @param successor a server, or {@link HandOver#ANY}
   */
  public HandOver handOver(long successor) {
    return new HandOver(learners, heartbeats, history, successor);
  }

  // --- loss of the quorum

  public void tick(long nowMs) {
    if (phase == Phase.NEW || phase == Phase.OVER || nowMs < nextWakeMs()) {
      return;
    }
    stepDownIfLate(nowMs);
    if (phase != Phase.OVER) {
      heartbeats.closeSilent(nowMs);
      stepDownWithoutPermission();
    }
    if (phase != Phase.OVER && (heartbeats.isDue(nowMs) || sync.canProceed())) {
      reportSearches(nowMs);
      sync.proceed();
      synchronise(nowMs);
    }
    if (phase != Phase.OVER && heartbeats.isDue(nowMs)) {
      heartbeats.pingAll(nowMs);
    }
  }

  /** The time of the next {@link #tick}. */
  public long nextWakeMs() {
    long next = sync.canProceed() ? Heartbeats.AT_ONCE : heartbeats.nextWakeMs();
    return isAlone() ? Math.min(next, quorum.permissionEndMs()) : next;
  }

  /**
   * Steps down at the first event after a pause of this process: the voters have left this leader,
   * and what arrives is old.
   */
  private void stepDownIfLate(long nowMs) {
    if (phase != Phase.BROADCAST) {
      discovery.stepDownAfterInitLimit(nowMs);
    } else if (heartbeats.wasPaused(nowMs) && !quorum.isQuorum(follower -> false) && !isAlone()) {
      stepDown("this process was paused for longer than syncLimit, and has lost its quorum");
    }
  }

  /** See {@link Discovery#electorIsLooking}. */
  public void electorIsLooking(long nowMs) {
    discovery.electorIsLooking(nowMs);
  }

  /** See {@link Discovery#electorVotesAgain}. */
  public void electorVotesAgain(long sid) {
    discovery.electorVotesAgain(sid);
  }

  /** See {@link Discovery#stepDownWithoutQuorumInSight}. */
  public void stepDownWithoutQuorumInSight(LongPredicate mayConnect) {
    discovery.stepDownWithoutQuorumInSight(mayConnect);
  }

  /**
   * Refuses a voter whose history ends in a later epoch. That history is from a time before a
   * majority was wiped or restored. ZooKeeper's leaders refuse it, too. If this leader stepped
   * down, that voter would be elected, and everything acknowledged since then would be lost.
   *
   * @return whether the voter is refused
   */
  public boolean refuseLaterHistory(long sid, long historyEpoch, long nowMs) {
    stepDownIfLate(nowMs);
    if (phase != Phase.BROADCAST || historyEpoch <= epoch()) {
      learners.refused.remove(sid);
      return false;
    }
    learners.refused.put(sid, historyEpoch);
    return true;
  }

  /**
   * The oracle was read. Its permission has no effect when an election has just ended, so that the
   * other voter has time to connect.
   */
  public void oracleSaid(long nowMs) {
    stepDownIfLate(nowMs);
    switch (phase) {
      case DISCOVERY -> discovery.proposeEpoch(nowMs);
      case EPOCH_PROPOSED -> discovery.beginSynchronisation(nowMs);
      case SYNCHRONISATION -> leadIfSynced(nowMs);
      case BROADCAST -> {
        broadcast.acknowledged();
        stepDownWithoutPermission();
      }
      case NEW, OVER -> {}
    }
  }

  /** Whether this server leads without a quorum, by permission of the oracle. */
  public boolean isAlone() {
    return phase == Phase.BROADCAST && quorum.dependsOnOracle();
  }

  private void stepDownWithoutPermission() {
    if (isAlone() && !quorum.isSoleVoter()) {
      stepDown("oraclePath no longer permits this server to continue as sole voter");
    }
  }

  public void stepDown(String why) {
    if (phase != Phase.OVER) {
      phase = Phase.OVER;
      port.stepDown(why);
    }
  }

  void phase(Phase next) {
    check(next.compareTo(phase) > 0, "a leader's phase only advances", phase + " to " + next);
    phase = next;
  }

  // --- views

  public Phase phase() {
    return phase;
  }

  /** The new epoch, or -1 before a quorum has introduced itself. */
  public long epoch() {
    return discovery.epoch();
  }

  /** The learners that have introduced themselves. */
  public List<LearnerView> learners() {
    return learners.views();
  }

  /** Whether a quorum has had this leader's digest after that transaction or a later one. */
  public boolean isDigestShared(long zxid) {
    return quorum.isQuorum(voter -> voter.verifiedZxid >= Math.max(1, zxid));
  }

  /** See {@link Learners#allHave}. */
  public boolean allHave(int feature) {
    return learners.allHave(feature);
  }

  /** The connections for which that transaction still waits in the outbox. */
  public Set<Long> linksLacking(long zxid) {
    return learners.all().stream()
        .filter(learner -> learner.outbox.lacks(zxid))
        .map(learner -> learner.link)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The links whose packets wait for this server's own disk. */
  public List<Long> linksAwaitingLog() {
    return learners.all().stream()
        .filter(learner -> learner.outbox.awaitsLog())
        .map(learner -> learner.link)
        .toList();
  }

  public Outboxes outboxes() {
    return learners;
  }

  /** All connections. */
  public List<Long> links() {
    return learners.links();
  }

  /** See {@link Learners#endPingRound}. */
  public boolean endPingRound() {
    return learners.endPingRound();
  }
}
