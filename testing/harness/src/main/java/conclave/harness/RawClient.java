package conclave.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.protocol.WatcherEvent;
import conclave.protocol.Xid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A ZooKeeper client that sends and receives single frames, without pings or retries. Every read
 * has a time limit.
 */
public final class RawClient extends FrameSocket {
  public static final int DEADLINE_MS = 20_000;
  private static final int SESSION_TIMEOUT_MS = 30_000;

  /** Events that arrived before the replies that {@link #call} waited for. */
  private final List<Frame> events = new ArrayList<>();

  private int lastXid;
  private long sessionId;
  private byte[] password = new byte[SessionPassword.LENGTH];

  /** A reply or an event; {@code body} follows the header. */
  public record Frame(ReplyHeader header, JuteReader body) {
    public int xid() {
      return header.xid();
    }

    public long zxid() {
      return header.zxid();
    }

    public int error() {
      return header.err();
    }

    public boolean isEvent() {
      return xid() == Xid.NOTIFICATION;
    }

    public WatcherEvent event() {
      return WatcherEvent.read(body);
    }
  }

  private RawClient(Socket socket) throws IOException {
    super(socket);
  }

  /** Uses a connected socket, for example one with TLS. */
  public static RawClient on(Socket socket) throws IOException {
    socket.setSoTimeout(DEADLINE_MS);
    return new RawClient(socket);
  }

  /** Connects without sending anything. */
  public static RawClient open(int port) throws IOException {
    return open(port, 0);
  }

  /** Connects with a small receive buffer, unless {@code receiveBytes} is 0. */
  public static RawClient open(int port, int receiveBytes) throws IOException {
    return new RawClient(connectSocket(port, receiveBytes, DEADLINE_MS));
  }

  /** Connects and creates a session. */
  public static RawClient connect(int port) throws IOException {
    return connect(port, SESSION_TIMEOUT_MS);
  }

  public static RawClient connect(int port, int sessionTimeoutMs) throws IOException {
    return open(port).requireSession(0, new byte[SessionPassword.LENGTH], sessionTimeoutMs);
  }

  /** Creates a session on this connection. */
  public RawClient withSession() throws IOException {
    return requireSession(0, new byte[SessionPassword.LENGTH], SESSION_TIMEOUT_MS);
  }

  /** Resumes a session on this connection. */
  public RawClient withSession(long id) throws IOException {
    return requireSession(id, SessionPassword.of(id), SESSION_TIMEOUT_MS);
  }

  private RawClient requireSession(long id, byte[] passwd, int timeoutMs) throws IOException {
    try {
      if (handshake(id, passwd, timeoutMs).sessionId() == 0) {
        throw new IOException("the server refused a session");
      }
      return this;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  public ConnectResponse handshake(long id, byte[] passwd, int timeoutMs) throws IOException {
    sendHandshake(id, passwd, timeoutMs);
    return readHandshake();
  }

  public void sendHandshake(long id, byte[] passwd, int timeoutMs) throws IOException {
    sendBytes(handshakeFrame(id, passwd, timeoutMs));
  }

  public static byte[] handshakeFrame(long id, byte[] passwd, int timeoutMs) {
    JuteWriter writer = new JuteWriter();
    new ConnectRequest(0, 0, timeoutMs, id, passwd, false).write(writer);
    return frame(writer.toByteArray());
  }

  public ConnectResponse readHandshake() throws IOException {
    ConnectResponse response = ConnectResponse.read(readRaw());
    sessionId = response.sessionId();
    byte[] granted = response.passwd();
    password = granted == null ? new byte[SessionPassword.LENGTH] : granted;
    return response;
  }

  /** The session's id; 0 without a session. */
  public long sessionId() {
    return sessionId;
  }

  public byte[] password() {
    return password;
  }

  /** Returns a request as a frame. */
  public static byte[] frame(int xid, Request request) {
    return frame(xid, request.op().code(), request::write);
  }

  private static byte[] frame(int xid, int type, Consumer<JuteWriter> body) {
    JuteWriter writer = new JuteWriter();
    writer.writeInt(xid);
    writer.writeInt(type);
    body.accept(writer);
    return frame(writer.toByteArray());
  }

  /** Returns several requests as consecutive frames. */
  public static byte[] frames(int firstXid, List<? extends Request> requests) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    int xid = firstXid;
    for (Request request : requests) {
      all.writeBytes(frame(xid++, request));
    }
    return all.toByteArray();
  }

  public int nextXid() {
    return ++lastXid;
  }

  /** Sends a request and returns its xid. */
  public int send(Request request) throws IOException {
    int xid = nextXid();
    sendBytes(frame(xid, request));
    return xid;
  }

  /** Sends a request with any xid, type and body. */
  public void send(int xid, int type, Consumer<JuteWriter> body) throws IOException {
    sendBytes(frame(xid, type, body));
  }

  /** Sends a request with any xid, type and body, and returns the next reply or event. */
  public Frame request(int xid, int type, Consumer<JuteWriter> body) throws IOException {
    send(xid, type, body);
    return read();
  }

  /** Sends credentials, and returns the next reply or event. */
  public Frame auth(String scheme, String credentials) throws IOException {
    sendBytes(frame(Xid.AUTH, new Request.Auth(0, scheme, credentials.getBytes(UTF_8))));
    return read();
  }

  public void ping() throws IOException {
    sendBytes(frame(Xid.PING, new Request.Ping()));
  }

  /** Returns the content of the next frame. */
  public JuteReader readRaw() throws IOException {
    return new JuteReader(readFrame());
  }

  /** Returns the next reply or event. */
  public Frame read() throws IOException {
    JuteReader body = readRaw();
    return new Frame(ReplyHeader.read(body), body);
  }

  /** Returns the next reply; keeps earlier events for {@link #events}. */
  public Frame readReply() throws IOException {
    while (true) {
      Frame frame = read();
      if (!frame.isEvent()) {
        return frame;
      }
      events.add(frame);
    }
  }

  /** Sends a request and returns its reply, which must be the next one. */
  public Frame call(Request request) throws IOException {
    int xid = send(request);
    Frame reply = readReply();
    if (reply.xid() != xid) {
      throw new AssertionError("sent xid " + xid + ", was answered " + reply.header());
    }
    return reply;
  }

  /** Like {@link #call}, for a request that must succeed. */
  public Frame ok(Request request) throws IOException {
    Frame reply = call(request);
    if (reply.error() != 0) {
      throw new AssertionError(request + " was answered " + reply.header());
    }
    return reply;
  }

  public List<Frame> events() {
    return events;
  }
}
