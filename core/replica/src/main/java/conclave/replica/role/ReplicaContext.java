package conclave.replica.role;

import conclave.consensus.LearnerMasterPort;
import conclave.consensus.Membership;
import conclave.consensus.Proposal;
import conclave.replica.Host;
import conclave.replica.ReplicaConfig;
import conclave.replica.ReplicaState;
import conclave.replica.Submission;
import conclave.replica.admission.WriteQueue;
import conclave.replica.features.Announcements;
import conclave.replica.features.KeeperOffer;
import conclave.replica.identity.CommitRecord;
import conclave.replica.identity.Conflicts;
import conclave.replica.identity.DataDigest;
import conclave.replica.keys.KeyCalls;
import conclave.replica.liveness.CutOff;
import conclave.replica.liveness.ElectionPause;
import conclave.replica.liveness.LeaderTimeout;
import conclave.replica.liveness.LogBacklog;
import conclave.replica.members.Listening;
import conclave.replica.members.MissedChanges;
import conclave.replica.members.OwnCondition;
import conclave.replica.members.OwnRecord;
import conclave.replica.members.PeerReports;
import conclave.replica.tracking.SessionTable;
import conclave.state.StateMachine;
import conclave.state.StoredSnapshot;
import java.util.function.LongSupplier;

/** The parts of a replica that outlive its roles. Each knows only the parts before it. */
final class ReplicaContext extends ReplicaState {
  /** The fraction of the golden ratio, in units of 2<sup>-64</sup>. */
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private static final long NO_SERVER = -1;

  final Announcements announcements;
  final WriteQueue writes;
  final LogBacklog backlog;
  final SessionTable sessions;
  final CommitRecord commitRecord = new CommitRecord(this);
  final Conflicts conflicts = new Conflicts(this);
  final OwnRecord record = new OwnRecord(this);
  final OwnCondition condition = new OwnCondition(this, record);
  final PeerReports peerReports = new PeerReports(this);
  final MissedChanges missedChanges = new MissedChanges(this);
  final Listening listening = new Listening(this, peerReports);
  final KeeperOffer keeperOffer;
  final KeyCalls keyCalls;
  final CommitProcessor commits;
  final ElectionPause pause;
  final CutOff cutOff;
  final LeaderTimeout leaderTimeout = new LeaderTimeout(this);

  private boolean isInstalling;
  private boolean needsSnapshot;
  private boolean mayOnlyObserve;
  private long observerMasterTurn;
  private long pauses;
  private long lastLink;
  private long startedMs;

  /** The elected server that refuses this one, as last logged. */
  private long refusedBy = NO_SERVER;

  ReplicaContext(
      ReplicaConfig config,
      StateMachine state,
      long acceptedEpoch,
      long currentEpoch,
      Host host,
      LongSupplier newSessionId) {
    super(config, state, acceptedEpoch, currentEpoch, host);
    ReplicaConfig.Ensemble ensemble = config.ensemble();
    this.announcements = new Announcements(host, memberships);
    // In an ensemble, a small write also waits for the links and for the other members' writes,
    // and while the leader and then the followers execute each operation of a multi.
    long sharedBytes = config.maxBytesInFlight() / (ensemble == null ? 4 : 8);
    this.writes =
        new WriteQueue(
            config.maxBytesInFlight(), sharedBytes, ensemble != null, window, this::nowMs);
    this.backlog = new LogBacklog(config.maxBytesInFlight());
    this.sessions =
        new SessionTable(config, expiryPause, this::nowMs, this::isInTree, writes::answered);
    this.keeperOffer = new KeeperOffer(this, sessions);
    this.keyCalls = new KeyCalls(this, writes, announcements, newSessionId);
    this.commits = new CommitProcessor(this, sessions, keyCalls, writes);
    this.pause = new ElectionPause(this, sessions, keeperOffer, conflicts);
    this.cutOff = new CutOff(this, pause, keyCalls);
    listenToState();
  }

  private void listenToState() {
    state().keys().listener(keyCalls::changed);
    state().onProgress(work::endStep);
  }

  private boolean isInTree(long sessionId) {
    return state().sessionTimeoutMs(sessionId) != null;
  }

  /** Passes a transaction of the ensemble to the log. */
  void append(long zxid, byte[] body) {
    backlog.appended(zxid, body.length);
    host.append(zxid, body);
  }

  /** Lets the log write the appended transactions. */
  void flushLog() {
    commitRecord.store();
    host.flushLog();
  }

  /**
   * Starts a truncation of the log. {@link #proposalsDropped} follows if the state has none of the
   * removed transactions, otherwise {@link #stateReplaced}.
   */
  void truncate(long zxid) {
    beginReplacement();
    isInstalling = false;
    if (zxid >= history.committedZxid() && !haveKeysDiverged()) {
      host.dropProposals(history.lastUpTo(zxid));
    } else {
      host.truncate(zxid);
      releaseState();
    }
  }

  /** The log ends with that transaction. */
  void proposalsDropped(long lastZxid) {
    endReplacement();
    for (Proposal dropped : history.dropAfter(lastZxid)) {
      if (dropped.payload() instanceof Submission own && !own.isAnswered()) {
        own.dropped();
      }
    }
    backlog.clear();
    recovered();
  }

  /** Starts the installation of a snapshot; {@link #stateReplaced} follows. */
  void install(StoredSnapshot snapshot) {
    beginReplacement();
    isInstalling = true;
    host.install(snapshot);
    releaseState();
  }

  /** The heap may have room for only one tree. */
  private void releaseState() {
    pause.abort("the leader replaces this server's data");
    keyCalls.stateLost();
    host.withTreeLocked(state()::release);
    keyCalls.stateReleased();
  }

  /**
   * Switches to the new state.
   *
   * @param replacement durable
   * @param succeeded false if the files are unchanged, and the replacement was read from them
   */
  void stateReplaced(StateMachine replacement, boolean succeeded) {
    replace(replacement);
    backlog.clear();
    needsSnapshot = !succeeded;

    listenToState();
    keyCalls.changed(state().keys().keyspace());

    commitRecord.stateReplaced(succeeded && isInstalling);

    recovered();
  }

  /** The replica receives its first input. */
  void started() {
    startedMs = nowMs();
    if (config.ensemble() != null) {
      commitRecord.start();
      keyCalls.started(commitRecord.committed().zxid());
      announcements.load();
      record.load();
      missedChanges.load();
      listening.start();
    }
    recovered();
  }

  /** This member joins no later term, so no request waits for one. */
  void beginStop() {
    markStopping();
    pause.abort("this server stops");
    keyCalls.tick();
  }

  /** When this replica started, in monotonic milliseconds. */
  long startedMs() {
    return startedMs;
  }

  /** Forgets a pending configuration whose transaction isn't in this member's history. */
  private void recovered() {
    if (memberships.mayChange()) {
      Membership latest = Configurations.in(state());
      for (Proposal proposal : history.tail()) {
        Membership next = Configurations.in(proposal);
        latest = next == null ? latest : next;
      }
      memberships.recovered(latest == null ? 0 : latest.version());
    }
  }

  /** Sets the content of /zookeeper/config. */
  void configuration(String text) {
    host.withTreeLocked(() -> state().configuration(text, wallMs()));
    host.configurationChanged(text);
  }

  /** Whether a truncation was impossible, so that only a leader's snapshot can synchronise. */
  boolean needsSnapshot() {
    return needsSnapshot;
  }

  void needsSnapshot(boolean needs) {
    needsSnapshot = needs;
  }

  /** Whether the last leader's epoch is earlier than the one that this member has promised. */
  boolean mayOnlyObserve() {
    return mayOnlyObserve;
  }

  void mayOnlyObserve(boolean only) {
    mayOnlyObserve = only;
  }

  /** A new id for a link that this member opens. Links that it accepts have positive ids. */
  long nextLink() {
    return --lastLink;
  }

  /** Counts up, so that an observer begins with another observer master each time. */
  long nextObserverMasterTurn() {
    return observerMasterTurn++;
  }

  /** How long an observer pauses, from 0 to less than {@code limitMs}. Voters don't pause. */
  long pauseMs(ReplicaConfig.Ensemble ensemble, int limitMs) {
    return isObserver() ? spread(ensemble.sid() + pauses++, limitMs) : 0;
  }

  /**
   * Spreads consecutive numbers evenly from 0 to less than {@code limit}. Multiples of the golden
   * ratio do that without random numbers.
   */
  static long spread(long number, int limit) {
    return (number * GOLDEN_RATIO >>> 32) * limit >>> 32;
  }

  /** Implements {@link LearnerMasterPort#sendSnapshot}. */
  long sendSnapshot(long link) {
    commits.run();
    long zxid = history.committedZxid();
    if (peers().sendSnapshot(link)) {
      return zxid;
    }
    // The tree has one image at a time, and a quorum may need this learner.
    host.cancelSnapshot();
    return LearnerMasterPort.SNAPSHOT_LATER;
  }

  /** Logs once that an elected server closes this member's connections without an answer. */
  void warnOfRefusal(long leader) {
    if (refusedBy != leader) {
      refusedBy = leader;
      host.warn(
          """
          Server %s was elected to lead, but doesn't accept this server: it closes the connection \
          to its quorum port without an answer. The log of server %s has the reason.\
          """
              .formatted(leader, leader));
    }
  }

  /** Implements {@link LearnerMasterPort#digest}. */
  byte[] digest() {
    commits.run();
    return DataDigest.of(state()).toBytes();
  }

  /** This member belongs to a quorum. The next refusal is logged again. */
  void joinedQuorum() {
    window.restart();

    listening.end();
    conflicts.endAll();
    refusedBy = NO_SERVER;
  }

  /** Logs what concerns a member. Other observers may come and go. */
  void logMember(long sid, String what) {
    if (memberships.current().member(sid) != null) {
      host.info("Server " + sid + what);
    }
  }
}
