package conclave.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.replica.ExpiryPause;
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
  private static final int SHED = -1;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

  /** The client's port for each accepted connection. */
  private final BlockingQueue<Integer> outcomes = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void lateConnectionsAreShedOnlyAfterAClientHasGivenUp() throws Exception {
    Channel listener =
        IoLoops.bind(
            IoLoops.newBootstrap(
                loop, each -> outcomes.add(((InetSocketAddress) each.remoteAddress()).getPort())),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    listener.pipeline().addFirst(new BacklogShedder(() -> outcomes.add(SHED)));
    loop.submit(() -> listener.config().setAutoRead(false)).sync();

    try (Socket patient = connect(listener)) {
      connect(listener).close();
      try (Socket late = connect(listener)) {
        loop.schedule(
            () -> listener.config().setAutoRead(true),
            ExpiryPause.LATE_MS + 50,
            TimeUnit.MILLISECONDS);

        assertThat(new int[] {outcomes.take(), outcomes.take(), outcomes.take()})
            .containsExactlyInAnyOrder(patient.getLocalPort(), SHED, SHED);
        assertThat(late.getInputStream().read()).isNegative();
      }
      try (Socket fresh = connect(listener)) {
        assertThat(outcomes.take()).isEqualTo(fresh.getLocalPort());
      }
    }
  }

  private static Socket connect(Channel listener) throws Exception {
    InetSocketAddress address = (InetSocketAddress) listener.localAddress();
    return new Socket(address.getAddress(), address.getPort());
  }
}
