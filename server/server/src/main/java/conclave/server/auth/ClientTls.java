package conclave.server.auth;

import conclave.http.SocketShare;
import conclave.server.admin.ClientCertificate;
import conclave.server.config.HeapShares;
import conclave.server.config.ServerConfig;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS of the ports for clients. With {@code client.certReload}, changed stores are loaded within a
 * second or two; a store that cannot be loaded leaves the former one in use.
 */
public final class ClientTls implements AutoCloseable {

  final ReloadedContext<AcceptedClients> context;
  private final PresentedCertificates presented = new PresentedCertificates(InstantSource.system());
  private final HandshakeThreads threads = new HandshakeThreads();

  /** Leaves half of the cores to the connected clients. */
  private final HandshakeQueue handshakes =
      new HandshakeQueue(
          threads.computing(),
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          () -> System.nanoTime() / 1_000_000);

  private final SocketShare connections =
      new SocketShare(HeapShares.OF_THIS_JVM.tlsConnections(), client -> {});

  private final HostResolver resolver;
  private volatile WithdrawalGate.@Nullable Port gate;
  private final @Nullable MemberCertificates members;
  private final CertificateIdentities identities;

  /**
   * Loads the stores.
   *
   * @throws TlsException if the settings are unusable
   */
  public ClientTls(Tls tls) throws TlsException {
    this(tls, NameService.SYSTEM);
  }

  ClientTls(Tls tls, NameService names) throws TlsException {
    this(tls, names, null, false);
  }

  /** Loads the stores of a member's ports for clients, which also admit the members. */
  public static ClientTls forClients(ServerConfig config) throws TlsException {
    ClientTls ports = new ClientTls(config.clientTls(), NameService.SYSTEM, config, true);
    ports.context.logProviders("for clients");
    return ports;
  }

  /**
   * Loads the stores of a member's AdminServer or console.
   *
   * @param name of the port, for the log
   */
  public static ClientTls forOperators(String name, Tls tls, Supplier<ServerConfig> config)
      throws TlsException {
    ClientTls port = new ClientTls(tls, NameService.SYSTEM, config.get(), false);
    port.followMembers(config);
    port.context.logProviders("for " + name);
    return port;
  }

  private ClientTls(
      Tls tls, NameService names, @Nullable ServerConfig config, boolean trustsMembers)
      throws TlsException {
    this.members = config == null ? null : new MemberCertificates(config);
    this.identities =
        config == null ? new CertificateIdentities() : new CertificateIdentities(config);
    RenewalChecks checks =
        members == null
            ? RenewalChecks.ofPort(tls, Set::of, null, List.of())
            : members.renewalChecks(tls);
    this.resolver = new HostResolver(names);
    HostCheck hosts =
        tls.clientHostnameVerification()
            ? new HostCheck(tls.allowReverseDnsLookup(), Set::of, resolver)
            : null;
    boolean hasHttp2 = trustsMembers && config != null && config.ports().etcd().usesTls();
    this.context =
        new ReloadedContext<>(
            checks,
            material ->
                AcceptedClients.create(tls, material, hosts, members, trustsMembers, hasHttp2));
    if (tls.certReload()) {
      threads.watch(context::reloadIfChanged);
    }
    threads.keepComputingThread();
  }

  /** Sets a short task that runs repeatedly while clients wait long for their handshakes. */
  public void onDelayedHandshakes(Runnable task) {
    handshakes.onDelay(task);
  }

  /** From now on, takes the ensemble's members from this source. */
  public void followMembers(Supplier<ServerConfig> config) {
    if (members != null) {
      members.follow(config);
    }
  }

  /** Lets the names of these certificates of members bypass the port's list of names. */
  public void recogniseMembers(Supplier<Stream<X509Certificate>> certificates) {
    if (members != null) {
      members.recognise(certificates);
    }
  }

  /** Lets the gate check the certificates of later connections; null for no check. */
  public void checkBy(WithdrawalGate.@Nullable Port port) {
    gate = port;
  }

  /** The handler for a connection to a TLS port; must be first in the pipeline. */
  public SslHandler newHandler(ByteBufAllocator allocator, InetSocketAddress remote) {
    return newHandler(
        allocator,
        remote,
        false,
        connections,
        new CertificateRules.Port(gate, identities::ofClient));
  }

  /**
   * Like {@link #newHandler}, for a port on which a certificate names a user of etcd.
   *
   * @param offersHttp2 whether the port serves HTTP/2
   */
  public SslHandler newEtcdHandler(
      ByteBufAllocator allocator, InetSocketAddress remote, boolean offersHttp2) {
    // The port for probes has few connections, and must answer while the others are full.
    SocketShare share = offersHttp2 ? connections : SocketShare.unlimited();
    return newHandler(
        allocator,
        remote,
        offersHttp2,
        share,
        new CertificateRules.Port(gate, identities::ofEtcdClient));
  }

  private SslHandler newHandler(
      ByteBufAllocator allocator,
      InetSocketAddress remote,
      boolean offersHttp2,
      SocketShare share,
      CertificateRules.Port port) {
    CheckedSslHandler handler =
        context.apply(clients ->
            clients.newHandler(
                allocator, remote, offersHttp2, handshakes, threads.waiting(), port, presented));
    handler.limitBy(share);
    return handler;
  }

  /**
   * The handler for a connection that may use TLS or not ({@code client.portUnification}); must be
   * first in the pipeline. Removes itself after the first byte.
   *
   * @param whenTls called on the event loop before the handshake if the connection uses TLS
   */
  public ChannelHandler newDetector(InetSocketAddress remote, Consumer<SslHandler> whenTls) {
    return TlsDetector.adding(allocator -> {
      SslHandler handler = newHandler(allocator, remote);
      whenTls.accept(handler);
      return handler;
    });
  }

  /**
   * Discards all that a connection's client sends from now on, if it uses TLS. At the client's
   * close_notify, BoringSSL's engine would close both directions, and so lose a later answer.
   */
  public static void ignoreInput(Channel channel) {
    HelloHandler tls = channel.pipeline().get(HelloHandler.class);
    if (tls != null) {
      tls.ignoreInput();
      channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }
  }

  /** Returns a context that connects with a server's own stores. It verifies no host names. */
  public static SSLContext outgoingContext(Tls tls) throws TlsException {
    return CommandTls.ofServer(tls);
  }

  /** The client's certificate after a successful handshake; null if it sent none. */
  public static @Nullable X509Certificate certificateOf(SslHandler handler) {
    return CheckedSslHandler.chainOf(handler.engine().getSession()).stream()
        .findFirst()
        .orElse(null);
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
    return validity().expiry();
  }

  /** The dates of the certificates in use. */
  public Validity validity() {
    return context.validity();
  }

  @Override
  public void close() {
    threads.close();
    resolver.close();
    context.close();
  }
}
