package conclave.consensus;

import static conclave.consensus.Invariant.check;

import conclave.protocol.Zxid;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest transactions of this server: the window of committed ones, which serves learners that
 * are a little behind, and the tail of uncommitted ones. Older ones are only on disk. Exists as
 * long as the process.
 *
 * <p>Invariant: the zxids in window and tail follow one another, and the window ends with
 * committedZxid unless it is empty.
 */
public final class History {
  private final int windowCount;
  private final long windowBytes;
  private final ArrayDeque<Proposal> window = new ArrayDeque<>();
  private final ArrayDeque<Proposal> tail = new ArrayDeque<>();
  private long bytesInWindow;
  private long beforeWindow;
  private long committedZxid;
  private long lastZxid;
  private long durableZxid;

  /** The log on disk lacks transactions up to this one. */
  private long logGapEnd;

  /**
   * @param lastZxid the last recovered transaction. All count as committed until a leader truncates
   *     them
   * @param windowCount the maximum number of transactions in the window (commitLogCount)
   * @param windowBytes the maximum size of the window
   */
  public History(long lastZxid, int windowCount, long windowBytes) {
    this.windowCount = windowCount;
    this.windowBytes = windowBytes;
    restart(lastZxid);
  }

  /** The state was replaced, and ends with this transaction. */
  public void restart(long zxid) {
    window.clear();
    tail.clear();
    bytesInWindow = 0;
    beforeWindow = zxid;
    committedZxid = zxid;
    lastZxid = zxid;
    durableZxid = zxid;
  }

  /** The last transaction that was passed to the log. */
  public long lastZxid() {
    return lastZxid;
  }

  /** The last transaction that is known to be committed. */
  public long committedZxid() {
    return committedZxid;
  }

  /** The last transaction on disk. */
  public long durableZxid() {
    return durableZxid;
  }

  /** Whether all transactions are on disk. */
  public boolean isDurable() {
    return durableZxid == lastZxid;
  }

  /** The log is durable up to this transaction. */
  public void durable(long zxid) {
    check(zxid >= durableZxid, "a durable transaction stays durable", zxid, this);
    check(zxid <= lastZxid, "only logged transactions become durable", zxid, this);
    durableZxid = zxid;
  }

  /** Adds the next transaction. The caller passes it to the log. */
  public void append(Proposal proposal) {
    long zxid = proposal.zxid();
    check(Zxid.followsInEnsemble(lastZxid, zxid), "the history has no gap", zxid, this);
    tail.addLast(proposal);
    lastZxid = zxid;
  }

  /** The first transaction of the tail, or null. */
  public @Nullable Proposal nextToCommit() {
    return tail.peekFirst();
  }

  /** Moves the first transaction of the tail to the window. */
  public Proposal commit() {
    check(!tail.isEmpty(), "only logged transactions are committed", this);
    Proposal proposal = tail.removeFirst();
    committedZxid = proposal.zxid();
    // The payload has a second copy of the data, which every young collection would have to move.
    window.addLast(new Proposal(proposal.zxid(), proposal.body(), null));
    bytesInWindow += proposal.body().length;
    while (window.size() > windowCount || bytesInWindow > windowBytes) {
      Proposal oldest = window.removeFirst();
      bytesInWindow -= oldest.body().length;
      beforeWindow = oldest.zxid();
    }
    return proposal;
  }

  /** The last transaction that remains if the tail is truncated to {@code zxid}. */
  public long lastUpTo(long zxid) {
    long last = committedZxid;
    for (Proposal proposal : tail) {
      last = proposal.zxid() <= zxid ? proposal.zxid() : last;
    }
    return last;
  }

  /**
   * Removes and returns the transactions after {@code zxid}, which must be uncommitted. The log has
   * lost them, and is durable.
   */
  public List<Proposal> dropAfter(long zxid) {
    check(zxid >= committedZxid, "only uncommitted proposals are dropped", zxid, this);
    List<Proposal> dropped = tail.stream().filter(proposal -> proposal.zxid() > zxid).toList();
    tail.removeIf(proposal -> proposal.zxid() > zxid);
    lastZxid = lastUpTo(zxid);
    durableZxid = lastZxid;
    return dropped;
  }

  /** The transaction before the window. A learner that has it can be synchronised from memory. */
  public long beforeWindow() {
    return beforeWindow;
  }

  /**
   * The log on disk lacks transactions from before the window. Outlives the leader that finds the
   * gap: it closes the learner's connection, which may cost it the quorum and cause an election.
   */
  void foundGapInLog() {
    logGapEnd = beforeWindow;
  }

  /** Whether the log on disk has no known gap after this transaction. */
  boolean isLoggedAfter(long zxid) {
    return zxid >= logGapEnd;
  }

  /** Returns a transaction of the window or the tail, or null. The newest are found first. */
  public @Nullable Proposal find(long zxid) {
    Iterator<Proposal> newestFirst = (zxid > committedZxid ? tail : window).descendingIterator();
    while (newestFirst.hasNext()) {
      Proposal next = newestFirst.next();
      if (next.zxid() <= zxid) {
        return next.zxid() == zxid ? next : null;
      }
    }
    return null;
  }

  /** The newest committed transactions, in order. */
  public Iterable<Proposal> window() {
    return window;
  }

  /** The uncommitted transactions, in order. */
  public Iterable<Proposal> tail() {
    return tail;
  }

  public int tailSize() {
    return tail.size();
  }

  @Override
  public String toString() {
    return "lastZxid=%s committedZxid=%s durableZxid=%s tail=%s"
        .formatted(Zxid.hex(lastZxid), Zxid.hex(committedZxid), Zxid.hex(durableZxid), tail.size());
  }
}
