package conclave.server.auth;

import conclave.server.admin.ClientCertificate;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * TLS of the ports for clients. With {@code client.certReload}, changed stores are loaded within a
 * second or two; a store that cannot be loaded leaves the former one in use.
 */
public final class ClientTls implements AutoCloseable {

  private final ReloadedContext<AcceptedClients> context;
  private final PresentedCertificates presented = new PresentedCertificates(InstantSource.system());
  private final HandshakeThreads threads = new HandshakeThreads();

  private final HostResolver resolver;
  private volatile WithdrawalGate.@Nullable Port gate;
  private final @Nullable MemberCertificates admitted;

  /**
   * Loads the stores.
   *
   * @throws TlsException if the settings are unusable
   */
  public ClientTls(Tls tls) throws TlsException {
    this(tls, NameService.SYSTEM);
  }

  ClientTls(Tls tls, NameService names) throws TlsException {
    this(tls, names, new RenewalChecks(List.of(RenewalChecks.Purpose.SERVER), Set::of, null), null);
  }

  /** Loads the stores of a member's ports for clients, which also admit the members. */
  public static ClientTls forClients(ServerConfig config) throws TlsException {
    Tls tls = config.clientTls();
    MemberCertificates members = new MemberCertificates(config);
    return new ClientTls(tls, NameService.SYSTEM, members.renewalChecks(tls.keyStore()), members);
  }

  /** Loads the stores of a member's AdminServer or console. */
  public static ClientTls forOperators(Tls tls, Supplier<ServerConfig> config) throws TlsException {
    MemberCertificates members = new MemberCertificates(config.get());
    members.follow(config);
    return new ClientTls(tls, NameService.SYSTEM, members.renewalChecks(tls.keyStore()), null);
  }

  private ClientTls(
      Tls tls, NameService names, RenewalChecks checks, @Nullable MemberCertificates admitted)
      throws TlsException {
    this.admitted = admitted;
    this.resolver = new HostResolver(names);
    HostCheck hosts =
        tls.clientHostnameVerification()
            ? new HostCheck(tls.allowReverseDnsLookup(), Set::of, resolver)
            : null;
    this.context =
        new ReloadedContext<>(
            checks, material -> AcceptedClients.create(tls, material, hosts, admitted));
    if (tls.certReload()) {
      threads.watch(context::reloadIfChanged);
    }
  }

  /** From now on, takes the ensemble's members from this source. */
  public void followMembers(Supplier<ServerConfig> config) {
    if (admitted != null) {
      admitted.follow(config);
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
        .newHandler(allocator, host, remote.getPort(), threads.waiting(), gate, presented);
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
    return CommandTls.ofServer(tls);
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

  /**
   * Whether a certificate that has passed the handshake is a member's, and not a client's. Its name
   * then belongs to the members' authority.
   */
  public boolean isOfMember(X509Certificate certificate) {
    return context.get().isOfMember(List.of(certificate));
  }

  /** Returns the certificates that clients have presented, in the order of their expiry. */
  public List<ClientCertificate> clientCertificates() {
    return presented.all();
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
