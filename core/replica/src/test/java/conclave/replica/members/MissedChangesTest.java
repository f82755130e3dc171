package conclave.replica.members;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.Notification;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import conclave.replica.ReplicaState;
import conclave.replica.role.OneMember;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Server 1 has no leader, and hears servers that its zoo.cfg doesn't list. */
class MissedChangesTest extends OneMember {
  private static final long LAST_ZXID = Zxid.beginOf(1) + 5;
  private static final String LATER = MEMBERS.text() + "\nserver.5=b:1:2";

  private final MissedChanges changes;

  MissedChangesTest() {
    super(false);
    ReplicaState replica = withoutRole(1, 1);
    replica.history.restart(LAST_ZXID);
    changes = new MissedChanges(replica);
  }

  /** The notification is ZooKeeper's, whose vote is the only sign of its history. */
  private void hear(String address, long zxid, String config) {
    changes.heard(
        5,
        address,
        new Notification(ServerState.LOOKING, 5, zxid, 1, 1, Notification.VERSION, config));
  }

  @Test
  void onlyAnotherListWithALaterHistoryIsASign() {
    hear("b", LAST_ZXID + 1, null);
    hear("b", LAST_ZXID, LATER);
    assertThat(changes.waitReason()).isNull();
    hear("b", LAST_ZXID + 1, LATER);
    assertThat(changes.waitReason().kind()).isEqualTo(Wait.Kind.LATER_LIST);
  }

  @Test
  void atMostEightSignsAreStored() {
    IntStream.range(0, 20).forEach(host -> hear("10.0.0." + host, LAST_ZXID + 1, LATER));
    assertThat(called).filteredOn("writeLaterLists"::equals).hasSize(8);
  }

  /** The lists differ, but agree about that server, so it can't have been added in between. */
  @Test
  void laterHistoryOfAListedServerIsNoSign() {
    changes.heard(
        2,
        "a",
        new Notification(ServerState.LOOKING, 2, LAST_ZXID + 1, 1, 1, Notification.VERSION, LATER));
    assertThat(changes.waitReason()).isNull();
  }
}
