package conclave.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Acl;
import conclave.protocol.EventType;
import conclave.protocol.Request;
import conclave.replica.Delivery;
import conclave.state.WatchEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReadsTest {
  private static final int QUESTIONS = 10_000;

  /** A reply is discarded when events arrive meanwhile, and made under the lock in the end. */
  @Test
  void whoAmIIsAnsweredDuringContinuousEvents() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    try (OneLoop server = new OneLoop("", Map.of())) {
      EmbeddedChannel channel = new EmbeddedChannel();
      ClientConnection connection = server.run(() -> server.connect(channel));
      IoLoop loop = server.loop();
      Thread deliverer = new Thread(() -> deliverEvents(loop, connection, isDone));
      deliverer.start();
      try {
        int answers = server.run(() -> ask(loop, connection, channel));
        assertThat(answers).isEqualTo(QUESTIONS);
      } finally {
        isDone.set(true);
        deliverer.join();
      }
    }
  }

  private static int ask(IoLoop loop, ClientConnection connection, EmbeddedChannel channel) {
    int answers = 0;
    for (int xid = 0; xid < QUESTIONS; xid++) {
      loop.beginTurn();
      connection.session().request(xid, new Request.WhoAmI(), 0, 0);
      connection.flush();
      ByteBuf reply = channel.readOutbound();
      answers += reply.getInt(4) == xid && reply.getInt(16) == 0 ? 1 : 0;
      reply.release();
    }
    return answers;
  }

  /** Takes the place of the replica, which delivers nothing in this test. */
  private static void deliverEvents(
      IoLoop loop, ClientConnection connection, AtomicBoolean isDone) {
    WatchEvent event = new WatchEvent(EventType.NODE_DATA_CHANGED, "/a", 1, Acl.OPEN);
    while (!isDone.get()) {
      if (!loop.hasDeliveries()) {
        loop.offer(new Delivery.Event(connection.session(), event));
      }
    }
  }
}
