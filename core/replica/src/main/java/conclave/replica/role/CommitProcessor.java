package conclave.replica.role;

import conclave.consensus.Proposal;
import conclave.keyspace.Change;
import conclave.keyspace.DivergedException;
import conclave.keyspace.Effect;
import conclave.keyspace.Keyspace;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Request;
import conclave.protocol.Txn;
import conclave.replica.Client;
import conclave.replica.Delivery;
import conclave.replica.ReplicaState;
import conclave.replica.Submission;
import conclave.replica.admission.WriteQueue;
import conclave.replica.keys.KeyCalls;
import conclave.replica.tracking.SessionMove;
import conclave.replica.tracking.SessionTable;
import conclave.state.Create2InMulti;
import conclave.state.EventSink;
import conclave.state.KeeperReplies;
import conclave.state.Outcome;
import conclave.state.ReplicatedKeys;
import conclave.state.SessionExpiry;
import conclave.state.WatchEvent;
import conclave.state.Watcher;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed transactions in their order, and completes the requests of this member's
 * clients.
 *
 * <p>Readers are locked out once for a batch. Watch events and replies are delivered before the
 * lock is released, so that no client reads a state whose events aren't on their way.
 */
final class CommitProcessor {
  /** After this time, readers get their turn, and clients their replies. */
  private static final long BATCH_MS = 5;

  private static final int SHORT = 16;

  /** A server may write a line of its audit log for each. */
  private static final int REPORTED_PATHS = 512;

  private final ReplicaState replica;
  private final SessionTable sessions;
  private final KeyCalls keyCalls;
  private final WriteQueue writes;

  /** Submissions, transactions, and other tasks. */
  private final ArrayDeque<Object> queue = new ArrayDeque<>();

  private final Events events = new Events();

  CommitProcessor(
      ReplicaState replica, SessionTable sessions, KeyCalls keyCalls, WriteQueue writes) {
    this.replica = replica;
    this.sessions = sessions;
    this.keyCalls = keyCalls;
    this.writes = writes;
  }

  /** Adds a transaction whose payload is its {@link Submission} or its {@link LoggedTxn}. */
  void add(Proposal proposal) {
    Object payload = proposal.payload();
    if (payload == null) {
      throw new IllegalStateException("no payload: zxid=0x" + Long.toHexString(proposal.zxid()));
    }
    queue.addLast(payload);
  }

  /** Adds a request of a standalone server. */
  void add(Submission submission) {
    queue.addLast(submission);
  }

  /** Adds a task that runs after everything that was committed before. */
  void add(Runnable task) {
    queue.addLast(task);
  }

  void run() {
    while (!queue.isEmpty()) {
      replica.host.withTreeLocked(this::runBatch);
      keyCalls.report();
      if (!queue.isEmpty()) {
        replica.host.flushClients();
      }
    }
  }

  /** Whether {@link #run} takes hardly any time. */
  boolean isShort() {
    return queue.size() <= SHORT;
  }

  private void runBatch() {
    long endMs = replica.host.batchElapsedMs() + BATCH_MS;
    for (Object next = queue.pollFirst(); next != null; next = queue.pollFirst()) {
      if (next instanceof Submission submission) {
        complete(submission);
      } else if (next instanceof LoggedTxn txn) {
        apply(txn, forwardedAs(txn));
      } else {
        ((Runnable) next).run();
      }
      if (replica.work.endStep() >= endMs) {
        return;
      }
    }
  }

  /**
   * Returns the forwarded request of this member's clients that has become a transaction, or null.
   * The leader ends silent sessions with a cxid that may be that of another request.
   */
  private @Nullable Submission forwardedAs(LoggedTxn txn) {
    Submission found = sessions.replies.find(txn.header().clientId(), txn.header().cxid());
    if (found == null || !found.isForwarded()) {
      return null;
    }
    boolean closes = txn.txn() instanceof Txn.CloseSession;
    boolean isReply =
        txn.txn() instanceof Txn.Error || closes == found.request() instanceof Request.CloseSession;
    return isReply ? found : null;
  }

  private void complete(Submission submission) {
    LoggedTxn txn = submission.txn();
    if (txn == null) {
      sessions.replies.answer(submission, submission.unloggedOutcome(), null);
    } else {
      // An earlier role may have returned the request as lost. It is committed all the same.
      apply(txn, submission.isAnswered() ? null : submission);
    }
  }

  private void apply(LoggedTxn txn, @Nullable Submission submission) {
    Keyspace before = replica.state().keys().keyspace();
    long id = txn.header().clientId();
    Integer endedTimeoutMs =
        txn.txn() instanceof Txn.CloseSession ? replica.state().sessionTimeoutMs(id) : null;
    events.count = 0;
    Outcome outcome;
    try {
      outcome = replica.state().apply(txn, events);
    } catch (DivergedException e) {
      // The role ends after this batch, and returns the request as lost.
      replica.keysDiverged();
      return;
    }
    Keyspace after = replica.state().keys().keyspace();
    if (keyCalls.isOwn(txn)) {
      keyCalls.applied(txn, before);
    }
    if (after.leaseCount() < before.leaseCount()) {
      reportLease(txn, before);
    }
    Request request = submission == null ? null : submission.request();
    replica.host.applied(id, request, txn.txn(), outcome.error());
    Client client = submission != null && submission.hasClient() ? submission.client() : null;
    SessionExpiry.Handle session = null;
    if (txn.txn() instanceof Txn.CreateSession create) {
      session = sessions.created(id, create.timeoutMs(), client);
    } else if (txn.txn() instanceof Txn.CloseSession close) {
      reportEphemerals(id, Objects.requireNonNullElse(close.paths(), List.of()));
      if (endedTimeoutMs != null) {
        // The leader, also ZooKeeper's, ends a silent session with the cxid 0.
        replica.host.sessionEnded(txn, client == null && txn.header().cxid() == 0, endedTimeoutMs);
      }
      sessions.closed(id, client);
    } else if (SessionMove.isIn(txn)) {
      sessions.moveApplied(id, txn.zxid());
    }
    if (submission == null) {
      writes.share();
    } else {
      submission.ordered(txn);
      submission.fired(events.count);
      Outcome ofOperations = KeeperReplies.outcomeOf(submission.request(), txn.txn(), outcome);
      sessions.replies.answer(
          submission,
          Create2InMulti.withStats(submission.request(), txn.header(), ofOperations),
          session);
    }
  }

  private void reportEphemerals(long sessionId, List<String> paths) {
    for (int from = 0; from < paths.size(); from += REPORTED_PATHS) {
      replica.work.endStep();
      replica.host.ephemeralsDeleted(
          sessionId, paths.subList(from, Math.min(paths.size(), from + REPORTED_PATHS)));
    }
  }

  private void reportLease(LoggedTxn txn, Keyspace before) {
    Change change = ReplicatedKeys.changeIn(txn.txn());
    if (change != null && change.effect() instanceof Effect.Revoke revoke) {
      replica.host.leaseEnded(txn, txn.header().clientId() == 0, revoke.lease(), before);
    }
  }

  /** Passes watch events on. All watchers are clients. */
  private final class Events implements EventSink {
    /** Of the current transaction. */
    private int count;

    @Override
    public void event(WatchEvent event, Watcher watcher) {
      replica.host.watchesFired(event, 1);
      count++;
      Client client = (Client) watcher;
      client.deliver(new Delivery.Event(client, event));
    }

    @Override
    public void events(WatchEvent event, List<Watcher> watchers) {
      replica.host.watchesFired(event, watchers.size());
      count += watchers.size();
      ((Client) watchers.get(0)).deliverToAll(event, watchers);
    }
  }
}
