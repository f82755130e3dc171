package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.protocol.QuorumPacket;
import conclave.protocol.QuorumPacketType;
import conclave.protocol.Zxid;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The packets for one learner, in their order. While the link has no room, transactions wait as
 * ranges of zxids, and are read again when their turn comes.
 *
 * <p>If the leader queued the transactions in memory, it would have to disconnect a learner whose
 * queue is too large. The learner then needs another snapshot, and may never catch up.
 *
 * <p><b>Packets keep their order.</b> Other packets wait between the ranges. So the reply to a sync
 * still follows all earlier commits, and the learner needs no protocol extension.
 *
 * <p><b>Only heartbeats overtake.</b> The leader sends an extra heartbeat ahead of the queue, so
 * that it doesn't lose its quorum. That heartbeat grants no permission to answer clients, because
 * the queued transactions may end their sessions.
 *
 * <p><b>UPTODATE waits until the learner has caught up.</b> The learner already counts for quorums
 * before that. ZooKeeper's learners and backups get UPTODATE at once, because they store nothing
 * before it.
 *
 * <p><b>The leader disconnects a learner that can't catch up.</b> That is the case if the learner
 * acknowledges nothing for {@code syncLimit}, or its backlog exceeds a limit. In an ensemble
 * without permissions, as beside ZooKeeper, a lagging learner would keep serving stale reads.
 * There, the leader also disconnects a serving learner that is more than {@code syncLimit} behind.
 */
final class Outbox {
  /** The limit for waiting packets other than transactions. Heartbeats need hours to reach it. */
  private static final long MAX_PACKET_BYTES = 32 << 20;

  /** About the size of a packet without its data. */
  private static final int FRAME_BYTES = 64;

  private sealed interface Item {}

  private record Packet(QuorumPacket packet) implements Item {}

  /** Consecutive transactions and commits, between two other packets. */
  private static final class Range implements Item {
    /** Whether transactions are sent as INFORM, which also commits them. */
    final boolean informs;

    long afterZxid;
    long lastZxid;
    long committedZxid;

    Range(boolean informs) {
      this.informs = informs;
    }
  }

  private final LearnerLink learner;
  private final LearnerMasterPort port;
  private final HistoryReader reader;
  private final ArrayDeque<Item> waiting = new ArrayDeque<>();

  /** What the link accepts before the port is asked again. */
  private long roomBytes;

  /** The last transaction and the last commit that were passed to the link. */
  private long sentZxid;

  private long commitZxid;

  private long packetBytes;
  private long backlogBytes;
  private boolean hasSentUpToDate;

  Outbox(LearnerLink learner, LearnerMasterPort port, HistoryReader reader) {
    this.learner = learner;
    this.port = port;
    this.reader = reader;
  }

  HistoryReader reader() {
    return reader;
  }

  /** The learner has the transactions up to {@code lastZxid}, or gets them by a snapshot. */
  void begin(long lastZxid, long committedZxid) {
    sentZxid = lastZxid;
    commitZxid = committedZxid;
    roomBytes = 0;
  }

  /** Adds the committed transactions that the learner lacks. */
  void addHistory(long committedZxid) {
    Range history = new Range(false);
    history.lastZxid = committedZxid;
    history.committedZxid = committedZxid;
    waiting.addLast(history);
    resume();
  }

  void add(QuorumPacket packet) {
    if (!waiting.isEmpty()) {
      enqueue(packet);
    } else if (hasRoom()) {
      transmit(packet);
    } else {
      backlogBytes = 0;
      enqueue(packet);
      reader.keepAfter(sentZxid);
    }
  }

  private void enqueue(QuorumPacket packet) {
    boolean informs = packet.is(QuorumPacketType.INFORM);
    boolean commits = packet.is(QuorumPacketType.COMMIT);
    if (!informs && !commits && !packet.is(QuorumPacketType.PROPOSAL)) {
      waiting.addLast(new Packet(packet));
      packetBytes += sizeOf(packet);
      return;
    }
    Range range = lastRange(informs);
    if (commits) {
      range.committedZxid = packet.zxid();
    } else {
      // Before the first transaction of an epoch, this differs from the last one that was sent.
      range.afterZxid = range.lastZxid == 0 ? packet.zxid() - 1 : range.afterZxid;
      range.lastZxid = packet.zxid();
      backlogBytes += sizeOf(packet);
    }
  }

  private Range lastRange(boolean informs) {
    if (waiting.peekLast() instanceof Range last && last.informs == informs) {
      return last;
    }
    Range next = new Range(informs);
    waiting.addLast(next);
    return next;
  }

  /** Sends waiting packets while the link has room, and the log can be read. */
  void resume() {
    if (waiting.isEmpty()) {
      return;
    }
    while (!waiting.isEmpty() && hasRoom()) {
      if (waiting.getFirst() instanceof Packet first) {
        packetBytes -= sizeOf(first.packet);
        transmit(first.packet);
      } else if (!send((Range) waiting.getFirst())) {
        break;
      }
      waiting.removeFirst();
    }
    if (waiting.isEmpty()) {
      reader.close();
    } else {
      reader.keepAfter(sentZxid);
      // The port reports room only after it has answered that there is none.
      hasRoom();
    }
  }

  /** Returns whether the whole range was sent. */
  private boolean send(Range range) {
    while (sentZxid < range.lastZxid && hasRoom()) {
      Proposal next = reader.next(Math.max(sentZxid, range.afterZxid));
      if (next == null) {
        break;
      }
      if (!learner.isCumulative()) {
        commitEach(range);
      }
      QuorumPacket packet =
          Learners.packetOf(
              range.informs ? QuorumPacketType.INFORM : QuorumPacketType.PROPOSAL, next);
      backlogBytes -= sizeOf(packet);
      transmit(packet);
    }
    reader.endPiece();
    long upToZxid = Math.min(range.committedZxid, sentZxid);
    if (!learner.isCumulative()) {
      commitEach(range);
    } else if (upToZxid > commitZxid) {
      transmit(new QuorumPacket(QuorumPacketType.COMMIT, upToZxid));
    }
    return sentZxid >= range.lastZxid;
  }

  /** The proposals without a COMMIT are of one epoch, because this precedes each proposal. */
  private void commitEach(Range range) {
    while (commitZxid < Math.min(range.committedZxid, sentZxid)) {
      long before = Math.max(commitZxid, Zxid.beginOf(Zxid.epoch(sentZxid)));
      transmit(new QuorumPacket(QuorumPacketType.COMMIT, before + 1));
    }
  }

  private boolean hasRoom() {
    if (roomBytes <= 0) {
      roomBytes = port.roomBytes(learner.link);
    }
    return roomBytes > 0;
  }

  private void transmit(QuorumPacket packet) {
    long zxid = packet.zxid();
    switch (Objects.requireNonNull(packet.type())) {
      case PROPOSAL -> {
        check(zxid > sentZxid, "a learner gets each proposal once, in order", zxid, learner);
        sentZxid = zxid;
      }
      case COMMIT, COMMITANDACTIVATE -> {
        check(zxid <= sentZxid, "a COMMIT follows its proposal", zxid, learner);
        check(zxid <= reader.committedZxid(), "a COMMIT follows the commit", zxid, learner);
        commitZxid = zxid;
      }
      case INFORM, INFORMANDACTIVATE -> {
        check(zxid <= reader.committedZxid(), "an observer gets only commits", zxid, learner);
        sentZxid = zxid;
        commitZxid = zxid;
      }
      case UPTODATE -> hasSentUpToDate = true;
      default -> {}
    }
    roomBytes -= sizeOf(packet);
    port.send(learner.link, packet);
  }

  private static int sizeOf(QuorumPacket packet) {
    byte[] data = packet.data();
    return FRAME_BYTES + (data == null ? 0 : data.length);
  }

  /** Whether packets wait. */
  boolean isBehind() {
    return !waiting.isEmpty();
  }

  /** Whether that transaction hasn't been passed to the link. */
  boolean lacks(long zxid) {
    return isBehind() && sentZxid < zxid;
  }

  /** Whether committed transactions wait, so that the learner hasn't caught up. */
  boolean lacksCommitted() {
    return lacks(reader.committedZxid());
  }

  /** Whether packets wait, and the learner accepts a HEARTBEAT before them. */
  boolean canBeOvertaken() {
    return isBehind() && hasSentUpToDate;
  }

  /** Whether packets wait for this server's own disk. */
  boolean awaitsLog() {
    return isBehind() && reader.awaitsDurability();
  }

  /** Whether {@link #resume} is due without a report of the port. */
  boolean canResume() {
    return isBehind() && roomBytes > 0 && !reader.awaitsDurability();
  }

  /** Why the learner can't catch up on this connection, or null. */
  @Nullable String failure() {
    if (!isBehind()) {
      return null;
    }
    if (reader.hasFailed()) {
      return "the log on disk ends before the history in memory begins";
    }
    if (!reader.isInMemory(sentZxid) && backlogBytes > reader.maxKeptBytes()) {
      return "it receives more slowly than clients write, and has fallen behind by %s MiB"
          .formatted(backlogBytes >> 20);
    }
    return packetBytes > MAX_PACKET_BYTES ? "it doesn't read the answers to its requests" : null;
  }
}
