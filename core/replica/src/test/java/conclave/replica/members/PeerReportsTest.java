package conclave.replica.members;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.MemberReport.Condition;
import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.replica.role.OneMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerReportsTest extends OneMember {
  PeerReportsTest() {
    super(false);
  }

  @ParameterizedTest
  @CsvSource({"-1, INCOMPLETE", "0, INTACT"})
  void zooKeeperReportsAMissingDatabaseByItsZxid(long zxid, Condition condition) {
    Notification vote =
        new Notification(ServerState.LOOKING, 2, zxid, 1, 0, Notification.VERSION, MEMBERS.text());

    assertThat(new PeerReports(withoutRole(1, 1)).heard(2, vote).condition()).isEqualTo(condition);
  }
}
