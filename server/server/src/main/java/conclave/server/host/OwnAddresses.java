package conclave.server.host;

import conclave.server.config.ServerConfig;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the names on which ports listen. In a cluster, they may appear after the server. */
public final class OwnAddresses {
  private static final Logger LOG = LoggerFactory.getLogger("conclave.server.OwnAddresses");
  private static final long PAUSE_MS = 250;
  private static final int ATTEMPTS_PER_WARNING = 240;

  private OwnAddresses() {}

  /** Blocks until the name has an address of this machine. Returns an IP address at once. */
  public static InetSocketAddress await(ServerConfig.Listener listener)
      throws InterruptedIOException {
    String host = listener.host();
    boolean isName = host != null && NetUtil.createByteArrayFromIpAddressString(host) == null;
    for (long attempt = 0; ; attempt++) {
      InetSocketAddress address = listener.toSocketAddress();
      if (!isName || !address.isUnresolved() && isOwn(address.getAddress())) {
        return address;
      }
      if (attempt % ATTEMPTS_PER_WARNING == 0) {
        LOG.warn(
            "Cannot listen on {}:{}: the name has no address of this machine. Waiting for it.",
            host,
            listener.port());
      }
      try {
        Thread.sleep(PAUSE_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for the name " + host);
      }
    }
  }

  private static boolean isOwn(InetAddress address) {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
