package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.Membership;
import conclave.consensus.members.MemberProcedure;
import conclave.protocol.Activation;
import conclave.protocol.JuteWriter;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.ReplicaConfig;
import conclave.replica.features.FeatureTable;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Server 1 follows server 3, which removes it. */
class RemovalWatchTest extends OneMember {
  private static final String WITHOUT = "server.2=a:1:2\nserver.3=a:1:2\n";
  private static final String WITH = "server.1=a:1:2\n" + WITHOUT;
  private static final int OLDER = QuorumFeatures.ALL & ~QuorumFeatures.PROMOTION;

  private Replica member;
  private long zxid = Zxid.beginOf(1);
  private long answeredSyncs;

  RemovalWatchTest() {
    super(false);
  }

  /** Follows a leader whose log has these configurations. */
  private void follow(boolean exits, int featuresOfServer2, String... earlier) {
    changes = new ReplicaConfig.Changes(null, false, false, exits);
    member = start(1, OPTIONS, PAUSES);
    member.notified(2, notification(ServerState.FOLLOWING, 3));
    member.notified(3, notification(ServerState.LEADING, 3));
    member.leaderConnected(-1);
    receive(
        QuorumPacketType.LEADERINFO,
        zxid,
        new LeaderInfo(LearnerInfo.PROTOCOL_VERSION, features).toBytes());
    receive(QuorumPacketType.DIFF, 0, null);
    Membership latest = MEMBERS;
    for (String members : earlier) {
      latest = propose(members);
      receive(QuorumPacketType.COMMIT, zxid, null);
    }
    receive(
        QuorumPacketType.NEWLEADER,
        Zxid.beginOf(1),
        latest.text().getBytes(StandardCharsets.UTF_8));
    receive(QuorumPacketType.UPTODATE, -1, null);
    JuteWriter out = new JuteWriter();
    new FeatureTable(1, new TreeMap<>(Map.of(2L, featuresOfServer2, 3L, features))).write(out);
    out.writeInt(0);
    receive(QuorumPacketType.ANNOUNCEMENTS, 0, out.toByteArray());
  }

  private void receive(QuorumPacketType type, long at, byte[] data) {
    member.leaderPacket(-1, new QuorumPacket(type, at, data));
    member.finish();
  }

  private Membership propose(String members) {
    Membership next = Membership.parse(members + "version=" + Long.toHexString(++zxid));
    JuteWriter out = new JuteWriter();
    new LoggedTxn(new TxnHeader(0, 0, zxid, 0), Configurations.toTxn(next), null).write(out);
    receive(QuorumPacketType.PROPOSAL, zxid, out.toByteArray());
    member.durable(zxid);
    return next;
  }

  private void commit(String members) {
    propose(members);
    receive(QuorumPacketType.COMMITANDACTIVATE, zxid, Activation.toBytes(3, new byte[0]));
  }

  /** Lets time pass, and returns whether the member has decided to exit. */
  private boolean run(long ms, boolean isLeaderConfirmed) {
    for (long end = now + ms; now < end; ) {
      pass(member, TICK_MS);
      receive(QuorumPacketType.PING, zxid, null);
      if (isLeaderConfirmed
          && answeredSyncs
              < sent.stream().filter(packet -> packet.is(QuorumPacketType.REQUEST)).count()) {
        answeredSyncs++;
        receive(QuorumPacketType.SYNC, 0, null);
      }
    }
    assertThat(member.role().leader()).isEqualTo(3);
    return called.contains("removed");
  }

  @Test
  void removalNeedsALeaderThatAQuorumConfirms() {
    follow(true, features);
    commit(WITHOUT);
    assertThat(run(5_000, false)).isFalse();
    assertThat(run(TICK_MS, true)).isTrue();
  }

  @Test
  void uncommittedRemovalIsNotFinal() {
    follow(true, features);
    propose(WITHOUT);
    assertThat(run(60_000, true)).isFalse();
  }

  @Test
  void additionBeforeTheConfirmationCancelsTheExit() {
    follow(true, features);
    commit(WITHOUT);
    run(5_000, false);
    commit(WITH);
    assertThat(run(60_000, true)).isFalse();
  }

  @Test
  void removalWhileTheMemberWasDownIsFinal() {
    follow(true, features, WITHOUT);
    assertThat(run(2_000, true)).isTrue();
  }

  @Test
  void removalBeforeTheMembersAdditionIsIgnored() {
    follow(true, features, WITHOUT, WITH);
    assertThat(run(60_000, true)).isFalse();
  }

  @Test
  void removalMustOutlastAnOlderMembersPromotion() {
    follow(true, OLDER);
    commit(WITHOUT);
    assertThat(run(MemberProcedure.SUSPENSION_MS, true)).isFalse();
    commit(WITH);
    commit(WITHOUT);
    assertThat(run(MemberProcedure.SUSPENSION_MS, true)).isFalse();
    assertThat(run(2_000, true)).isTrue();
  }

  @Test
  void removalMustOutlastThePromotionOfAHostedObserver() {
    observerMasters = true;
    follow(true, features);
    commit(WITHOUT);
    assertThat(run(MemberProcedure.SUSPENSION_MS, true)).isFalse();
    assertThat(run(2_000, true)).isTrue();
  }

  @Test
  void pendingAdditionPostponesTheExit() {
    follow(true, features);
    commit(WITHOUT);
    propose(WITH);
    assertThat(run(5_000, true)).isFalse();
  }

  @Test
  void memberWithAZooCfgKeepsServing() {
    follow(false, features);
    commit(WITHOUT);
    assertThat(run(60_000, true)).isFalse();
  }
}
