package conclave.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.LogLines;
import conclave.protocol.ConnectRequest;
import conclave.protocol.JuteReader;
import conclave.protocol.JuteWriter;
import conclave.protocol.MultiHeader;
import conclave.protocol.OpCode;
import conclave.protocol.Request;
import conclave.protocol.SessionPassword;
import conclave.replica.Submission;
import conclave.replica.session.SessionLoop;
import conclave.state.Caller;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client connection with a replica that runs at the same time. */
@Timeout(60)
class ClientConnectionTest {
  private static final String WATCHED = "/zookeeper/quota";

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private OneLoop server;
  private ClientConnection connection;

  private void open(String settings, Map<String, String> properties) throws Exception {
    server = new OneLoop(settings, properties);
    connection = server.run(() -> server.connect(channel));
    server.run(() -> channel.writeInbound(handshake()));
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .until(() -> !server.run(this::replies).isEmpty());
  }

  @AfterEach
  void close() throws InterruptedException {
    server.close();
  }

  private static ByteBuf handshake() {
    return frame(
        new ConnectRequest(0, 0, 10_000, 0, new byte[SessionPassword.LENGTH], false)::write);
  }

  private static ByteBuf frame(Consumer<JuteWriter> body) {
    JuteWriter writer = new JuteWriter();
    writer.writeInt(0);
    body.accept(writer);
    writer.putInt(0, writer.length() - 4);
    return Unpooled.copiedBuffer(writer.toByteArray());
  }

  private static ByteBuf request(int xid, OpCode op, Consumer<JuteWriter> body) {
    return frame(writer -> {
      writer.writeInt(xid);
      writer.writeInt(op.code());
      body.accept(writer);
    });
  }

  /** The frames that were sent since the last call. */
  private List<JuteReader> replies() {
    server.loop().flushOutput();
    List<JuteReader> frames = new ArrayList<>();
    for (ByteBuf left = channel.readOutbound(); left != null; left = channel.readOutbound()) {
      while (left.isReadable()) {
        byte[] bytes = new byte[left.readInt()];
        left.readBytes(bytes);
        frames.add(new JuteReader(bytes));
      }
      left.release();
    }
    return frames;
  }

  private static ByteBuf set(int xid, int bytes) {
    return request(
        xid,
        OpCode.SET_DATA,
        writer -> {
          writer.writeString(WATCHED);
          writer.writeBuffer(new byte[bytes]);
          writer.writeInt(-1);
        });
  }

  @Test
  void connectionClosedBeforeItsNewSessionIsForgotten() throws Exception {
    server = new OneLoop("", Map.of());
    assertThat(isForgotten(connectBriefly(handshake()))).isTrue();
  }

  @Test
  void connectionClosedBeforeItsRenewedSessionIsForgotten() throws Exception {
    open("", Map.of());
    long id = connection.session().sessionId();
    ConnectRequest again = new ConnectRequest(0, 0, 10_000, id, SessionPassword.of(id), false);
    assertThat(isForgotten(connectBriefly(frame(again::write)))).isTrue();
  }

  private ClientConnection connectBriefly(ByteBuf handshake) throws Exception {
    ClientConnection closed =
        server.run(() -> {
          EmbeddedChannel shortLived = new EmbeddedChannel();
          ClientConnection made = server.connect(shortLived);
          shortLived.writeInbound(handshake);
          shortLived.close();
          return made;
        });
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .until(() -> server.tree().lastAppliedZxid() == 1 && server.loop().inFlight() == 0);
    return closed;
  }

  /**
   * Closes the session. The replica refuses requests of a connection that it has closed until it
   * learns that the client has disconnected.
   */
  private boolean isForgotten(ClientConnection closed) throws Exception {
    Caller caller = new Caller(closed.session().sessionId(), 0, List.of());
    server.replica().submit(new Submission(null, caller, new Request.CloseSession(), 0));
    server.replica().flush();
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .until(() -> server.tree().lastAppliedZxid() == 2);
    Submission late = new Submission(closed.session(), caller, new Request.Sync("/"), 0);
    server.run(() -> {
      server.replica().submit(late);
      server.replica().flush();
      return null;
    });
    // The session doesn't know of this request, so its answer counts below 0.
    Awaitility.await().atMost(Duration.ofSeconds(50)).until(() -> server.loop().inFlight() == -1);
    return !late.isLost();
  }

  /** The client must not wait for a reply that can't be sent. */
  @Test
  @Tag("full")
  void aReplyThatIsTooLargeEndsItsConnection() throws Exception {
    int changes = SessionLoop.MAX_REPLY_BYTES / 77 + 1;
    open("", Map.of("jute.maxbuffer", "30000000"));
    server.run(() -> channel.writeInbound(request(1, OpCode.MULTI, out -> setRoot(out, changes))));
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> server.run(() -> replies().isEmpty() && !channel.isOpen()));
  }

  private static void setRoot(JuteWriter writer, int times) {
    for (int i = 0; i < times; i++) {
      MultiHeader.write(writer, OpCode.SET_DATA.code(), false, -1);
      writer.writeString("/");
      writer.writeInt(-1);
      writer.writeInt(-1);
    }
    MultiHeader.writeEnd(writer);
  }

  /** OpenSSL begins with version 3.1, Java with 3.3. */
  @ParameterizedTest
  @ValueSource(bytes = {0, 1, 3, 4})
  void tlsWithoutEncryptionIsNamed(byte version) throws Exception {
    server = new OneLoop("", Map.of());
    try (LogLines log = new LogLines(ClientPort.class)) {
      server.run(() -> {
        server.connect(channel);
        return channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16, 3, version, 1, 0x7c}));
      });
      assertThat(log.messages())
          .singleElement(InstanceOfAssertFactories.STRING)
          .contains("TLS on a port without it");
    }
  }

  /** The event loop delivers no reply before the action has returned. */
  @ParameterizedTest
  @ValueSource(strings = {"maxClientRequestBytes", "maxRequestBytes"})
  void aClientWithTooManyRequestBytesInFlightIsNotRead(String limit) throws Exception {
    open(limit + "=100000\n", Map.of());
    List<Boolean> isRead =
        server.run(() -> {
          List<Boolean> afterEach = new ArrayList<>();
          for (int xid = 1; xid <= 2; xid++) {
            channel.writeInbound(set(xid, 60_000));
            afterEach.add(channel.config().isAutoRead());
          }
          return afterEach;
        });
    assertThat(isRead).containsExactly(true, false);
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .until(() -> server.run(() -> channel.config().isAutoRead()));
    assertThat(server.run(this::replies)).extracting(JuteReader::readInt).containsExactly(1, 2);
  }
}
