package conclave.compat;

import static conclave.compat.Jute.jute;

import conclave.harness.FrameSocket;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A raw connection that sends and receives single frames, without automatic pings or retries.
 * Unlike the harness's raw client, it doesn't use Conclave's encoding, so it can find errors in it.
 */
final class Wire extends FrameSocket {
  static final int READ_LIMIT_MS = 60_000;
  static final int WATCH_XID = -1;
  static final int PING_XID = -2;
  static final int AUTH_XID = -4;
  static final int SET_WATCHES_XID = -8;

  private final Deque<Incoming.Event> events = new ArrayDeque<>();
  private int lastXid;
  private @Nullable Session session;

  private Wire(Socket socket) throws IOException {
    super(socket);
  }

  /** Connects, without a handshake. */
  static Wire open(ServerProcess server) throws IOException {
    return open(server, 0);
  }

  /** Connects with a small receive buffer, unless {@code receiveBytes} is 0. */
  static Wire open(ServerProcess server, int receiveBytes) throws IOException {
    return new Wire(connectSocket(server.port(), receiveBytes, READ_LIMIT_MS));
  }

  /** Connects and creates a session. */
  static Wire session(ServerProcess server) throws IOException {
    return session(server, Handshake.fresh());
  }

  static Wire session(ServerProcess server, Handshake handshake) throws IOException {
    Wire wire = open(server);
    try {
      wire.shake(handshake);
    } catch (IOException e) {
      wire.close();
      throw e;
    }
    return wire;
  }

  Session shake(Handshake handshake) throws IOException {
    sendFrame(handshake.bytes());
    return readSession();
  }

  /** Reads the reply to a handshake. */
  Session readSession() throws IOException {
    Session answer = Session.read(readFrame());
    session = answer;
    return answer;
  }

  Session session() {
    if (session == null) {
      throw new IllegalStateException("no handshake yet");
    }
    return session;
  }

  /** Sends a request and waits for its reply; keeps earlier events for {@link #events}. */
  Incoming.Reply call(Request request) throws IOException {
    int xid = send(request);
    Incoming.Reply reply = reply();
    if (reply.xid() != xid) {
      throw new IllegalStateException("expected xid " + xid + ": " + reply);
    }
    return reply;
  }

  /** Like {@link #call}, for a request that must succeed. */
  Incoming.Reply ok(Request request) throws IOException {
    Incoming.Reply reply = call(request);
    if (reply.err() != 0) {
      throw new AssertionError(request + " got " + reply);
    }
    return reply;
  }

  /** Sends a request with the xid that clients use for its type. */
  int send(Request request) throws IOException {
    int xid =
        switch (request.type()) {
          case Requests.PING -> PING_XID;
          case Requests.AUTH -> AUTH_XID;
          case Requests.SET_WATCHES, Requests.SET_WATCHES2 -> SET_WATCHES_XID;
          default -> ++lastXid;
        };
    send(xid, request);
    return xid;
  }

  void send(int xid, Request request) throws IOException {
    sendFrame(jute().int32(xid).int32(request.type()).raw(request.body()).bytes());
  }

  /** The next reply or event, whichever comes first. */
  Incoming next() throws IOException {
    byte[] frame = readFrame();
    JuteReader reader = new JuteReader(frame);
    int xid = reader.int32();
    long zxid = reader.int64();
    int err = reader.int32();
    if (xid == WATCH_XID) {
      return new Incoming.Event(
          zxid, reader.int32(), reader.int32(), String.valueOf(reader.string()));
    }
    return new Incoming.Reply(xid, zxid, err, reader.rest());
  }

  Incoming.Reply reply() throws IOException {
    while (true) {
      Incoming incoming = next();
      if (incoming instanceof Incoming.Reply reply) {
        return reply;
      }
      events.add((Incoming.Event) incoming);
    }
  }

  /** The next event; fails if a reply arrives first. */
  Incoming.Event event() throws IOException {
    Incoming.Event kept = events.poll();
    if (kept != null) {
      return kept;
    }
    Incoming incoming = next();
    if (incoming instanceof Incoming.Event event) {
      return event;
    }
    throw new IllegalStateException("expected an event, got " + incoming);
  }

  /** All events that the server has sent so far: those that arrive before the reply to a read. */
  List<Incoming.Event> events() throws IOException {
    call(Requests.exists("/", false));
    List<Incoming.Event> taken = new ArrayList<>(events);
    events.clear();
    return taken;
  }

  /** Like {@link #events}, but returns only types and paths. */
  List<String> briefEvents() throws IOException {
    return events().stream().map(Incoming.Event::brief).toList();
  }

  /** Whether the server closes a new connection instead of replying to its handshake. */
  static boolean refused(ServerProcess server) throws IOException {
    try (Wire wire = open(server)) {
      wire.sendFrame(Handshake.fresh().bytes());
      return wire.closedByServer();
    } catch (SocketException closedAtOnce) {
      return true;
    }
  }

  /** Reads until the server closes the connection; false if it doesn't within the time limit. */
  boolean drainedAndClosed() throws IOException {
    try {
      while (true) {
        readFrame();
      }
    } catch (EOFException | SocketException closed) {
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    }
  }

  /**
   * Sends pings for a while, many within the session's timeout.
   *
   * @return false if this client was paused for so long that the session may have expired
   */
  boolean pingFor(Duration time) throws IOException {
    long mostNanos = Duration.ofMillis(session().timeoutMs()).toNanos() * 2 / 3;
    long began = System.nanoTime();
    long last = began;
    while (last - began < time.toNanos()) {
      IOException failure = null;
      try {
        call(new Request(Requests.PING, new byte[0], "ping"));
      } catch (IOException e) {
        failure = e;
      }
      long now = System.nanoTime();
      if (now - last > mostNanos) {
        return false;
      }
      if (failure != null) {
        throw failure;
      }
      last = now;
      LockSupport.parkNanos(mostNanos / 5);
    }
    return true;
  }

  /** Closes the session like a client. */
  Incoming.Reply endSession() throws IOException {
    return call(new Request(Requests.CLOSE_SESSION, new byte[0], "closeSession"));
  }

  /** Closes the session if it exists, ignoring other input. */
  void abandon() {
    if (session == null) {
      return;
    }
    try {
      sendFrame(jute().int32(++lastXid).int32(Requests.CLOSE_SESSION).bytes());
      drainedAndClosed();
    } catch (IOException alreadyClosed) {
      // The connection is already closed.
      return;
    }
  }
}
