package conclave.server;

import conclave.protocol.ConnectRequest;
import conclave.protocol.ConnectResponse;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.SessionPassword;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A client that sends and receives single frames of the protocol. */
final class WireClient implements AutoCloseable {

  private static final int TIMEOUT_MS = 20_000;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private long sessionId;

  /** A reply: its header and optional body. */
  record Answer(int xid, long zxid, int error, JuteReader body) {}

  private WireClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(TIMEOUT_MS);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
  }

  static WireClient on(Socket socket) throws IOException {
    return new WireClient(socket);
  }

  static WireClient to(int port) throws IOException {
    return new WireClient(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  /** Connects and creates a session. */
  WireClient withSession() throws IOException {
    return connect(0, new byte[SessionPassword.LENGTH]);
  }

  /** Connects and renews a session. */
  WireClient withSession(long id) throws IOException {
    return connect(id, SessionPassword.of(id));
  }

  private WireClient connect(long id, byte[] password) throws IOException {
    JuteWriter writer = new JuteWriter();
    new ConnectRequest(0, 0, 10_000, id, password, false).write(writer);
    sendFrame(writer);
    ConnectResponse response = ConnectResponse.read(new JuteReader(frame()));
    if (response.sessionId() == 0) {
      throw new IOException("no session");
    }
    sessionId = response.sessionId();
    return this;
  }

  /** The session's id; 0 without a session. */
  long sessionId() {
    return sessionId;
  }

  Answer request(int xid, int type, Consumer<JuteWriter> body) throws IOException {
    send(xid, type, body);
    return next();
  }

  /** Sends a request without reading the reply. */
  void send(int xid, int type, Consumer<JuteWriter> body) throws IOException {
    JuteWriter writer = new JuteWriter();
    writer.writeInt(xid);
    writer.writeInt(type);
    body.accept(writer);
    sendFrame(writer);
  }

  /** Sends only the beginning of a frame. */
  void sendPart(int frameBytes, int sentBytes) throws IOException {
    out.writeInt(frameBytes);
    out.write(new byte[sentBytes]);
  }

  /** The next event or reply. */
  Answer next() throws IOException {
    JuteReader answer = new JuteReader(frame());
    return new Answer(answer.readInt(), answer.readLong(), answer.readInt(), answer);
  }

  Answer auth(String scheme, String proof) throws IOException {
    return request(
        -4,
        100,
        writer -> {
          writer.writeInt(0);
          writer.writeString(scheme);
          writer.writeBuffer(proof.getBytes(StandardCharsets.UTF_8));
        });
  }

  /** Sends a four-letter word and reads until the server closes the connection. */
  String word(String word) throws IOException {
    out.write(word.getBytes(StandardCharsets.US_ASCII));
    return new String(in.readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Whether the server closes the connection without sending anything else. */
  boolean isEnded() throws IOException {
    return in.read() < 0;
  }

  private void sendFrame(JuteWriter body) throws IOException {
    out.writeInt(body.length());
    out.write(body.toByteArray());
  }

  private byte[] frame() throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
