package conclave.client;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Xid;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session alive, whatever the client's thread does: connects, reconnects, decides that a
 * session is lost, and starts the next one. It queues each change for the {@link Session}, in order
 * with the received frames. Methods run on the network thread unless they say otherwise.
 *
 * <p><b>The network thread keeps the session alive, and the client thread does everything else.</b>
 * The network thread runs no application code, so a slow callback can't make the session expire. It
 * queues undecoded frames and changes of the session for the client thread. To a client thread that
 * is behind, the queue looks like a slow network. No event is processed while one of its tasks
 * runs, and the recipes rely on that.
 *
 * <p><b>If the queue is full, the client stops reading, and later reconnects.</b> The replies to
 * its pings are stuck behind the unread frames, so it could no longer be certain of its session. A
 * new connection has no watches until the client thread restores them, so it adds no events to the
 * queue.
 *
 * <p><b>The future {@code lost()} is done before its callbacks run</b> ({@code ReadOnlyFuture}). So
 * a lock holder can see the loss even while the client thread is busy. The callbacks still run on
 * the client thread. They could block the network thread, and a third thread would run them out of
 * order.
 *
 * <p><b>Streams and caches read their data again after every reconnect,</b> because servers don't
 * replay missed events for persistent watches. While a path has a persistent watch, the client
 * derives the events of its other watches from that one. ZooKeeper before 3.9 keeps only one kind
 * of watch for a path (ZOOKEEPER-4466). One transaction can cause several events, and a connection
 * can break between them. So after a reconnect, the client asks for events from one zxid before its
 * last event.
 *
 * <p>The client gets its clock, random source, event loops and sockets from {@code ClientPorts}. So
 * the simulator runs the production client, including Netty's pipeline. The blocking API isn't
 * simulated, because it needs threads that wait.
 */
final class SessionKeeper implements ServerSearch.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

  /** The minimum time for one connection attempt, since the server may be busy. */
  private static final int MIN_ATTEMPT_MS = 500;

  private static final byte[] NO_PASSWORD = new byte[16];

  /** The minimum time for which closing tries to reach a server. It tries each server once. */
  private static final long MIN_CLOSE_MS = 500;

  /** The number of connections by which the client's thread may be behind. */
  private static final int MAX_QUEUED_CONNECTIONS = 1_000;

  private final Session session;
  private final ClientOptions options;
  private final ClientPorts ports;
  private final EventLoop loop;
  private final ServerSearch search;
  private final SessionStatus status;
  private final OneBuffer received = new OneBuffer();
  private final AtomicInteger lastXid = new AtomicInteger();
  private final AtomicInteger queuedConnections = new AtomicInteger();
  private final CompletableFuture<Void> closedAlone = new CompletableFuture<>();
  private final long startedNanos;

  private @Nullable Connection connection;
  private @Nullable ScheduledFuture<?> lossTimer;
  private boolean connected;
  private boolean hasConnected;
  private boolean closing;
  private boolean closesAlone;
  private boolean over;
  private long closingSinceNanos;
  private int roundsWithoutSession;

  /** The last transaction in any answer or event, which a server must have to accept the client. */
  private long lastZxid;

  /** Whether {@link #lastZxid} was reset since the last connection. */
  private boolean hasForgottenPosition;

  private byte[] password = NO_PASSWORD;

  /**
   * Whether a server with a quorum knows the session. Other servers can't continue a session that
   * was created by a server without a quorum.
   */
  private boolean knownToQuorum;

  /** Whether only a {@link LeaderProbe} proves the session. The loss timer then always runs. */
  private boolean needsProbes;

  SessionKeeper(Session session, ConnectString target, ClientOptions options, ClientPorts ports) {
    this.session = session;
    this.options = options;
    this.ports = ports;
    this.loop = ports.network();
    this.search = new ServerSearch(this, target, options, ports);
    this.status = new SessionStatus(ports, options.sessionTimeoutMs());
    this.startedNanos = ports.nanoTime();
  }

  /** Begins to look for a server. From any thread. */
  void start() {
    execute(search::next);
  }

  /** From any thread. */
  SessionStatus status() {
    return status;
  }

  ClientPorts ports() {
    return ports;
  }

  /** The buffer of all connections without encryption. */
  OneBuffer received() {
    return received;
  }

  /** Returns the failure of something that has found no connection. From any thread. */
  ConnectionLostException failure(String what) {
    return search.failure(what);
  }

  /** Runs a task on the network thread, unless the client has ended. From any thread. */
  void execute(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException ignored) {
      // There is no connection or timer left that the task could concern.
    }
  }

  /** Queues a task for the client's thread. */
  private void report(Runnable task) {
    if (!over) {
      session.execute(task);
    }
  }

  /**
   * The numbers continue across connections. When a session moves to another server, its last
   * requests may still be in flight to the leader, and ZooKeeper's servers distinguish them from
   * later ones only by the number (ZOOKEEPER-2684). From any thread.
   */
  int nextXid() {
    return lastXid.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
  }

  /** Records the transaction in an answer or event. */
  void saw(ReplyHeader header) {
    if (header.xid() == Xid.NOTIFICATION) {
      lastZxid = Math.max(lastZxid, header.zxid());
    } else if (header.xid() != Xid.AUTH && header.zxid() > 0) {
      lastZxid = header.zxid();
    }
  }

  @Override
  public boolean needsServer() {
    return !over && connection == null && queuedConnections.get() < MAX_QUEUED_CONNECTIONS;
  }

  private byte[] passwordForNewSession() {
    return options.firstConnectWithinMs() == 0 && lastZxid == 0
        ? ConnectRequest.onlyAttemptPassword()
        : NO_PASSWORD;
  }

  @Override
  public void connectTo(InetSocketAddress server) {
    SessionView current = status.view();
    ConnectRequest hello =
        new ConnectRequest(
            0,
            lastZxid,
            options.sessionTimeoutMs(),
            knownToQuorum ? current.id() : 0,
            knownToQuorum ? password : passwordForNewSession(),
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
      connecting.addListener(done -> {
        if (!done.isSuccess()) {
          attempt.connectFailed(done.cause());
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
        ? Math.min(
            options.connectTimeoutMs(), Math.max(status.view().timeoutMs() / 3, MIN_ATTEMPT_MS))
        : options.connectTimeoutMs();
  }

  /**
   * A server has accepted a session.
   *
   * @param askedNanos when the handshake was sent
   */
  void connected(Connection which, ConnectResponse response, long askedNanos) {
    if (knownToQuorum && status.view().id() != response.sessionId()) {
      announceLoss("the server has created another session instead");
      if (over) {
        return;
      }
    }
    boolean readOnly = Boolean.TRUE.equals(response.readOnly());
    byte[] given = response.passwd();
    password = given == null ? NO_PASSWORD : given;
    // A deposed leader and a read-only server also accept a handshake.
    needsProbes = knownToQuorum && status.isHolder() && (needsProbes || readOnly);
    knownToQuorum = knownToQuorum || !readOnly;
    connected = true;
    search.connected();
    if (!needsProbes) {
      cancelLossTimer();
      status.provenOnly(askedNanos);
    }
    if (closing) {
      which.deliverTo(this::report, frames -> {});
      which.closeSession();
      return;
    }
    SessionView before = status.view();
    boolean isResumed = before.state() != SessionState.LOST && before.id() == response.sessionId();
    status.connected(
        readOnly ? SessionState.CONNECTED_READ_ONLY : SessionState.CONNECTED,
        response.sessionId(),
        response.timeoutMs());
    logConnection(which, isResumed);
    hasConnected = true;
    announceConnection(which);
    if (readOnly) {
      search.findQuorum(which.server(), () -> !over && connection == which, which::close);
    }
  }

  boolean needsProbes() {
    return needsProbes;
  }

  /** Makes only probes count from now on, and answers only up to that time. */
  void distrustAnswers(long provenNanos) {
    needsProbes = true;
    status.provenOnly(provenNanos);
    startLossTimer();
  }

  /** Makes all answers count, beginning with that to the handshake sent at this time. */
  void trustAnswers(long askedNanos) {
    needsProbes = false;
    cancelLossTimer();
    status.proven(askedNanos);
  }

  /** A probe has shown that the leader counts the timeout from that time or later. */
  void probed(long provenNanos) {
    status.proven(provenNanos);
    if (needsProbes) {
      startLossTimer();
    }
  }

  /** The first connection is no change that an operator needs to see. */
  private void logConnection(Connection which, boolean isResumed) {
    SessionView now = status.view();
    String line =
        (isResumed ? "Resumed session 0x" : "Opened session 0x")
            + Long.toHexString(now.id())
            + " at "
            + ServerSearch.describe(which.server())
            + (now.state() == SessionState.CONNECTED ? "" : ", which has no quorum")
            + ", timeout {} ms";
    if (hasConnected) {
      LOG.info(line, now.timeoutMs());
    } else {
      LOG.debug(line, now.timeoutMs());
    }
  }

  private void announceConnection(Connection which) {
    SessionView now = status.view();
    boolean hasForgotten = hasForgottenPosition;
    hasForgottenPosition = false;
    queuedConnections.incrementAndGet();
    which.deliverTo(this::report, session::received);
    report(() -> {
      if (queuedConnections.getAndDecrement() == MAX_QUEUED_CONNECTIONS) {
        execute(search::next);
      }
      session.connected(which, now, hasForgotten);
    });
  }

  /** The server has refused the credentials, and would refuse them again. */
  void authFailed() {
    if (!over) {
      LOG.warn("The client has ended, because its credentials were refused");
    }
    finish(SessionState.AUTH_FAILED);
  }

  /**
   * @param byClient whether this client has closed the connection
   */
  void connectionEnded(Connection which, String why, boolean byClient) {
    if (connection != which) {
      throw new IllegalStateException(
          "end of a connection that doesn't belong to the session: " + which);
    }
    boolean wasConnected = connected;
    connection = null;
    connected = false;
    if (over) {
      return;
    }
    if (!wasConnected) {
      search.failed(which.server(), why, which.obstacle());
      return;
    }
    if (!closing && status.view().state() != SessionState.LOST) {
      status.moveTo(SessionState.SUSPENDED);
      LOG.warn(
          "Session 0x{} is suspended: lost the connection to {} ({}); reconnecting",
          Long.toHexString(status.view().id()),
          ServerSearch.describe(which.server()),
          why);
    }
    SessionView now = status.view();
    report(() -> session.connectionEnded(why, byClient, now));
    startLossTimer();
    search.lost(which.server(), why);
  }

  private void startLossTimer() {
    cancelLossTimer();
    if (knownToQuorum) {
      lossTimer =
          loop.schedule(
              () ->
                  lose(
                      connected
                          ? "no leader has confirmed it within the session timeout"
                          : "no server has answered within the session timeout: "
                              + search.describeFailures()),
              status.untilExpiryNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  private void cancelLossTimer() {
    ScheduledFuture<?> timer = lossTimer;
    if (timer != null) {
      timer.cancel(false);
    }
    lossTimer = null;
  }

  /** Gives up the session, and starts another. */
  void lose(String why) {
    if (over) {
      return;
    }
    Connection attempt = connection;
    if (attempt != null) {
      attempt.abandon();
    }
    announceLoss(why);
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

  private void announceLoss(String why) {
    cancelLossTimer();
    if (closing) {
      finish(SessionState.CLOSED);
      return;
    }
    LOG.warn(
        "Session 0x{} is lost, and with it its ephemeral znodes: {}; {}",
        Long.toHexString(status.view().id()),
        why,
        options.renewSession() ? "starting another session" : "the client has ended");
    if (!options.renewSession()) {
      finish(SessionState.LOST);
      return;
    }
    password = NO_PASSWORD;
    knownToQuorum = false;
    roundsWithoutSession = 0;
    Runnable alarms = status.lose();
    SessionView now = status.view();
    report(() -> session.lost(now));
    alarms.run();
  }

  @Override
  public boolean roundFailed() {
    if (closing
        && ports.nanoTime() - closingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(MIN_CLOSE_MS)) {
      finish(SessionState.CLOSED);
      return false;
    }
    if (!knownToQuorum && roundsWithoutSession++ > 0) {
      // An ensemble that has lost its data refuses clients that have seen later transactions.
      lastZxid = 0;
      hasForgottenPosition = true;
    }
    long triedMs = TimeUnit.NANOSECONDS.toMillis(ports.nanoTime() - startedNanos);
    if (!hasConnected && triedMs >= options.firstConnectWithinMs()) {
      ConnectionLostException failure = search.failure("no server answered");
      report(() -> session.neverConnected(failure));
      finish(SessionState.CLOSED);
      return false;
    }
    return true;
  }

  /**
   * Closes the session. Without a connection the client looks for a server first, since the
   * session's ephemeral znodes would stay until it expires.
   */
  void close() {
    if (closing || over) {
      return;
    }
    closing = true;
    closingSinceNanos = ports.nanoTime();
    status.end(SessionState.CLOSED).run();
    loop.schedule(
        () -> finish(SessionState.CLOSED), options.connectTimeoutMs(), TimeUnit.MILLISECONDS);
    Connection current = connection;
    if (connected && current != null) {
      current.closeSession();
    } else if (!knownToQuorum) {
      finish(SessionState.CLOSED);
    } else {
      search.next();
    }
  }

  /** Closes the session after that time without the client's thread, which may be blocked. */
  void closeAtTheLatestIn(long delayMs) {
    loop.schedule(
        () -> {
          closesAlone = true;
          if (over) {
            closedAlone.complete(null);
          }
          close();
        },
        delayMs,
        TimeUnit.MILLISECONDS);
  }

  /** Completes when the session has ended and {@link #closeAtTheLatestIn} is due. */
  CompletableFuture<Void> closedAlone() {
    return closedAlone;
  }

  void closedAtServer() {
    finish(SessionState.CLOSED);
  }

  private void finish(SessionState how) {
    if (over) {
      return;
    }
    over = true;
    connected = false;
    cancelLossTimer();
    Connection current = connection;
    if (current != null) {
      current.close("the session has ended");
    }
    Runnable alarms = status.end(how);
    status.moveTo(how);
    session.execute(() -> session.finish(how));
    alarms.run();
    if (closesAlone) {
      closedAlone.complete(null);
    }
  }
}
