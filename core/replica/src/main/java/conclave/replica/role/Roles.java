package conclave.replica.role;

import static conclave.consensus.Invariant.check;

import conclave.consensus.Election;
import conclave.consensus.ElectionPort;
import conclave.consensus.Membership;
import conclave.consensus.Oracle;
import conclave.consensus.Vote;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.MemberReport;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.replica.LogPosition;
import conclave.replica.ReplicaConfig;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current role of a member: changes it by the results of elections, and publishes it to other
 * threads.
 */
final class Roles {
  /** Longer than any stop takes. */
  private static final long STOPPING_PAUSE_MS = Integer.MAX_VALUE;

  private record ElectionResult(ServerState state, long leader) {}

  // Null in a standalone server.
  final @Nullable Election election;
  final @Nullable Oracle oracle;
  final @Nullable ElectionGate gate;

  // For any thread to read.
  volatile long ensembleId;
  volatile @Nullable LogPosition position;
  volatile int leaderTimeoutMs;
  volatile boolean answersStaleReads;
  volatile RoleView view;
  volatile @Nullable LeaderFigures figures;
  volatile @Nullable HostedObservers hostedObservers;

  private final ReplicaContext context;
  private Role role;
  private boolean stopped;

  /** The voters, as the election knows them. */
  private Membership electorate;

  /** The election's result, until the current input is processed. */
  private @Nullable ElectionResult elected;

  Roles(ReplicaContext context) {
    this.context = context;
    ReplicaConfig config = context.config;
    this.electorate = context.memberships.electorate();
    ReplicaConfig.Ensemble ensemble = config.ensemble();
    if (ensemble == null) {
      this.election = null;
      this.oracle = null;
      this.gate = null;
      this.answersStaleReads = true;
      this.role = new StandaloneRole(context);
    } else {
      Oracle silent = new Oracle(config.tickTimeMs(), ensemble.syncLimitTicks(), context::nowMs);
      this.oracle = silent;
      this.election =
          new Election(
              ensemble.sid(), electorate, ensemble.election(), silent, new ElectionResults());
      if (ensemble.leadership().priority() == 0) {
        election.beLastResort();
      }
      this.gate = new ElectionGate(context, election);
      this.role = new LookingRole(context, election, gate, Role.NO_SUCCESSOR, 0);
    }
    this.view = role.view();
  }

  private final class ElectionResults implements ElectionPort {
    @Override
    public void send(long sid, Notification notification) {
      ofEnsemble(gate).send(sid, notification, role);
    }

    @Override
    public void decided(ServerState state, long leader, Vote vote) {
      elected = new ElectionResult(state, leader);
    }
  }

  Role current() {
    return role;
  }

  void start() {
    updateVoters();
    role.start();
    publish();
    changeRole();
  }

  /** Lets the role end a batch. */
  void finish() {
    role.finish();
    updateVoters();
    changeRole();
    if (gate != null) {
      gate.finish(role);
    }
  }

  /** Publishes what a batch has changed within the role. */
  void publishDetails() {
    publishDetails(view);
    if (view.serving() == Serving.ALL) {
      position = null;
    }
  }

  /** Ends all changes of the role. Returns false if that has happened before. */
  boolean stop() {
    boolean wasRunning = !stopped;
    stopped = true;
    return wasRunning;
  }

  /** To be called after each input: a role that has ended gets no other one. */
  void inputProcessed() {
    if (role.endReason() != null || elected != null) {
      changeRole();
    }
    if (role.isChangedSince(view)) {
      publish();
    }
  }

  /** Changes the role until it stays. */
  private void changeRole() {
    while (!stopped) {
      String why = role.endReason();
      ElectionResult result = elected;
      if (why != null) {
        lookForLeader(why);
      } else if (result != null && role instanceof LookingRole looking) {
        elected = null;
        enterElectedRole(looking, result);
      } else {
        elected = null;
        return;
      }
    }
  }

  private void lookForLeader(String why) {
    logEnd(role.view().role(), Character.toUpperCase(why.charAt(0)) + why.substring(1));
    context.host.roleEnded(why);
    boolean wasObserving = role.view().role() == RoleView.Kind.OBSERVING;
    elected = null;
    ofEnsemble(gate).roleEnds(role);
    role.close();
    long successor = role.successor();
    updateVoters();
    ReplicaConfig.Ensemble ensemble = ofEnsemble(context.config.ensemble());
    long pauseMs = wasObserving ? context.pauseMs(ensemble, ensemble.pauses().lookingMs()) : 0;
    // The next quorum must not depend on a member that stops.
    pauseMs = context.isStopping() ? STOPPING_PAUSE_MS : pauseMs;
    enter(new LookingRole(context, ofEnsemble(election), ofEnsemble(gate), successor, pauseMs));
  }

  private void logEnd(RoleView.Kind ended, String why) {
    if (role.isPlannedEnd() || ended == RoleView.Kind.LOOKING) {
      context.host.info(why + ".");
      return;
    }
    String message =
        why
            + (ended == RoleView.Kind.LEADING
                ? ". Stepped down as leader; starting an election."
                : ". Disconnected from the leader; starting an election.");
    if (role.isEstablished()) {
      context.host.warn(message);
    } else {
      context.host.info(message);
    }
  }

  private void updateVoters() {
    Membership now = context.memberships.electorate();
    if (now != electorate) {
      electorate = now;
      ofEnsemble(election).configurations().configure(now);
    }
  }

  /**
   * Without a leader, a member adopts a later configuration from another server's notification, as
   * in ZooKeeper. So does a member whose leader shows no progress: the quorum that could replace
   * that leader may exist only in the later configuration. The host passes on configurations only
   * from trusted servers.
   */
  void adopt(@Nullable String text) {
    Membership current = context.memberships.current();
    boolean lacksProgress = role instanceof LookingRole || role.lacksProgress();
    if (text == null || text.equals(current.text()) || !lacksProgress) {
      return;
    }
    Membership other;
    try {
      other = Membership.parse(text);
    } catch (MalformedRecordException e) {
      return;
    }
    if (other.version() > current.version()) {
      context.memberships.activate(other);
      lookForLeader("the ensemble has another configuration; restarting the election");
    }
  }

  private void enterElectedRole(LookingRole looking, ElectionResult result) {
    ReplicaConfig.Ensemble ensemble = ofEnsemble(context.config.ensemble());
    ofEnsemble(gate).decided(result.leader());
    if (result.state() == ServerState.LEADING) {
      boolean isComplete = context.condition.get() != MemberReport.Condition.INCOMPLETE;
      check(isComplete, "a server with incomplete data doesn't lead", context.history);
      Map<Long, LookingRole.EarlyLearner> learners = looking.takeEarlyLearners();
      looking.close();
      context.host.info("This server was elected to lead.");
      enter(new LeaderRole(context, ensemble, ofEnsemble(election), ofEnsemble(oracle), learners));
    } else {
      looking.close();
      context.host.info("Server " + result.leader() + " was elected to lead.");
      enter(new LearnerRole(context, ensemble, ofEnsemble(election), result.leader()));
    }
  }

  private void enter(Role next) {
    role = next;
    publish();
    next.start();
    publish();
  }

  /** Makes the role visible to other threads and to the host. */
  private void publish() {
    figures = role instanceof LeaderRole leader ? leader.figures() : null;
    hostedObservers = role instanceof LearnerRole learner ? learner.hostedObservers() : null;
    RoleView now = role.view();
    if (!now.equals(view)) {
      // A thread that sees the new role must find the details that belong to it.
      publishDetails(now);
      view = now;
      context.host.roleChanged(now);
    }
  }

  private void publishDetails(RoleView of) {
    if (leaderTimeoutMs != role.leaderTimeoutMs()) {
      leaderTimeoutMs = role.leaderTimeoutMs();
    }
    if (context.isReplacingState()) {
      return;
    }
    ensembleId = context.state().lineage().ensembleId();
    if (election != null && of.serving() != Serving.ALL) {
      position =
          new LogPosition(
              context.history.lastZxid(),
              context.epochs.current(),
              context.condition.needsResynchronisation());
      answersStaleReads = context.condition.isReadable();
    } else if (!answersStaleReads) {
      answersStaleReads = true;
    }
  }

  static <T> T ofEnsemble(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("a standalone server has no ensemble");
    }
    return value;
  }
}
