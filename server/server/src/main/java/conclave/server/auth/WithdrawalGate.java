package conclave.server.auth;

import conclave.protocol.security.Withdrawals;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/**
 * Knows the withdrawn certificates, and closes their connections when the list changes. All ports
 * of a server share one. Thread-safe.
 */
public final class WithdrawalGate {
  /** The connections, by the place of their TLS handlers. */
  private final Map<ChannelHandlerContext, X509Certificate> open = new ConcurrentHashMap<>();

  private volatile Withdrawals list = Withdrawals.NONE;

  /**
   * The gate at one kind of port.
   *
   * @param hasMetrics whether it serves {@code /metrics} to the certificates that are only for that
   */
  public record Port(WithdrawalGate gate, boolean hasMetrics) {}

  public Withdrawals list() {
    return list;
  }

  public boolean isWithdrawn(X509Certificate certificate) {
    return CertificateMarks.isWithdrawn(certificate, list);
  }

  /** Applies another list. Doesn't block; the connections close on their event loops. */
  public void update(Withdrawals next) {
    list = next;
    open.forEach(this::checkLater);
  }

  private void checkLater(ChannelHandlerContext connection, X509Certificate certificate) {
    try {
      connection.executor().execute(() -> closeIfWithdrawn(connection, certificate));
    } catch (RejectedExecutionException portIsClosing) {
      open.remove(connection);
    }
  }

  /** Remembers a connection from the end of its handshake. */
  void watch(SslHandler handler) {
    handler
        .handshakeFuture()
        .addListener(ended -> {
          X509Certificate certificate = ended.isSuccess() ? ClientTls.certificateOf(handler) : null;
          if (certificate != null && ended.getNow() instanceof Channel channel) {
            ChannelHandlerContext connection = channel.pipeline().context(handler);
            if (connection != null) {
              open.put(connection, certificate);
              channel.closeFuture().addListener(closed -> open.remove(connection));
              // The list may have changed since the check.
              closeIfWithdrawn(connection, certificate);
            }
          }
        });
  }

  /** Closes the socket itself, because HTTP/2 would wait for its open streams. */
  private void closeIfWithdrawn(ChannelHandlerContext connection, X509Certificate certificate) {
    if (isWithdrawn(certificate)) {
      connection.close();
    }
  }
}
