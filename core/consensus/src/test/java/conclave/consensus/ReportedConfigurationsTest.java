package conclave.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Server 2 reports other voters than the three of this server's file. */
class ReportedConfigurationsTest {
  private static final String THREE = "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\n";
  private static final String FIVE = THREE + "server.4=a:1:2\nserver.5=a:1:2\n";
  private static final String WEIGHTED = THREE + "group.1=1:2:3\nweight.1=1\nweight.2=1\nweight.3=";

  private ReportedConfigurations reported = new ReportedConfigurations(Membership.parse(THREE));

  private boolean electBy(Long... voters) {
    return reported.electorate().quorum().isQuorum(Set.of(voters)::contains);
  }

  @Test
  void electionNeedsAQuorumOfBothWhileTheSenderIsConnected() {
    assertThat(reported.heard(2, FIVE)).isTrue();
    assertThat(reported.heard(2, FIVE)).isFalse();
    assertThat(reported.areNeeded()).isTrue();
    assertThat(electBy(1L, 2L)).isFalse();
    assertThat(electBy(1L, 2L, 3L)).isTrue();

    assertThat(reported.lost(2)).isTrue();
    assertThat(electBy(1L, 2L)).isTrue();
  }

  @Test
  void lastLeadersConfigurationCountsAfterItsLoss() {
    reported.heard(2, FIVE);
    reported.established(2);
    reported.lost(2);

    assertThat(electBy(1L, 3L)).isFalse();
  }

  @Test
  void otherWeightsOrGroupsAreAnotherConfiguration() {
    reported = new ReportedConfigurations(Membership.parse(WEIGHTED + "1\n"));
    assertThat(reported.heard(2, WEIGHTED + "1\n")).isFalse();

    assertThat(reported.heard(2, WEIGHTED + "5\n")).isTrue();
    assertThat(electBy(1L, 2L)).isFalse();

    assertThat(reported.heard(2, THREE + "group.1=1:2\ngroup.2=3\n")).isTrue();
    assertThat(electBy(1L, 2L)).isFalse();
  }

  @Test
  void reportEndsWhenItsSenderAgreesOrAReconfigurationIsCommitted() {
    reported.heard(2, FIVE);
    assertThat(reported.electorate().isEnoughToJoin(sid -> sid == 1)).isFalse();
    assertThat(reported.heard(2, THREE)).isTrue();
    assertThat(reported.areNeeded()).isFalse();

    reported.heard(2, FIVE);
    reported.configure(Membership.parse(FIVE));
    assertThat(reported.areNeeded()).isFalse();
    reported.configure(Membership.parse(THREE + "version=100000001"));
    assertThat(reported.areNeeded()).isFalse();
  }

  @Test
  void nextLeaderEndsTheLastLeadersConfiguration() {
    reported.heard(2, FIVE);
    reported.established(2);
    reported.lost(2);
    reported.established(1);
    assertThat(electBy(1L, 3L)).isTrue();
  }
}
