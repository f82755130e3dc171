package conclave.compat;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.compat.PipelinedRequests.Expected;
import conclave.harness.FailureEvidence;
import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread that opens one session after another on a member, and sends {@link PipelinedRequests} in
 * batches. Each session moves, is closed or expires with requests in flight.
 *
 * <p>A server may close a connection at any time. On an open connection it must answer every
 * request, in order, within {@link Wire#READ_LIMIT_MS}. The usual session timeout is longer, so an
 * expiry can't hide a missing reply.
 */
final class PipeliningClient implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(PipeliningClient.class.getName());
  private static final int SHORT_TIMEOUT_MS = 1_000;
  private static final int MAX_BATCH = 20;
  private static final int ZOOKEEPER_HANDSHAKE_LIMIT_MS = 20_000;

  /** Limits the load, and the rate of connection attempts while a member is down. */
  private static final long PAUSE_NANOS = Duration.ofMillis(50).toNanos();

  private static final int BAD_ARGUMENTS = -8;
  private static final int SESSION_EXPIRED = -112;
  private static final int SESSION_MOVED = -118;

  private enum Ending {
    CLOSE,
    MOVE,
    CLOSE_ELSEWHERE,
    DISCONNECT,
    EXPIRE
  }

  private record Sent(int xid, Expected expected, int requiredVersion, boolean mayFollowEnd) {}

  private final Ensemble ensemble;
  private final int home;
  private final SyncCheck syncs;
  private final Random random;
  private final Thread thread;

  /** As in ZooKeeper's client, xids continue on the next connection. */
  private int lastXid;

  private long lastZxid;
  private boolean mayHaveEnded;
  private boolean hasSentEphemeral;
  private boolean hasCreatedEphemeral;
  private volatile int finishedSessions;
  private volatile int replies;
  private volatile boolean isClosed;
  private volatile @Nullable AssertionError failure;

  PipeliningClient(Ensemble ensemble, int home, SyncCheck syncs, long seed) {
    this.ensemble = ensemble;
    this.home = home;
    this.syncs = syncs;
    this.random = new Random(seed);
    this.thread = new Thread(this::work, "client of server " + home);
    thread.setDaemon(true);
  }

  /**
   * Sends a handshake. A ZooKeeper member that loses its leader can miss a connection that it is
   * just accepting, and then neither answers nor closes it ({@code Learner.shutdown}). So an
   * unanswered request for a new session counts as a closed connection there, and is repeated.
   */
  static Session shake(ServerProcess server, Wire wire, Handshake handshake) throws IOException {
    if (!server.target().isApache() || handshake.sessionId() != 0) {
      return wire.shake(handshake);
    }
    wire.readLimitMs(ZOOKEEPER_HANDSHAKE_LIMIT_MS);
    try {
      Session session = wire.shake(handshake);
      wire.readLimitMs(Wire.READ_LIMIT_MS);
      return session;
    } catch (SocketTimeoutException e) {
      LOG.log(Level.WARNING, server + " hasn't answered a handshake");
      throw new EOFException("no answer to the handshake");
    }
  }

  void start() {
    thread.start();
  }

  /** Returns the number of sessions that await no more replies, including failed attempts. */
  int finishedSessions() {
    return finishedSessions;
  }

  int replies() {
    return replies;
  }

  void throwIfFailed() {
    AssertionError found = failure;
    if (found != null) {
      throw found;
    }
  }

  /** The thread ends after its current session, or when the servers end. */
  @Override
  public void close() {
    isClosed = true;
  }

  private void work() {
    try {
      while (!isClosed) {
        runSession();
        finishedSessions++;
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (AssertionError | RuntimeException e) {
      failure = new AssertionError("a " + thread.getName() + " has failed", e);
    }
  }

  private void runSession() {
    Ending ending = Ending.values()[random.nextInt(Ending.values().length)];
    mayHaveEnded = ending == Ending.EXPIRE;
    hasSentEphemeral = false;
    hasCreatedEphemeral = false;
    int timeoutMs = mayHaveEnded ? SHORT_TIMEOUT_MS : Handshake.TIMEOUT_MS;
    Session session = null;
    try (Connection first = new Connection(home)) {
      session = first.shake(Handshake.fresh().withTimeoutMs(timeoutMs));
      for (int batches = random.nextInt(5); batches > 0; batches--) {
        first.sendBatch();
        first.readReplies();
      }
      end(first, session, ending);
    } catch (IOException disconnected) {
      // The reconnect below follows every end of a connection.
    }
    if (session != null && session.id() != 0) {
      resumeElsewhere(session, true);
    }
  }

  private void end(Connection first, Session session, Ending ending) throws IOException {
    if (ending == Ending.EXPIRE) {
      // The next batch arrives shortly before or after the expiry.
      first.wire.isClosedWithin(SHORT_TIMEOUT_MS + random.nextInt(2 * Ensemble.TICK_MS));
    }
    first.sendBatch();
    switch (ending) {
      case CLOSE -> first.send(PipelinedRequests.CLOSE);
      case MOVE, CLOSE_ELSEWHERE -> {
        first.isLeft = true;
        resumeElsewhere(session, ending == Ending.CLOSE_ELSEWHERE);
      }
      case DISCONNECT -> first.close();
      case EXPIRE -> {}
    }
    first.sendBatch();
    first.readReplies();
  }

  /** Reconnects to any member. The session may have ended, or be local to another member. */
  private void resumeElsewhere(Session session, boolean closes) {
    try (Connection next = new Connection(1 + random.nextInt(ensemble.mix().size()))) {
      if (next.shake(Handshake.resume(session)).id() != 0 && !mayDropRequests(next.sid)) {
        next.sendBatch();
        if (closes) {
          next.send(PipelinedRequests.CLOSE);
        }
        next.readReplies();
      }
    } catch (IOException disconnected) {
      // The session expires if no later connection closes it.
    }
  }

  /**
   * ZooKeeper accepts a session whose upgrade it hasn't applied yet, and then silently drops that
   * session's requests.
   */
  private boolean mayDropRequests(int sid) {
    ServerProcess server = ensemble.server(sid);
    return server.target().isApache()
        && Boolean.parseBoolean(server.spec().config().get("localSessionsEnabled"))
        && hasSentEphemeral
        && !hasCreatedEphemeral;
  }

  /** A connection with its requests in flight. */
  private final class Connection implements AutoCloseable {
    private final int sid;
    private final Wire wire;
    private final Deque<Sent> inFlight = new ArrayDeque<>();

    /** Whether the session may have moved to another connection. */
    private boolean isLeft;

    Connection(int sid) throws IOException {
      this.sid = sid;
      this.wire = Wire.open(ensemble.server(sid));
    }

    Session shake(Handshake handshake) throws IOException {
      try {
        return PipeliningClient.shake(
            ensemble.server(sid), wire, handshake.withLastZxidSeen(lastZxid));
      } catch (SocketTimeoutException e) {
        throw unanswered("the handshake of session 0x%x".formatted(handshake.sessionId()), e);
      }
    }

    void sendBatch() throws IOException {
      for (int count = 1 + random.nextInt(MAX_BATCH); count > 0; count--) {
        int requiredVersion = syncs.requiredVersion(sid);
        for (Expected expected : PipelinedRequests.next(random)) {
          send(expected, requiredVersion);
        }
      }
    }

    void send(Expected expected) throws IOException {
      send(expected, 0);
    }

    private void send(Expected expected, int requiredVersion) throws IOException {
      hasSentEphemeral |= PipelinedRequests.isUpgrading(expected);
      inFlight.add(new Sent(++lastXid, expected, requiredVersion, mayHaveEnded));
      mayHaveEnded |= expected == PipelinedRequests.CLOSE;
      wire.send(lastXid, expected.request());
    }

    void readReplies() throws IOException {
      boolean hasPreviousSucceeded = false;
      for (Sent sent = inFlight.poll(); sent != null; sent = inFlight.poll()) {
        Incoming.Reply reply = readReply(sent);
        if (reply.err() == 0 && sent.expected() == PipelinedRequests.COUNT) {
          syncs.acknowledged(reply.stat().version());
        }
        if (reply.err() == 0
            && sent.expected() == PipelinedRequests.READ_COUNTER
            && hasPreviousSucceeded) {
          JuteReader body = reply.read();
          body.buffer();
          syncs.check(sid, body.stat().version(), sent.requiredVersion());
        }
        hasPreviousSucceeded = reply.err() == 0;
        hasCreatedEphemeral |= reply.err() == 0 && PipelinedRequests.isUpgrading(sent.expected());
      }
    }

    private Incoming.Reply readReply(Sent sent) throws IOException {
      Incoming.Reply reply;
      try {
        reply = wire.reply();
      } catch (SocketTimeoutException e) {
        throw unanswered(describe(sent), e);
      }
      boolean mayBeRefused = isLeft || sent.mayFollowEnd();
      if (reply.xid() > sent.xid() && mayBeRefused && skipsRefusals() && wire.drainedAndClosed()) {
        throw new EOFException("closed after a skipped reply");
      }
      assertThat(reply.xid())
          .as(() -> "the xid from server " + sid + " for " + describe(sent))
          .isEqualTo(sent.xid());
      if (!(mayBeRefused && isSessionError(reply.err()))) {
        assertThat(reply.err())
            .as(() -> "the error from server " + sid + " for " + describe(sent))
            .isIn(sent.expected().errors());
      }
      lastZxid = Math.max(lastZxid, reply.zxid());
      replies++;
      return reply;
    }

    /**
     * ZooKeeper closes the connection instead of replying SESSIONMOVED, but may send later replies
     * first.
     */
    private boolean skipsRefusals() {
      return ensemble.mix().kind(sid).isApache();
    }

    /** A Conclave host refuses a request by forwarding an invalid one in its place. */
    private boolean isSessionError(int error) {
      boolean mayHaveOurHost =
          ensemble.mix().isObserver(sid) && !ensemble.mix().kind(ObserverHost.SID).isApache();
      return error == SESSION_EXPIRED
          || error == SESSION_MOVED
          || (error == BAD_ARGUMENTS && mayHaveOurHost);
    }

    private String describe(Sent sent) {
      return "%s (session 0x%x, xid 0x%x)"
          .formatted(sent.expected().request(), wire.session().id(), sent.xid());
    }

    private AssertionError unanswered(String what, SocketTimeoutException cause) {
      FailureEvidence.noteTimeout();
      return new AssertionError("server " + sid + " doesn't answer " + what, cause);
    }

    @Override
    public void close() throws IOException {
      wire.close();
    }
  }
}
