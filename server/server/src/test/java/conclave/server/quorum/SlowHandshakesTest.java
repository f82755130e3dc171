package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.harness.Await;
import conclave.harness.Certificates;
import conclave.harness.FreePorts;
import conclave.protocol.HostPort;
import conclave.server.admin.DaemonThreads;
import conclave.server.auth.ClientTls;
import conclave.server.config.ServerConfig.QuorumAddress;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.names.MockNames;
import conclave.server.quorum.QuorumInput.LeaderConnected;
import conclave.server.quorum.QuorumInput.LearnerConnected;
import conclave.server.quorum.QuorumInput.PeerLinkDown;
import conclave.server.quorum.QuorumInput.PeerLinkUp;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS handshakes between members that wait for a look-up or for a busy peer. */
@Tag("full")
class SlowHandshakesTest {
  private static final int TIMEOUT_MS = 500;

  @TempDir static Path dir;
  private static Path memberKeys;
  private static Path guestKeys;
  private static Path trust;

  private final MockNames names = new MockNames().put("guest", "127.0.0.1");
  private final RecordingInbox first = new RecordingInbox();
  private final RecordingInbox second = new RecordingInbox();
  private final Deque<AutoCloseable> open = new ArrayDeque<>();

  @BeforeAll
  static void makeCertificates() throws Exception {
    memberKeys = Certificates.keyStore(dir.resolve("member.p12"), "CN=member", "ip:127.0.0.1");
    guestKeys = Certificates.keyStore(dir.resolve("guest.p12"), "CN=guest", "dns:guest");
    trust = Certificates.trusting(dir.resolve("trust.jks"), "JKS", memberKeys, guestKeys);
  }

  @AfterEach
  void close() throws Exception {
    names.heal();
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private static QuorumSecurity tls(Path keys) {
    return QuorumTlsTest.tls(keys, trust, Map.of());
  }

  private Members members() throws Exception {
    return new Members()
        .with(1, FreePorts.next(), FreePorts.next())
        .with(2, FreePorts.next(), FreePorts.next())
        .security(tls(memberKeys))
        .names(names);
  }

  private TestNetwork start(Members members, long sid) throws Exception {
    TestNetwork network = members.start(sid, sid == 1 ? first : second);
    open.push(network::stop);
    return network;
  }

  private QuorumDialer.Link dialAsGuest(TestNetwork member) throws Exception {
    QuorumDialer dialer = new QuorumDialer(tls(guestKeys), DaemonThreads.named("guest"), names);
    open.push(dialer);
    return dialer.dial(
        new HostPort("127.0.0.1", member.quorumAddresses().get(0).getPort()),
        dialer.schemes().get(0));
  }

  @Test
  void guestsWhoseLookUpsHangDelayNoMember() throws Exception {
    Members members = members();
    TestNetwork one = start(members, 1);
    names.hang();
    for (int i = 0; i < 10; i++) {
      QuorumDialer.Link guest = dialAsGuest(one);
      Await.until("the look-up", names::isAsked);
      guest.close();
    }

    start(members, 2).connect(-1, 1);

    first.await(PeerLinkUp.class);
    second.await(LeaderConnected.class);
  }

  @Test
  void guestIsHeardOnlyAfterItsHostIsChecked() throws Exception {
    TestNetwork one = start(members(), 1);
    first.await(PeerLinkDown.class);
    names.hang();
    QuorumDialer.Link guest = dialAsGuest(one);
    guest.send(TwoMembers.INFO);
    assertThat(guest.read(TIMEOUT_MS)).isEmpty();
    first.expectNothingMore();

    names.heal();

    first.await(LearnerConnected.class);
  }

  @Test
  void leaderCountsAsReachedBeforeItsHandshakeEnds() throws Exception {
    try (ServerSocket busy = Members.listen()) {
      start(members().with(1, busy.getLocalPort(), 0), 2).connect(-1, 1);

      Await.until("the report", () -> second.reachedLink == -1);
    }
  }

  @Test
  void outgoingHandshakeOutlastsCnxTimeout() throws Exception {
    try (ServerSocket busy = Members.listen()) {
      start(members().with(1, 0, busy.getLocalPort()).cnxTimeoutMs(TIMEOUT_MS), 2);
      try (SSLSocket socket =
          (SSLSocket) context().getSocketFactory().createSocket(busy.accept(), null, true)) {
        letTimeoutsPass();

        assertThat(new RawSocket(socket).readGreeting().serverId()).isEqualTo(2);
      }
    }
  }

  @Test
  void handshakeWithAFrozenProcessEndsWhenItsMemberHasMoved() throws Exception {
    int port = FreePorts.next();
    try (ServerSocket frozen = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.2"));
        ServerSocket moved = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.3"))) {
      names.put("one", "127.0.0.2");
      TestNetwork two = start(members().with(1, new QuorumAddress("one", 0, port)), 2);
      open.push(frozen.accept());
      names.put("one", "127.0.0.3");

      Await.until(
          "the end of the attempt",
          () -> {
            int own = two.electionAddresses().get(0).getPort();
            new RawSocket(context().getSocketFactory().createSocket("127.0.0.1", own))
                .greet(1)
                .isHungUpOn();
            return second.has(PeerLinkDown.class);
          });

      moved.accept().close();
    }
  }

  @Test
  void incomingHandshakeOutlastsTheTimeForTheGreeting() throws Exception {
    TestNetwork one = start(members().greetingTimeoutMs(TIMEOUT_MS), 1);
    int port = one.electionAddresses().get(0).getPort();
    try (SSLSocket socket =
        (SSLSocket) context().getSocketFactory().createSocket("127.0.0.1", port)) {
      letTimeoutsPass();

      new RawSocket(socket).greet(2);

      first.await(PeerLinkUp.class);
    }
  }

  private static SSLContext context() throws Exception {
    return ClientTls.outgoingContext(tls(memberKeys).tls());
  }

  /** The test plays a peer that gets no CPU for three timeouts. */
  private static void letTimeoutsPass() throws Exception {
    long endNanos = System.nanoTime() + 3 * TIMEOUT_MS * 1_000_000L;
    Await.until("the end of the timeouts", () -> System.nanoTime() - endNanos > 0);
  }
}
