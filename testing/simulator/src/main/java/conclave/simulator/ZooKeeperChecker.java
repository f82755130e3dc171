package conclave.simulator;

import static conclave.protocol.Zxid.hex;

import conclave.protocol.Activation;
import conclave.protocol.ForwardedRequest;
import conclave.protocol.JuteReader;
import conclave.protocol.LeaderInfo;
import conclave.protocol.LoggedTxn;
import conclave.protocol.MalformedRecordException;
import conclave.protocol.OpCode;
import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Request;
import conclave.protocol.Revalidation;
import conclave.protocol.Txn;
import conclave.protocol.Zxid;
import conclave.state.ReplicatedKeys;
import java.util.ArrayDeque;
import java.util.Objects;

/**
 * Checks what ZooKeeper's code assumes of its peer, on a link without feature bits. The simulated
 * ZooKeeper is Conclave's code, and would work without these assumptions.
 *
 * <p>Sees the packets at the learner's end. docs/internals/zookeeper.md lists the assumptions.
 */
final class ZooKeeperChecker {
  private enum Stage {
    DISCOVERY,
    /** Awaits DIFF, TRUNC or SNAP. */
    EPOCH_PROPOSED,
    SYNCHRONISATION,
    /** Has NEWLEADER, and hasn't acknowledged it. */
    LOGGING,
    SYNCED,
    BROADCAST,
    /** Both ends are Conclave's servers. */
    UNCHECKED
  }

  private final long sid;
  private final int tickMs;

  /** The queue of ZooKeeper's CommitProcessor, which has the writes and syncs of all sessions. */
  private final ArrayDeque<ForwardedRequest> requests = new ArrayDeque<>();

  private final ArrayDeque<Long> revalidations = new ArrayDeque<>();
  private final ArrayDeque<LoggedTxn> uncommitted = new ArrayDeque<>();

  /** The proposals for which ZooKeeper's leader awaits an ACK. */
  private final ArrayDeque<Long> unacknowledged = new ArrayDeque<>();

  private Stage stage = Stage.DISCOVERY;
  private boolean isObserver;
  private long epoch;
  private long lastZxid;
  private long reportedMs;

  ZooKeeperChecker(long sid, int tickMs) {
    this.sid = sid;
    this.tickMs = tickMs;
  }

  // --- what ZooKeeper's learners assume

  void received(QuorumPacket packet, long nowMs) {
    if (stage == Stage.DISCOVERY && packet.is(QuorumPacketType.LEADERINFO)) {
      boolean hasBits = LeaderInfo.read(packet.requiredData()).features() != 0;
      stage = hasBits ? Stage.UNCHECKED : Stage.EPOCH_PROPOSED;
      epoch = Zxid.epoch(packet.zxid());
    } else if (stage != Stage.DISCOVERY && stage != Stage.UNCHECKED) {
      QuorumPacketType type = Objects.requireNonNull(packet.type());
      assume(isReadNow(type), "a learner gets only packets that it handles at its stage", packet);
      handle(type, packet, nowMs);
    }
  }

  private boolean isReadNow(QuorumPacketType type) {
    boolean hasBegun = stage != Stage.EPOCH_PROPOSED;
    return switch (type) {
      case DIFF, TRUNC, SNAP -> !hasBegun;
      case PROPOSAL, COMMIT, COMMITANDACTIVATE ->
          isObserver ? stage == Stage.SYNCHRONISATION : hasBegun;
      case INFORM, INFORMANDACTIVATE -> isObserver && hasBegun;
      case NEWLEADER -> stage == Stage.SYNCHRONISATION;
      case UPTODATE -> stage == Stage.SYNCED;
      case PING -> hasBegun;
      case SYNC, REVALIDATE -> stage == Stage.BROADCAST;
      default -> false;
    };
  }

  private void handle(QuorumPacketType type, QuorumPacket packet, long nowMs) {
    switch (type) {
      case DIFF, TRUNC, SNAP -> stage = Stage.SYNCHRONISATION;
      case PROPOSAL -> {
        uncommitted.addLast(next(packet.requiredData()));
        if (stage != Stage.SYNCHRONISATION) {
          unacknowledged.addLast(packet.zxid());
        }
      }
      case COMMIT, COMMITANDACTIVATE -> commit(packet);
      case INFORM -> committed(next(packet.requiredData()));
      case INFORMANDACTIVATE -> committed(next(Activation.transaction(packet.requiredData())));
      case NEWLEADER -> {
        assume(uncommitted.isEmpty(), "all proposals before NEWLEADER are committed", packet);
        stage = Stage.LOGGING;
      }
      case UPTODATE -> {
        stage = Stage.BROADCAST;
        reportedMs = nowMs;
      }
      case SYNC -> {
        ForwardedRequest first = requests.pollFirst();
        assume(
            first != null && first.opCode() == OpCode.SYNC.code(),
            "a learner's requests are answered in their order",
            "SYNC overtakes " + first);
      }
      case REVALIDATE -> {
        long session = Revalidation.Answer.read(packet.requiredData()).sessionId();
        assume(
            Objects.equals(revalidations.pollFirst(), session),
            "revalidations are answered in their order",
            hex(session));
      }
      default -> {}
    }
  }

  private LoggedTxn next(byte[] body) {
    LoggedTxn txn = LoggedTxn.read(new JuteReader(body));
    assume(
        txn.zxid() == lastZxid + 1 || Zxid.epoch(txn.zxid()) > Zxid.epoch(lastZxid),
        "zxids have no gap within an epoch",
        hex(txn.zxid()));
    assume(
        ReplicatedKeys.changeIn(txn.txn()) == null, "transactions change only znodes", txn.txn());
    lastZxid = txn.zxid();
    return txn;
  }

  private void commit(QuorumPacket packet) {
    LoggedTxn first = uncommitted.pollFirst();
    if (first == null || first.zxid() != packet.zxid()) {
      throw violation("each proposal has a COMMIT of its own, in order", packet);
    }
    committed(first);
  }

  /** ZooKeeper compares a transaction only with its oldest request, by session and cxid. */
  private void committed(LoggedTxn txn) {
    ForwardedRequest first = requests.peekFirst();
    if (first == null || !isAnswer(txn, first)) {
      assume(
          requests.stream().noneMatch(later -> isAnswer(txn, later)),
          "a learner's requests are answered in their order",
          hex(txn.zxid()) + " overtakes " + first);
      return;
    }
    requests.removeFirst();
    assume(
        first.opCode() != OpCode.SYNC.code(),
        "no transaction has the session and cxid of a sync",
        hex(txn.zxid()));
    assume(
        first.opCode() != OpCode.CLOSE_SESSION.code() || txn.txn() instanceof Txn.CloseSession,
        "closeSession is never refused",
        hex(txn.zxid()));
  }

  private static boolean isAnswer(LoggedTxn txn, ForwardedRequest request) {
    return txn.header().clientId() == request.sessionId() && txn.header().cxid() == request.cxid();
  }

  // --- what ZooKeeper's leaders and observer masters assume

  void sent(QuorumPacket packet, long nowMs) {
    if (stage == Stage.DISCOVERY) {
      isObserver = packet.is(QuorumPacketType.OBSERVERINFO);
    } else if (stage != Stage.UNCHECKED) {
      QuorumPacketType type = Objects.requireNonNull(packet.type());
      assume(isSentNow(type), "a leader gets only packets that it handles at that stage", packet);
      switch (type) {
        case ACK -> acknowledged(packet);
        case REQUEST -> requested(ForwardedRequest.read(packet.data()));
        case REVALIDATE ->
            revalidations.addLast(Revalidation.Ask.read(packet.requiredData()).sessionId());
        case PING -> reportedMs = nowMs;
        default -> {}
      }
    }
  }

  private boolean isSentNow(QuorumPacketType type) {
    return switch (type) {
      case ACKEPOCH -> stage == Stage.EPOCH_PROPOSED;
      case ACK -> stage.compareTo(Stage.LOGGING) >= 0;
      case REQUEST, REVALIDATE, PING -> stage == Stage.BROADCAST;
      default -> false;
    };
  }

  private void acknowledged(QuorumPacket ack) {
    if (ack.zxid() == Zxid.beginOf(epoch)) {
      stage = stage == Stage.LOGGING ? Stage.SYNCED : stage;
    } else {
      assume(stage != Stage.LOGGING, "the first ACK is that of NEWLEADER", ack);
      assume(
          Objects.equals(unacknowledged.pollFirst(), ack.zxid()),
          "each proposal has an ACK of its own, in order",
          ack);
    }
  }

  private void requested(ForwardedRequest request) {
    OpCode op = OpCode.of(request.opCode());
    if (op == null || op.isExtension()) {
      throw violation("only ZooKeeper's operations are forwarded", request);
    }
    assume(isDecodable(op, request), "a forwarded request can be decoded", request);
    requests.addLast(request);
  }

  /** ZooKeeper's leader doesn't decode a sync, and has a refusal for an unreadable multi. */
  private static boolean isDecodable(OpCode op, ForwardedRequest request) {
    try {
      Request.read(op, request.body());
      return true;
    } catch (MalformedRecordException e) {
      return op == OpCode.SYNC || op == OpCode.MULTI;
    }
  }

  /** A batch has ended, during which the learner hasn't read the link. */
  void stayedUnread(long nowMs) {
    assume(
        stage == Stage.UNCHECKED || nowMs - reportedMs <= tickMs,
        "a learner reports its sessions by PING",
        "silentMs=" + (nowMs - reportedMs));
  }

  private void assume(boolean holds, String assumption, Object details) {
    if (!holds) {
      throw violation(assumption, details);
    }
  }

  private Violation violation(String assumption, Object details) {
    return new Violation(
        "ZooKeeper assumes that " + assumption, details + " learner=" + sid + " stage=" + stage);
  }
}
