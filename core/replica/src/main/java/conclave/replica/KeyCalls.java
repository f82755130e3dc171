package conclave.replica;

import conclave.keyspace.BcryptSecret;
import conclave.keyspace.Keyspace;
import conclave.keyspace.Reply;
import conclave.keyspace.UnavailableException;
import conclave.keyspace.UnavailableException.Reason;
import conclave.protocol.LoggedTxn;
import conclave.protocol.Txn;
import conclave.state.Caller;
import conclave.state.ReplicatedKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's calls of the etcd API in flight. The transactions of its changes name this member
 * as their client, with another id in each term, so that it recognises its own.
 */
final class KeyCalls {
  /** No session has this id. */
  private static final long NO_CLIENT = Long.MIN_VALUE;

  private final LongSupplier newSessionId;
  private final Map<Integer, Pending> changes = new HashMap<>();
  private final Set<CompletableFuture<?>> questions = new LinkedHashSet<>();

  /** Keyspaces that the host isn't notified of yet. */
  private final ArrayDeque<Keyspace> changed = new ArrayDeque<>();

  /** Answers that wait until the host is notified of those keyspaces. */
  private final ArrayDeque<Runnable> answers = new ArrayDeque<>();

  private long clientId = NO_CLIENT;
  private int lastCxid;

  /** A change in flight. */
  static final class Pending {
    private final KeyCall.Execute call;
    private final Caller caller;

    /** Set on the leader, which knows the reply before the transaction is committed. */
    private @Nullable Reply reply;

    private Pending(KeyCall.Execute call, Caller caller) {
      this.call = call;
      this.caller = caller;
    }

    Caller caller() {
      return caller;
    }

    void reply(Reply decided) {
      reply = decided;
    }
  }

  KeyCalls(LongSupplier newSessionId) {
    this.newSessionId = newSessionId;
  }

  boolean isEmpty() {
    return changes.isEmpty() && questions.isEmpty();
  }

  /** The tree is locked, so {@link #report} follows later. */
  void changed(Keyspace next) {
    Keyspace last = changed.peekLast();
    if (last != null && last.compactRevision() == next.compactRevision()) {
      changed.removeLast();
    }
    changed.addLast(next);
  }

  /** Notifies the host of the changes, then answers the calls that have seen them. */
  void report(Host host) {
    for (Keyspace next = changed.poll(); next != null; next = changed.poll()) {
      host.keysChanged(next);
    }
    for (Runnable answer = answers.poll(); answer != null; answer = answers.poll()) {
      answer.run();
    }
  }

  /** A caller that acts on its answer relies on the host's watchers having the same revision. */
  private <T> void complete(CompletableFuture<T> call, T answer) {
    if (changed.isEmpty()) {
      call.complete(answer);
    } else {
      answers.add(() -> call.complete(answer));
    }
  }

  // --- calls that change nothing

  /** Registers a call until {@link #answer}. */
  void expect(CompletableFuture<?> answer) {
    questions.add(answer);
  }

  /** Answers a call, unless the term has ended. */
  <T> void answer(CompletableFuture<T> call, T answer) {
    questions.remove(call);
    complete(call, answer);
  }

  // --- changes

  /** Registers a change whose transaction will follow. */
  Pending expect(KeyCall.Execute call) {
    if (clientId == NO_CLIENT) {
      clientId = newSessionId.getAsLong();
    }
    Pending added = new Pending(call, new Caller(clientId, ++lastCxid, List.of()));
    changes.put(lastCxid, added);
    return added;
  }

  /** Whether this member has requested a transaction. */
  boolean isOwn(LoggedTxn txn) {
    return txn.header().clientId() == clientId;
  }

  /**
   * Answers the call for a transaction that was applied.
   *
   * @param before the keys before it
   */
  void applied(LoggedTxn txn, Keyspace before) {
    Pending done = changes.remove(txn.header().cxid());
    if (done == null) {
      return;
    }
    if (txn.txn() instanceof Txn.Error) {
      boolean isBcrypt = BcryptSecret.isSetBy(done.call.request());
      fail(done.call.answer(), isBcrypt ? Reason.BCRYPT_UNSUPPORTED : Reason.UNSUPPORTED);
      return;
    }
    Reply reply = done.reply;
    if (reply == null) {
      reply =
          before.reply(
              done.call.request(), Objects.requireNonNull(ReplicatedKeys.changeIn(txn.txn())));
    }
    complete(done.call.answer(), reply);
  }

  /** The term has ended: the outcome of all calls in flight is unknown. */
  void loseAll() {
    clientId = NO_CLIENT;
    List<CompletableFuture<?>> lost = new ArrayList<>(questions);
    changes.values().forEach(change -> lost.add(change.call.answer()));
    questions.clear();
    changes.clear();
    lost.forEach(answer -> fail(answer, Reason.LEADER_CHANGED));
  }

  static void fail(CompletableFuture<?> answer, Reason why) {
    answer.completeExceptionally(new UnavailableException(why));
  }
}
