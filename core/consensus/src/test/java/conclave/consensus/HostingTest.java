package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.CONCLAVE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.observerInfo;
import static conclave.consensus.Packets.packet;
import static conclave.consensus.Packets.pong;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import org.junit.jupiter.api.Test;

/** Server 1 follows in epoch 2 and hosts observers, whose packets are sent by the test. */
class HostingTest {
  private static final int TICK = 100;

  private final History history = new History(z(1, 5), 100, 1 << 20);
  private final RecordingLeaderPort port = new RecordingLeaderPort(history);
  private long now = 1000;
  private final Hosting hosting =
      new Hosting(
          new LeaderSettings(
              1, TICK, 10, 5, ALL, Zxid.LAST_COUNTER, new LeaderSettings.Options(-1, 100, false)),
          Memberships.fixed(
              Membership.parse(
                  "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nserver.4=a:1:2:observer\nversion=7")),
          history,
          (after, upTo) -> null,
          port,
          2,
          now);

  private void receive(long link, QuorumPacket packet) {
    hosting.received(link, packet, now);
  }

  private void connect(long link, QuorumPacket first) {
    hosting.connected(link, now);
    receive(link, first);
  }

  private void commit(long zxid) {
    history.append(proposal(zxid));
    hosting.committed(history.commit());
  }

  private void pass(int ms) {
    for (long end = now + ms; now < end; ) {
      now = Math.min(end, Math.max(now + 1, hosting.nextWakeMs()));
      hosting.tick(now);
    }
  }

  @Test
  void exchangeWithAZooKeeperObserver() {
    commit(z(2, 1));
    connect(4, observerInfo(4, 1, APACHE));
    assertThat(port.take()).containsExactly("4 LEADERINFO 2.0 apache");
    receive(4, ackEpoch(z(1, 5), 1));
    assertThat(port.take())
        .containsExactly("4 DIFF 2.1", "4 PROPOSAL 2.1", "4 COMMIT 2.1", "4 NEWLEADER 2.0 config");
    commit(z(2, 2));
    assertThat(port.take()).containsExactly("4 INFORM 2.2");
    receive(4, ack(z(2, 0)));
    assertThat(port.take()).containsExactly("4 UPTODATE -1", "ready 4");
    receive(4, ack(z(2, 0)));
    receive(4, packet(QuorumPacketType.REQUEST, -1));
    assertThat(port.take()).containsExactly("from 4 REQUEST -2");
    pass(TICK / 2);
    assertThat(port.take()).containsExactly("4 PING 2.2");
    receive(4, pong());
    assertThat(port.take()).containsExactly("from 4 PING 0.0 data=0");
  }

  @Test
  void followersAreRefused() {
    connect(2, followerInfo(2, 1, CONCLAVE));
    assertThat(port.take())
        .singleElement()
        .asString()
        .startsWith("2 closed: only observers are hosted here");
  }

  @Test
  void continuesAfterAPause() {
    connect(4, observerInfo(4, 1, CONCLAVE));
    receive(4, ackEpoch(z(1, 5), 1));
    receive(4, ack(z(2, 0)));
    pass(TICK / 2);
    port.take();
    now += 20 * TICK;
    receive(4, pong());
    assertThat(port.take()).containsExactly("from 4 PING 0.0 data=0");
  }

  @Test
  void continuesWithoutObservers() {
    connect(4, observerInfo(4, 1, CONCLAVE));
    receive(4, ackEpoch(z(1, 5), 1));
    receive(4, ack(z(2, 0)));
    port.take();
    hosting.closed(4);
    pass(100 * TICK);
    assertThat(port.take()).containsExactly("gone 4");
  }

  @Test
  void observerThatIsAheadWaits() {
    connect(4, observerInfo(4, 2, APACHE));
    port.take();
    receive(4, ackEpoch(z(2, 2), 2));
    pass(TICK);
    commit(z(2, 1));
    pass(TICK);
    assertThat(port.take()).isEmpty();
    commit(z(2, 2));
    commit(z(2, 3));
    pass(TICK / 2);
    assertThat(port.take())
        .startsWith("4 DIFF 2.3", "4 PROPOSAL 2.3", "4 COMMIT 2.3", "4 NEWLEADER 2.0 config");
  }

  @Test
  void uncommittedTransactionsOfAnEarlierEpochAreTruncated() {
    connect(4, observerInfo(4, 1, APACHE));
    port.take();
    receive(4, ackEpoch(z(1, 7), 1));
    assertThat(port.take()).containsExactly("4 TRUNC 1.5", "4 NEWLEADER 2.0 config");
  }

  @Test
  void silentObserverIsDisconnected() {
    connect(4, observerInfo(4, 1, CONCLAVE));
    receive(4, ackEpoch(z(1, 5), 1));
    receive(4, ack(z(2, 0)));
    port.take();
    pass(5 * TICK);
    assertThat(port.take())
        .anySatisfy(done -> assertThat(done).startsWith("4 closed: silent for"))
        .endsWith("gone 4");
  }

  @Test
  void eventsOfARefusedObserversLinkAreIgnored() {
    connect(4, observerInfo(1, 1, CONCLAVE));
    hosting.progressed(4, true, now);
    hosting.closed(4);
    assertThat(port.take()).containsExactly("4 closed: it has the same myid as this server");
  }

  @Test
  void newConfigurationIsPassedOnWithItsTransaction() {
    connect(4, observerInfo(4, 1, CONCLAVE));
    receive(4, ackEpoch(z(1, 5), 1));
    port.take();
    history.append(proposal(z(2, 1)));
    hosting.activated(history.commit(), 3);
    assertThat(port.take()).containsExactly("4 INFORMANDACTIVATE 2.1 data=12");
  }

  @Test
  void roundOfPingsEndsWhenTheObserverHasAnswered() {
    connect(4, observerInfo(4, 1, CONCLAVE));
    receive(4, ackEpoch(z(1, 5), 1));
    receive(4, ack(z(2, 0)));
    hosting.endPingRound();
    pass(TICK / 2);
    assertThat(hosting.endPingRound()).isFalse();
    receive(4, pong());
    assertThat(hosting.endPingRound()).isTrue();
  }

  @Test
  void observerIsUpToDateWhenItsLinkHasTakenAllCommits() {
    port.limitRoom(4);
    connect(4, observerInfo(4, 1, CONCLAVE));
    port.room(2);
    receive(4, ackEpoch(z(1, 5), 1));
    commit(z(2, 1));
    commit(z(2, 2));
    receive(4, ack(z(2, 0)));
    assertThat(port.take()).doesNotContain("ready 4");
    port.room(9);
    hosting.progressed(4, true, now);
    assertThat(port.take()).endsWith("4 INFORM 2.2", "4 UPTODATE -1", "ready 4");
  }

  @Test
  void observerIsAdmittedWhenTheSearchForItsHistoryHasEnded() {
    port.searchedSid = 4;
    connect(4, observerInfo(4, 1, ALL));
    pass(TICK);
    assertThat(port.take()).containsExactly("4 WAIT 0.0");
    port.searchedSid = -1;
    pass(1);
    assertThat(port.take()).containsExactly("4 LEADERINFO 2.0 conclave");
  }
}
