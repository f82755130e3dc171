package conclave.replica.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import conclave.consensus.Membership;
import conclave.consensus.Proposal;
import conclave.protocol.Activation;
import conclave.protocol.JuteWriter;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.protocol.Txn;
import conclave.protocol.TxnHeader;
import conclave.protocol.Zxid;
import conclave.replica.ReplicaConfig;
import conclave.replica.RoleView;
import conclave.replica.Serving;
import conclave.state.EventSink;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which configuration a learner puts in force after NEWLEADER. */
class LearnerConfigurationTest extends OneMember {
  private static final long FIRST = Zxid.beginOf(1) + 1;
  private static final Membership EARLIER = members(FIRST);
  private static final Membership LATER = members(FIRST + 1);

  private ReplicaContext context;

  LearnerConfigurationTest() {
    super(false);
    changes = new ReplicaConfig.Changes(null, false, false, false);
  }

  private static Membership members(long version) {
    return Membership.parse("server.1=a:1:2\nserver.3=a:1:2\nversion=" + Long.toHexString(version));
  }

  private static LoggedTxn txn(long zxid, Txn txn) {
    return new LoggedTxn(new TxnHeader(0, 0, zxid, 0), txn, null);
  }

  /** Starts with the tree, and logs these configurations without committing them. */
  private LearnerConfiguration start(Membership... logged) {
    context = new ReplicaContext(config(1, OPTIONS, PAUSES), state, 1, 1, host, () -> 0);
    LearnerConfiguration configuration = new LearnerConfiguration(context);
    for (Membership next : logged) {
      LoggedTxn txn = txn(next.version(), Configurations.toTxn(next));
      Proposal proposal = new Proposal(txn.zxid(), new byte[0], txn);
      context.history.append(proposal);
      configuration.logged(proposal);
    }
    return configuration;
  }

  @Test
  void uncommittedConfigurationOfAZooKeeperLeaderStaysPending() {
    LearnerConfiguration configuration = start(EARLIER);
    configuration.newLeader(EARLIER.text());
    configuration.synchronised();
    assertThat(context.memberships.current()).isSameAs(MEMBERS);
    assertThat(context.memberships.newest().version()).isEqualTo(FIRST);
  }

  @Test
  void newLeaderWithoutAConfigurationChangesNothing() {
    start(EARLIER).synchronised();
    assertThat(context.memberships.current()).isSameAs(MEMBERS);
  }

  @Test
  void laterConfigurationInTheTreeStaysPending() {
    state.apply(txn(LATER.version(), Configurations.toTxn(LATER)), EventSink.NONE);
    LearnerConfiguration configuration = start();
    configuration.newLeader(EARLIER.text());
    configuration.synchronised();
    assertThat(context.memberships.current().version()).isEqualTo(FIRST);
    assertThat(context.memberships.newest().version()).isEqualTo(FIRST + 1);
  }

  @Test
  void truncationForgetsOnlyTheDroppedConfiguration() {
    start(EARLIER);
    context.truncate(FIRST);
    context.proposalsDropped(FIRST);
    assertThat(context.memberships.isPending()).isTrue();
    context.truncate(0);
    context.proposalsDropped(0);
    assertThat(context.memberships.isPending()).isFalse();
  }

  /** Its connection is that of an observer without a number, whatever the configuration says. */
  @Test
  void memberThatHasPromisedALaterEpochReconnectsAfterAReconfiguration() {
    Replica member = start(1, OPTIONS, PAUSES);
    member.epochs().accept(2);
    byte[] info = new LeaderInfo(LearnerInfo.PROTOCOL_VERSION, 0).toBytes();
    for (long link = -1; link >= -2; link--) {
      member.notified(2, notification(ServerState.FOLLOWING, 3));
      member.notified(3, notification(ServerState.LEADING, 3));
      member.leaderConnected(link);
      member.leaderPacket(
          link, new QuorumPacket(QuorumPacketType.LEADERINFO, Zxid.beginOf(1), info));
    }
    member.leaderPacket(-2, new QuorumPacket(QuorumPacketType.DIFF, 0));
    member.leaderPacket(-2, new QuorumPacket(QuorumPacketType.NEWLEADER, Zxid.beginOf(1)));
    member.leaderPacket(-2, new QuorumPacket(QuorumPacketType.UPTODATE, -1));
    assertThat(member.role().serving()).isEqualTo(Serving.ALL);

    JuteWriter change = new JuteWriter();
    txn(FIRST, Configurations.toTxn(EARLIER)).write(change);
    byte[] data = Activation.toBytes(3, change.toByteArray());
    member.leaderPacket(-2, new QuorumPacket(QuorumPacketType.INFORMANDACTIVATE, FIRST, data));
    member.finish();
    assertThat(infos).anyMatch(line -> line.contains("changes this server's role"));
    assertThat(member.role().role()).isEqualTo(RoleView.Kind.LOOKING);
  }

  @Test
  void reconfigurationWithoutDataIsMalformed() {
    LoggedTxn empty = txn(FIRST, new Txn.SetData(OpCode.RECONFIG, Paths.CONFIG, null, -1));
    assertThatThrownBy(() -> start().check(empty)).isInstanceOf(MalformedRecordException.class);
  }

  @Test
  void divergedKeysAreReloadedEvenIfOnlyProposalsAreDropped() {
    start(EARLIER);
    context.keysDiverged();
    context.truncate(0);
    assertThat(called).contains("truncate").doesNotContain("dropProposals");
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = "no configuration")
  void otherDataInTheTreeIsNoConfiguration(String data) {
    byte[] bytes = data == null ? null : data.getBytes(StandardCharsets.UTF_8);
    state.apply(
        txn(FIRST, new Txn.SetData(OpCode.SET_DATA, Paths.CONFIG, bytes, 1)), EventSink.NONE);
    assertThat(Configurations.in(state)).isNull();
  }
}
