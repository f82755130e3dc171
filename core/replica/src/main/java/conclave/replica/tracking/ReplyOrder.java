package conclave.replica.tracking;

import conclave.replica.Client;
import conclave.replica.Submission;
import conclave.replica.tracking.SessionEntries.Entry;
import conclave.state.Outcome;
import conclave.state.SessionExpiry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delivers the replies of each session in the order of its requests. */
public final class ReplyOrder {
  private final SessionEntries entries;
  private final Consumer<Submission> renewed;
  private final Consumer<Submission> answered;

  /**
   * @param renewed receives each renewal before its client does
   * @param answered the same for other requests
   */
  ReplyOrder(SessionEntries entries, Consumer<Submission> renewed, Consumer<Submission> answered) {
    this.entries = entries;
    this.renewed = renewed;
    this.answered = answered;
  }

  /** A connection has ended, so its requests in flight must not be submitted again. */
  @SuppressWarnings("ReferenceEquality")
  public void cancel(long id, Client client) {
    for (Submission submission : unanswered(id)) {
      if (submission.hasClient() && submission.client() == client) {
        submission.cancel();
      }
    }
  }

  /**
   * The reply to this request leaves before those to later ones. Not all kinds are answered in the
   * order in which they arrive: a sync waits for a quorum, while the write after it may be
   * committed.
   */
  public void expect(Submission submission) {
    if (!submission.isExpected()) {
      enqueue(submission).addLast(submission);
    }
  }

  /** As {@link #expect}, for a request that is older than all expected ones. */
  public void expectFirst(Submission submission) {
    enqueue(submission).addFirst(submission);
  }

  /** Marks a request as expected, and returns the queue to which the caller adds it. */
  private ArrayDeque<Submission> enqueue(Submission submission) {
    submission.expected();
    Entry entry = entries.of(submission.caller().sessionId());
    if (entry.unanswered == null) {
      entry.unanswered = new ArrayDeque<>(4);
    }
    return entry.unanswered;
  }

  /** The sessions with expected replies. */
  public List<Long> expecting() {
    return entries.byId.keySet().stream().filter(this::isExpecting).toList();
  }

  /** The requests of a session whose replies haven't left, in their order. */
  public List<Submission> unanswered(long id) {
    Entry entry = entries.byId.get(id);
    return entry == null || entry.unanswered == null ? List.of() : List.copyOf(entry.unanswered);
  }

  /** As {@link #unanswered}, and leaves it to the caller to answer them. */
  public List<Submission> takeUnanswered(long id) {
    List<Submission> taken = unanswered(id);
    if (!taken.isEmpty()) {
      Entry entry = entries.of(id);
      entry.unanswered = null;
      entries.release(id, entry);
    }
    return taken;
  }

  /** Whether replies of that session wait for one another. */
  public boolean isExpecting(long id) {
    Entry entry = entries.byId.get(id);
    return entry != null && entry.unanswered != null;
  }

  /** Whether replies of any session are expected. */
  public boolean isExpecting() {
    return entries.byId.values().stream().anyMatch(entry -> entry.unanswered != null);
  }

  /** Returns the oldest unanswered write of a session with that number, or null. */
  public @Nullable Submission find(long id, int cxid) {
    Entry entry = entries.byId.get(id);
    if (entry != null && entry.unanswered != null) {
      for (Submission submission : entry.unanswered) {
        if (!submission.isAnswered()
            && submission.caller().cxid() == cxid
            && submission.isLogged()) {
          return submission;
        }
      }
    }
    return null;
  }

  /** A request has an outcome. The reply leaves when those to the session's earlier ones have. */
  public void answer(
      Submission submission, Outcome outcome, SessionExpiry.@Nullable Handle handle) {
    submission.done(outcome, handle);
    if (!submission.isExpected()) {
      deliver(submission);
      return;
    }
    long id = submission.caller().sessionId();
    Entry entry = entries.of(id);
    ArrayDeque<Submission> queue = Objects.requireNonNull(entry.unanswered);
    long precedingZxid = 0;
    while (!queue.isEmpty() && queue.getFirst().isAnswered()) {
      Submission next = queue.removeFirst();
      if (next.txn() == null) {
        next.orderedBehind(Math.max(precedingZxid, Math.min(next.zxid(), firstWriteZxid(queue))));
      }
      precedingZxid = next.zxid();
      deliver(next);
    }
    if (queue.isEmpty()) {
      entry.unanswered = null;
      entries.release(id, entry);
    }
  }

  /** A learner may apply a write before the leader answers the sync that precedes it. */
  private static long firstWriteZxid(ArrayDeque<Submission> queue) {
    for (Submission later : queue) {
      if (later.isLogged() && (later.txn() != null || !later.isAnswered())) {
        return later.txn() == null ? Long.MAX_VALUE : later.zxid();
      }
    }
    return Long.MAX_VALUE;
  }

  /** The outcome of a request will never be known here. */
  public void lose(Submission submission) {
    answer(submission, Submission.LOST, null);
  }

  /** The outcome of a session's expected requests will never be known here. */
  void loseRequests(long id) {
    for (Submission submission : takeUnanswered(id)) {
      if (!submission.isAnswered() || submission.isRenewal()) {
        submission.done(Submission.LOST, null);
      }
      deliver(submission);
    }
  }

  private void deliver(Submission submission) {
    if (submission.isRenewal()) {
      renewed.accept(submission);
    } else if (submission.hasClient()) {
      answered.accept(submission);
    }
    if (submission.hasClient()) {
      submission.client().deliver(submission);
    }
  }
}
