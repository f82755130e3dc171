package conclave.server.transport;

import conclave.http.PageThread;
import conclave.protocol.ClientInfo;
import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteWriter;
import conclave.protocol.Request;
import conclave.replica.Delivery;
import conclave.replica.Serving;
import conclave.replica.Submission;
import conclave.replica.admission.Admission;
import conclave.replica.admission.MemoryBudget;
import conclave.replica.admission.QuotaQueue;
import conclave.replica.admission.WatchLimit;
import conclave.replica.session.ClientSession;
import conclave.replica.session.SessionFigure;
import conclave.replica.session.SessionLoop;
import conclave.replica.session.SessionSettings;
import conclave.server.activity.Holdings;
import conclave.server.activity.Limit;
import conclave.server.activity.LoopProbe;
import conclave.server.activity.Span;
import conclave.server.activity.SubtreeDeletions;
import conclave.server.admin.Counter;
import conclave.server.admin.DaemonThreads;
import conclave.server.admin.LogQueue;
import conclave.server.admin.LogRate;
import conclave.server.admin.Recorder;
import conclave.server.admin.Summary;
import conclave.server.config.HeapShares;
import conclave.server.loop.Clock;
import conclave.state.Caller;
import conclave.state.StateMachine;
import conclave.state.WatchTable;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jctools.queues.atomic.SpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * An event loop with its client connections, and the server as their sessions see it. Belongs to
 * the event loop's thread, except the queue of deliveries, which the replica fills, and {@link
 * #watches}, which the replica triggers under the tree's exclusive lock.
 */
final class IoLoop extends SessionLoop {
  /** Larger than what one read of a socket brings. */
  private static final int INPUT_BYTES = 128 * 1024;

  private static final int DELIVERIES_CHUNK = 1024;

  private final EventLoop eventLoop;
  private final @Nullable LingeringSelectStrategy lingering;

  /** From the replica. Unbounded, because the replica must never wait for an event loop. */
  private final Queue<Delivery> deliveries = new SpscUnboundedAtomicArrayQueue<>(DELIVERIES_CHUNK);

  /** Whether {@link #deliveryTurn} is among the event loop's tasks. */
  private final AtomicBoolean isAwake = new AtomicBoolean();

  private final WatchTable watches = new WatchTable();

  /** Changed by the event loop alone; read by other threads for statistics. */
  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();

  /** Connections with output since the last flush. */
  private final List<ClientOutput> unflushed = new ArrayList<>();

  private final byte[] input = new byte[INPUT_BYTES];
  private final PageThread wordThread = new PageThread(DaemonThreads.named("conclave-words"));
  private final Clock clock;
  private final Recorder recorder;
  private final LoopProbe probe;
  private final Holdings<ClientConnection> holdings;
  private final SubtreeDeletions deletions = new SubtreeDeletions();

  /** When the sessions have last waited for a leader. */
  private Span leaderless = Span.NONE;

  private final LogRate refusedWrites = new LogRate(this::nowNanos);
  private boolean wasPaused;
  private long nowNanos;
  private ClientPort.@Nullable Parts server;
  private @Nullable SessionSettings settings;
  private boolean isFinishScheduled;
  private boolean isTurnScheduled;
  private boolean isReleaseScheduled;

  /**
   * @param lingering null if the event loop sleeps at once
   */
  IoLoop(
      EventLoop eventLoop,
      @Nullable LingeringSelectStrategy lingering,
      Clock clock,
      Recorder recorder) {
    this.eventLoop = eventLoop;
    this.lingering = lingering;
    this.clock = clock;
    this.recorder = recorder;
    this.probe = new LoopProbe(recorder.activity());
    this.holdings =
        new Holdings<>(
            recorder.activity(),
            ClientConnection::origin,
            Map.of(
                "watches",
                each -> each.session().watchedPaths(),
                "ephemerals",
                each -> each.session().ephemeralCount(),
                "kibibytes",
                each -> each.occupiedBytes() >> 10));
    this.nowNanos = clock.nanos();
    eventLoop.terminationFuture().addListener(ended -> wordThread.close());
  }

  /** Connects the event loop with the server, before the first connection. */
  void open(ClientPort.Parts parts, SessionSettings sessionSettings) {
    server = parts;
    settings = sessionSettings;
  }

  private ClientPort.Parts server() {
    return Objects.requireNonNull(server, "no client port");
  }

  EventLoop eventLoop() {
    return eventLoop;
  }

  /** For the four-letter words that read files. */
  Executor wordThread() {
    return wordThread::execute;
  }

  /** Connections may come and go during an iteration. */
  Set<ClientConnection> connections() {
    return connections;
  }

  private boolean isOwner() {
    return eventLoop.inEventLoop();
  }

  /** A buffer for the bytes of a socket while they are processed. */
  byte[] input() {
    return input;
  }

  /** This event loop's share of the server's metrics. */
  Recorder recorder() {
    return recorder;
  }

  LoopProbe probe() {
    return probe;
  }

  Limit requestLimit() {
    return new Limit("jute.maxbuffer", server().config().limits().juteMaxBufferBytes());
  }

  /** Reports what the connections hold, if that is due. */
  void countHoldings() {
    Limit limit =
        new Limit(
            "maxClientWatchBytes", server().config().limits().clientMemory().clientWatchBytes());
    if (holdings.count(connections, nowNanos) && limit.isNear(watches.bytes())) {
      for (ClientConnection each : connections) {
        long bytes = look(tree -> watches.bytes(each.session()));
        if (limit.isNear(bytes)) {
          limit.check(
              probe.inbox(),
              bytes,
              each.origin(),
              "the watches of " + each.origin().describe(),
              nowNanos);
        }
      }
    }
  }

  SubtreeDeletions deletions() {
    return deletions;
  }

  LogRate refusedWrites() {
    return refusedWrites;
  }

  Span leaderless() {
    return wasPaused ? new Span(leaderless.fromNanos(), nowNanos) : leaderless;
  }

  /** The time now, which is later than {@link #nowNanos} after long work. */
  long exactNanos() {
    return clock.nanos();
  }

  /** Reads the clock; once for everything that is processed together. */
  void updateTime() {
    nowNanos = clock.nanos();
  }

  // --- turns

  /**
   * When all sockets that are ready have been read, passes the submitted requests to the replica
   * and flushes the replies. One wake-up then serves all of them.
   */
  void finishLater() {
    if (!isFinishScheduled) {
      isFinishScheduled = true;
      eventLoop.execute(this::finish);
    }
  }

  private void finish() {
    isFinishScheduled = false;
    flush();
    // Deliveries that have arrived meanwhile cost nothing here, and keep the queue short.
    processDeliveries();
    if (!hasReady()) {
      beginTurn();
    }
    boolean isReply = unflushed.size() == 1 && inFlight() == 0;
    flushOutput();
    if (isReply && lingering != null) {
      lingering.linger();
    }
  }

  /** Runs again after a look at the sockets if sessions are left that can continue. */
  @Override
  public void processDeliveries() {
    super.processDeliveries();
    if (isPaused() != wasPaused) {
      leaderless = wasPaused ? leaderless() : leaderless.then(nowNanos, nowNanos);
      wasPaused = !wasPaused;
    }
    if (hasTimedWaits() && !isReleaseScheduled) {
      isReleaseScheduled = true;
      eventLoop.schedule(this::continueTimedWaits, QuotaQueue.CHECK_MS, TimeUnit.MILLISECONDS);
    }
    if (hasReady() && !isTurnScheduled) {
      isTurnScheduled = true;
      eventLoop.schedule(this::continueReady, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void continueTimedWaits() {
    isReleaseScheduled = false;
    updateTime();
    checkTimedWaits();
    finish();
  }

  private void continueReady() {
    isTurnScheduled = false;
    updateTime();
    // Replies that are complete don't wait for this turn's reads.
    drain();
    flushOutput();
    beginTurn();
    flush();
    processDeliveries();
    flushOutput();
  }

  /** Makes the event loop process its deliveries; any thread. */
  void wakeUp() {
    // Not a plain read: the exchange also publishes what was offered.
    if (!deliveries.isEmpty() && !isAwake.getAndSet(true)) {
      eventLoop.execute(this::deliveryTurn);
    }
  }

  /** Runs again, after a look at the sockets, as long as the replica delivers. */
  private void deliveryTurn() {
    updateTime();
    processDeliveries();
    flushOutput();
    if (hasDeliveries()) {
      eventLoop.schedule(this::deliveryTurn, 0, TimeUnit.NANOSECONDS);
    } else {
      isAwake.set(false);
      wakeUp();
    }
  }

  /** Continues a connection whose client reads its replies again. */
  void resume(ClientConnection connection) {
    updateTime();
    connection.flush();
    ready(connection.session());
    processDeliveries();
    flushOutput();
  }

  /** Runs a task that uses sessions, and continues those afterwards; any thread. */
  void execute(Runnable task) {
    eventLoop.execute(() -> {
      updateTime();
      task.run();
      finishLater();
    });
  }

  /** This server has no leader: closes the connections of all sessions. */
  void closeSessions() {
    updateTime();
    while (!drain()) {
      flushOutput();
    }
    for (ClientConnection connection : connections) {
      if (!connection.session().isNew()) {
        connection.close();
      }
    }
    flushOutput();
  }

  /** Frees memory that a grown tree has left no room for. The clients can use other members. */
  void shedMemory() {
    // The excess may be on another event loop, so small connections stay.
    while (admission().unread().isExceeded()
        && connections.stream().anyMatch(each -> each.occupiedBytes() > INPUT_BYTES)) {
      closeLargest();
    }
    if (admission().memory().isOverdrawn(MemoryBudget.Use.WATCHES)
        && watches.bytes() * loopCount() >= server().loops().watchBytes()) {
      connections.stream()
          .max(Comparator.comparingLong(each -> watches.bytes(each.session())))
          .ifPresent(largest -> {
            largest.reportClosing(admission().watchRefusal());
            largest.close();
          });
    }
  }

  /** Closes the connection that occupies the most memory. */
  void closeLargest() {
    connections.stream()
        .max(Comparator.comparingLong(ClientConnection::occupiedBytes))
        .filter(largest -> largest.occupiedBytes() > 0)
        .ifPresent(ClientConnection::closeAsLargest);
  }

  void flushLater(ClientOutput output) {
    assert isOwner();
    unflushed.add(output);
  }

  void flushOutput() {
    // Flushing may add connections.
    for (int i = 0; i < unflushed.size(); i++) {
      unflushed.get(i).flushInTurn();
    }
    unflushed.clear();
  }

  // --- the server as the sessions see it

  @Override
  protected SessionSettings settings() {
    return Objects.requireNonNull(settings, "no client port");
  }

  @Override
  protected Stream<ClientSession> sessions() {
    return connections.stream().map(ClientConnection::session);
  }

  @Override
  protected long nowNanos() {
    return nowNanos;
  }

  @Override
  protected Serving serving() {
    return server().loops().serving();
  }

  @Override
  protected long answersUntilMs() {
    return server == null ? Long.MAX_VALUE : server.replica().answersUntilMs();
  }

  @Override
  protected boolean usesSyncLimit() {
    return server != null && server.replica().usesSyncLimit();
  }

  @Override
  protected long electionPauseMs() {
    return server().replica().electionPauseMs();
  }

  @Override
  protected boolean isAuditFull() {
    return LogQueue.isAuditFull();
  }

  @Override
  protected long newSessionId() {
    return server().replica().newSessionId();
  }

  @Override
  protected void submit(Submission submission) {
    server().replica().submit(submission);
  }

  @Override
  protected void detach(ClientSession session) {
    server().replica().detach(session, session.sessionId());
  }

  @Override
  protected void flush() {
    server().replica().flush();
  }

  @Override
  protected void offer(Delivery delivery) {
    deliveries.offer(delivery);
  }

  @Override
  protected @Nullable Delivery poll() {
    assert isOwner();
    return deliveries.poll();
  }

  @Override
  protected boolean hasDeliveries() {
    return !deliveries.isEmpty();
  }

  @Override
  protected long lastAppliedZxid() {
    return server().tree().lastAppliedZxid();
  }

  @Override
  protected ErrorCode reply(int xid, Request request, Caller caller, JuteWriter out) {
    return server().tree().reply(xid, request, caller, out);
  }

  @Override
  protected <T> T look(Function<StateMachine, T> question) {
    return server().tree().look(question);
  }

  @Override
  protected WatchTable watches() {
    return watches;
  }

  @Override
  protected Admission admission() {
    return server().admission();
  }

  @Override
  protected int loopCount() {
    return server().loops().all().size();
  }

  @Override
  protected long sessionCount() {
    // The tree lacks local sessions, and a learner's replica lacks those of other members.
    return Math.max(server().tree().sessionCount(), server().replica().sessionCount());
  }

  @Override
  protected WatchLimit.Usage watchUsage(ClientSession session) {
    IoLoops loops = server().loops();
    return new WatchLimit.Usage(
        watches.bytes(session),
        // A tenant's connections are spread evenly over the event loops.
        session.watchCount().bytes() * loops.all().size(),
        loops.watchBytes(),
        loops.renewedWatchBytes(),
        HeapShares.OF_THIS_JVM.roomBytes(server().tree().stateBytes()));
  }

  @Override
  protected List<ClientInfo> whoAmI(List<Id> ids) {
    return server().identities().whoAmI(ids);
  }

  @Override
  protected void count(SessionFigure figure, long amount) {
    switch (figure) {
      case CONNECTION_REQUESTS -> recorder.count(Counter.CONNECTION_REQUEST_COUNT, amount);
      case RENEWALS -> recorder.count(Counter.CONNECTION_REVALIDATE_COUNT, amount);
      case THROTTLE_WAITS -> recorder.count(Counter.REQUEST_THROTTLE_WAIT_COUNT, amount);
      case THROTTLE_QUEUE_TIME_MS ->
          recorder.record(Summary.REQUEST_THROTTLE_QUEUE_TIME_MS, amount);
      case THROTTLED_REQUESTS -> recorder.count(Counter.THROTTLED_OPS, amount);
      case STALE_REQUESTS -> recorder.count(Counter.STALE_REQUESTS, amount);
      case DROPPED_REQUESTS -> recorder.count(Counter.STALE_REQUESTS_DROPPED, amount);
    }
  }
}
