package conclave.simulator;

import conclave.protocol.ClientInfo;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.status.ClientTie;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.admission.Admission;
import conclave.replica.admission.CallAdmission;
import conclave.replica.admission.ConnectionThrottle;
import conclave.replica.admission.RequestThrottle;
import conclave.replica.admission.ServerLimits;
import conclave.replica.session.ClientSession;
import conclave.replica.session.SessionFigure;
import conclave.replica.session.SessionLoop;
import conclave.replica.session.SessionSettings;
import conclave.state.AuthSchemes;
import conclave.state.Caller;
import conclave.state.ClientQuota;
import conclave.state.ClientQuotas;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server's client connections, and the event loop that serves them. */
final class SimulatedClients extends SessionLoop {
  /** A few replies. */
  private static final int FEW_BYTES = 200;

  private static final int FEW_PIECE_BYTES = 16;
  private static final int FEW_REQUEST_BYTES = 1500;

  private static final int FEW_PER_SECOND = 20;

  /** The names of the clients that have a quota, in turn. */
  private static final List<List<String>> QUOTAS_OF =
      List.of(List.of(), List.of("ip:127.0.0.1"), List.of("default"), List.of("ip:127.0.0.0/24"));

  final SimulatedHost host;

  /** Admits etcd's clients, which share tenants and quotas with the sessions. */
  final CallAdmission calls;

  private final SplittableRandom random;
  private final SessionSettings settings;
  private final Admission admission;
  private final Set<ServerConnection> connections = new LinkedHashSet<>();
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  private Serving serving = Serving.NONE;
  private boolean settleScheduled;
  private boolean releaseScheduled;
  private int turns;
  private ClientQuotas quotas = ClientQuotas.NONE;
  private boolean isReplicaPaused;

  /** Whether the event loop has been paused since before its current task. */
  private boolean wasPaused;

  /** This server has no leader, and its event loop knows it. */
  private boolean hasLostLeader;

  /** Tasks after the current one. */
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  private boolean isRunning;

  /** No change is applied, because a session looks at the tree. */
  private boolean looking;

  SimulatedClients(SimulatedHost host, SplittableRandom random) {
    this.host = host;
    this.random = random;
    this.settings = draw(random, !host.ensemble.options().starved);
    ConnectionThrottle.Settings sessionRate =
        settings.outstandingLimit() < 1000
            ? ConnectionThrottle.Settings.of(3, 1000 / FEW_PER_SECOND)
            : ConnectionThrottle.Settings.OFF;
    this.admission = new Admission(ServerLimits.of(sessionRate, FEW_BYTES), random::nextDouble);
    this.calls = new CallAdmission(admission, FEW_REQUEST_BYTES, new CallLoop());
  }

  private final class CallLoop implements CallAdmission.Loop {
    @Override
    public long nowNanos() {
      return SimulatedClients.this.nowNanos();
    }

    @Override
    public ClientQuotas quotas() {
      return quotas;
    }

    @Override
    public void runAfter(long delayMs, Runnable task) {
      host.after(1 + delayMs * Scheduler.MS, task);
    }
  }

  /** Some processes have low limits, so that they are reached. */
  private static SessionSettings draw(SplittableRandom random, boolean mayBeLow) {
    int outstanding = mayBeLow && random.nextInt(4) == 0 ? 1 + random.nextInt(4) : 1000;
    RequestThrottle throttle =
        mayBeLow && random.nextInt(8) == 0
            ? new RequestThrottle(1 + random.nextInt(3), 0, false, false, false)
            : RequestThrottle.OFF;
    return new SessionSettings(
        1,
        Integer.MAX_VALUE,
        outstanding,
        outstanding < 1000 ? FEW_REQUEST_BYTES : Long.MAX_VALUE,
        outstanding < 1000 ? FEW_REQUEST_BYTES : Long.MAX_VALUE,
        outstanding < 1000 ? FEW_BYTES : Long.MAX_VALUE,
        outstanding == 1 ? FEW_PIECE_BYTES : MAX_REPLY_BYTES,
        false,
        false,
        AuthSchemes.DEFAULT,
        throttle);
  }

  Network.Handler accepted(Network.End end) {
    // Some clients share their turns.
    long tenant = host.ensemble.options().starved ? end.peerSid() : 1 + connections.size() % 3;
    String address = "127.0.0." + tenant;
    ServerConnection connection = new ServerConnection(this, end, address);
    connections.add(connection);
    return connection;
  }

  void remove(ServerConnection connection) {
    connections.remove(connection);
  }

  /** Notes that a session is active, so that it must not expire within its timeout. */
  void touched(ClientSession session) {
    if (session.hasSession()
        && session.isOpen()
        && serving == Serving.ALL
        && !isReplicaPaused
        && !isPaused()) {
      host.activity.heard(session.sessionId(), session.timeoutMs(), host.member.monotonicMs());
    }
  }

  /** Also releases sessions with short timeouts, because simulated clients reconnect quickly. */
  void drainFor(long ms) {
    run(() -> {
      admission.gate().drainUntil(host.member.monotonicMs() + ms);
      admission.gate().steerUntil(host.member.monotonicMs() + ms, 1);
      sessions()
          .forEach(each -> each.release(EnumSet.complementOf(EnumSet.of(ClientTie.LOCAL_SESSION))));
    });
  }

  void end(boolean silently) {
    for (ServerConnection connection : connections) {
      connection.end.end(silently);
    }
  }

  void serve(Serving accepted) {
    serving = accepted;
    hasLostLeader = false;
    if (accepted != Serving.ALL) {
      // The event loop is notified a moment later.
      List<ServerConnection> ended = new ArrayList<>(connections);
      runAfter(random.nextLong(200), () -> disconnect(ended));
    }
  }

  void pause(Delivery.Pause step) {
    isReplicaPaused = step == Delivery.Pause.BEGIN;
    offer(step);
    flushDeliveries();
  }

  private void disconnect(List<ServerConnection> ended) {
    if (host.ensemble.mutation().disconnectsClients()) {
      ended.forEach(ServerConnection::close);
    }
    hasLostLeader = serving == Serving.NONE;
  }

  /** A client is sent a reply. */
  void checkMayReply() {
    if (hasLostLeader || wasPaused && isPaused()) {
      throw new Violation(
          "a server without a leader answers no client", "server=" + host.member.sid());
    }
  }

  // --- the event loop

  /** Runs a task on the event loop, after the current one. */
  void run(Runnable task) {
    host.run(() -> {
      tasks.addLast(task);
      if (isRunning) {
        return;
      }
      isRunning = true;
      try {
        while (!tasks.isEmpty()) {
          wasPaused = isPaused();
          tasks.removeFirst().run();
        }
      } finally {
        isRunning = false;
      }
      releaseLater();
      if (hasReady() || hasDeliveries()) {
        settleSoon();
      }
    });
  }

  void runAfter(long us, Runnable task) {
    host.scheduler.after(us, () -> run(task));
  }

  /** The replica has delivered something, or a session has something to continue with. */
  void settleSoon() {
    if (!settleScheduled) {
      settleScheduled = true;
      runAfter(delayUs(), this::turn);
    }
  }

  /** Mostly short; longer if the event loop is busy. */
  private long delayUs() {
    return 5 + random.nextLong(random.nextInt(16) == 0 ? 10 * Scheduler.MS : 200);
  }

  private void turn() {
    settleScheduled = false;
    changeQuotas();
    beginTurn();
    processDeliveries();
  }

  /**
   * Processes with low limits also have quotas, which change, and the clients' tenants with them.
   */
  private void changeQuotas() {
    if (settings.outstandingLimit() < 1000 && ++turns % 20 == 0) {
      ClientQuota quota = new ClientQuota(FEW_PER_SECOND, -1, -1, -1);
      quotas =
          ClientQuotas.of(
              QUOTAS_OF.get(turns / 20 % QUOTAS_OF.size()).stream()
                  .collect(Collectors.toMap(name -> name, name -> quota)));
      updateQuotas(quotas);
      List.copyOf(connections).forEach(connection -> connection.session.updateTenant());
    }
  }

  private void releaseLater() {
    if (hasTimedWaits() && !releaseScheduled) {
      releaseScheduled = true;
      runAfter(
          10 * Scheduler.MS,
          () -> {
            releaseScheduled = false;
            checkTimedWaits();
            if (isPaused()) {
              // The permission may have returned.
              processDeliveries();
            }
          });
    }
  }

  // --- for the sessions

  @Override
  protected SessionSettings settings() {
    return settings;
  }

  @Override
  protected Stream<ClientSession> sessions() {
    return connections.stream().map(connection -> connection.session);
  }

  @Override
  protected long nowNanos() {
    return host.member.monotonicMs() * 1_000_000;
  }

  @Override
  protected Serving serving() {
    return serving;
  }

  @Override
  protected long answersUntilMs() {
    return host.ensemble.mutation().answersUntilMs(host.batches.answersUntilMs());
  }

  @Override
  protected long electionPauseMs() {
    return host.ensemble.options().electionPauseMs;
  }

  @Override
  protected long newSessionId() {
    return host.replica().newSessionId();
  }

  @Override
  protected void submit(Submission submission) {
    host.input(() -> host.replica().submit(submission));
  }

  @Override
  protected void detach(ClientSession session) {
    host.input(() -> host.replica().detach(session, session.sessionId()));
  }

  @Override
  protected void flush() {}

  @Override
  protected void offer(Delivery delivery) {
    deliveries.addLast(delivery);
  }

  /** The replica has finished a batch. */
  void flushDeliveries() {
    if (!deliveries.isEmpty()) {
      settleSoon();
    }
  }

  @Override
  protected @Nullable Delivery poll() {
    Delivery next = deliveries.pollFirst();
    wasPaused &= !(next instanceof Delivery.Pause) && (next != null || isReplicaPaused);
    return next;
  }

  @Override
  protected boolean hasDeliveries() {
    return !deliveries.isEmpty();
  }

  private StateMachine state() {
    return host.replica().state();
  }

  @Override
  protected long lastAppliedZxid() {
    return state().lastAppliedZxid();
  }

  @Override
  protected ErrorCode reply(int xid, Request request, Caller caller, JuteWriter out) {
    letReplicaRun();
    ReplyHeader.write(out, xid, lastAppliedZxid(), 0);
    int errorAt = out.length() - Integer.BYTES;
    ErrorCode error = state().read(request, caller, out);
    if (error != ErrorCode.OK) {
      out.truncate(errorAt + Integer.BYTES);
      out.putInt(errorAt, error.code());
    }
    letReplicaRun();
    return error;
  }

  /** The replica may apply changes before and after a read, until the session looks for events. */
  private void letReplicaRun() {
    if (!looking && random.nextInt(8) == 0) {
      host.scheduler.advance(random.nextLong(500));
      host.endIfCrashed();
    }
  }

  @Override
  protected <T> T look(Function<StateMachine, T> question) {
    T answer;
    looking = true;
    try {
      answer = question.apply(state());
    } finally {
      looking = false;
    }
    letReplicaRun();
    return answer;
  }

  @Override
  protected WatchTable watches() {
    return host.watches;
  }

  @Override
  protected Admission admission() {
    return admission;
  }

  /** In processes with low limits, the audit log is blocked for a part of each second. */
  @Override
  protected boolean isAuditFull() {
    return settings.outstandingLimit() < 1000
        && Math.floorMod(host.member.monotonicMs(), 1000) < 30;
  }

  @Override
  protected long sessionCount() {
    return state().sessionCount();
  }

  @Override
  protected List<ClientInfo> whoAmI(List<Id> ids) {
    return List.of();
  }

  @Override
  protected void count(SessionFigure figure, long amount) {}
}
