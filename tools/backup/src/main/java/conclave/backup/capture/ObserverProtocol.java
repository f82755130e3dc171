package conclave.backup.capture;

import conclave.history.Archive;
import conclave.protocol.AckEpoch;
import conclave.protocol.Activation;
import conclave.protocol.LearnerInfo;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.QuorumFeatures;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketDecoder;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import conclave.state.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a leader, as an observer outside the configuration. It promises and reports no
 * epoch, so it can't influence an election. It does no I/O of its own.
 */
final class ObserverProtocol {
  static final int LONGEST_PACKET_BYTES = 1 << 28;

  /** The backup compares histories itself. A leader would report a conflict as that of a member. */
  private static final int FEATURES =
      QuorumFeatures.ALL
          & ~QuorumFeatures.IDENTITY
          & ~QuorumFeatures.ANNOUNCEMENTS
          & ~QuorumFeatures.HEARTBEATS
          & ~QuorumFeatures.MEMBER_RECORD
          & ~QuorumFeatures.PROMOTION
          & ~QuorumFeatures.EARLY_WAITING;

  private final QuorumPacketDecoder decoder = new QuorumPacketDecoder(LONGEST_PACKET_BYTES);
  private final long afterZxid;
  private final Source.Receiver receiver;
  private final Consumer<QuorumPacket> leader;
  private final AtomicLong refusedEpoch;
  private final Proofs proofs;

  interface Proofs {
    /** Begins the proof of this connection's leader; returns null if it needs none. */
    @Nullable LeaderProof begin() throws IOException;
  }

  /** The unfinished proof, or null. The receiver isn't up to date before it has passed. */
  private @Nullable LeaderProof proof;

  private long epoch;
  private boolean isAccepted;
  private boolean isUpToDate;
  private long syncZxid;
  private long proposedZxid;
  private long committedZxid;
  private long quietAtMs;
  private Source.@Nullable End end;

  /**
   * @param serverId negative, because a member's id would disconnect that member
   * @param refusedEpoch the last one whose leader has repeated zxids; all connections share it
   */
  ObserverProtocol(
      long serverId,
      AtomicLong refusedEpoch,
      long afterZxid,
      Source.Receiver receiver,
      Consumer<QuorumPacket> leader,
      Proofs proofs) {
    this.proofs = proofs;
    this.refusedEpoch = refusedEpoch;
    this.afterZxid = afterZxid;
    this.receiver = receiver;
    this.leader = leader;
    leader.accept(
        new QuorumPacket(
            QuorumPacketType.OBSERVERINFO,
            0,
            new LearnerInfo(serverId, LearnerInfo.PROTOCOL_VERSION, 0, FEATURES).toBytes()));
  }

  /** Whether the other server has answered as a leader. */
  boolean isAccepted() {
    return isAccepted;
  }

  boolean isUpToDate() {
    return isUpToDate;
  }

  /** Returns why the leader can't deliver the request; null if it can. */
  Source.@Nullable End end() {
    return end;
  }

  /** No input was waiting at this time. If a heartbeat comes next, the leader was idle then. */
  void quietAt(long timeMs) {
    quietAtMs = timeMs;
  }

  void received(byte[] bytes) throws IOException {
    try {
      decoder.feed(bytes, 0, bytes.length);
      while (end == null && (!decoder.isRaw() || takeSnapshot())) {
        QuorumPacket packet = decoder.next();
        if (packet == null) {
          return;
        }
        handle(packet);
        quietAtMs = 0;
      }
    } catch (MalformedRecordException e) {
      throw new IOException("the server sent a malformed message: " + e.getMessage(), e);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private boolean takeSnapshot() {
    decoder.drain((bytes, offset, length) -> {
      try {
        return receiver.snapshot(bytes, offset, length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
    if (receiver.isSnapshotDone()) {
      decoder.resume();
    }
    return !decoder.isRaw();
  }

  private void handle(QuorumPacket packet) throws IOException {
    QuorumPacketType type = packet.type();
    if (type == null || isAccepted == (type == QuorumPacketType.LEADERINFO)) {
      throw new MalformedRecordException("unexpected " + packet);
    }
    switch (type) {
      case LEADERINFO -> {
        isAccepted = true;
        epoch = Zxid.epoch(packet.zxid());
        refuseIf(epoch == refusedEpoch.get());
        leader.accept(
            new QuorumPacket(
                QuorumPacketType.ACKEPOCH,
                Math.max(0, afterZxid),
                new AckEpoch(AckEpoch.ALREADY_ACCEPTED).toBytes()));
      }
      case SNAP -> {
        beginSync(packet.zxid());
        if (afterZxid == Source.SNAPSHOT) {
          receiver.beginSnapshot(packet.zxid());
        } else {
          end = Source.End.MISSED;
        }
      }
      case DIFF -> diff(packet.zxid());
      case TRUNC -> end = Source.End.DIVERGED;
      case PROPOSAL -> propose(packet);
      case COMMIT, COMMITANDACTIVATE -> committedZxid = packet.zxid();
      case INFORM -> inform(packet);
      case INFORMANDACTIVATE -> transaction(Activation.transaction(packet.requiredData()));
      case NEWLEADER -> {
        // UPTODATE answers the ACK, so the mark precedes every heartbeat after UPTODATE.
        proof = proofs.begin();
        leader.accept(new QuorumPacket(QuorumPacketType.ACK, packet.zxid()));
      }
      case UPTODATE -> upToDate();
      case PING -> ping(packet);
      case HANDOVER -> throw new IOException("the leader is handing over");
      default -> {
        // The others concern voters and sessions.
      }
    }
  }

  private void diff(long zxid) throws IOException {
    beginSync(zxid);
    if (afterZxid == Source.SNAPSHOT) {
      // Only a leader without any transaction sends no snapshot to an empty learner.
      if (Zxid.counter(zxid) != 0) {
        throw new IOException("the leader sent no snapshot");
      }
      DirectorySource.send(new StateMachine(Archive.STATE_CONFIG), receiver);
    }
  }

  private void propose(QuorumPacket packet) throws IOException {
    if (isUpToDate) {
      throw new MalformedRecordException("uncommitted " + packet);
    }
    proposedZxid = packet.zxid();
    transaction(packet.requiredData());
  }

  private void inform(QuorumPacket packet) throws IOException {
    refuseIf(isUpToDate && packet.zxid() <= syncZxid);
    transaction(packet.requiredData());
  }

  private void transaction(byte[] body) throws IOException {
    receiver.transaction(body);
    if (proof != null) {
      proof.transaction(body);
      if (isUpToDate) {
        release(false);
      }
    }
  }

  private void release(boolean isComplete) throws IOException {
    if (proof == null || proof.accepts(receiver.lineage(), isComplete)) {
      proof = null;
      receiver.upToDate();
    }
  }

  private void beginSync(long zxid) throws IOException {
    syncZxid = zxid;
    refuseIf(Zxid.epoch(zxid) > epoch);
  }

  private void refuseIf(boolean repeatsZxids) throws IOException {
    if (repeatsZxids) {
      refusedEpoch.set(epoch);
      throw new IOException(
          "the leader gives new writes lower zxids, as ZooKeeper does after /commands/restore");
    }
  }

  private void upToDate() throws IOException {
    if (committedZxid < proposedZxid) {
      throw new MalformedRecordException("no COMMIT for " + Zxid.hex(proposedZxid));
    }
    isUpToDate = true;
    release(false);
  }

  private void ping(QuorumPacket packet) throws IOException {
    if (isUpToDate) {
      if (proof != null) {
        release(true);
      }
      leader.accept(new QuorumPacket(QuorumPacketType.PING, packet.zxid(), new byte[0]));
      if (quietAtMs != 0) {
        receiver.completeAt(quietAtMs);
      }
    }
  }
}
