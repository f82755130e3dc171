package conclave.server.members;

import conclave.server.admin.DaemonThreads;
import conclave.server.auth.ClientTls;
import conclave.server.config.ServerConfig.Listener;
import conclave.server.transport.ClientPort;
import java.io.IOException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the client port when a {@code reconfig} changes its address. Resolves the host and binds
 * the port in a separate thread, and retries until that succeeds or the address changes again.
 */
public final class MovingClientPort {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.MovingClientPort");
  private static final long FIRST_PAUSE_MS = 100;
  private static final long LONGEST_PAUSE_MS = 5_000;

  private final ClientPort clients;
  private final @Nullable ClientTls tls;
  private final IntConsumer moved;
  private int port;
  private volatile @Nullable Listener wanted;

  /**
   * @param port the current client port
   * @param moved called with the new port
   */
  public MovingClientPort(
      ClientPort clients, @Nullable ClientTls tls, int port, IntConsumer moved) {
    this.clients = clients;
    this.tls = tls;
    this.port = port;
    this.moved = moved;
  }

  /** Starts moving to another address; never blocks. */
  public void moveTo(Listener address) {
    wanted = address;

    DaemonThreads.onDemand("conclave-client-port").execute(() -> move(address));
  }

  private synchronized void move(Listener address) {
    long pauseMs = 0;
    while (address.equals(wanted)) {
      try {
        if (pauseMs > 0) {
          wait(pauseMs);
        }
        port = clients.move(port, address.toSocketAddress(), tls, true);
        moved.accept(port);
        return;
      } catch (InterruptedException e) {
        return;
      } catch (IOException e) {
        if (pauseMs == 0) {
          LOG.warn("{}. Clients still connect to port {}; trying again.", e.getMessage(), port);
        }
        pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, 2 * pauseMs));
      }
    }
  }

  /** Ends all attempts. */
  public void stop() {
    wanted = null;
  }
}
