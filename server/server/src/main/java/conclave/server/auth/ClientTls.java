package conclave.server.auth;

import conclave.server.config.ServerConfig.Tls;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * TLS of the ports for clients. With {@code client.certReload}, changed stores are loaded within a
 * second or two; a store that cannot be loaded leaves the former one in use.
 */
public final class ClientTls implements AutoCloseable {

  private final ReloadedContext context;
  private final HandshakeThreads threads = new HandshakeThreads();

  private final HostResolver resolver;
  private volatile WithdrawalGate.@Nullable Port gate;

  /**
   * Loads the stores.
   *
   * @throws TlsException if the settings are unusable
   */
  public ClientTls(Tls tls) throws TlsException {
    this(tls, NameService.SYSTEM);
  }

  ClientTls(Tls tls, NameService names) throws TlsException {
    this.resolver = new HostResolver(names);
    HostCheck hosts =
        tls.clientHostnameVerification()
            ? new HostCheck(tls.allowReverseDnsLookup(), Set::of, resolver)
            : null;
    this.context = new ReloadedContext(tls, () -> TlsContext.accepting(tls, hosts));
    if (tls.certReload()) {
      threads.watch(context::reloadIfChanged);
    }
  }

  /** Checks the files of the stores now, and reloads changed ones. */
  void reloadIfChanged() {
    context.reloadIfChanged();
  }

  /** Lets the gate check the certificates of later connections; null for no check. */
  public void checkBy(WithdrawalGate.@Nullable Port port) {
    gate = port;
  }

  /** The handler for a connection to a TLS port; must be first in the pipeline. */
  public SslHandler newHandler(ByteBufAllocator allocator, InetSocketAddress remote) {
    String host =
        remote.getAddress() == null ? remote.getHostString() : remote.getAddress().getHostAddress();
    return context
        .get()
        .newHandler(
            allocator, host, remote.getPort(), ImmediateExecutor.INSTANCE, threads.waiting(), gate);
  }

  /**
   * The handler for a connection that may use TLS or not ({@code client.portUnification}); must be
   * first in the pipeline. Removes itself after the first byte.
   *
   * @param whenTls called on the event loop before the handshake if the connection uses TLS
   */
  public ChannelHandler newDetector(InetSocketAddress remote, Consumer<SslHandler> whenTls) {
    return TlsDetector.adding(
        allocator -> {
          SslHandler handler = newHandler(allocator, remote);
          whenTls.accept(handler);
          return handler;
        });
  }

  /** Returns a context that connects with a server's own stores. It verifies no host names. */
  public static SSLContext outgoingContext(Tls tls) throws TlsException {
    return ((JdkSslContext) TlsContext.buildClient(tls)).context();
  }

  /** The client's certificate after a successful handshake; null if it sent none. */
  public static @Nullable X509Certificate certificateOf(SslHandler handler) {
    try {
      Certificate[] chain = handler.engine().getSession().getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate certificate
          ? certificate
          : null;
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** When the certificate in use, or one of its chain, expires. */
  public Instant certificateExpiry() {
    return context.expiry();
  }

  @Override
  public void close() {
    threads.close();
    resolver.close();
  }
}
