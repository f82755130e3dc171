package conclave.server.auth;

import conclave.http.HttpPort;
import conclave.server.config.ServerConfig.ClientAuth;
import conclave.server.config.ServerConfig.Tls;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The accepting side of a port for clients, with the authorities from which it was built.
 *
 * @param http2Side also offers HTTP/2 by ALPN; null if no port needs that
 * @param clients the certificates in {@code ssl.trustStore}
 * @param members the further ones in {@code ssl.quorum.trustStore}, if members are admitted
 */
record AcceptedClients(
    TlsSide side,
    @Nullable TlsSide http2Side,
    List<X509Certificate> clients,
    List<X509Certificate> members) {

  /**
   * @param ensemble null outside a server
   * @param trustsMembers whether members may connect with certificates of their own authority
   * @param hasHttp2 whether one of the ports serves HTTP/2
   */
  static AcceptedClients create(
      Tls tls,
      TlsMaterial material,
      @Nullable HostCheck hosts,
      @Nullable MemberCertificates ensemble,
      boolean trustsMembers,
      boolean hasHttp2)
      throws TlsException {
    Set<X509Certificate> own = ownCertificates(tls, material);
    KeyStore clients = material.trusted(tls.trustStore());
    X509ExtendedTrustManager clientsTrust = TlsContext.offlineTrust(clients);
    Tls quorum = ensemble == null ? null : ensemble.trust();
    if (ensemble == null || quorum == null) {
      var rules =
          new CertificateRules(
              clientsTrust, tls.allowedNames(), chain -> own.contains(chain.get(0)));
      return new AcceptedClients(
          TlsContext.accepting(tls, material, rules, hosts),
          hasHttp2 ? TlsContext.accepting(tls, material, rules, hosts, HttpPort.ALPN) : null,
          List.of(),
          List.of());
    }
    KeyStore members = material.trusted(quorum.trustStore());
    X509ExtendedTrustManager membersTrust = TlsContext.offlineTrust(members);
    // Where a certificate is optional, a member connects without one.
    boolean trustsBoth =
        trustsMembers && ensemble.stores() != null && tls.clientAuth() == ClientAuth.NEED;
    var rules =
        new CertificateRules(
            trustsBoth
                ? new ClientsAndMembers(
                    clientsTrust,
                    membersTrust,
                    each -> own.contains(each) || ensemble.namesMember(each))
                : clientsTrust,
            tls.allowedNames(),
            chain ->
                own.contains(chain.get(0))
                    || ensemble.isOfMember(chain.get(0))
                        && CertificateRules.isTrusted(membersTrust, chain));
    List<X509Certificate> ofClients = clients == null ? List.of() : Stores.certificates(clients);
    List<X509Certificate> ofMembers =
        members == null || !trustsBoth ? List.of() : Stores.certificates(members);
    // With a shared authority, no handshake needs a further verification of signatures.
    return new AcceptedClients(
        TlsContext.accepting(tls, material, rules, hosts),
        hasHttp2 ? TlsContext.accepting(tls, material, rules, hosts, HttpPort.ALPN) : null,
        ofClients,
        ofMembers.stream().filter(each -> !ofClients.contains(each)).toList());
  }

  /** A server may ask itself also while it is no member. */
  private static Set<X509Certificate> ownCertificates(Tls tls, TlsMaterial material)
      throws TlsException {
    List<List<X509Certificate>> chains = new ArrayList<>(material.keys(tls.keyStore()).chains());
    try {
      chains.addAll(material.keys(tls.connectingKeyStore()).chains());
    } catch (TlsException unusable) {
      // The first outgoing connection reports it.
    }
    return chains.stream().map(chain -> chain.get(0)).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the handler for a connection, which records the client's certificate. */
  CheckedSslHandler newHandler(
      ByteBufAllocator allocator,
      InetSocketAddress remote,
      boolean offersHttp2,
      HandshakeQueue queue,
      Executor waiting,
      CertificateRules.Port at,
      PresentedCertificates presented) {
    HandshakeQueue.Steps steps = queue.new Steps();
    String host =
        remote.getAddress() == null ? remote.getHostString() : remote.getAddress().getHostAddress();
    TlsSide used = offersHttp2 ? Objects.requireNonNull(http2Side) : side;
    CheckedSslHandler handler =
        used.newHandler(allocator, host, remote.getPort(), steps, waiting, at);
    Future<Channel> handshake = handler.handshakeFuture();
    handshake.addListener(ended -> {
      steps.cancel();
      List<X509Certificate> chain =
          ended.isSuccess() ? CheckedSslHandler.chainOf(handler.engine().getSession()) : List.of();
      if (!chain.isEmpty() && !isOfMember(chain)) {
        Runnable closed =
            presented.connected(CertificateNames.holder(chain.get(0)), Validity.of(chain));
        handshake.getNow().closeFuture().addListener(done -> closed.run());
      }
    });
    return handler;
  }

  /** Whether only an authority of the members has issued this chain. */
  boolean isOfMember(List<X509Certificate> chain) {
    return Authorities.anyAccepts(members, chain) && !Authorities.anyAccepts(clients, chain);
  }
}
