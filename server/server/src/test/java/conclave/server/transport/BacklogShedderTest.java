package conclave.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.ExpiryPause;
import conclave.server.loop.Clock;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class BacklogShedderTest {
  private enum Outcome {
    ACCEPTED,
    SHED
  }

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

  private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void lateConnectionsAreShedOnlyWhileManyClientsGiveUp() throws Exception {
    Channel listener =
        IoLoops.bind(
            IoLoops.newBootstrap(loop, each -> outcomes.add(Outcome.ACCEPTED)),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    listener
        .pipeline()
        .addFirst(
            new BacklogShedder(Clock.SYSTEM::monotonicMs, client -> outcomes.add(Outcome.SHED)));

    assertThat(countShedAfterAPause(listener, BacklogShedder.MANY_CLIENTS + 1)).isEqualTo(2);
    assertThat(countShedAfterAPause(listener, 3)).as("beside a few probes").isZero();
  }

  /** So many clients give up during a pause, and a last one waits. */
  private int countShedAfterAPause(Channel listener, int impatient) throws Exception {
    // The kernel's clock is coarse, so the pause begins before the first connection.
    loop.submit(() -> listener.config().setAutoRead(false)).sync();
    loop.schedule(() -> {}, 50, TimeUnit.MILLISECONDS).sync();
    for (int i = 0; i < impatient; i++) {
      connect(listener).close();
    }
    try (Socket patient = connect(listener)) {
      loop.schedule(
          () -> listener.config().setAutoRead(true),
          ExpiryPause.LATE_MS + 50,
          TimeUnit.MILLISECONDS);
      int shed = 0;
      for (int i = 0; i <= impatient; i++) {
        shed += outcomes.take() == Outcome.SHED ? 1 : 0;
      }
      return shed;
    }
  }

  private static Socket connect(Channel listener) throws Exception {
    InetSocketAddress address = (InetSocketAddress) listener.localAddress();
    return new Socket(address.getAddress(), address.getPort());
  }
}
