package conclave.simulator;

import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.replica.session.ClientLink;
import conclave.replica.session.ClientSession;
import conclave.replica.session.ReadAhead;
import conclave.state.WatchEvent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's connection at its member: production's {@link ClientSession}, simulated socket. */
final class ServerConnection implements ClientLink, Network.Handler {
  private static final int PACKET_HEADER_BYTES = 64;

  /** Shorter requests are limited by their number alone. */
  private static final int COUNTED_BYTES = 1024;

  /** Some hundred requests, so that clients reach it. */
  private static final int MAX_READ_AHEAD_BYTES = 32 * 1024;

  private final SimulatedClients clients;
  final Network.End end;
  final ClientSession session;

  /** Frames in the socket. */
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();

  private final ReadAhead readAhead;

  /** The client receives whole frames, so the pieces of a long reply are joined here. */
  private final JuteWriter pieces = new JuteWriter(0);

  private int longReplyBytes;

  private boolean isEstablished;
  private boolean isCheckScheduled;

  ServerConnection(SimulatedClients clients, Network.End end, String address) {
    this.clients = clients;
    this.end = end;
    List<Id> ids = List.of(new Id("ip", address));
    this.session = clients.host.ensemble.mutation().newSession(clients, this, ids);
    this.readAhead = new ReadAhead(session, MAX_READ_AHEAD_BYTES);
  }

  // --- from the client

  @Override
  public void received(Object frame) {
    clients.run(() -> {
      unread.addLast((byte[]) frame);
      resume();
    });
  }

  @Override
  public void resume() {
    for (byte[] frame = nextFrame(); frame != null; frame = nextFrame()) {
      int length = frame.length - Integer.BYTES;
      session.processFrame(
          new JuteReader(frame, Integer.BYTES, length), length < COUNTED_BYTES ? 0 : length);
    }
    while (readAhead.isReading() && !unread.isEmpty()) {
      readAhead.add(unread.removeFirst());
      clients.touched(session);
    }
    if (isPaused() && !isCheckScheduled) {
      isCheckScheduled = true;
      long intervalMs = session.hasSession() ? Math.min(1_000, session.timeoutMs() / 4) : 100;
      clients.runAfter(intervalMs * Scheduler.MS, this::check);
    }
  }

  /** Returns the frame that the session processes next, or null. */
  private byte @Nullable [] nextFrame() {
    if (!session.acceptsFrames()) {
      return null;
    }
    byte[] frame = readAhead.poll();
    if (frame == null && !unread.isEmpty()) {
      // The session may have to wait from here on.
      session.touch();
      if (!session.acceptsFrames()) {
        return null;
      }
      frame = unread.removeFirst();
      session.bytesReceived(frame.length);
      clients.touched(session);
    }
    return frame;
  }

  private boolean isPaused() {
    return session.isOpen() && (!unread.isEmpty() || readAhead.isActive());
  }

  /** The server's periodic check. Simulated clients take all their replies. */
  private void check() {
    isCheckScheduled = false;
    if (isPaused()) {
      readAhead.check(true, true);
      resume();
    }
  }

  @Override
  public void authenticate(int xid, Request request) {
    session.replyToAuthentication(xid, ErrorCode.OK, Reply.NOTHING);
  }

  @Override
  public void closed() {
    clients.run(session::inputEnded);
  }

  @Override
  public void closeAfterClient() {
    clients.run(() -> {
      session.disconnected();
      clients.remove(this);
    });
  }

  // --- to the client

  @Override
  public void sendReply(byte[] frame, int length) {
    if (!isEstablished) {
      isEstablished = true;
      clients.touched(session);
    }
    checkMayBeginFrame();
    end.send(Arrays.copyOf(frame, length), PACKET_HEADER_BYTES + length);
  }

  @Override
  public void beginPieces(int frameBytes) {
    checkMayBeginFrame();
    longReplyBytes = frameBytes;
  }

  @Override
  public void sendPiece(byte[] piece, int length) {
    pieces.writeRaw(piece, 0, length);
    if (pieces.length() == longReplyBytes) {
      pieces.reset();
      sendReply(pieces.array(), longReplyBytes);
    }
  }

  private void checkMayBeginFrame() {
    clients.checkMayReply();
    if (pieces.length() > 0 && session.isServing()) {
      throw new Violation(
          "nothing is sent between the pieces of a reply", "session=" + session.sessionId());
    }
  }

  @Override
  public void sendEvent(WatchEvent event, byte[] frame) {
    checkMayBeginFrame();
    end.send(frame, PACKET_HEADER_BYTES + frame.length);
  }

  @Override
  public boolean isBackedUp() {
    return false;
  }

  @Override
  public void closeAfterReplies() {
    close();
  }

  @Override
  public void close() {
    session.close();
    end.close();
    closeAfterClient();
  }
}
