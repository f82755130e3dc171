package conclave.server.auth;

import static conclave.harness.Issuer.FAR_FUTURE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Await;
import conclave.harness.Issuer;
import conclave.protocol.security.Withdrawals;
import conclave.server.config.ServerConfig.Tls;
import conclave.server.config.ZooCfg;
import conclave.server.names.HostResolver;
import conclave.server.names.NameService;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Resumes TLS sessions between two sides in memory. */
@ParameterizedClass
@CsvSource({"TLSv1.2, auto", "TLSv1.3, auto", "TLSv1.2, JDK", "TLSv1.3, JDK"})
class ResumedHandshakeTest {
  @Parameter(0)
  private String protocol;

  @Parameter(1)
  private String provider;

  private final List<AutoCloseable> opened = new ArrayList<>();
  @TempDir private Path dir;
  @AutoClose private final HostResolver resolver = new HostResolver(NameService.SYSTEM);
  private final WithdrawalGate gate = new WithdrawalGate();
  private Issuer issuer;

  /** One end of any number of connections. */
  private interface Side {
    SslHandler newHandler();
  }

  private MemoryConnection connect(Side client, Side server) {
    MemoryConnection connection = new MemoryConnection(client.newHandler(), server.newHandler());
    opened.add(connection);
    return connection;
  }

  @AfterEach
  void release() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @BeforeEach
  void createAuthority() throws Exception {
    trustNewAuthority(FAR_FUTURE);
  }

  private void trustNewAuthority(Instant expiry) throws Exception {
    issuer = Issuer.root("CN=ca", expiry);
    issuer.writeTrustStore(dir.resolve("ca.pem"));
  }

  private Tls settings(String name, Instant expiry) throws Exception {
    Path key = issuer.issue(dir.resolve(name + ".pem"), "CN=" + name, expiry);
    String text =
        "dataDir=/d\nsecureClientPort=0\nssl.keyStore.location=%s\nssl.trustStore.location=%s\nssl.enabledProtocols=%s\nssl.sslProvider=%s\n";
    return ZooCfg.parse(text.formatted(key, dir.resolve("ca.pem"), protocol, provider), Map.of())
        .clientTls();
  }

  private Side side(TlsSide side) {
    opened.add(side);
    return () ->
        MemoryConnection.handler(
            side, ImmediateExecutor.INSTANCE, new WithdrawalGate.Port(gate, false));
  }

  private Side server(Instant expiry, HostCheck hosts) throws Exception {
    return side(
        TlsContext.accepting(
            settings("server", expiry), new TlsMaterial(RenewalChecks.OF_CLIENT), hosts));
  }

  private Side member(Instant expiry) throws Exception {
    return side(
        TlsContext.connecting(
            settings("ann", expiry), new TlsMaterial(RenewalChecks.OF_CLIENT), null));
  }

  private Side memberOfIntermediate(Instant expiry) throws Exception {
    Issuer root = issuer;
    issuer = root.intermediate("CN=branch", expiry);
    Side member = member(FAR_FUTURE);
    issuer = root;
    return member;
  }

  private Side command() throws Exception {
    Tls tls = settings("admin", FAR_FUTURE);
    SSLContext context = CommandTls.context(tls.trustStore(), tls.keyStore());
    return () -> {
      SSLEngine engine = context.createSSLEngine("127.0.0.2", 1);
      engine.setUseClientMode(true);
      return new SslHandler(engine);
    };
  }

  /** Whether a second connection resumes the session of a first one. */
  private boolean resumes(Side client, Side server) {
    MemoryConnection first = connect(client, server);
    MemoryConnection second = connect(client, server);
    return second.carriesData() && second.resumes(first);
  }

  @Test
  @Tag("full")
  void bothSidesRefuseAnExpiredPeerAndKeepOpenConnections() throws Exception {
    // A slow machine needs longer lives.
    for (int lifeS = 2; !checkExpiryIn(lifeS); lifeS *= 2) {
      assertThat(lifeS).isLessThan(32);
    }
  }

  private boolean checkExpiryIn(int lifeS) throws Exception {
    record Pair(String name, Side client, Side server) {}
    Instant expiry = Instant.now().plusSeconds(lifeS);
    List<Pair> pairs =
        List.of(
            new Pair("accepting", member(expiry), server(FAR_FUTURE, null)),
            new Pair("intermediate", memberOfIntermediate(expiry), server(FAR_FUTURE, null)),
            new Pair("connecting", member(FAR_FUTURE), server(expiry, null)),
            new Pair("command", command(), server(expiry, null)));
    List<MemoryConnection> open =
        pairs.stream().map(pair -> connect(pair.client(), pair.server())).toList();
    if (!pairs.stream().allMatch(pair -> resumes(pair.client(), pair.server()))) {
      return false;
    }
    Await.until("the expiry", 2_000 * lifeS, () -> Instant.now().isAfter(expiry.plusMillis(1)));

    assertThat(pairs)
        .allSatisfy(
            pair -> assertThat(connect(pair.client(), pair.server()).failure).contains("NotAfter"));
    assertThat(open).allMatch(MemoryConnection::carriesData);
    return true;
  }

  /** The full handshake lets the client present a renewed certificate. */
  @Test
  @Tag("full")
  void aSessionThatIsNoLongerTrustedIsRefusedOnceAndThenForgotten() throws Exception {
    Tls tls = settings("server", FAR_FUTURE);
    TlsMaterial material = new TlsMaterial(RenewalChecks.OF_CLIENT);
    AtomicBoolean isMember = new AtomicBoolean(true);
    var trust =
        new ClientsAndMembers(
            TlsContext.offlineTrust(null),
            TlsContext.offlineTrust(material.trusted(tls.trustStore())),
            certificate -> isMember.get());
    Side server =
        side(TlsContext.accepting(tls, material, new CertificateRules(trust, List.of()), null));
    Side client = member(FAR_FUTURE);
    MemoryConnection first = connect(client, server);
    assertThat(resumes(client, server)).isTrue();

    isMember.set(false);
    assertThat(connect(client, server).carriesData()).isFalse();

    isMember.set(true);
    MemoryConnection next = connect(client, server);
    assertThat(next.carriesData()).isTrue();
    assertThat(next.resumes(first)).isFalse();
  }

  @Test
  @Tag("full")
  void theHostOfARemovedMemberIsRefused() throws Exception {
    AtomicReference<Set<String>> members = new AtomicReference<>(Set.of("127.0.0.1", "127.0.0.3"));
    Side server = server(FAR_FUTURE, new HostCheck(false, members::get, resolver));
    Side client = member(FAR_FUTURE);
    assertThat(resumes(client, server)).isTrue();

    members.set(Set.of("127.0.0.3"));

    assertThat(connect(client, server).failure).contains("not for 127.0.0.2");
  }

  @Test
  @Tag("full")
  void aWithdrawnCertificateIsRefused() throws Exception {
    Side server = server(FAR_FUTURE, null);
    Side client = member(FAR_FUTURE);
    assertThat(resumes(client, server)).isTrue();

    gate.update(Withdrawals.ofCertificate("ann", new Withdrawals.Entry(1, false, "")));

    assertThat(connect(client, server).failure).contains("withdrawn");
  }

  @Test
  void aSessionWithoutACertificateIsRefusedWhereOneIsRequired() throws Exception {
    Side strict = server(FAR_FUTURE, null);
    Side lenient =
        () -> {
          SslHandler handler = strict.newHandler();
          handler.engine().setNeedClientAuth(false);
          return handler;
        };
    Side client = command();
    assertThat(resumes(client, lenient)).isTrue();

    MemoryConnection next = connect(client, strict);

    // The JDK falls back to a full handshake, in which the client presents its certificate.
    assertThat(next.carriesData() && ClientTls.certificateOf(next.serverTls) == null).isFalse();
  }

  @Test
  void aMissingCertificateIsRefusedEvenIfTheEngineAcceptsIt() throws Exception {
    SslHandler server = server(FAR_FUTURE, null).newHandler();
    server.engine().setNeedClientAuth(false);
    EmbeddedChannel clientChannel = new EmbeddedChannel(command().newHandler());
    EmbeddedChannel serverChannel = new EmbeddedChannel(server);
    serverChannel.writeInbound(clientChannel.<Object>readOutbound());
    // The server has answered without asking for a certificate.
    server.engine().setNeedClientAuth(true);

    assertThatThrownBy(
            () -> {
              MemoryConnection.forward(serverChannel, clientChannel);
              MemoryConnection.forward(clientChannel, serverChannel);
            })
        .hasMessageContaining("certificate");
    assertThat(server.handshakeFuture().isSuccess()).isFalse();
    clientChannel.finishAndReleaseAll();
    serverChannel.finishAndReleaseAll();
  }

  @Test
  @Tag("full")
  void anAuthorityThatHasLeftTheTrustStoreIsRefused() throws Exception {
    try (ClientTls tls = new ClientTls(settings("server", FAR_FUTURE))) {
      Side server = () -> side(tls.context.get().side()).newHandler();
      Side client = member(FAR_FUTURE);
      assertThat(resumes(client, server)).isTrue();

      trustNewAuthority(FAR_FUTURE);
      tls.context.reloadIfChanged();

      assertThat(connect(client, server).carriesData()).isFalse();
    }
  }

  /** Java's full handshake doesn't check them either. */
  @Test
  @Tag("full")
  void theDatesOfTheTrustStoreAreIgnored() throws Exception {
    trustNewAuthority(Instant.EPOCH.plusSeconds(1));

    assertThat(resumes(member(FAR_FUTURE), server(FAR_FUTURE, null))).isTrue();
  }
}
