package conclave.server.quorum;

import conclave.http.WorkerPool;
import conclave.protocol.HostPort;
import conclave.server.auth.ClientTls;
import conclave.server.auth.QuorumSasl;
import conclave.server.auth.QuorumTls;
import conclave.server.auth.SaslSetupException;
import conclave.server.auth.TlsDetector;
import conclave.server.auth.TlsException;
import conclave.server.auth.Validity;
import conclave.server.auth.WithdrawalGate;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.names.HostResolver;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encryption and authentication between servers. */
final class Security implements AutoCloseable {
  /** Further exchanges that need a key distribution centre fail and are retried later. */
  private static final int MOST_WAITING = 32;

  private final QuorumSecurity settings;
  private final HostResolver resolver;

  /** The certificate of each member's latest election connection. */
  private final Map<Long, X509Certificate> presented = new ConcurrentHashMap<>();

  private volatile Set<String> hosts;
  private volatile @Nullable QuorumTls tls;
  private volatile WithdrawalGate.@Nullable Port gate;
  private @Nullable QuorumSasl sasl;
  private @Nullable ExecutorService waiting;

  /**
   * The stores are loaded with {@code sslQuorum} or {@code portUnification}. {@link PeerEncryption}
   * decides which connections use them.
   *
   * @param hosts of all members
   */
  Security(QuorumSecurity settings, Set<String> hosts, HostResolver resolver) {
    this.settings = settings;
    this.resolver = resolver;
    this.hosts = hosts;
  }

  /**
   * Loads the stores and the JAAS configuration, before the first connection.
   *
   * @throws TlsException if the stores are unusable
   * @throws SaslSetupException if the JAAS configuration is unusable
   */
  void open() throws TlsException, SaslSetupException {
    openTls(settings.tls());
    if (tls != null) {
      tls.logProvider();
    }
    openSasl();
  }

  void openTls(Tls stores) throws TlsException {
    if (settings.sslQuorum() || settings.tls().portUnification()) {
      tls = new QuorumTls(stores, () -> hosts, resolver);
      tls.checkBy(gate);
    }
  }

  void openSasl() throws SaslSetupException {
    if (settings.saslEnabled()) {
      sasl = QuorumSasl.open(settings, () -> hosts, resolver);
      if (sasl.proofsTakeTime()) {
        waiting =
            new WorkerPool(MOST_WAITING, 0, new DefaultThreadFactory("conclave-kerberos", true));
      }
    }
  }

  /** To be called before {@link #open}. */
  void checkBy(WithdrawalGate.@Nullable Port port) {
    gate = port;
  }

  Validity validity() {
    return tls == null ? Validity.NONE : tls.validity();
  }

  /** Updates the members, and forgets the certificates of removed ones. */
  void members(QuorumSettings now) {
    hosts = now.hosts();
    presented.keySet().retainAll(now.members().keySet());
  }

  /** Records the certificate of a connection that is accepted as this member's. */
  void established(long sid, Channel channel) {
    presented.compute(sid, (id, former) -> certificate(channel));
  }

  /** Returns this server's certificates, and those that the other members have presented. */
  Stream<X509Certificate> memberCertificates() {
    return tls == null
        ? Stream.of()
        : Stream.concat(tls.ownCertificates(), presented.values().stream());
  }

  /**
   * Adds the handlers for an incoming connection.
   *
   * @param tlsRefused called before a TLS connection is closed because this server doesn't use TLS
   */
  void accepted(Channel channel, boolean mayBePlain, Runnable tlsRefused) {
    ChannelHandler first;
    if (tls == null) {
      // Without a detector, TLS would look like the greeting of an unknown server.
      first =
          new TlsDetector((context, in) -> {
            in.skipBytes(in.readableBytes());
            if (channel.isOpen()) {
              tlsRefused.run();
              channel.close();
            }
          });
    } else {
      InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
      first = mayBePlain ? tls.newDetector(remote) : tls.newAcceptor(channel.alloc(), remote);
    }
    channel.pipeline().addFirst(first);
  }

  /**
   * Adds the handlers for an outgoing connection.
   *
   * @return completes when the connection is ready; null if it is ready at once
   */
  @Nullable Future<Channel> connected(Channel channel, InetSocketAddress address, boolean withTls) {
    if (tls == null || !withTls) {
      return null;
    }
    SslHandler handler =
        tls.newConnector(channel.alloc(), address.getHostString(), address.getPort());
    channel.pipeline().addFirst(handler);
    return handler.handshakeFuture();
  }

  /** Whether the other server has a trusted certificate. */
  boolean hasTrustedCertificate(Channel channel) {
    return certificate(channel) != null;
  }

  /** Whether the other server has completed a handshake with a withdrawn certificate. */
  boolean isWithdrawn(Channel channel) {
    X509Certificate shown = certificate(channel);
    WithdrawalGate.Port port = gate;
    return shown != null && port != null && port.gate().isWithdrawn(shown);
  }

  /**
   * Whether the other server's certificate would be accepted from a server at one of these hosts.
   */
  boolean hasCertificateOf(Channel channel, List<HostPort> member) {
    X509Certificate shown = certificate(channel);
    return shown != null
        && (!settings.tls().hostnameVerification()
            || member.stream().anyMatch(at -> QuorumTls.isFor(shown, at.host())));
  }

  private static @Nullable X509Certificate certificate(Channel channel) {
    SslHandler handler = channel.pipeline().get(SslHandler.class);
    return handler == null ? null : ClientTls.certificateOf(handler);
  }

  /** Checks the authentication of an incoming connection; null if SASL is disabled. */
  @Nullable SaslAcceptance newAcceptance(Channel channel) {
    return sasl == null ? null : new SaslAcceptance(sasl, channel);
  }

  /**
   * Authenticates this server on an outgoing connection, if that is enabled.
   *
   * @param host the other server's configured host
   * @param done called once, with null or the reason for the failure; at once if authentication is
   *     disabled
   */
  void prove(Channel channel, String host, int timeoutMs, Consumer<@Nullable String> done) {
    if (sasl == null || !sasl.proves()) {
      done.accept(null);
      return;
    }
    Executor steps = waiting == null ? Runnable::run : waiting;
    channel.pipeline().addLast(new SaslClientHandler(sasl.newProof(host), steps, done));
    PeerTransport.afterUnlessClosed(
        channel,
        timeoutMs,
        () -> {
          if (channel.pipeline().get(SaslClientHandler.class) != null) {
            channel.close();
          }
        });
  }

  @Override
  public void close() {
    if (tls != null) {
      tls.close();
    }
    if (sasl != null) {
      sasl.close();
    }
    if (waiting != null) {
      waiting.shutdownNow();
    }
  }
}
