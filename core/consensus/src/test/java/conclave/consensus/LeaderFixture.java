package conclave.consensus;

import static conclave.consensus.Packets.ALL;
import static conclave.consensus.Packets.APACHE;
import static conclave.consensus.Packets.ack;
import static conclave.consensus.Packets.ackEpoch;
import static conclave.consensus.Packets.followerInfo;
import static conclave.consensus.Packets.packet;
import static conclave.consensus.Packets.proposal;
import static conclave.consensus.Packets.z;
import static org.assertj.core.api.Assertions.assertThat;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Server 3 of the voters 1, 2 and 3 leads, and 4 is an observer. The test sends the learners'
 * packets. The first link of server 1 is 1, the second one 10.
 */
abstract class LeaderFixture {
  static final int TICK = 100;
  static final int INIT = 10 * TICK;
  static final int SYNC = 5 * TICK;
  final List<String> epochFiles = new ArrayList<>();
  History history = new History(z(1, 5), 100, 1 << 20);
  Epochs epochs = epochs(1, 1);
  RecordingLeaderPort port = new RecordingLeaderPort(history);
  DiskLog disk = (after, upTo) -> null;
  final Oracle oracle = new Oracle(TICK, 5, () -> 0);
  long lastCounter = Zxid.LAST_COUNTER;
  LeaderSettings.Options options = new LeaderSettings.Options(-1, 100, false);
  Leading leading = leader();
  long now = 1000;

  Epochs epochs(long accepted, long current) {
    return new Epochs(
        accepted,
        current,
        new Epochs.Store() {
          @Override
          public void writeAccepted(long epoch) {
            epochFiles.add("accepted=" + epoch);
          }

          @Override
          public void writeCurrent(long epoch) {
            epochFiles.add("current=" + epoch);
          }
        });
  }

  Leading leader() {
    return leader(
        "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nserver.4=a:1:2:observer\nversion=7");
  }

  Leading leader(String members) {
    return new Leading(
        new LeaderSettings(3, TICK, 10, 5, ALL, lastCounter, options),
        Memberships.fixed(Membership.parse(members)),
        history,
        disk,
        epochs,
        oracle,
        port);
  }

  void begin(History with) {
    history = with;
    port = new RecordingLeaderPort(history);
    leading = leader();
  }

  void receive(long link, QuorumPacket packet) {
    leading.received(link, packet, now);
  }

  void connect(long link, QuorumPacket first) {
    leading.connected(link, now);
    receive(link, first);
  }

  void flush() {
    leading.flush(now);
  }

  void pass(int ms) {
    for (long end = now + ms; now < end; ) {
      now = Math.min(end, Math.max(now + 1, leading.nextWakeMs()));
      leading.tick(now);
    }
  }

  /** Servers 3 and 1 agree on epoch 2. */
  void agree(int features) {
    leading.start(now);
    connect(1, followerInfo(1, 1, features));
    receive(1, ackEpoch(z(1, 5), 1));
    port.take();
  }

  /** Servers 3 and 1 are in broadcast in epoch 2. */
  void lead(int features) {
    agree(features);
    receive(1, ack(z(2, 0)));
    flush();
    port.take();
  }

  /** Another learner is synchronised. */
  void join(long link, QuorumPacket first, long lastZxid) {
    connect(link, first);
    receive(link, ackEpoch(lastZxid, 1));
    receive(link, ack(z(2, 0)));
    flush();
    port.take();
  }

  void propose(long... zxids) {
    for (long zxid : zxids) {
      assertThat(leading.nextZxid()).isEqualTo(zxid);
      leading.propose(proposal(zxid));
    }
  }

  void durable(long zxid) {
    leading.durable(zxid);
    flush();
  }

  void acked(long link, long zxid) {
    receive(link, ack(zxid));
    flush();
  }

  @Nullable String steppedDown() {
    List<String> done = port.take();
    return done.isEmpty() || !done.get(done.size() - 1).startsWith("stepDown")
        ? null
        : done.get(done.size() - 1);
  }

  /** A follower forwards a request that becomes this transaction. */
  void asked(long link, long zxid) {
    port.onRequest = () -> propose(zxid);
    receive(link, packet(QuorumPacketType.REQUEST, -1));
    port.onRequest = () -> {};
    flush();
  }

  static String majorityOf5() {
    return "server.1=a:1:2\nserver.2=a:1:2\nserver.3=a:1:2\nserver.5=a:1:2\nserver.6=a:1:2\n"
        + "version=7";
  }

  static DiskLog.Transactions transactions(long... zxids) {
    return new DiskLog.Transactions() {
      private int next;

      @Override
      public @Nullable Proposal next() {
        return next == zxids.length ? null : proposal(zxids[next++]);
      }

      @Override
      public void close() {}
    };
  }

  void agreeAnew() {
    begin(new History(z(1, 5), 100, 1 << 20));
    agree(APACHE);
  }
}
