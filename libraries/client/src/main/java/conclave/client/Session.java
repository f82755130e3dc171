package conclave.client;

import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Xid;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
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

/**
 * The session as the client's thread sees it: requests, watches and listeners. Restores credentials
 * and watches on each connection, and holds requests while there is none.
 *
 * <p>The {@link SessionKeeper} queues all changes and frames for this thread. So nothing changes
 * while a task runs, and a thread that is behind sees what it would see on a slow network. Methods
 * run on the client's thread unless they say otherwise.
 */
final class Session {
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
  private final SessionKeeper keeper;
  private final SessionStatus status;
  private final SessionWatches watches;
  private final List<Request.Auth> credentials = new ArrayList<>();
  private final Map<Object, Consumer<SessionEvent>> listeners = new LinkedHashMap<>();
  private final Map<Object, Runnable> leaveOnClose = new LinkedHashMap<>();
  private final Map<Object, Runnable> beforeClose = new LinkedHashMap<>();
  private final WaitingRequests waiting = new WaitingRequests();

  private final CompletableFuture<Void> firstConnect = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The session after the last change that this thread has processed. Read by other threads. */
  private volatile SessionView view;

  /** The thread that runs a task after the event loop has terminated; null for none. */
  private volatile @Nullable Thread threadAfterEnd;

  /** Null without a connection. */
  private @Nullable Pipeline pipeline;

  private @Nullable ScheduledFuture<?> sweepTimer;
  private long sweepAtNanos;

  /** Read by other threads. */
  private volatile boolean closing;

  /** Read by other threads. */
  private volatile boolean over;

  private int leavingRecipes;
  private boolean closesAfterLeaving;

  Session(ConnectString target, ClientOptions options, ClientPorts ports) {
    this.options = options;
    this.ports = ports;
    this.loop = ports.loop();
    this.keeper = new SessionKeeper(this, target, options, ports);
    this.status = keeper.status();
    this.watches = new SessionWatches(target, () -> pipeline);
    this.view = status.view();
    for (ClientOptions.Credentials known : options.credentials()) {
      credentials.add(new Request.Auth(0, known.scheme(), known.secret()));
    }
  }

  /** Begins to look for a server; the future completes with the first connection. */
  CompletableFuture<Void> start() {
    keeper.start();
    return firstConnect;
  }

  /** Completes when the client has ended. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Completes when the session was closed although the client's thread is blocked. */
  CompletableFuture<Void> closedAlone() {
    return keeper.closedAlone();
  }

  /** Returns the session as the client's thread sees it. From any thread. */
  SessionView view() {
    return view;
  }

  /** From any thread. */
  SessionStatus status() {
    return status;
  }

  /**
   * Returns the state, with a suspension, loss or end that the client's thread hasn't processed
   * yet. A new connection counts only when that thread has restored the watches. From any thread.
   */
  SessionState currentState() {
    SessionView seen = view;
    SessionView now = status.view();
    SessionState end = status.ending();
    if (end != null) {
      return end;
    }
    if (now.generation() != seen.generation()) {
      return SessionState.LOST;
    }
    return now.state().isConnected() && !seen.state().isConnected() ? seen.state() : now.state();
  }

  /** Whether the calling thread is the client's, or the thread that replaces it after the end. */
  boolean isOnLoop() {
    return loop.inEventLoop() || Thread.currentThread() == threadAfterEnd;
  }

  /** Throws on the client's thread, which would wait for itself if it blocked. From any thread. */
  void checkMayBlock() {
    if (isOnLoop()) {
      throw new IllegalStateException(
          "a blocking call on the client's own thread, where listeners and callbacks run: it would"
              + " wait for itself. Use the asynchronous method, or another thread");
    }
  }

  /** Whether the client has ended. From any thread. */
  boolean isOver() {
    return over || closing || !isOnLoop() && status.ending() != null;
  }

  EventLoop loop() {
    return loop;
  }

  ClientPorts ports() {
    return ports;
  }

  /** Reports the current state, and then every change. From any thread. */
  Registration listen(Consumer<SessionEvent> listener) {
    Object key = new Object();
    AtomicBoolean listens = new AtomicBoolean(true);
    execute(() -> {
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
    return register(beforeClose, task);
  }

  /** Runs a task before {@link #close} waits for recipes that leave. From any thread. */
  Registration leaveOnClose(Runnable task) {
    return register(leaveOnClose, task);
  }

  private Registration register(Map<Object, Runnable> tasks, Runnable task) {
    Object key = new Object();
    AtomicBoolean wanted = new AtomicBoolean(true);
    executeOrRun(() -> {
      if (wanted.get() && !isOver()) {
        tasks.put(key, task);
      }
    });
    return () -> {
      wanted.set(false);
      executeOrRun(() -> tasks.remove(key));
    };
  }

  /** Sends a request, now or when there is a connection. From any thread. */
  <T> CompletableFuture<T> submit(PendingRequest<T> pending) {
    executeOrRun(() -> accept(pending));
    return pending.future();
  }

  /** Ends the session, and closes it at the server if one can be reached. From any thread. */
  void close() {
    keeper.execute(() -> keeper.closeAtTheLatestIn(LEAVING_MS + options.connectTimeoutMs()));
    execute(() -> {
      List.copyOf(leaveOnClose.values()).forEach(UserCode::run);
      leaveOnClose.clear();
      if (leavingRecipes == 0 || view.state() == SessionState.LOST || isOver()) {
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
    leaving.whenComplete((left, failure) ->
        execute(() -> {
          if (--leavingRecipes == 0 && closesAfterLeaving) {
            beginClose();
          }
        }));
  }

  /** Removes a one-shot watch whose event is no longer wanted. From any thread. */
  void unwatch(String path, OneShotWatch.Event event) {
    // Immediately on the client's thread: a caller that deletes the znode next must not be
    // notified.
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
   * Runs a task on the client's thread. After the session has ended, its loop terminates. Then the
   * task runs on {@link ClientPorts#afterEnd}, so that its requests fail and nothing waits for
   * ever.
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

  boolean isClosing() {
    return closing;
  }

  private void beginClose() {
    if (closing || over) {
      return;
    }
    List.copyOf(beforeClose.values()).forEach(UserCode::run);
    closing = true;
    Pipeline current = pipeline;
    if (current != null) {
      sendWaiting();
      current.flush();
    }
    keeper.execute(keeper::close);
    waiting.fail(pending -> true, pending -> new SessionEndedException(SessionState.CLOSED));
  }

  private void accept(PendingRequest<?> pending) {
    Pipeline current = pipeline;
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
          new DeadlineException(pending.describe() + " was not sent within its time limit"));
      return;
    }
    if (pending.hasDeadline()) {
      sweepBy(pending.deadlineNanos());
    }
    if (current != null && waiting.isEmpty() && current.accepts(pending)) {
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

  private void send(Pipeline current, PendingRequest<?> pending) {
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
    Pipeline current = pipeline;
    while (current != null && current == pipeline) {
      PendingRequest<?> next = waiting.next(current);
      if (next == null) {
        return;
      }
      send(current, next);
    }
  }

  /**
   * A server has accepted a session.
   *
   * @param hasForgottenPosition whether that server may lack transactions that the client has seen
   */
  void connected(Connection connection, SessionView now, boolean hasForgottenPosition) {
    Pipeline fresh = new Pipeline(this, connection, options);
    pipeline = fresh;
    if (closing) {
      return;
    }
    if (hasForgottenPosition) {
      watches.forgetPosition();
    }
    restore(fresh);
    moveTo(now);
    firstConnect.complete(null);
    watches.notifyOfGap();
    sendWaiting();
  }

  void neverConnected(ConnectionLostException failure) {
    firstConnect.completeExceptionally(failure);
  }

  void received(List<Inbox.Frame> frames) {
    Pipeline current = pipeline;
    if (current != null) {
      current.received(frames);
    }
  }

  /** Credentials first: the server checks permissions when it sends missed events. */
  @SuppressWarnings("ReferenceEquality")
  private void restore(Pipeline which) {
    for (Request.Auth auth : credentials) {
      if (!waiting.contains(pending -> pending.request() == auth)) {
        which.send(PendingRequest.own(auth, Xid.AUTH));
      }
    }
    if (status().isHolder()) {
      which.identifyServer(null);
    }
    watches.restore(which);
  }

  void notified(EventType type, String path, long zxid) {
    watches.notified(type, path, zxid);
  }

  /** A request was answered. */
  void answered(PendingRequest<?> pending, ReplyHeader header, Reply body) {
    watches.answered(pending, header.zxid(), ErrorCode.of(header.err()));
    for (int i = 0; i < pending.parts().size(); i++) {
      if (body instanceof Reply.OfMulti multi) {
        watches.answered(pending.parts().get(i), header.zxid(), multi.results().get(i).error());
      } else {
        watches.notAnswered(pending.parts().get(i));
      }
    }
  }

  /**
   * @param byClient whether this client has closed the connection
   */
  void connectionEnded(String why, boolean byClient, SessionView now) {
    endPipeline(why, byClient);
    if (!closing) {
      moveTo(now);
    }
  }

  private void endPipeline(String why, boolean byClient) {
    Pipeline old = pipeline;
    pipeline = null;
    if (old != null) {
      List<PendingRequest<?>> unanswered = old.end(byClient);
      unanswered.forEach(watches::notAnswered);
      giveBack(old, why, unanswered);
    }
  }

  /**
   * Fails the unanswered requests, except for those that may be sent again. These keep their order,
   * before all later requests.
   */
  private void giveBack(Pipeline which, String why, List<PendingRequest<?>> unanswered) {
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
                    + pending.describe()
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
                    + pending.describe()
                    + " may or may not have been applied",
                pending.losses() == MAX_LOSSES));
      }
    }
    waiting.addFirst(again);
  }

  /** Ends the operations of the lost session. Listeners may send requests for the next one. */
  void lost(SessionView now) {
    moveTo(now);
    SessionEndedException cause = new SessionEndedException(SessionState.LOST);
    watches.failOneShotWatches(cause);
    waiting.fail(this::isOfAnotherSession, pending -> cause);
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
        pending -> keeper.failure(pending.describe() + " was not sent"));
    long next = waiting.earliestDeadlineNanos();
    Pipeline current = pipeline;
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

  private void moveTo(SessionView next) {
    SessionState before = view.state();
    view = next;
    if (before != next.state()) {
      SessionEvent event = new SessionEvent(next.state(), next.id());
      List.copyOf(listeners.values()).forEach(listener -> UserCode.notify(listener, event));
    }
  }

  /** The last session has ended. */
  void finish(SessionState how) {
    over = true;
    moveTo(view.in(how));
    listeners.clear();
    leaveOnClose.clear();
    beforeClose.clear();
    SessionEndedException cause = new SessionEndedException(how);
    waiting.fail(pending -> true, pending -> cause);
    watches.failOneShotWatches(cause);
    firstConnect.completeExceptionally(cause);
    endPipeline("the session has ended", true);
    ended.complete(null);
  }
}
