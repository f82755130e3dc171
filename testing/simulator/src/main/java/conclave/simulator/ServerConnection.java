package conclave.simulator;

import conclave.protocol.ErrorCode;
import conclave.protocol.Id;
import conclave.protocol.JuteReader;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.replica.session.ClientLink;
import conclave.replica.session.ClientSession;
import conclave.state.WatchEvent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/** A client's connection at its member: production's {@link ClientSession}, simulated socket. */
final class ServerConnection implements ClientLink, Network.Handler {
  private static final int PACKET_HEADER_BYTES = 64;

  /** Shorter requests are limited by their number alone. */
  private static final int COUNTED_BYTES = 1024;

  private final SimulatedClients clients;
  final Network.End end;
  final ClientSession session;

  /** Frames that the session doesn't take yet. */
  private final ArrayDeque<byte[]> unread = new ArrayDeque<>();

  private boolean isEstablished;
  private boolean isCheckScheduled;

  ServerConnection(SimulatedClients clients, Network.End end, String address) {
    this.clients = clients;
    this.end = end;
    List<Id> ids = List.of(new Id("ip", address));
    this.session = clients.host.ensemble.mutation().newSession(clients, this, ids);
  }

  // --- from the client

  @Override
  public void received(Object frame) {
    clients.run(
        () -> {
          unread.addLast((byte[]) frame);
          resume();
        });
  }

  @Override
  public void resume() {
    while (!unread.isEmpty() && session.acceptsFrames()) {
      byte[] frame = unread.removeFirst();
      int length = frame.length - Integer.BYTES;
      session.bytesReceived(frame.length);
      clients.touched(session);
      session.processFrame(
          new JuteReader(frame, Integer.BYTES, length), length < COUNTED_BYTES ? 0 : length);
    }
    if (!unread.isEmpty() && session.isOpen() && !isCheckScheduled) {
      isCheckScheduled = true;
      clients.runAfter(Scheduler.SECOND, this::extendUnread);
    }
  }

  /** As in the server, time in which the socket isn't read doesn't count towards the timeout. */
  private void extendUnread() {
    isCheckScheduled = false;
    if (!unread.isEmpty() && session.isOpen()) {
      session.touch();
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
    clients.run(
        () -> {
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
    clients.checkMayReply();
    end.send(Arrays.copyOf(frame, length), PACKET_HEADER_BYTES + length);
  }

  @Override
  public void sendEvent(WatchEvent event, byte[] frame) {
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
