package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.client.RefusedException;
import conclave.client.Registration;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes one after the other, each exactly once, even if connections or sessions are lost.
 *
 * <p>After a lost answer it is unknown whether a change was applied, and Curator's layouts have no
 * place for a mark. So every change is a transaction that also writes the change's number into a
 * znode, the journal. When an answer is lost, the journal is read. If it has the number, the change
 * was applied. Otherwise the journal is given other content, so that the lost transaction can't
 * succeed any more, and the change is sent again.
 *
 * <p>The journal's znode is persistent, since it must outlive the session. A change creates it. It
 * is deleted immediately after an object's first change, which is often its only one; otherwise
 * when no change follows for a while ({@link IdleTimer}) or the client is closed. After a killed
 * process or a lost answer it stays, so that the lost transaction can't create it again. Other
 * journals beside it delete it a day later.
 *
 * <p>The journal's version is the guard. The end of the session can't serve as the guard, because a
 * client may give up its session before the servers expire it. An object has only one transaction
 * in flight. Changes that arrive meanwhile share the next transaction, which is faster than sending
 * them one by one.
 */
final class Journal {
  private static final Duration STALE_AFTER = Duration.ofDays(1);

  /**
   * Limits the attempts, since a server may close the connection each time because the request is
   * too large.
   */
  private static final int MAX_ATTEMPTS = 10;

  private record Change(
      CompletableFuture<?> givenUp,
      Consumer<Transaction> ops,
      CompletableFuture<TransactionOutcome> future) {}

  private final ConclaveClient client;
  private final Duration staleAfter;
  private final String directory;
  private final IdleTimer idle;
  private final Deque<Change> waiting = new ArrayDeque<>();
  private final Trampoline nextWrite = new Trampoline(this::beginNext);
  private @Nullable Change current;

  /** The path of the znode, which changes after each pause. */
  private String path;

  /** The znode's version before the current change; {@link #ABSENT} while there is no znode. */
  private int version = ABSENT;

  private static final int ABSENT = -1;

  /** Whether an answer was lost since the journal got its current path. */
  private boolean inDoubt;

  /** Deletes the znode when the client is closed; null while there is no znode. */
  private @Nullable Registration beforeClose;

  private boolean hasChanged;
  private long number;
  private int attempts;
  private long begunMs;

  /**
   * @param subject the znode that is changed. Its journals are in {@code SUBJECT.journal}.
   */
  Journal(ConclaveClient client, String subject) {
    this(client, subject, STALE_AFTER);
  }

  /**
   * @param staleAfter when a journal that isn't written counts as abandoned
   */
  Journal(ConclaveClient client, String subject, Duration staleAfter) {
    this(client, staleAfter, subject + ".journal");
    if (subject.equals(Paths.ROOT)) {
      throw new IllegalArgumentException(
          "the path must not be /, since the journal is created beside it");
    }
  }

  private Journal(ConclaveClient client, Duration staleAfter, String directory) {
    this.client = client;
    this.staleAfter = staleAfter;
    this.directory = directory;
    this.path = newPath();
    this.idle = new IdleTimer(client, () -> current != null, this::release);
  }

  /**
   * Creates journals in {@code PARENT/journal}, for clients that may create znodes below the parent
   * and not beside it.
   */
  static Journal below(ConclaveClient client, String parent) {
    return new Journal(client, STALE_AFTER, Paths.child(parent, "journal"));
  }

  /** The container of the journals. */
  String directory() {
    return directory;
  }

  private String newPath() {
    return Paths.child(directory, client.runtime().newUuid().toString());
  }

  /**
   * Applies a change after all earlier ones.
   *
   * @param ops adds the change's operations to a transaction; called for each attempt
   * @return the certain outcome; committed without results when the answer was lost
   */
  CompletableFuture<TransactionOutcome> make(Consumer<Transaction> ops) {
    return makeUnless(new CompletableFuture<>(), ops);
  }

  /**
   * Applies a change, unless its caller gives up before it is sent.
   *
   * @return fails with a {@link CancellationException} if it is given up, and certainly not applied
   */
  CompletableFuture<TransactionOutcome> makeUnless(
      CompletableFuture<?> givenUp, Consumer<Transaction> ops) {
    CompletableFuture<TransactionOutcome> future = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        future,
        () -> {
          waiting.add(new Change(givenUp, ops, future));
          nextWrite.run();
        });
    return future;
  }

  /** Whether the server refuses the journal, and not the change. */
  boolean isRefused(Throwable cause) {
    return cause instanceof RefusedException refused && refused.path().startsWith(directory);
  }

  /** Deletes the znode, unless a change is in progress. Later changes create another one. */
  CompletableFuture<Void> close() {
    CompletableFuture<Void> removed = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        removed,
        () -> {
          if (current == null) {
            release().whenComplete((gone, failure) -> removed.complete(null));
          } else {
            removed.complete(null);
          }
        });
    return removed;
  }

  private CompletableFuture<?> release() {
    String left = path;
    boolean removable = version != ABSENT && !inDoubt;
    path = newPath();
    version = ABSENT;
    inDoubt = false;
    RecipeCalls.close(beforeClose);
    beforeClose = null;
    return removable ? delete(left) : CompletableFuture.completedFuture(null);
  }

  /** Completes with the first attempt, so that closing doesn't wait for the end of an outage. */
  private CompletableFuture<?> delete(String journal) {
    Supplier<CompletableFuture<Outcome<Void>>> deletion =
        () -> client.delete(journal, ConclaveClient.ANY_VERSION);
    return deletion
        .get()
        .whenComplete((deleted, failure) -> {
          if (failure != null && RecipeCalls.isPassing(ConclaveException.causeOf(failure))) {
            RecipeCalls.untilAnswered(client, deletion);
          }
        });
  }

  private void beginNext() {
    if (current != null || waiting.isEmpty()) {
      return;
    }
    if (version == Integer.MAX_VALUE) {
      release();
    }
    idle.used();
    Change change = waiting.remove();
    current = change;
    number++;
    attempts = 0;
    begunMs = client.runtime().currentTimeMs();
    attempt(change);
  }

  private void attempt(Change change) {
    if (change.givenUp().isDone()) {
      finish(change, null, new CancellationException());
      return;
    }
    if (++attempts > MAX_ATTEMPTS) {
      String message = "the change was not made: " + MAX_ATTEMPTS + " attempts got no response";
      finish(change, null, new IllegalStateException(message));
      return;
    }
    Transaction transaction = client.transaction();
    try {
      change.ops().accept(transaction);
    } catch (RuntimeException mistake) {
      finish(change, null, mistake);
      return;
    }
    int last = transaction.size();
    if (version == ABSENT) {
      transaction.create(path, done(), CreateMode.PERSISTENT);
    } else {
      transaction.setData(path, done(), version);
    }
    CompletableFuture<TransactionOutcome> request = transaction.commit();
    request.whenComplete(
        (outcome, failure) -> onThread(() -> answered(change, last, outcome, failure)));
    change
        .givenUp()
        .whenComplete((result, failure) -> {
          // The client drops a cancelled request that waits for a connection.
          if (!request.isDone() && !client.currentState().isConnected()) {
            request.cancel(false);
          }
        });
  }

  private void answered(
      Change change, int last, @Nullable TransactionOutcome outcome, @Nullable Throwable failure) {
    if (outcome instanceof TransactionOutcome.RolledBack refused && refused.index() == last) {
      if (refused.because(Refusal.NO_NODE)) {
        // The journal was deleted while no request was in flight, so nothing is lost.
        version = ABSENT;
        client
            .ensureContainer(directory)
            .whenComplete((made, trouble) ->
                onThread(() -> {
                  if (trouble == null
                      || RecipeCalls.isPassing(ConclaveException.causeOf(trouble))) {
                    attempt(change);
                  } else {
                    finish(change, null, trouble);
                  }
                }));
      } else if (refused.because(Refusal.BAD_VERSION) || refused.because(Refusal.NODE_EXISTS)) {
        findOut(change);
      } else {
        // The server refuses the write to the journal, and not the change itself.
        CompletableFuture.completedFuture(refused)
            .thenApply(TransactionOutcome::orThrow)
            .whenComplete((none, refusal) -> finish(change, null, refusal));
      }
    } else if (outcome instanceof TransactionOutcome.Committed committed) {
      Stat made = committed.results().get(last).stat();
      boolean isNew = version == ABSENT;
      version++;
      finish(change, outcome, null);
      // Last, because later requests wait for a connection's first page, and a close drops them.
      if (isNew && made != null) {
        removeStale(made.ctimeMs());
      }
    } else if (failure instanceof CancellationException
        || outcome == null && RecipeCalls.isPassing(ConclaveException.causeOf(failure))) {
      findOut(change);
    } else {
      finish(change, outcome, failure);
    }
  }

  /** Reads in the journal whether the change was applied, after a lost answer. */
  private void findOut(Change change) {
    inDoubt = true;
    RecipeCalls.untilAnswered(
            client, () -> client.sync(path).thenCompose(s -> client.getData(path)))
        .whenComplete((read, failure) ->
            onThread(() -> {
              if (read == null) {
                finish(change, null, failure);
              } else {
                wasRead(change, read.orNullIf(Refusal.NO_NODE));
              }
            }));
  }

  private void wasRead(Change change, @Nullable Node node) {
    byte[] content = node == null ? null : node.data();
    if (node != null && Arrays.equals(content, done())) {
      version = node.stat().version();
      finish(change, new TransactionOutcome.Committed(List.of()), null);
    } else if (node != null && Arrays.equals(content, notDone())) {
      version = node.stat().version();
      attempt(change);
    } else if (node == null && (version != ABSENT || mayHaveBeenStale())) {
      String message =
          "the journal "
              + path
              + " was deleted during a change; the change may or may not have been applied";
      finish(change, null, new IllegalStateException(message));
    } else {
      RecipeCalls.untilAnswered(client, () -> writeNotDone(node))
          .whenComplete((written, failure) ->
              onThread(() -> {
                if (failure == null) {
                  findOut(change);
                } else {
                  finish(change, null, failure);
                }
              }));
    }
  }

  /** Whether another journal may have deleted this one since the change began. */
  private boolean mayHaveBeenStale() {
    return client.runtime().currentTimeMs() - begunMs > staleAfter.toMillis() / 2;
  }

  /** Records that the change was not applied. The server refuses that if it was applied. */
  private CompletableFuture<?> writeNotDone(@Nullable Node before) {
    return before != null
        ? client.setData(path, notDone(), before.stat().version())
        : RecipeCalls.below(
            client,
            () -> client.create(path, notDone(), CreateMode.PERSISTENT),
            outcome -> outcome.was(Refusal.NO_NODE),
            () -> client.ensureContainer(directory));
  }

  private byte[] done() {
    return (number + " done").getBytes(UTF_8);
  }

  private byte[] notDone() {
    return (number + " not done").getBytes(UTF_8);
  }

  private void finish(
      Change change, @Nullable TransactionOutcome outcome, @Nullable Throwable failure) {
    current = null;
    boolean isFirst = !hasChanged && outcome != null && outcome.isCommitted();
    hasChanged |= isFirst;
    if (isFirst && waiting.isEmpty()) {
      // Before the caller continues, since its process may end then.
      release();
    } else if (beforeClose == null && version != ABSENT) {
      beforeClose = client.beforeClose(this::close);
    }
    if (outcome != null) {
      change.future().complete(outcome);
    } else {
      change.future().completeExceptionally(ConclaveException.causeOf(failure));
    }
    nextWrite.run();
  }

  private void removeStale(long nowMs) {
    RetriedReads.sample(client, directory)
        .thenAccept(
            names -> names.forEach(name -> removeIfStale(Paths.child(directory, name), nowMs)));
  }

  private void removeIfStale(String journal, long nowMs) {
    client
        .exists(journal)
        .thenAccept(stat -> {
          if (stat.isPresent() && nowMs - stat.get().mtimeMs() > staleAfter.toMillis()) {
            client.delete(journal, stat.get().version());
          }
        });
  }

  private void onThread(Runnable task) {
    client.executor().execute(task);
  }
}
