package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.ErrorCode;
import conclave.protocol.EventType;
import conclave.protocol.JuteReader;
import conclave.protocol.KeeperFlag;
import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import conclave.simulator.HistoryChecker.Call;
import conclave.simulator.Randoms.Purpose;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps a session alive over connections to any of its servers, sends random
 * requests, and passes every reply and event to the {@link HistoryChecker}.
 */
final class SimulatedClient implements Network.Listener {

  private final Scheduler scheduler;
  private final Network network;
  private final HistoryChecker checker;
  private final CertaintyChecker certainty;
  private final SplittableRandom random;
  private final RandomRequests requests;
  private final List<Integer> servers;
  private final long thinkUs;
  private final int pipelined;
  private final boolean readOnly;
  private final int address;

  private HistoryChecker.Session session;
  private int timeoutMs;
  private int xid;
  private int connections;
  private @Nullable ClientConnection connection;

  /** When the newest answered ping was sent. */
  private long provenUs;

  /** When a server with a leader last replied. */
  private long servedUs;

  private boolean started;

  /** The index of its current server, if it tries them in order; else -1. */
  private int turn = -1;

  /** Whether the client sends random requests. */
  private boolean working;

  private boolean closing;
  private boolean ended;

  /** When {@link #checkSilence} is due. */
  private long silenceCheckUs = Long.MAX_VALUE;

  private long answeredWrites;
  private @Nullable Request wanted;

  /** The last wanted request that was sent. It may still be executed when it isn't wanted. */
  private @Nullable Request inFlight;

  /**
   * @param number selects its randomness; in read-only mode, every third client also connects to
   *     servers without a leader
   * @param servers the members that it connects to
   * @param thinkMs the mean time between two requests
   */
  SimulatedClient(
      Ensemble ensemble,
      HistoryChecker checker,
      int number,
      List<Integer> servers,
      long thinkMs,
      int pipelined) {
    this.scheduler = ensemble.scheduler();
    this.network = ensemble.network();
    this.checker = checker;
    this.certainty = ensemble.invariants().certainty();
    this.random = ensemble.randoms().of(Purpose.CLIENT, number);
    this.requests = new RandomRequests(random, ensemble.options());
    this.servers = servers;
    this.thinkUs = thinkMs * Scheduler.MS;
    this.pipelined = pipelined;
    this.readOnly = ensemble.options().readOnlyMode && number % 3 == 0;
    this.address = network.add(this);
    this.session = checker.session();
    this.timeoutMs = drawTimeout();
  }

  private int drawTimeout() {
    return 4_000 << random.nextInt(4);
  }

  private void log(Supplier<String> message) {
    scheduler.log(() -> "client " + address + " " + message.get());
  }

  // --- control

  /** Connects, and begins to send requests. */
  void start() {
    started = true;
    working = true;
    ended = false;
    scheduler.after(random.nextLong(Scheduler.SECOND), this::connect);
    thinkLater();
  }

  /**
   * Begins at that server. Later it tries the next ones, with the timeouts of ZooKeeper's client.
   */
  void beginAt(int index) {
    turn = index;
  }

  /** From now on, only keeps its session alive. */
  void rest() {
    working = false;
    wanted = null;
  }

  /** Ends without closing its session or its connection. */
  void vanish() {
    working = false;
    ended = true;
    if (connection != null) {
      connection.end(true);
    }
    connection = null;
  }

  /** Closes its session, and ends. */
  void close() {
    working = false;
    closing = true;
    want(new Request.CloseSession());
  }

  /** Sends a request, again after each reconnect, until it is answered. */
  void want(Request request) {
    wanted = request;
    sendWanted();
  }

  /** Whether a wanted request may still be executed. */
  boolean wants() {
    return wanted != null || inFlight != null;
  }

  void breakConnection() {
    if (connection != null && connection.end != null) {
      close(connection);
    }
  }

  /** Sends requests without waiting for their replies. */
  void flood(int count) {
    for (int i = 0; i < count && working && isConnected() && !isReadOnly(); i++) {
      requests.next().forEach(this::send);
    }
  }

  /** Repeats a request until that many are in flight, and returns how many it has sent. */
  int fill(Request request, int inFlightLimit) {
    int sent = 0;
    for (;
        isConnected() && Objects.requireNonNull(connection).calls.size() < inFlightLimit;
        sent++) {
      send(request);
    }
    return sent;
  }

  // --- state

  int address() {
    return address;
  }

  /** Sets the timeout of the first session. */
  void timeoutMs(int ms) {
    timeoutMs = ms;
  }

  /** How often a server has accepted this client. */
  int connections() {
    return connections;
  }

  boolean isStarted() {
    return started;
  }

  long sessionId() {
    return session.id();
  }

  int timeoutMs() {
    return timeoutMs;
  }

  /** Until when the client is certain of its session: a timeout after the newest answered ping. */
  long certainUntilUs() {
    return provenUs + timeoutMs * Scheduler.MS;
  }

  long answeredWrites() {
    return answeredWrites;
  }

  boolean isConnected() {
    return connection != null && connection.established;
  }

  /** Whether it has kept one connection, and sent heartbeats on it, for its whole timeout. */
  boolean hasSentHeartbeats() {
    return connection != null
        && connection.established
        && !connection.readOnly
        && scheduler.nowUs() - connection.openedUs >= timeoutMs * Scheduler.MS;
  }

  /** Whether it waits for no reply. */
  boolean isIdle() {
    return connection == null || connection.calls.isEmpty();
  }

  /** Whether its server has no leader. */
  boolean isReadOnly() {
    return connection != null && connection.readOnly;
  }

  // --- connections

  private void connect() {
    if (ended || connection != null) {
      return;
    }
    boolean isUnserved = scheduler.nowUs() - servedUs > timeoutMs * Scheduler.MS;
    if (readOnly && session.id() != 0 && isUnserved && !closing) {
      // Servers without a leader accept only new sessions.
      log(() -> "abandons its session " + hex(session.id()));
      beginSession();
      timeoutMs = drawTimeout();
    }
    int server = servers.get(turn < 0 ? random.nextInt(servers.size()) : turn);
    ClientConnection attempt = new ClientConnection(this, scheduler, server);
    connection = attempt;
    log(() -> "connects to server " + (server + 1));
    network.connect(address, server, SimulatedHost.CLIENT_PORT, end -> hasConnected(attempt, end));
    checkSilenceLater();
  }

  private Network.@Nullable Handler hasConnected(
      ClientConnection attempt, Network.@Nullable End end) {
    if (connection != attempt) {
      return null;
    }
    if (end == null) {
      disconnected();
      return null;
    }
    attempt.end = end;
    long id = session.id();
    byte[] password = id == 0 ? new byte[SessionPassword.LENGTH] : SessionPassword.of(id);
    attempt.send(
        new ConnectRequest(0, session.seenZxid(), timeoutMs, id, password, readOnly)::write);
    return attempt;
  }

  private void close(ClientConnection current) {
    current.end(false);
    disconnected();
  }

  private void disconnected() {
    if (turn >= 0 && connections > 0) {
      turn = (turn + 1) % servers.size();
    }
    connection = null;
    scheduler.after(random.nextLong(Scheduler.SECOND), this::connect);
  }

  /** A new session can have a shorter timeout, for which the scheduled check comes too late. */
  private void checkSilenceLater() {
    long dueUs = scheduler.nowUs() + timeoutMs * Scheduler.MS / (turn < 0 ? 6 : 60);
    if (dueUs < silenceCheckUs) {
      silenceCheckUs = dueUs;
      scheduler.at(dueUs, this::checkSilence);
    }
  }

  /** Sends a ping after a sixth of the timeout, and disconnects from a silent server. */
  private void checkSilence() {
    if (scheduler.nowUs() < silenceCheckUs) {
      return;
    }
    silenceCheckUs = Long.MAX_VALUE;
    ClientConnection current = connection;
    if (current == null || ended) {
      return;
    }
    long timeoutUs = timeoutMs * Scheduler.MS;
    long limitUs = turn < 0 || current.established ? timeoutUs * 2 / 3 : timeoutUs / servers.size();
    if (scheduler.nowUs() - current.receivedUs > limitUs) {
      close(current);
      return;
    }
    if (current.established && scheduler.nowUs() - current.sentUs > timeoutMs * Scheduler.MS / 6) {
      current.ping();
    }
    checkSilenceLater();
  }

  // --- replies and events

  void closed(ClientConnection which) {
    if (connection == which) {
      disconnected();
    }
  }

  void received(ClientConnection from, JuteReader in) {
    if (connection != from) {
      return;
    }
    if (!from.established) {
      connected(from, ConnectResponse.read(in));
      return;
    }
    ReplyHeader header = ReplyHeader.read(in);
    if (header.xid() == Xid.NOTIFICATION) {
      WatcherEvent event = WatcherEvent.read(in);
      EventType type = Objects.requireNonNull(EventType.of(event.type()));
      session.event(type, event.path(), header.zxid());
    } else {
      replied(from, header, in);
    }
  }

  private void connected(ClientConnection to, ConnectResponse response) {
    if (response.sessionId() == 0) {
      log(() -> "has lost its session " + hex(session.id()));
      beginSession();
      timeoutMs = drawTimeout();
      ended = closing;
      disconnected();
      return;
    }
    to.established = true;
    connections++;
    if (Boolean.TRUE.equals(response.readOnly())) {
      log(() -> "is connected read-only");
      to.readOnly = true;
      return;
    }
    servedUs = scheduler.nowUs();
    if (session.id() == 0) {
      session.created(response.sessionId());
      log(() -> "has session " + hex(session.id()));
    }
    inFlight = null;
    Request.SetWatches watches = session.reconnected();
    if (watches != null) {
      send(to, Xid.SET_WATCHES, watches);
    }
    sendWanted();
  }

  private void beginSession() {
    session = checker.session();
    xid = 0;
    requests.newSession();
  }

  private void replied(ClientConnection from, ReplyHeader header, JuteReader in) {
    ErrorCode error = ErrorCode.of(header.err());
    boolean isUnknown =
        error == ErrorCode.UNIMPLEMENTED
            && from.calls.stream().noneMatch(call -> call.xid() == header.xid());
    if (header.xid() == Xid.AUTH || isUnknown) {
      if (header.zxid() != (header.xid() == Xid.AUTH ? 0 : -1)) {
        throw new Violation(
            "replies to authentication have zxid 0, and to unknown requests -1", header.toString());
      }
      return;
    }
    if (header.zxid() < from.repliedZxid) {
      throw new Violation(
          "the zxids of the replies on one connection never decrease",
          "xid=%s zxid=%s previous=%s"
              .formatted(header.xid(), hex(header.zxid()), hex(from.repliedZxid)));
    }
    from.repliedZxid = header.zxid();
    servedUs = from.readOnly ? servedUs : scheduler.nowUs();
    if (header.xid() == Xid.PING) {
      provenUs = Math.max(provenUs, from.pingsUs.removeFirst());
      if (!from.readOnly) {
        certainty.answered(from.server, session.id(), provenUs, timeoutMs);
      }
      return;
    }
    log(() -> "gets reply " + header.xid() + " " + error + " at " + hex(header.zxid()));
    Call call = from.calls.pollFirst();
    if (call == null || call.xid() != header.xid()) {
      throw new Violation(
          "requests are answered in their order",
          "xid=" + header.xid() + " expected=" + (call == null ? "none" : call.xid()));
    }
    Reply reply = error == ErrorCode.OK ? Reply.read(call.request().op(), in) : Reply.NOTHING;
    if (ExtensionRequests.FLAGS.equals(call.request())) {
      from.hasKeeperWrites |=
          reply instanceof Reply.OfData flags
              && KeeperFlag.TRY_REMOVE.isIn(Objects.requireNonNull(flags.data()));
      return;
    }
    if (error == ErrorCode.UNIMPLEMENTED) {
      if (from.hasKeeperWrites || !call.request().usesExtension()) {
        throw new Violation(
            "a flag holds as long as the connection that has read it", call.toString());
      }
      return;
    }
    if (from.readOnly) {
      session.answeredReadOnly(call, from.server, header.zxid(), error, reply);
      return;
    }
    session.answered(call, header.zxid(), error, reply);
    if (error == ErrorCode.SESSION_MOVED || error == ErrorCode.SESSION_EXPIRED) {
      close(from);
      return;
    }
    if (!call.request().op().isRead()) {
      answeredWrites++;
    }
    continueAfter(call.request(), error, reply);
  }

  @SuppressWarnings("ReferenceEquality")
  private void continueAfter(Request request, ErrorCode error, Reply reply) {
    if (request == wanted) {
      wanted = null;
    }
    if (request == inFlight) {
      inFlight = null;
    }
    if (request instanceof Request.CloseSession) {
      ended = closing;
      connection = null;
      beginSession();
      if (!ended) {
        scheduler.after(random.nextLong(5 * Scheduler.SECOND), this::connect);
      }
    } else if (error == ErrorCode.OK) {
      Request next = requests.after(request, reply);
      if (next != null && working) {
        send(next);
      }
    }
  }

  // --- requests

  private void thinkLater() {
    scheduler.after(Randoms.gap(random, thinkUs), this::think);
  }

  private void think() {
    if (!working) {
      return;
    }
    int burst = 1 + random.nextInt(pipelined);
    for (int i = 0; i < burst; i++) {
      act();
    }
    if (isConnected() && random.nextInt(8) == 0) {
      Objects.requireNonNull(connection).ping();
    }
    thinkLater();
  }

  private void act() {
    ClientConnection current = connection;
    if (current == null || !current.established || current.calls.size() >= pipelined) {
      return;
    }
    if (current.readOnly) {
      send(requests.nextReadOnly());
      return;
    }
    int action = random.nextInt(1000);
    if (action < 3) {
      // As when the client's machine fails, and another one takes over its work.
      log(() -> "leaves its session " + hex(session.id()));
      current.end(true);
      beginSession();
      disconnected();
    } else if (action < 8) {
      send(new Request.CloseSession());
    } else if (action < 25) {
      breakConnection();
    } else if (action < 30) {
      current.send(Xid.AUTH, new Request.Auth(0, "digest", new byte[] {'a', ':'}));
    } else if (action < 32) {
      current.send(unknown -> {
        unknown.writeInt(++xid);
        unknown.writeInt(Integer.MAX_VALUE);
      });
    } else {
      requests.next().forEach(this::send);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void sendWanted() {
    Request request = wanted;
    ClientConnection current = connection;
    if (request != null && current != null && current.established && !current.readOnly) {
      if (current.calls.stream().noneMatch(call -> call.request() == request)) {
        inFlight = request;
        send(request);
      }
    } else if (closing && session.id() == 0) {
      // There is no session to close.
      ended = true;
    }
  }

  private void send(Request request) {
    if (connection != null && connection.established) {
      send(connection, ++xid, request);
    }
  }

  private void send(ClientConnection to, int number, Request request) {
    String path = request instanceof Request.OfPath of ? " " + of.path() : "";
    log(() -> "sends " + number + " " + request.op() + path);
    to.calls.addLast(session.sends(request, number));
    to.send(number, request);
  }
}
