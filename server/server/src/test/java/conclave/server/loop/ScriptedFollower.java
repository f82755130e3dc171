package conclave.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import conclave.consensus.ElectionSettings;
import conclave.consensus.LeaderSettings;
import conclave.consensus.Membership;
import conclave.protocol.JuteWriter;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LearnerInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Notification;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.ServerState;
import conclave.protocol.Zxid;
import conclave.replica.Peers;
import conclave.replica.ReplicaConfig;
import conclave.server.admin.ServerMetrics;
import conclave.state.Notices;
import conclave.state.StateConfig;
import conclave.storage.Disk;
import conclave.storage.StorageOptions;
import conclave.storage.recovery.Storage;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The real threads of server 1. The test plays its leader, server 3. */
final class ScriptedFollower implements AutoCloseable {
  private static final Membership MEMBERS =
      Membership.parse("server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nversion=0");

  final SharedTree tree;
  final ReplicaLoop replica;
  final List<QuorumPacket> sent = new CopyOnWriteArrayList<>();

  private final Storage storage;
  private final List<String> failures = new CopyOnWriteArrayList<>();

  /** Only for the replica's thread. */
  private long link;

  /** Starts the server, which then serves in epoch 1. */
  ScriptedFollower(Disk disk, int electionPauseMs) {
    storage = Storage.open(StorageOptions.in(Path.of("/data")), disk);
    tree =
        new SharedTree(
            storage.recoverMember(StateConfig.DEFAULT, Notices.NONE).recovered().state());
    replica =
        LoneReplica.over(
            config(electionPauseMs),
            storage,
            tree,
            peers(),
            new ReplicaLoopTest.NoClients(),
            new ServerMetrics(),
            (code, what, cause) -> failures.add(what + " " + cause));
    replica.start();
    beginTerm(1, 0);
    receive(new QuorumPacket(QuorumPacketType.UPTODATE, -1));
  }

  private static ReplicaConfig config(int electionPauseMs) {
    return new ReplicaConfig(
        1,
        60_000,
        60_000,
        1,
        0,
        Long.MAX_VALUE,
        new ReplicaConfig.Ensemble(
            1,
            MEMBERS,
            false,
            10,
            5,
            electionPauseMs,
            new ReplicaConfig.Leadership(0, 1),
            true,
            false,
            false,
            false,
            500,
            1 << 20,
            ReplicaConfig.Start.INTACT,
            false,
            ElectionSettings.DEFAULT,
            new LeaderSettings.Options(-1, 1, false),
            new ReplicaConfig.Pauses(200, 0),
            null,
            Zxid.LAST_COUNTER));
  }

  private Peers peers() {
    return (Peers)
        Proxy.newProxyInstance(
            Peers.class.getClassLoader(),
            new Class<?>[] {Peers.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("send")) {
                sent.add((QuorumPacket) arguments[1]);
              }
              return null;
            });
  }

  private static Notification vote(ServerState state) {
    return new Notification(state, 3, 0, 1, 0, Notification.VERSION, MEMBERS.text());
  }

  /** The leader sends its history, which ends at that zxid. No quorum has confirmed it yet. */
  void beginTerm(long epoch, long lastZxid) {
    replica.submitNow(
        (Input)
            follower -> {
              follower.notified(2, vote(ServerState.FOLLOWING));
              follower.notified(3, vote(ServerState.LEADING));
              follower.leaderConnected(--link);
            });
    int features = QuorumFeatures.ALL & ~QuorumFeatures.IDENTITY;
    byte[] info = new LeaderInfo(LearnerInfo.PROTOCOL_VERSION, features).toBytes();
    receive(new QuorumPacket(QuorumPacketType.LEADERINFO, Zxid.beginOf(epoch), info));
    receive(new QuorumPacket(QuorumPacketType.DIFF, lastZxid));
    receive(new QuorumPacket(QuorumPacketType.NEWLEADER, Zxid.beginOf(epoch)));
  }

  void loseLeader() {
    replica.submitNow((Input) follower -> follower.leaderClosed(link, "killed"));
  }

  void propose(LoggedTxn txn) {
    JuteWriter out = new JuteWriter(64);
    txn.write(out);
    receive(new QuorumPacket(QuorumPacketType.PROPOSAL, txn.zxid(), out.toByteArray()));
  }

  void proposeAndCommit(LoggedTxn txn) {
    propose(txn);
    receive(new QuorumPacket(QuorumPacketType.COMMIT, txn.zxid()));
  }

  void receive(QuorumPacket packet) {
    replica.submitNow((Input) follower -> follower.leaderPacket(link, packet));
  }

  boolean hasAcknowledged(long zxid) {
    return sent.stream().anyMatch(p -> p.is(QuorumPacketType.ACK) && p.zxid() >= zxid);
  }

  @Override
  public void close() throws InterruptedException {
    replica.stop();
    replica.close();
    storage.close();
    assertThat(failures).isEmpty();
  }
}
