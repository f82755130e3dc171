package conclave.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.FrameRelay.Fault;
import conclave.harness.FrameRelay.Where;
import conclave.protocol.OpCode;
import conclave.protocol.Xid;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays both the client and the server. */
class FrameRelayTest {
  private ServerSocket listening;
  private FrameRelay relay;
  private FrameSocket client;
  private FrameSocket server;

  @BeforeEach
  void start() throws IOException {
    listening = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    relay = new FrameRelay(listening::getLocalPort);
    shakeHands();
  }

  @AfterEach
  void stop() throws IOException {
    relay.close();
    client.close();
    server.close();
    listening.close();
  }

  private FrameSocket connect() throws IOException {
    return RawClient.open(Integer.parseInt(relay.connectString().split(":")[1]));
  }

  private void shakeHands() throws IOException {
    client = connect();
    Socket accepted = listening.accept();
    server = RawClient.on(accepted);
    client.sendFrame(new byte[] {1});
    server.sendFrame(server.readFrame());
    assertThat(client.readFrame()).containsExactly(1);
  }

  private static byte[] message(int xid, OpCode op) {
    return ByteBuffer.allocate(8).putInt(xid).putInt(op.code()).array();
  }

  private static void passes(FrameSocket from, FrameSocket to, int xid, OpCode op)
      throws IOException {
    from.sendFrame(message(xid, op));
    assertThat(to.readFrame()).isEqualTo(message(xid, op));
  }

  @Test
  void pingsAndRestoredWatchesDoNotCount() throws IOException {
    List<OpCode> seen = new CopyOnWriteArrayList<>();
    relay.beforeEach(seen::add);
    passes(client, server, Xid.PING, OpCode.PING);
    passes(client, server, Xid.SET_WATCHES, OpCode.SET_WATCHES);
    passes(client, server, 1, OpCode.DELETE);
    assertThat(relay.requests()).isEqualTo(1);
    assertThat(seen).containsExactly(OpCode.DELETE);
  }

  @Test
  void theChosenRequestIsLostOnce() throws IOException {
    passes(client, server, 1, OpCode.EXISTS);
    relay.injectAt(2, Fault.REQUEST_LOST);
    passes(client, server, 2, OpCode.EXISTS);
    assertThat(relay.hasOccurred()).isFalse();
    client.sendFrame(message(3, OpCode.EXISTS));
    assertThat(server.readFrameOrEnd()).isNull();
    assertThat(relay.hasOccurred()).isTrue();
    shakeHands();
    passes(client, server, 3, OpCode.EXISTS);
  }

  @Test
  void aTornRequestEndsWithinItsFrame() throws IOException {
    relay.injectAt(1, Fault.REQUEST_TORN);
    client.sendFrame(message(1, OpCode.EXISTS));
    assertThatThrownBy(server::readFrameOrEnd).isInstanceOf(EOFException.class);
  }

  @Test
  void eventsPassUntilTheLostReply() throws IOException {
    relay.injectAt(1, Fault.ANSWER_LOST);
    passes(client, server, 1, OpCode.DELETE);
    passes(server, client, Xid.NOTIFICATION, OpCode.DELETE);
    server.sendFrame(message(1, OpCode.DELETE));
    assertThat(client.readFrameOrEnd()).isNull();
  }

  @Test
  void aStalledReplyLeavesTheConnectionOpenAndSilent() throws IOException {
    relay.injectAt(1, Fault.ANSWER_STALLED);
    passes(client, server, 1, OpCode.DELETE);
    server.sendFrame(message(1, OpCode.DELETE));
    server.sendFrame(message(Xid.PING, OpCode.PING));
    passes(client, server, 2, OpCode.EXISTS);
    server.close();
    assertThat(client.readFrameOrEnd()).isNull();
  }

  @Test
  void aCutAlsoDropsEventsAndCanLastUntilTheRelayIsOpened() throws IOException {
    relay.cutAtNext(OpCode.DELETE, Where.BEFORE_THE_CLIENT, true);
    passes(client, server, 1, OpCode.EXISTS);
    passes(client, server, 2, OpCode.DELETE);
    server.sendFrame(message(Xid.NOTIFICATION, OpCode.DELETE));
    server.sendFrame(message(2, OpCode.DELETE));
    assertThat(client.readFrameOrEnd()).isNull();
    try (FrameSocket refused = connect()) {
      assertThat(refused.closedByServer()).isTrue();
    }
    relay.open();
    shakeHands();
    passes(client, server, 3, OpCode.DELETE);
  }
}
