package conclave.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.Certificates;
import conclave.harness.FreePorts;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.server.auth.QuorumTls;
import conclave.server.auth.TlsException;
import conclave.server.config.ServerConfig.QuorumAddress;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.quorum.QuorumInput.LeaderClosed;
import conclave.server.quorum.QuorumInput.PeerLinkDown;
import conclave.server.quorum.QuorumInput.PeerLinkUp;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TLS between two members, with trusted, untrusted or missing certificates. */
class QuorumTlsTest {
  @TempDir static Path dir;
  private static Path memberKeys;
  private static Path eveKeys;
  private static Path trust;
  private static Path trustingEve;

  private final TwoMembers two = new TwoMembers();

  @BeforeAll
  static void makeCertificates() throws Exception {
    memberKeys = Certificates.keyStore(dir.resolve("member.p12"), "CN=member", "ip:127.0.0.1");
    eveKeys = Certificates.keyStore(dir.resolve("eve.p12"), "CN=eve", "dns:eve.example.org");
    trust = Certificates.trusting(dir.resolve("trust.jks"), "JKS", memberKeys);
    trustingEve = Certificates.trusting(dir.resolve("trusting.jks"), "JKS", memberKeys, eveKeys);
  }

  @AfterEach
  void stop() {
    two.close();
  }

  static QuorumSecurity tls(Path keys, Path trusted, Map<String, ?> more) {
    Map<String, Object> lines = new HashMap<>();
    lines.put("sslQuorum", true);
    lines.put("ssl.quorum.keyStore.location", keys);
    lines.put("ssl.quorum.keyStore.password", Certificates.PASSWORD);
    lines.put("ssl.quorum.trustStore.location", trusted);
    lines.put("ssl.quorum.trustStore.password", Certificates.PASSWORD);
    lines.putAll(more);
    return Members.security(lines);
  }

  @ParameterizedTest
  @CsvSource({"auto, auto", "auto, JDK", "JDK, auto", "JDK, JDK"})
  void membersWithTrustedCertificatesConnect(String first, String second) throws Exception {
    two.meet(
        tls(memberKeys, trust, Map.of("ssl.quorum.sslProvider", first)),
        tls(memberKeys, trust, Map.of("ssl.quorum.sslProvider", second)));
  }

  @Test
  void tlsCanBeEnabledServerByServer() throws Exception {
    QuorumSecurity plainButTakesBoth =
        tls(memberKeys, trust, Map.of("sslQuorum", false, "portUnification", true));
    two.meet(Members.security(Map.of()), plainButTakesBoth);
  }

  @Test
  void portUnificationAcceptsTls() throws Exception {
    QuorumSecurity plainButTakesBoth =
        tls(memberKeys, trust, Map.of("sslQuorum", false, "portUnification", true));
    QuorumSecurity tlsButTakesBoth = tls(memberKeys, trust, Map.of("portUnification", true));
    two.meet(plainButTakesBoth, tlsButTakesBoth);
  }

  @Test
  void untrustedCertificateIsRefused() throws Exception {
    TestNetwork one = two.start(1, tls(memberKeys, trust, Map.of()));
    two.first.expect(new PeerLinkDown(2));
    TestNetwork eve = two.start(2, tls(eveKeys, trustingEve, Map.of()));
    two.second.await(PeerLinkDown.class);
    eve.connect(-1, 1);
    QuorumPacket info =
        new QuorumPacket(QuorumPacketType.FOLLOWERINFO, 0, new byte[] {0, 0, 0, 0, 0, 0, 0, 2});
    eve.send(-1, info);
    eve.flushLinks();
    two.second.await(LeaderClosed.class);
    two.first.expectNothingMore();
    assertThat(one.quorumAddresses()).hasSize(1);
  }

  @Test
  void plainConnectionIsRefused() throws Exception {
    TestNetwork one = two.start(1, tls(memberKeys, trust, Map.of()));
    two.first.expect(new PeerLinkDown(2));
    try (RawSocket plain = RawSocket.connect(one.electionAddresses().get(0))) {
      assertThat(plain.greet(2).isHungUpOn()).isTrue();
    }
    try (RawSocket plain = RawSocket.connect(one.quorumAddresses().get(0))) {
      assertThat(plain.greet(2).isHungUpOn()).isTrue();
    }
    two.first.expectNothingMore();
  }

  /** Immediately, not after the timeout for the greeting. */
  @Test
  void tlsConnectionIsRefusedWithoutTls() throws Exception {
    TestNetwork one = two.start(1, Members.security(Map.of()));
    for (InetSocketAddress port :
        List.of(one.electionAddresses().get(0), one.quorumAddresses().get(0))) {
      try (RawSocket encrypted = RawSocket.connect(port)) {
        assertThat(encrypted.send(new byte[] {22, 3, 1, 0, 0}).isHungUpOn()).isTrue();
      }
    }
  }

  @Test
  void abandonedHandshakeIsExplained() {
    SSLException alert =
        new SSLException("Unexpected plaintext alert received: description: user_canceled");
    assertThat(QuorumTls.reason(new SSLException("Unexpected exception", alert)))
        .isEqualTo(
            "TLS: the other side closed the connection during the handshake, probably after its"
                + " timeout");
  }

  @Test
  void errorNamesTheServerWithoutTls() throws Exception {
    two.start(1, Members.security(Map.of()));
    TestNetwork network = two.start(2, tls(memberKeys, trust, Map.of()));
    network.connect(-1, 1);
    assertThat(two.second.await(LeaderClosed.class).why()).contains("TLS: ", "sslQuorum");
  }

  @Test
  void outgoingConnectionRefusesACertificateForAnotherHost() throws Exception {
    // The second server connects to the first, whose certificate is for another host.
    two.start(1, tls(eveKeys, trustingEve, Map.of()));
    TestNetwork network = two.start(2, tls(memberKeys, trustingEve, Map.of()));
    two.second.expect(new PeerLinkDown(1));
    network.connect(-1, 1);
    assertThat(two.second.await(LeaderClosed.class).why())
        .contains("CN=eve is for eve.example.org, not for")
        .contains("127.0.0.1");
  }

  @Test
  void incomingConnectionRefusesACertificateForAnotherHost() throws Exception {
    two.start(1, tls(memberKeys, trustingEve, Map.of()));
    two.first.expect(new PeerLinkDown(2));
    TestNetwork eve = two.start(2, tls(eveKeys, trustingEve, Map.of()));
    two.second.await(PeerLinkDown.class);
    eve.connect(-1, 1);
    two.second.await(LeaderClosed.class);
    two.first.expectNothingMore();
  }

  /** As a recovered server does for an old member. The reverse look-up finds localhost. */
  @Test
  @Tag("full")
  void unlistedServerIsCalledBackWithoutAReverseRecord() throws Exception {
    Path keys = Certificates.keyStore(dir.resolve("named.p12"), "CN=named", "dns:member.test");
    QuorumSecurity tls =
        tls(keys, Certificates.trusting(dir.resolve("named.jks"), "JKS", keys), Map.of());
    Members members = new Members().security(tls);
    members.with(2, new QuorumAddress("member.test", FreePorts.next(), FreePorts.next()));
    TestNetwork listsOnlyItself = members.start(2, two.second);
    members.with(1, new QuorumAddress("member.test", FreePorts.next(), FreePorts.next()));
    TestNetwork unlisted = members.start(1, two.first);
    try {
      assertThat(two.first.await(PeerLinkUp.class).sid()).isEqualTo(2);
    } finally {
      unlisted.stop();
      listsOnlyItself.stop();
    }
  }

  @Test
  void hostsAreNotCheckedIfHostnameVerificationIsDisabled() throws Exception {
    QuorumSecurity anyHost =
        tls(eveKeys, trustingEve, Map.of("ssl.quorum.hostnameVerification", false));
    two.meet(anyHost, anyHost);
  }

  @Test
  void unusableStoresStopTheStart() {
    Path none = dir.resolve("none.p12");
    for (QuorumSecurity security :
        List.of(tls(none, trust, Map.of()), tls(memberKeys, none, Map.of()))) {
      assertThatThrownBy(() -> two.start(1, security))
          .isInstanceOf(ExecutionException.class)
          .cause()
          .isInstanceOf(TlsException.class)
          .hasMessageContaining("none.p12");
    }
  }
}
