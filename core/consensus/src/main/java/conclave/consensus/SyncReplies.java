package conclave.consensus;

import conclave.protocol.QuorumPacket;
import java.util.ArrayDeque;

/**
 * The answers to learners' syncs. Each leaves after the commits of all earlier proposals, when a
 * quorum has confirmed the leader.
 *
 * <p>ZooKeeper's learners need the answers to their writes and syncs in the order of the requests.
 * So while one of their syncs waits, the answers also leave before the commits of later proposals.
 * A quorum's ACKs of such a proposal confirm the leader just as a round of PINGs does.
 */
final class SyncReplies {
  /**
   * @param zxid the last proposal when the sync arrived
   */
  private record Reply(long link, QuorumPacket packet, long zxid, long round, boolean isOrdered) {}

  private final Outboxes outboxes;
  private final History history;
  private final ArrayDeque<Reply> waiting = new ArrayDeque<>();
  private int orderedCount;

  SyncReplies(Outboxes outboxes, History history) {
    this.outboxes = outboxes;
    this.history = history;
  }

  void add(long link, QuorumPacket packet, long round, boolean isOrdered) {
    waiting.addLast(new Reply(link, packet, history.lastZxid(), round, isOrdered));
    orderedCount += isOrdered ? 1 : 0;
  }

  /** Whether no learner may learn of a later commit before the waiting answers. */
  boolean areOrdered() {
    return orderedCount > 0;
  }

  /** Whether answers must leave before the next commit. */
  boolean precedeNextCommit() {
    return areOrdered() && waiting.getFirst().zxid() <= history.committedZxid();
  }

  /** Sends the answers that are due. The learners must have been sent all commits. */
  void send(long confirmedRound) {
    for (Reply first = waiting.peekFirst();
        first != null && first.zxid() <= history.committedZxid() && first.round() <= confirmedRound;
        first = waiting.peekFirst()) {
      waiting.removeFirst();
      orderedCount -= first.isOrdered() ? 1 : 0;
      outboxes.send(first.link(), first.packet());
    }
  }

  int size() {
    return waiting.size();
  }
}
