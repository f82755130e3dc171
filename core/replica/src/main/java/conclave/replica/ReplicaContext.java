package conclave.replica;

import conclave.consensus.DiskLog;
import conclave.consensus.Epochs;
import conclave.consensus.History;
import conclave.consensus.LearnerMasterPort;
import conclave.consensus.Membership;
import conclave.consensus.Memberships;
import conclave.protocol.MembershipText;
import conclave.protocol.QuorumFeatures;
import conclave.replica.admission.WriteQueue;
import conclave.state.StateMachine;
import conclave.state.StoredSnapshot;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a replica that outlives its roles. */
final class ReplicaContext {
  /** The fraction of the golden ratio, in units of 2<sup>-64</sup>. */
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

  private static final long NO_SERVER = -1;

  final ReplicaConfig config;
  final Host host;
  final History history;
  final Epochs epochs;
  final Memberships memberships;
  final Announcements announcements;
  final WriteQueue writes;
  final LogBacklog backlog;
  final SessionTable sessions;
  final KeeperOffer keeperOffer = new KeeperOffer(this);
  final CommitProcessor commits;
  final KeyCalls keyCalls;
  final ElectionPause pause = new ElectionPause(this);
  final CommitRecord commitRecord = new CommitRecord(this);
  final Conflicts conflicts = new Conflicts(this);

  /** Replaced after a truncation, and by a leader's or an operator's snapshot. */
  private StateMachine state;

  private boolean isReplacingState;
  private boolean isInstalling;
  private boolean isStopping;
  private boolean haveKeysDiverged;
  private Introduction.Mismatch mismatch = Introduction.Mismatch.NONE;
  private boolean needsSnapshot;
  private boolean mayOnlyObserve;
  private long observerMasterTurn;
  private long pauses;
  private long lastLink;
  private long nowMs;
  private long wallMs;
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
    ReplicaConfig.Ensemble ensemble = config.ensemble();
    this.config = config;
    this.host = host;
    this.state = state;
    this.history =
        new History(
            state.lastAppliedZxid(),
            ensemble == null ? 0 : ensemble.commitLogCount(),
            ensemble == null ? 0 : ensemble.commitLogBytes());
    this.epochs = new Epochs(acceptedEpoch, currentEpoch, host);
    this.memberships = memberships(ensemble, host);
    this.announcements = new Announcements(host, memberships);
    // In an ensemble, a small write also waits for the links and for the other members' writes,
    // and while the leader and then the followers execute each operation of a multi.
    long sharedBytes = config.maxBytesInFlight() / (ensemble == null ? 4 : 8);
    this.writes =
        new WriteQueue(config.maxBytesInFlight(), sharedBytes, ensemble != null, this::nowMs);
    this.backlog = new LogBacklog(config.maxBytesInFlight());
    this.sessions = new SessionTable(config, this::nowMs, this::isInTree, writes::answered);
    this.commits = new CommitProcessor(this);
    this.keyCalls = new KeyCalls(this, newSessionId);
    state.keys().listener(keyCalls::changed);
  }

  private static Memberships memberships(ReplicaConfig.@Nullable Ensemble ensemble, Host host) {
    if (ensemble == null) {
      return Memberships.fixed(new Membership(new MembershipText(0, new TreeMap<>())));
    }
    ReplicaConfig.Changes changes = ensemble.changes();
    Membership current = ensemble.membership();
    if (changes == null) {
      return Memberships.fixed(current);
    }
    Membership next = changes.next();
    return new Memberships(current, next == null ? current : next, host.peers());
  }

  /** This member's settings; not for a standalone server. */
  ReplicaConfig.Ensemble ensemble() {
    return Objects.requireNonNull(config.ensemble());
  }

  /** The other members; not for a standalone server. */
  Peers peers() {
    return host.peers();
  }

  StateMachine state() {
    return state;
  }

  private boolean isInTree(long sessionId) {
    return state.sessionTimeoutMs(sessionId) != null;
  }

  /** Passes a transaction of the ensemble to the log. */
  void append(long zxid, byte[] body) {
    backlog.appended(zxid, body.length, nowMs);
    host.append(zxid, body);
  }

  /** Lets the log write the appended transactions. */
  void flushLog() {
    commitRecord.store();
    host.flushLog();
  }

  /** Starts a truncation of the log; {@link #stateReplaced} follows. */
  void truncate(long zxid) {
    isReplacingState = true;
    isInstalling = false;
    host.truncate(zxid);
    releaseState();
  }

  /** Starts the installation of a snapshot; {@link #stateReplaced} follows. */
  void install(StoredSnapshot snapshot) {
    isReplacingState = true;
    isInstalling = true;
    host.install(snapshot);
    releaseState();
  }

  /** The heap may have room for only one tree. */
  private void releaseState() {
    pause.abort("the leader replaces this server's data");
    keyCalls.stateLost();
    host.withTreeLocked(state::release);
    keyCalls.reportKeys();
  }

  /**
   * Whether the log is being truncated, or a snapshot installed. This member must not vote, since
   * the end of its history is unknown.
   */
  boolean isReplacingState() {
    return isReplacingState;
  }

  /**
   * Switches to the new state.
   *
   * @param replacement durable
   * @param succeeded false if the files are unchanged, and the replacement was read from them
   */
  void stateReplaced(StateMachine replacement, boolean succeeded) {
    isReplacingState = false;
    backlog.clear();
    needsSnapshot = !succeeded;
    state = replacement;
    state.keys().listener(keyCalls::changed);
    keyCalls.changed(state.keys().keyspace());

    history.restart(replacement.lastAppliedZxid());
    commitRecord.stateReplaced(succeeded && isInstalling);
    haveKeysDiverged = false;
    recovered();
  }

  /** The replica receives its first input. */
  void started() {
    startedMs = nowMs;
    if (config.ensemble() != null) {
      commitRecord.start();
      announcements.load();
    }
    recovered();
  }

  /** This member joins no later term, so no request waits for one. */
  void beginStop() {
    isStopping = true;
    pause.abort("this server stops");
    keyCalls.tick();
  }

  boolean isStopping() {
    return isStopping;
  }

  /** The {@link QuorumFeatures} that this member offers. */
  int features() {
    return host.features()
        & ~(ensemble().electionPauseMs() == 0 ? QuorumFeatures.KEPT_CONNECTIONS : 0);
  }

  /** When this replica started, in monotonic milliseconds. */
  long startedMs() {
    return startedMs;
  }

  /** Forgets a pending configuration whose transaction isn't in this member's history. */
  private void recovered() {
    if (memberships.mayChange()) {
      Membership inTree = Configurations.in(state);
      memberships.recovered(inTree == null ? 0 : inTree.version());
    }
  }

  /** Sets the content of /zookeeper/config. */
  void configuration(String text) {
    host.withTreeLocked(() -> state.configuration(text, wallMs));
    host.configurationChanged(text);
  }

  /**
   * Whether this member has no vote. If a pending configuration makes it a voter, it has one
   * already, because that configuration may need the vote to be committed.
   */
  boolean isObserver() {
    ReplicaConfig.Ensemble ensemble = config.ensemble();
    return ensemble != null
        && (memberships.mayChange()
            ? memberships.electorate().isObserver(ensemble.sid())
            : ensemble.observer());
  }

  /** Whether this member has {@link QuorumFeatures#IDENTITY}. */
  boolean checksIdentity() {
    return (host.features() & QuorumFeatures.IDENTITY) != 0;
  }

  /** The {@link QuorumFeatures} that a server needs for this member's data. */
  int requiredFeatures() {
    boolean isImporting =
        state.keys().pending().isImporting() || state.keys().keyspace().isImporting();
    return (state.keys().areUsed() ? QuorumFeatures.KEYS : 0)
        | (isImporting ? QuorumFeatures.KEY_IMPORT : 0);
  }

  /** Where this member's data has last differed from a leader's, until it follows again. */
  Introduction.Mismatch mismatch() {
    return mismatch;
  }

  void mismatch(Introduction.Mismatch found) {
    mismatch = found;
  }

  /** A committed change doesn't fit this member's keys. */
  void keysDiverged() {
    haveKeysDiverged = true;
  }

  /**
   * Whether the state lacks committed changes, so that it must not be used until it is replaced.
   */
  boolean haveKeysDiverged() {
    return haveKeysDiverged;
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

  /** Returns the log from which learners are synchronised. */
  DiskLog durableLog() {
    return new DurableLog(host.diskLog(), history);
  }

  /** Implements {@link LearnerMasterPort#sendSnapshot}. */
  long sendSnapshot(long link) {
    commits.run();
    long zxid = history.committedZxid();
    return peers().sendSnapshot(link) ? zxid : LearnerMasterPort.SNAPSHOT_LATER;
  }

  /** Logs once that an elected server closes this member's connections without an answer. */
  void warnOfRefusal(long leader) {
    if (refusedBy != leader) {
      refusedBy = leader;
      host.warn(
          """
          Server %d was elected to lead, but doesn't accept this server: it closes the connection \
          to its quorum port without an answer. The log of server %d has the reason.\
          """
              .formatted(leader, leader));
    }
  }

  /** Implements {@link LearnerMasterPort#digest}. */
  byte[] digest() {
    commits.run();
    return DataDigest.of(state).toBytes();
  }

  /** This member belongs to a quorum. The next refusal is logged again. */
  void joinedQuorum() {
    mismatch = Introduction.Mismatch.NONE;
    conflicts.endAll();
    refusedBy = NO_SERVER;
  }

  /** Logs what concerns a member. Other observers may come and go. */
  void logMember(long sid, String what) {
    if (memberships.current().member(sid) != null) {
      host.info("Server " + sid + what);
    }
  }

  void time(long monotonicMs, long wallTimeMs) {
    nowMs = monotonicMs;
    wallMs = wallTimeMs;
  }

  /** Monotonic time at the beginning of the batch. */
  long nowMs() {
    return nowMs;
  }

  /** Milliseconds since 1970 at the beginning of the batch. */
  long wallMs() {
    return wallMs;
  }
}
