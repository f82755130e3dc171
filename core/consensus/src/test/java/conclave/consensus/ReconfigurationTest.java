package conclave.consensus;

import static conclave.protocol.ErrorCode.BAD_ARGUMENTS;
import static conclave.protocol.ErrorCode.BAD_VERSION;
import static conclave.protocol.ErrorCode.MARSHALLING_ERROR;
import static conclave.protocol.ErrorCode.NEW_CONFIG_NO_QUORUM;
import static conclave.protocol.ErrorCode.OK;
import static conclave.protocol.ErrorCode.RECONFIG_IN_PROGRESS;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.ErrorCode;
import conclave.protocol.Request;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReconfigurationTest {
  private static final String THREE =
      "server.1=h1:1:2:participant;0.0.0.0:3\n"
          + "server.2=h2:1:2:participant;0.0.0.0:3\n"
          + "server.3=h3:1:2:participant;0.0.0.0:3\n"
          + "version=5";

  private Memberships known = known(THREE);
  private Predicate<Membership> synced = of -> true;
  private boolean standaloneEnabled = true;
  private boolean multiAddressEnabled = true;

  private static Memberships known(String text) {
    Membership current = Membership.parse(text);
    return new Memberships(
        current,
        current,
        new Memberships.Store() {
          @Override
          public void nextConfiguration(@Nullable Membership next) {}

          @Override
          public void currentConfiguration(Membership now) {}
        });
  }

  private Reconfiguration ask(String joining, String leaving, String members, long version) {
    return Reconfiguration.of(
        new Request.Reconfig(
            joining.isEmpty() ? null : joining,
            leaving.isEmpty() ? null : leaving,
            members.isEmpty() ? null : members,
            version),
        known,
        0x10,
        standaloneEnabled,
        multiAddressEnabled,
        synced,
        next -> true);
  }

  private ErrorCode error(String joining, String leaving, String members) {
    return ask(joining, leaving, members, -1).error();
  }

  private static String text(Reconfiguration made) {
    assertThat(made.error()).isEqualTo(OK);
    return Objects.requireNonNull(made.next()).text();
  }

  @Test
  void schemesNeedOnePeerPortAndBelongBeforeAllAddresses() {
    String stated = "server.1=https://[::1]:1:1|http://h1:2:2,server.2=http://h2:1:1";
    assertThat(error("", "", "server.1=https://h1:1:2,server.2=http://h2:1:2"))
        .isEqualTo(BAD_ARGUMENTS);

    known = known(THREE.replace(":1:2:", ":1:1:"));
    multiAddressEnabled = false;
    assertThat(error("", "", stated + ",server.3=h3:1:1")).isEqualTo(BAD_ARGUMENTS);
    assertThat(text(ask("", "", stated, -1)))
        .startsWith("server.1=https://[0:0:0:0:0:0:0:1]:1:1|http://h1:2:2:participant\n");
  }

  @Test
  void aNewMemberHasAsManyPeerPortsAsTheOthers() {
    assertThat(error("server.4=h4:1:1;3", "", "")).isEqualTo(BAD_ARGUMENTS);

    known = known(THREE.replace(":1:2:", ":1:1:"));
    assertThat(error("server.4=h4:1:2;3", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("server.4=h4:1:1;3", "", "")).isEqualTo(OK);
  }

  @Test
  void severalAddressesNeedMultiAddress() {
    String joining = "server.4=h4:1:2|h5:1:2;3";
    String all = "server.1=h1:1:2|h6:1:2;3,server.2=h2:1:2;3";
    assertThat(error(joining, "", "")).isEqualTo(OK);
    assertThat(error("", "", all)).isEqualTo(OK);
    multiAddressEnabled = false;
    assertThat(error(joining, "", "")).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(error("", "", all)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
    assertThat(error("server.4=h4:1:2;3", "", "")).isEqualTo(OK);
    known = known(THREE.replace("h1:1:2", "h1:1:2|h6:1:2"));
    assertThat(error("server.4=h4:1:2;3", "", "")).as("beside an unchanged member").isEqualTo(OK);
  }

  @Test
  void membersJoinAndLeave() {
    assertThat(text(ask("server.4=h4:1:2:observer;3, 5=h5:1:2;3", "1, 2", "", 5)))
        .isEqualTo(
            "server.3=h3:1:2:participant;0.0.0.0:3\n"
                + "server.4=h4:1:2:observer;0.0.0.0:3\n"
                + "server.5=h5:1:2:participant;0.0.0.0:3\n"
                + "version=10");
  }

  @Test
  void joiningMemberChangesItsRole() {
    assertThat(text(ask("server.3=h3:1:2:observer;3", "", "", -1)))
        .contains("server.3=h3:1:2:observer;0.0.0.0:3");
  }

  @Test
  void newMembersReplaceAll() {
    assertThat(text(ask("", "", "server.7=h7:1:2;3,server.8=h8:1:2;3,version=77", -1)))
        .isEqualTo(
            "server.7=h7:1:2:participant;0.0.0.0:3\n"
                + "server.8=h8:1:2:participant;0.0.0.0:3\n"
                + "version=10");
  }

  @Test
  void errorsHaveZooKeepersOrder() {
    assertThat(ask("nonsense", "", "", 4).error()).isEqualTo(BAD_VERSION);
    assertThat(error("nonsense", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("server.4=h4:1:2", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("server.x=h4:1:2;3", "", "")).isEqualTo(MARSHALLING_ERROR);
    assertThat(error("", "x", "")).isEqualTo(MARSHALLING_ERROR);
    assertThat(error("", "", "server.1=h1:1:2;3,tickTime=5")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "", "server.1=h1:1:2:observer;3")).isEqualTo(MARSHALLING_ERROR);
    assertThat(error("", "", "server.1=h1:1:2;3")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "", "server.1=h1:1:2,server.2=h2:1:2,server.3=h3:1:2:observer"))
        .isEqualTo(OK);
    assertThat(error("", "3, ,", "")).isEqualTo(OK);
    synced = of -> false;
    assertThat(error("", "2,3", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "3", "")).isEqualTo(NEW_CONFIG_NO_QUORUM);
    known.seen(Membership.parse("server.1=h1:1:2\nversion=9"));
    assertThat(ask("nonsense", "", "", 4).error()).isEqualTo(RECONFIG_IN_PROGRESS);
  }

  @Test
  void oneVoterIsEnoughWithoutStandaloneEnabled() {
    standaloneEnabled = false;
    assertThat(error("", "2,3", "")).isEqualTo(OK);
    assertThat(error("", "1,2,3", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "", "server.1=h1:1:2:observer;3")).isEqualTo(MARSHALLING_ERROR);
  }

  @Test
  void theQuorumPortAndTheElectionPortMustDiffer() {
    assertThat(error("server.4=h4:1:1;3", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "", "server.1=h1:1:2;3,server.2=h2:2:2;3")).isEqualTo(BAD_ARGUMENTS);
  }

  @Test
  void groupsRequireAllMembers() {
    known = known("server.1=h1:1:2\nserver.2=h2:1:2\ngroup.1=1:2\nversion=5");
    assertThat(error("server.4=h4:1:2;3", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("", "", "server.1=h1:1:2;3,server.2=h2:1:2;3,group.1=1:2")).isEqualTo(OK);
  }

  @Test
  void addressesMustBeUnique() {
    assertThat(error("server.4=h1:2:5;3", "", "")).isEqualTo(BAD_ARGUMENTS);
    assertThat(error("server.4=h1:7:8;3", "", "")).isEqualTo(OK);
    known = known("server.1=localhost:1:2\nserver.2=localhost:3:4\nversion=5");
    assertThat(error("server.4=127.0.0.1:1:2;3,server.5=localhost:1:2;3", "", "")).isEqualTo(OK);
  }

  @Test
  void leaderWithoutAQuorumRefusesReconfigurations() {
    synced = of -> of != known.current();
    assertThat(error("", "2", "")).isEqualTo(NEW_CONFIG_NO_QUORUM);
  }
}
