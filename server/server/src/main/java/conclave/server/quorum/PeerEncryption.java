package conclave.server.quorum;

import conclave.protocol.HostPort;
import conclave.protocol.PeerScheme;
import conclave.replica.peers.ElectionPeers;
import conclave.server.config.EtcdMember;
import conclave.server.config.PlainMembers;
import conclave.server.config.ServerConfig.EnsembleServer;
import conclave.server.config.ServerConfig.QuorumAddress;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which connections between members have TLS. On the event loop only.
 *
 * <p>A member that is started as etcd changes its line and its port in two steps, and must stay
 * reachable between them. etcd needs only one direction for that, but a follower here must reach
 * its leader. So TLS is accepted at, and tried for, an {@code http://} address, too.
 */
final class PeerEncryption {
  /** How to open a connection. A server without certificates always does so without TLS. */
  enum Mode {
    PLAIN,
    TLS,
    /** Without TLS if the handshake fails. */
    TLS_FIRST
  }

  private static final Logger LOG = LoggerFactory.getLogger(PeerEncryption.class);

  private final Supplier<QuorumSettings> settings;
  private final @Nullable EtcdMember member;

  /** The members whose last greeting had TLS. Their lines may be outdated. */
  private final Set<Long> greetedWithTls = new HashSet<>();

  /** The connections at {@code https://} ports for which TLS was optional. */
  private final Set<Channel> exempted = new HashSet<>();

  PeerEncryption(Supplier<QuorumSettings> settings, @Nullable EtcdMember member) {
    this.settings = settings;
    this.member = member;
  }

  Mode modeFor(long sid, HostPort target) {
    QuorumSettings now = settings.get();
    if (member == null) {
      return now.security().sslQuorum() ? Mode.TLS : Mode.PLAIN;
    }
    PeerScheme implied = member.impliedScheme(now.security(), now.members().get(now.sid()));
    List<QuorumAddress> all = addressesOf(sid);
    List<QuorumAddress> listed =
        all.stream().filter(at -> target.equals(new HostPort(at.host(), at.quorumPort()))).toList();
    if (hasTls(listed.isEmpty() ? all : listed, implied)) {
      return Mode.TLS;
    }
    // A removed member must reach a leader to learn that, and no line has its scheme.
    boolean isUnlisted = all.isEmpty() || addressesOf(now.sid()).isEmpty();
    return isUnlisted || greetedWithTls.contains(sid) || hasTls(addressesOf(now.sid()), implied)
        ? Mode.TLS_FIRST
        : Mode.PLAIN;
  }

  private List<QuorumAddress> addressesOf(long sid) {
    EnsembleServer server = settings.get().members().get(sid);
    return server == null ? List.of() : server.addresses();
  }

  private static boolean hasTls(List<QuorumAddress> addresses, PeerScheme implied) {
    return addresses.isEmpty()
        ? implied == PeerScheme.HTTPS
        : addresses.stream().anyMatch(at -> at.scheme().orElse(implied) == PeerScheme.HTTPS);
  }

  void greeted(long sid, Channel channel) {
    if (isEncrypted(channel)) {
      greetedWithTls.add(sid);
    } else {
      greetedWithTls.remove(sid);
    }
  }

  private static boolean isEncrypted(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /**
   * Decides whether an incoming connection may omit TLS. At an {@code https://} port, only the
   * hosts of {@link PlainMembers} may.
   */
  boolean admitPlain(Channel channel, HostPort port, ElectionPeers peers) {
    QuorumSettings now = settings.get();
    if (!needsTls(port)) {
      return true;
    }
    boolean isExempt =
        PlainMembers.among(now.members().values()).stream()
            .anyMatch(server ->
                peers.location(server.id()).isConfiguredAt(PeerTransport.addressOf(channel)));
    if (isExempt) {
      exempted.add(channel);
      channel.closeFuture().addListener(closed -> exempted.remove(channel));
    }
    return isExempt;
  }

  private boolean needsTls(HostPort port) {
    QuorumSettings now = settings.get();
    if (now.security().sslQuorum()) {
      return !now.security().tls().portUnification();
    }
    return member != null
        && member.tlsListeners().stream()
            .anyMatch(at ->
                at.port() == port.port()
                    && (now.sockets().listenOnAllIps() || port.host().equals(at.host())));
  }

  /** Warns if a port that requires TLS admits some hosts without it. */
  void logExemptions() {
    QuorumSettings now = settings.get();
    List<EnsembleServer> plain = PlainMembers.among(now.members().values());
    boolean hasTlsPort =
        now.security().sslQuorum() || member != null && !member.tlsListeners().isEmpty();
    if (hasTlsPort && !plain.isEmpty()) {
      LOG.warn(
          "The peer port admits {} without TLS, so that host can read and change all data. To end that, {}.",
          PlainMembers.describe(plain),
          PlainMembers.CURE);
    }
  }

  /** Closes the exempted connections without TLS when the change of scheme is complete. */
  void membersChanged() {
    QuorumSettings now = settings.get();
    logExemptions();
    greetedWithTls.retainAll(now.members().keySet());
    if (addressesOf(now.sid()).stream().anyMatch(at -> at.scheme() == PeerScheme.UNSTATED)) {
      List<Channel> plain = exempted.stream().filter(channel -> !isEncrypted(channel)).toList();
      exempted.clear();
      plain.forEach(Channel::close);
    }
  }
}
