package conclave.consensus;

import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.pong;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SyncRoundsTest extends LeaderFixture {
  @Test
  void zookeeper1675SyncIsConfirmedByPingsThatWereSentAfterIt() {
    lead(APACHE);
    pass(TICK);
    assertThat(port.take()).containsExactly("1 PING 2.0", "1 PING 2.0");
    assertThat(leading.confirm()).isEqualTo(1);
    assertThat(leading.confirm()).isEqualTo(1);
    receive(1, pong());
    flush();
    assertThat(port.take()).containsExactly("from 1 PING 0.0 data=0", "1 PING 2.0");
    receive(1, pong());
    flush();
    assertThat(port.take()).containsExactly("from 1 PING 0.0 data=0");
    assertThat(leading.confirm()).isEqualTo(2);
    receive(1, pong());
    flush();
    assertThat(port.take()).containsExactly("from 1 PING 0.0 data=0", "confirmed 1", "1 PING 2.0");
    receive(1, pong());
    flush();
    assertThat(port.take()).containsExactly("from 1 PING 0.0 data=0", "confirmed 2");
    flush();
    assertThat(port.take()).isEmpty();
  }

  @Test
  void laterFollowersConfirmASync() {
    lead(APACHE);
    join(2, followerInfo(2, 1, APACHE), z(1, 5));
    leading.confirm();
    flush();
    leading.closed(2);
    join(20, followerInfo(2, 1, APACHE), z(1, 5));
    pass(TICK / 2);
    port.take();
    receive(20, pong());
    flush();
    assertThat(port.take()).contains("confirmed 1");
  }

  @Test
  void observersAndUnknownServersDoNotConfirmASync() {
    lead(APACHE);
    join(4, observerInfo(4, 1, APACHE), z(1, 5));
    join(5, followerInfo(77, 1, APACHE), z(1, 5));
    leading.confirm();
    pass(TICK / 2);
    receive(4, pong());
    receive(5, pong());
    flush();
    assertThat(port.take()).doesNotContain("confirmed 1");
  }

  @Test
  void pingsBeforeUpToDateDoNotCount() {
    agree(APACHE);
    pass(TICK);
    assertThat(port.take()).containsExactly("1 PING 2.0", "1 PING 2.0");
    receive(1, ack(z(2, 0)));
    leading.confirm();
    flush();
    port.take();
    receive(1, pong());
    flush();
    assertThat(port.take()).contains("confirmed 1");
  }

  @Test
  void unexpectedPingAnswerIsRefused() {
    lead(APACHE);
    receive(1, pong());
    assertThat(port.take()).anyMatch(line -> line.startsWith("1 closed: PING"));
  }

  @Test
  void noSyncIsConfirmedAfterSteppingDown() {
    lead(APACHE);
    leading.stepDown("test");
    leading.stepDown("again");
    leading.confirm();
    flush();
    assertThat(port.take()).containsExactly("stepDown: test");
  }

  @Test
  void onlyTheRequestOfAConnectedVoterConfirmsARead() {
    lead(APACHE);
    join(2, followerInfo(2, 1, APACHE), z(1, 5));
    join(4, observerInfo(4, 1, APACHE), z(1, 5));
    join(5, followerInfo(77, 1, APACHE), z(1, 5));
    assertThat(List.of(1L, 2L, 4L, 5L))
        .filteredOn(leading::isConfirmedByRequest)
        .containsExactly(1L, 2L);

    leading.closed(2);
    connect(20, followerInfo(2, 1, APACHE));
    assertThat(List.of(1L, 2L, 20L)).filteredOn(leading::isConfirmedByRequest).containsExactly(1L);

    leading.stepDown("test");
    assertThat(leading.isConfirmedByRequest(1)).isFalse();
  }
}
