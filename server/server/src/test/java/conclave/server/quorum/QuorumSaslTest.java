package conclave.server.quorum;

import static conclave.server.quorum.Members.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.harness.FreePorts;
import conclave.harness.MemberPorts;
import conclave.server.auth.SaslSetupException;
import conclave.server.config.ServerConfig.QuorumAddress;
import conclave.server.config.ServerConfig.QuorumSecurity;
import conclave.server.quorum.QuorumInput.LeaderClosed;
import conclave.server.quorum.QuorumInput.Notified;
import conclave.server.quorum.QuorumInput.PeerLinkDown;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SASL between two members, successful or not. */
class QuorumSaslTest {
  private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule";

  private static @Nullable Configuration before;

  private final TwoMembers two = new TwoMembers();

  @BeforeAll
  static void describe() {
    try {
      before = Configuration.getConfiguration();
    } catch (SecurityException e) {
      // There is no configuration, which the JDK reports like this.
      before = null;
    }
    Configuration.setConfiguration(
        new Sections(
            Map.of(
                "QuorumServer",
                entry(DIGEST, Map.of("user_ann", "secret")),
                "QuorumLearner",
                entry(DIGEST, Map.of("username", "ann", "password", "secret")),
                "Wrong",
                entry(DIGEST, Map.of("username", "ann", "password", "guess")),
                "Kerberos",
                entry("com.sun.security.auth.module.Krb5LoginModule", Map.of()),
                "Kafka",
                entry(
                    "org.apache.kafka.common.security.plain.PlainLoginModule",
                    Map.of("username", "ann", "password", "secret", "user_ann", "secret")),
                "Other",
                entry("org.example.OtherModule", Map.of()))));
  }

  private static AppConfigurationEntry entry(String module, Map<String, String> options) {
    return new AppConfigurationEntry(module, LoginModuleControlFlag.REQUIRED, options);
  }

  private static final class Sections extends Configuration {
    private final Map<String, AppConfigurationEntry> sections;

    Sections(Map<String, AppConfigurationEntry> sections) {
      this.sections = sections;
    }

    @Override
    public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
      AppConfigurationEntry entry = sections.get(name);
      return entry == null ? null : new AppConfigurationEntry[] {entry};
    }
  }

  @AfterAll
  static void forget() {
    Configuration.setConfiguration(before);
  }

  @AfterEach
  void stop() {
    two.close();
  }

  private static QuorumSecurity sasl(boolean proves, boolean requires, Map<String, ?> more) {
    Map<String, Object> lines = new HashMap<>();
    lines.put("quorum.auth.enableSasl", true);
    lines.put("quorum.auth.learnerRequireSasl", proves);
    lines.put("quorum.auth.serverRequireSasl", requires);
    lines.put("fips-mode", false);
    lines.putAll(more);
    return Members.security(lines);
  }

  @Test
  void membersAuthenticate() throws Exception {
    QuorumSecurity both = sasl(true, true, Map.of());
    two.meet(both, both);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3})
  void movedMemberIsDialledWhereItHasAuthenticated(long sid) throws Exception {
    MemberPorts moving = MemberPorts.free();
    int electionPort = FreePorts.next();
    Supplier<Members> members =
        () -> new Members().security(sasl(true, true, Map.of())).with(2, 0, electionPort);
    RecordingInbox inbox = new RecordingInbox();
    TestNetwork staying =
        members
            .get()
            .with(sid, new QuorumAddress("127.0.0.2", moving.quorum(), moving.election()))
            .start(2, inbox);
    TestNetwork moved =
        members
            .get()
            .with(sid, new QuorumAddress("127.0.0.3", moving.quorum(), moving.election()))
            .start(sid, new RecordingInbox());
    try {
      inbox.await(QuorumInput.PeerLinkUp.class);
      staying.connect(-1, sid);
      inbox.next(QuorumInput.LeaderConnected.class);
    } finally {
      staying.stop();
      moved.stop();
    }
  }

  @Test
  void passwordsOfAnyLoginModuleAreTaken() throws Exception {
    QuorumSecurity both =
        sasl(
            true,
            true,
            Map.of(
                "quorum.auth.learner.saslLoginContext",
                "Kafka",
                "quorum.auth.server.saslLoginContext",
                "Kafka"));
    two.meet(both, both);
  }

  @Test
  void authenticatingMemberConnectsToOneThatDoesNotRequireIt() throws Exception {
    two.meet(sasl(true, false, Map.of()), sasl(false, false, Map.of()));
  }

  @Test
  void unauthenticatedMemberConnectsIfSaslIsNotRequired() throws Exception {
    two.meet(sasl(false, false, Map.of()), sasl(true, false, Map.of()));
  }

  @Test
  void memberWithoutSaslConnectsIfSaslIsNotRequired() throws Exception {
    two.meet(Members.security(Map.of()), sasl(false, false, Map.of()));
  }

  @Test
  void configurationFromAnUnknownAddressIsIgnoredIfItsSenderSkipsSasl() throws Exception {
    TestNetwork one = two.start(1, sasl(false, false, Map.of()));
    try (RawSocket raw = RawSocket.connect(one.electionAddresses().get(0), "127.0.0.2")) {
      raw.greet(2).send(vote(2, 3));
      assertThat(two.first.await(Notified.class).notification())
          .isEqualTo(vote(2, 3).withoutConfig());
    }
  }

  @Test
  void wrongPasswordIsRefused() throws Exception {
    TestNetwork one = two.start(1, sasl(true, true, Map.of()));
    two.first.expect(new PeerLinkDown(2));
    TestNetwork wrong =
        two.start(2, sasl(true, true, Map.of("quorum.auth.learner.saslLoginContext", "Wrong")));
    two.second.await(PeerLinkDown.class);
    wrong.connect(-1, 1);
    wrong.send(-1, TwoMembers.INFO);
    wrong.flushLinks();
    assertThat(two.second.await(LeaderClosed.class).why()).contains("SASL");
    two.first.expectNothingMore();
    assertThat(one.quorumAddresses()).hasSize(1);
  }

  @Test
  void unauthenticatedMemberIsRefusedIfSaslIsRequired() throws Exception {
    TestNetwork one = two.start(1, sasl(true, true, Map.of()));
    two.first.expect(new PeerLinkDown(2));
    try (RawSocket raw = RawSocket.connect(one.electionAddresses().get(0))) {
      assertThat(raw.greet(2).send(vote(2, 1)).isHungUpOn()).isTrue();
    }
    try (RawSocket raw = RawSocket.connect(one.quorumAddresses().get(0))) {
      assertThat(raw.send(TwoMembers.INFO).isHungUpOn()).isTrue();
    }
    two.first.expectNothingMore();
  }

  @Test
  void removalOfAMemberEndsItsAuthentication() throws Exception {
    RecordingInbox inbox = new RecordingInbox();
    try (ServerSocket listener = Members.listen()) {
      TestNetwork network =
          new Members()
              .security(sasl(true, true, Map.of()))
              .with(1, 0, listener.getLocalPort())
              .with(2, 0, 0)
              .start(2, inbox);
      try (Socket raw = listener.accept()) {
        raw.setSoTimeout(5_000);
        assertThat(raw.getInputStream().read()).isNotNegative();
        network.members(new Members().with(2, 0, 0).settings(2).members());
        assertThat(raw.getInputStream().readAllBytes()).isNotEmpty();
        inbox.expectNothingMore();
      } finally {
        network.stop();
      }
    }
  }

  @Test
  void unusableJaasConfigurationIsReported() {
    assertThatThrownBy(() ->
            two.start(1, sasl(true, true, Map.of("quorum.auth.server.saslLoginContext", "Other"))))
        .cause()
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("OtherModule");
    // The section has neither keys nor a password, and can't prompt for one.
    for (String side : List.of("server", "learner")) {
      assertThatThrownBy(() ->
              two.start(
                  1,
                  sasl(
                      true, true, Map.of("quorum.auth." + side + ".saslLoginContext", "Kerberos"))))
          .cause()
          .isInstanceOf(SaslSetupException.class)
          .hasMessageStartingWith("Kerberos login failed for JAAS section Kerberos: ");
    }
    assertThatThrownBy(() ->
            two.start(
                1,
                sasl(
                    true,
                    true,
                    Map.of(
                        "quorum.auth.learner.saslLoginContext",
                        "Kerberos",
                        "quorum.auth.kerberos.servicePrincipal",
                        "zkquorum"))))
        .cause()
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("zkquorum/_HOST");
    assertThatThrownBy(() ->
            two.start(1, sasl(true, true, Map.of("quorum.auth.server.saslLoginContext", "None"))))
        .cause()
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("None");
    assertThatThrownBy(() -> two.start(1, sasl(true, true, Map.of("fips-mode", true))))
        .cause()
        .isInstanceOf(SaslSetupException.class)
        .hasMessageContaining("fips-mode=false");
  }
}
