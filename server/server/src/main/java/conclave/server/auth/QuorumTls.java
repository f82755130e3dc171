package conclave.server.auth;

import conclave.server.config.ServerConfig.Tls;
import conclave.server.names.HostResolver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS between servers. A server uses the same certificate for incoming and outgoing connections.
 *
 * <p>Certificates must match the host at the other end, unless {@code
 * ssl.quorum.hostnameVerification} is false. In {@code fips-mode}, ZooKeeper omits the reverse
 * look-up, or, before 3.9.6, the whole check. Here the mode has no effect.
 */
public final class QuorumTls implements AutoCloseable {
  /**
   * The limit for a handshake. On a very busy machine, a handshake that begins again only adds to
   * the load that has delayed it.
   */
  public static final int HANDSHAKE_LIMIT_MS = 120_000;

  private record Sides(TlsSide accepting, TlsSide connecting, OwnKeys keys) {}

  private final ReloadedContext<Sides> context;
  private final HandshakeThreads threads = new HandshakeThreads();
  private volatile WithdrawalGate.@Nullable Port gate;

  /**
   * Loads the stores.
   *
   * @param members returns the members' configured hosts
   * @throws TlsException if the settings are unusable
   */
  public QuorumTls(Tls tls, Supplier<Set<String>> members, HostResolver resolver)
      throws TlsException {
    HostCheck hosts = new HostCheck(tls.allowReverseDnsLookup(), members, resolver);
    HostCheck ofClients = tls.clientHostnameVerification() ? hosts : null;
    HostCheck ofServers = tls.hostnameVerification() ? hosts : null;
    RenewalChecks checks = RenewalChecks.ofMember(tls, members);
    this.context =
        new ReloadedContext<>(
            checks,
            material ->
                new Sides(
                    TlsContext.accepting(tls, material, ofClients),
                    TlsContext.connecting(tls, material, ofServers),
                    material.keys(tls.connectingKeyStore())));
    if (tls.certReload()) {
      threads.watch(context::reloadIfChanged);
    }
    threads.keepComputingThread();
  }

  /** Logs which library computes TLS, now and after a change. */
  public void logProvider() {
    context.logProviders("between servers");
  }

  /** Lets the gate check the certificates of later connections; null for no check. */
  public void checkBy(WithdrawalGate.@Nullable Port port) {
    gate = port;
  }

  /** The handler for an incoming connection; must be first in the pipeline. */
  public SslHandler newAcceptor(ByteBufAllocator allocator, InetSocketAddress remote) {
    return newHandler(
        Sides::accepting, allocator, remote.getAddress().getHostAddress(), remote.getPort());
  }

  /**
   * The handler for an incoming connection that may use TLS or not. Removes itself after the first
   * byte.
   */
  public ChannelHandler newDetector(InetSocketAddress remote) {
    return TlsDetector.adding(allocator -> newAcceptor(allocator, remote));
  }

  /**
   * The handler for an outgoing connection.
   *
   * @param host the configured name
   */
  public SslHandler newConnector(ByteBufAllocator allocator, String host, int port) {
    return newHandler(Sides::connecting, allocator, host, port);
  }

  private SslHandler newHandler(
      Function<Sides, TlsSide> side, ByteBufAllocator allocator, String host, int port) {
    SslHandler handler =
        context.apply(sides ->
            side.apply(sides)
                .newHandler(
                    allocator,
                    host,
                    port,
                    threads.computing(),
                    threads.waiting(),
                    CertificateRules.Port.withoutNames(gate)));
    handler.setHandshakeTimeoutMillis(HANDSHAKE_LIMIT_MS);
    return handler;
  }

  /** Whether a certificate has that name or IP address. */
  public static boolean isFor(X509Certificate certificate, String host) {
    return HostCheck.has(certificate, host);
  }

  /** Returns the reason for a failed handshake. */
  public static String reason(SSLException failure) {
    return "TLS: " + HandshakeFailure.reason(failure);
  }

  /** Returns the certificates with which this server connects to members. */
  public Stream<X509Certificate> ownCertificates() {
    return context.get().keys().chains().stream().map(chain -> chain.get(0));
  }

  /** The dates of the certificates in use. */
  public Validity validity() {
    return context.validity();
  }

  @Override
  public void close() {
    threads.close();
    context.close();
  }
}
