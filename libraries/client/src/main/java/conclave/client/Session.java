package conclave.client;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client's session and, when it is lost, the next one. Keeps the session across lost
 * connections, restores credentials, and holds requests while there is no connection. Methods run
 * on the event loop unless they say otherwise.
 */
final class Session implements ServerSearch.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  /** The minimum time for one connection attempt, since the server may be busy. */
  private static final int MIN_ATTEMPT_MS = 500;

  private static final byte[] NO_PASSWORD = new byte[16];

  /** The minimum time for which closing tries to reach a server. It tries each server once. */
  private static final long MIN_CLOSE_MS = 500;

  /**
   * The number of connections that may end while a request is the next to be answered. Then the
   * request counts as the cause.
   */
  private static final int MAX_LOSSES = 3;

  /** How long closing waits for recipes that have begun to leave. */
  static final long LEAVING_MS = 3_000;

  /** The shortest interval between checks of deadlines. */
  private static final long SWEEP_INTERVAL_MS = 20;

  private final ClientOptions options;
  private final ClientPorts ports;
  private final EventLoop loop;
  private final ServerSearch search;
  private final OneBuffer received = new OneBuffer();
  private final SessionWatches watches;
  private final List<Request.Auth> credentials = new ArrayList<>();
  private final Map<Object, Consumer<SessionEvent>> listeners = new LinkedHashMap<>();
  private final Map<Object, Runnable> beforeClose = new LinkedHashMap<>();
  private final WaitingRequests waiting = new WaitingRequests();

  private final CompletableFuture<Void> firstConnect = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final long startedNanos;

  /**
   * The session as other threads see it.
   *
   * @param generation the number of sessions that were lost before this one
   */
  record View(SessionState state, long id, int timeoutMs, int generation) {}

  private volatile View view;

  /** The time at which the newest answered request of this session was sent. */
  private volatile long provenNanos;

  /** The thread that runs a task after the event loop has terminated; null for none. */
  private volatile @Nullable Thread threadAfterEnd;

  private @Nullable Connection connection;
  private @Nullable ScheduledFuture<?> lossTimer;
  private @Nullable ScheduledFuture<?> sweepTimer;
  private long sweepAtNanos;
  private boolean connected;

  /** Read by other threads. */
  private volatile boolean closing;

  /** Read by other threads. */
  private volatile boolean over;

  private long closingSinceNanos;
  private int leavingRecipes;
  private boolean closesAfterLeaving;

  private int roundsWithoutSession;
  private int lastXid;

  private byte[] password = NO_PASSWORD;

  /**
   * Whether a server with a quorum knows the session. Other servers can't continue a session that
   * was created by a server without a quorum.
   */
  private boolean knownToQuorum;

  Session(ConnectString target, ClientOptions options, ClientPorts ports) {
    this.options = options;
    this.ports = ports;
    this.loop = ports.loop();
    this.search = new ServerSearch(this, target, options, ports);
    this.watches = new SessionWatches(target, () -> connected ? connection : null);
    this.startedNanos = ports.nanoTime();
    this.view = new View(SessionState.SUSPENDED, 0, options.sessionTimeoutMs(), 0);
    for (ClientOptions.Credentials known : options.credentials()) {
      credentials.add(new Request.Auth(0, known.scheme(), known.secret()));
    }
  }

  /** Begins to look for a server; the future completes with the first connection. */
  CompletableFuture<Void> start() {
    loop.execute(search::next);
    return firstConnect;
  }

  /** Completes when the client has ended. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Returns the session as other threads see it. May be called from any thread. */
  View view() {
    return view;
  }

  /**
   * Returns how long the session is certain to stay valid. From any thread.
   *
   * <p>A server counts from the arrival of a request, which is later than its sending. The newest
   * answered request is the newest one that certainly arrived.
   */
  long certainForNanos(int generation) {
    // Read before the view: a later session's time would prolong the session that it has replaced.
    long proven = provenNanos;
    View now = view;
    boolean lives = now.state() == SessionState.SUSPENDED || now.state().isConnected();
    if (!lives || now.id() == 0 || now.generation() != generation) {
      return 0;
    }
    long age = ports.nanoTime() - proven;
    return Math.max(0, TimeUnit.MILLISECONDS.toNanos(now.timeoutMs()) - age);
  }

  /**
   * Whether the calling thread is the event loop's, or the thread that replaces it after the end.
   */
  boolean isOnLoop() {
    return loop.inEventLoop() || Thread.currentThread() == threadAfterEnd;
  }

  /** Throws on the event loop, which would wait for itself if it blocked. From any thread. */
  void checkMayBlock() {
    if (isOnLoop()) {
      throw new IllegalStateException(
          "a blocking call on the client's own thread, where listeners and callbacks run: it would"
              + " wait for itself. Use the asynchronous method, or another thread");
    }
  }

  /** Whether the client has ended. From any thread. */
  boolean isOver() {
    return over || closing;
  }

  EventLoop loop() {
    return loop;
  }

  ClientPorts ports() {
    return ports;
  }

  /** The buffer of all connections without encryption. */
  OneBuffer received() {
    return received;
  }

  /** Reports the current state, and then every change. From any thread. */
  Registration listen(Consumer<SessionEvent> listener) {
    Object key = new Object();
    AtomicBoolean listens = new AtomicBoolean(true);
    execute(
        () -> {
          // The registration may be closed already.
          if (listens.get()) {
            if (!over) {
              listeners.put(key, listener);
            }
            UserCode.notify(listener, new SessionEvent(view.state(), view.id()));
          }
        });
    return () -> {
      listens.set(false);
      executeOrRun(() -> listeners.remove(key));
    };
  }

  /** Runs a task before the session is closed. From any thread. */
  Registration beforeClose(Runnable task) {
    Object key = new Object();
    AtomicBoolean wanted = new AtomicBoolean(true);
    executeOrRun(
        () -> {
          if (wanted.get() && !isOver()) {
            beforeClose.put(key, task);
          }
        });
    return () -> {
      wanted.set(false);
      executeOrRun(() -> beforeClose.remove(key));
    };
  }

  /** Sends a request, now or when there is a connection. From any thread. */
  <T> CompletableFuture<T> submit(PendingRequest<T> pending) {
    executeOrRun(() -> accept(pending));
    return pending.future();
  }

  /** Ends the session, and closes it at the server if one can be reached. From any thread. */
  void close() {
    execute(
        () -> {
          if (leavingRecipes == 0 || !connected || isOver()) {
            beginClose();
          } else if (!closesAfterLeaving) {
            closesAfterLeaving = true;
            loop.schedule(this::beginClose, LEAVING_MS, TimeUnit.MILLISECONDS);
          }
        });
  }

  /** Lets {@link #close} wait for a recipe that leaves. From any thread. */
  void delayClose(CompletionStage<?> leaving) {
    executeOrRun(() -> leavingRecipes++);
    leaving.whenComplete(
        (left, failure) ->
            execute(
                () -> {
                  if (--leavingRecipes == 0 && closesAfterLeaving) {
                    beginClose();
                  }
                }));
  }

  /** Removes a one-shot watch whose event is no longer wanted. From any thread. */
  void unwatch(String path, OneShotWatch.Event event) {
    // Immediately on the event loop: a caller that deletes the znode next must not be notified.
    executeOrRun(() -> watches.remove(path, event));
  }

  /** Removes a listener from a persistent watch. From any thread. */
  void unwatch(String path, WatchMode mode, WatchListener listener) {
    execute(() -> watches.remove(path, mode, listener));
  }

  private void executeOrRun(Runnable task) {
    if (isOnLoop()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /**
   * Runs a task on the event loop. After the session has ended, the loop terminates. Then the task
   * runs on {@link ClientPorts#afterEnd}, so that its requests fail and nothing waits for ever.
   */
  void execute(Runnable task) {
    Runnable once = new Once(task);
    boolean isQueued;
    try {
      loop.execute(once);
      // Netty may accept a task while it shuts down, and never run it.
      isQueued = !loop.isShutdown();
    } catch (RejectedExecutionException e) {
      isQueued = false;
    }
    if (!isQueued) {
      ports.runAfterEnd(() -> runAfterEnd(once));
    }
  }

  /** Ignores a second run, which can only come after the event loop has terminated. */
  private static final class Once implements Runnable {
    private final Runnable task;
    private boolean hasRun;

    Once(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!hasRun) {
        hasRun = true;
        task.run();
      }
    }
  }

  private void runAfterEnd(Runnable task) {
    Thread outer = threadAfterEnd;
    threadAfterEnd = Thread.currentThread();
    try {
      task.run();
    } finally {
      threadAfterEnd = outer;
    }
  }

  /**
   * Starts to close the session. Without a connection the client looks for a server first, since
   * the session's ephemeral znodes would stay until it expires.
   */
  private void beginClose() {
    if (closing || over) {
      return;
    }
    List.copyOf(beforeClose.values()).forEach(UserCode::run);
    closing = true;
    closingSinceNanos = ports.nanoTime();
    waiting.fail(pending -> true, pending -> new SessionEndedException(SessionState.CLOSED));
    loop.schedule(
        () -> finish(SessionState.CLOSED), options.connectTimeoutMs(), TimeUnit.MILLISECONDS);
    Connection current = connection;
    if (connected && current != null) {
      endAtServer(current);
    } else if (!knownToQuorum) {
      finish(SessionState.CLOSED);
    } else {
      search.next();
    }
  }

  private void endAtServer(Connection current) {
    PendingRequest<PendingRequest.Answer> end = PendingRequest.own(new Request.CloseSession(), 0);
    end.future().thenRun(() -> finish(SessionState.CLOSED));
    current.send(end);
  }

  private void accept(PendingRequest<?> pending) {
    Connection current = connection;
    SessionState end = endFor(pending);
    if (end != null) {
      pending.fail(new SessionEndedException(end));
      return;
    }
    if (pending.request() instanceof Request.Auth auth) {
      remember(auth);
    }
    if (pending.isOverdue(ports.nanoTime())) {
      pending.fail(
          new DeadlineException(
              pending.request().op()
                  + " "
                  + pending.path()
                  + " was not sent within its time limit"));
      return;
    }
    if (pending.hasDeadline()) {
      sweepBy(pending.deadlineNanos());
    }
    if (connected && current != null && waiting.isEmpty() && current.accepts(pending)) {
      send(current, pending);
    } else {
      waiting.add(pending);
      if (pending.request().usesExtension()) {
        sendWaiting();
      }
    }
  }

  /** Stores credentials, each once, for later connections. */
  private void remember(Request.Auth auth) {
    credentials.removeIf(
        known -> known.scheme().equals(auth.scheme()) && Arrays.equals(known.auth(), auth.auth()));
    credentials.add(auth);
  }

  /** How the session that the request needs has ended; null while the request can be sent. */
  private @Nullable SessionState endFor(PendingRequest<?> pending) {
    if (closing) {
      return SessionState.CLOSED;
    }
    return over ? view.state() : isOfAnotherSession(pending) ? SessionState.LOST : null;
  }

  private boolean isOfAnotherSession(PendingRequest<?> pending) {
    return pending.generation() != PendingRequest.ANY_SESSION
        && pending.generation() != view.generation();
  }

  /**
   * The numbers continue across connections. When a session moves to another server, its last
   * requests may still be in flight to the leader, and ZooKeeper's servers distinguish them from
   * later ones only by the number (ZOOKEEPER-2684).
   */
  int nextXid() {
    lastXid = lastXid == Integer.MAX_VALUE ? 1 : lastXid + 1;
    return lastXid;
  }

  private void send(Connection current, PendingRequest<?> pending) {
    if (current.supports(pending.request())) {
      current.send(pending, watches.asking(pending));
    } else if (pending.parts().isEmpty()) {
      current.send(pending, substituteFor(watches.asking(pending)));
    } else {
      pending.parts().forEach(part -> send(current, part));
      pending.answered(new ReplyHeader(0, 0, 0), Reply.NOTHING);
    }
  }

  /**
   * The first step of an extension's emulation, which takes the request's place in the order. The
   * caller recognises it by the type of the reply.
   */
  private static Request substituteFor(Request extension) {
    if (extension instanceof Request.GetOwner get) {
      return new Request.Exists(get.path(), false);
    }
    return extension instanceof Request.OfPath list
        ? new Request.GetChildren(OpCode.GET_CHILDREN2, list.path(), list.watch())
        : new Request.Sync(Paths.ROOT);
  }

  /** Sends the waiting requests that may be sent now. */
  void sendWaiting() {
    Connection current = connection;
    while (connected && current != null && current == connection) {
      PendingRequest<?> next = waiting.next(current);
      if (next == null) {
        return;
      }
      send(current, next);
    }
  }

  @Override
  public boolean needsServer() {
    return !over && connection == null;
  }

  @Override
  public void connectTo(InetSocketAddress server) {
    View current = view;
    ConnectRequest hello =
        new ConnectRequest(
            0,
            watches.lastZxid(),
            options.sessionTimeoutMs(),
            knownToQuorum ? current.id() : 0,
            knownToQuorum ? password : NO_PASSWORD,
            options.acceptReadOnly());
    int withinMs = attemptMs();
    Connection attempt = new Connection(this, server, options, hello, withinMs);
    connection = attempt;
    try {
      ChannelFuture connecting =
          new Bootstrap()
              .group(loop)
              .channelFactory(ports.channels())
              .option(ChannelOption.TCP_NODELAY, true)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, withinMs)
              .handler(attempt.initializer())
              .connect(server);
      if (connecting.cause() != null && !connecting.channel().isRegistered()) {
        // Without a socket, Netty would need another thread to call a listener.
        execute(() -> attempt.connectFailed(connecting.cause()));
        return;
      }
      connecting.addListener(
          done -> {
            if (!done.isSuccess()) {
              executeOrRun(() -> attempt.connectFailed(done.cause()));
            }
          });
    } catch (Throwable e) {
      connection = null;
      throw e;
    }
  }

  /**
   * The time limit for one connection attempt. To keep a session, no server gets more than a third
   * of the timeout: up to a third has passed before the client noticed the silence of the last
   * server, so there is time for two more servers. ZooKeeper's client divides the timeout by the
   * number of servers.
   */
  private int attemptMs() {
    return knownToQuorum
        ? Math.min(options.connectTimeoutMs(), Math.max(view.timeoutMs() / 3, MIN_ATTEMPT_MS))
        : options.connectTimeoutMs();
  }

  /**
   * A server has accepted a session.
   *
   * @param askedNanos when the handshake was sent
   */
  void connected(Connection which, ConnectResponse response, long askedNanos) {
    if (knownToQuorum && view.id() != response.sessionId()) {
      // The server has created another session instead of continuing the offered one.
      announceLoss();
      if (over) {
        return;
      }
    }
    boolean readOnly = Boolean.TRUE.equals(response.readOnly());
    byte[] given = response.passwd();
    password = given == null ? NO_PASSWORD : given;
    knownToQuorum = knownToQuorum || !readOnly;
    provenNanos = askedNanos;
    connected = true;
    search.connected();
    cancelLossTimer();
    LOG.debug(
        "{} session 0x{} at {}, timeout {} ms",
        view.id() == response.sessionId() ? "Resumed" : "Opened",
        Long.toHexString(response.sessionId()),
        which.server(),
        response.timeoutMs());
    view = new View(view.state(), response.sessionId(), response.timeoutMs(), view.generation());
    if (closing) {
      endAtServer(which);
      return;
    }
    restore(which);
    moveTo(readOnly ? SessionState.CONNECTED_READ_ONLY : SessionState.CONNECTED);
    firstConnect.complete(null);
    if (readOnly) {
      search.findQuorum(which.server(), () -> !over && connection == which, which::close);
    }
    watches.notifyOfGap();
    sendWaiting();
  }

  /** Credentials first: the server checks permissions when it sends missed events. */
  private void restore(Connection which) {
    for (Request.Auth auth : credentials) {
      if (!waiting.contains(pending -> pending.request() == auth)) {
        which.send(PendingRequest.own(auth, Xid.AUTH));
      }
    }
    watches.restore(which);
  }

  /** Called when the server no longer knows the session. */
  void expired() {
    lose();
  }

  /** The server has refused the credentials, and would refuse them again. */
  void authFailed(Connection which) {
    if (!over) {
      finish(SessionState.AUTH_FAILED);
    }
    which.close("the server refused the credentials");
  }

  void notified(EventType type, String path, long zxid) {
    watches.notified(type, path, zxid);
  }

  /** A request was answered. */
  void answered(PendingRequest<?> pending, long sentNanos, ReplyHeader header, Reply body) {
    proven(sentNanos);
    watches.answered(pending, header.zxid(), ErrorCode.of(header.err()));
    for (int i = 0; i < pending.parts().size(); i++) {
      if (body instanceof Reply.OfMulti multi) {
        watches.answered(pending.parts().get(i), header.zxid(), multi.results().get(i).error());
      } else {
        watches.notAnswered(pending.parts().get(i));
      }
    }
  }

  /** Records that a request sent at that time has arrived at the server. */
  void proven(long sentNanos) {
    if (sentNanos - provenNanos > 0) {
      provenNanos = sentNanos;
    }
  }

  void connectionEnded(Connection which, String why, List<PendingRequest<?>> unanswered) {
    if (connection != which) {
      throw new IllegalStateException(
          "end of a connection that doesn't belong to the session: " + which);
    }
    boolean wasConnected = connected;
    connection = null;
    connected = false;
    unanswered.forEach(watches::notAnswered);
    giveBack(which, why, unanswered);
    if (over) {
      return;
    }
    if (wasConnected) {
      LOG.debug("Connection to {} lost: {}", which.server(), why);
      if (!closing && view.state() != SessionState.LOST) {
        moveTo(SessionState.SUSPENDED);
      }
      startLossTimer();
      search.lost(which.server(), why);
    } else {
      search.failed(which.server(), why, which.obstacle());
    }
  }

  /**
   * Fails the unanswered requests, except for those that may be sent again. These keep their order,
   * before all later requests.
   */
  private void giveBack(Connection which, String why, List<PendingRequest<?>> unanswered) {
    List<PendingRequest<?>> again = new ArrayList<>();
    long now = ports.nanoTime();
    for (PendingRequest<?> pending : unanswered) {
      SessionState end = endFor(pending);
      if (pending.repeatable() && end != null) {
        pending.fail(new SessionEndedException(end));
      } else if (pending.repeatable()
          && pending.losses() < MAX_LOSSES
          && !pending.isOverdue(now)
          && !pending.future().isDone()) {
        again.add(pending);
      } else if (pending.losses() > 0 && pending.isLarge()) {
        pending.fail(
            new TooLargeException(
                ServerSearch.describe(which.server())
                    + " closed the connection on "
                    + pending.request().op()
                    + " "
                    + pending.path()
                    + " with "
                    + pending.dataBytes()
                    + " bytes of data, which is probably more than its jute.maxbuffer;"
                    + " the request may or may not have been applied"));
      } else {
        pending.fail(
            new ConnectionLostException(
                "the connection to "
                    + ServerSearch.describe(which.server())
                    + " was lost ("
                    + why
                    + (pending.losses() == MAX_LOSSES
                        ? ", " + MAX_LOSSES + " times at this request"
                        : "")
                    + "); "
                    + pending.request().op()
                    + " "
                    + pending.path()
                    + " may or may not have been applied",
                pending.losses() == MAX_LOSSES));
      }
    }
    waiting.addFirst(again);
  }

  private void startLossTimer() {
    cancelLossTimer();
    if (knownToQuorum) {
      lossTimer =
          loop.schedule(this::lose, certainForNanos(view.generation()), TimeUnit.NANOSECONDS);
    }
  }

  private void cancelLossTimer() {
    ScheduledFuture<?> timer = lossTimer;
    if (timer != null) {
      timer.cancel(false);
    }
    lossTimer = null;
  }

  /** Ends the operations of the lost session, and starts another session. */
  private void lose() {
    if (over) {
      return;
    }
    Connection attempt = connection;
    if (attempt != null) {
      // Listeners may send requests for the next session immediately.
      attempt.refuseRequests("the session is lost");
    }
    announceLoss();
    if (over) {
      return;
    }
    if (attempt != null) {
      // This connection attempt requests the lost session.
      attempt.close("the session is lost");
    } else {
      search.next();
    }
  }

  private void announceLoss() {
    cancelLossTimer();
    if (closing || !options.renewSession()) {
      finish(closing ? SessionState.CLOSED : SessionState.LOST);
      return;
    }
    LOG.debug("Session 0x{} is lost", Long.toHexString(view.id()));
    View lost = view;
    password = NO_PASSWORD;
    knownToQuorum = false;
    roundsWithoutSession = 0;
    view = new View(lost.state(), lost.id(), lost.timeoutMs(), lost.generation() + 1);
    moveTo(SessionState.LOST);
    SessionEndedException cause = new SessionEndedException(SessionState.LOST);
    watches.failOneShotWatches(cause);
    waiting.fail(this::isOfAnotherSession, pending -> cause);
  }

  @Override
  public boolean roundFailed() {
    if (closing
        && ports.nanoTime() - closingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(MIN_CLOSE_MS)) {
      finish(SessionState.CLOSED);
      return false;
    }
    if (!knownToQuorum && roundsWithoutSession++ > 0) {
      watches.forgetPosition();
    }
    long triedMs = TimeUnit.NANOSECONDS.toMillis(ports.nanoTime() - startedNanos);
    if (!firstConnect.isDone() && triedMs >= options.firstConnectWithinMs()) {
      firstConnect.completeExceptionally(search.failure("no server answered"));
      finish(SessionState.CLOSED);
      return false;
    }
    return true;
  }

  /** Schedules a check of deadlines for that time or earlier. */
  private void sweepBy(long deadlineNanos) {
    ScheduledFuture<?> timer = sweepTimer;
    if (timer != null && sweepAtNanos - deadlineNanos <= 0) {
      return;
    }
    if (timer != null) {
      timer.cancel(false);
    }
    sweepAtNanos = deadlineNanos;
    long delay =
        Math.max(
            deadlineNanos - ports.nanoTime(), TimeUnit.MILLISECONDS.toNanos(SWEEP_INTERVAL_MS));
    sweepTimer = loop.schedule(this::sweep, delay, TimeUnit.NANOSECONDS);
  }

  private void sweep() {
    sweepTimer = null;
    long now = ports.nanoTime();
    waiting.fail(
        pending -> pending.isOverdue(now),
        pending -> search.failure(pending.request().op() + " " + pending.path() + " was not sent"));
    long next = waiting.earliestDeadlineNanos();
    Connection current = connection;
    if (current != null) {
      next = earlier(next, current.failOverdue(now));
    }
    if (next != Long.MAX_VALUE && !over) {
      sweepBy(next);
    }
  }

  /** The earlier of two deadlines; {@link Long#MAX_VALUE} means none. */
  static long earlier(long one, long other) {
    if (one == Long.MAX_VALUE || other == Long.MAX_VALUE) {
      return Math.min(one, other);
    }
    return one - other <= 0 ? one : other;
  }

  private void moveTo(SessionState next) {
    View current = view;
    if (current.state() != next || next.isConnected()) {
      view = new View(next, current.id(), current.timeoutMs(), current.generation());
      SessionEvent event = new SessionEvent(next, current.id());
      List.copyOf(listeners.values()).forEach(listener -> UserCode.notify(listener, event));
    }
  }

  private void finish(SessionState how) {
    if (over) {
      return;
    }
    over = true;
    connected = false;
    cancelLossTimer();
    moveTo(how);
    listeners.clear();
    beforeClose.clear();
    SessionEndedException cause = new SessionEndedException(how);
    waiting.fail(pending -> true, pending -> cause);
    watches.failOneShotWatches(cause);
    firstConnect.completeExceptionally(cause);
    Connection current = connection;
    if (current != null) {
      current.close("the session has ended");
    }
    ended.complete(null);
  }
}
