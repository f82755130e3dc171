package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.SessionEndedException;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue whose items are deleted only when they have been processed. If a consumer dies, its item
 * is given to another one.
 *
 * <p><b>Guarantee.</b> Each item is processed at least once. {@link Delivery#done} deletes the item
 * and its lock in one transaction, and a result of true proves that no other consumer receives the
 * item. If the consumer's session ends first, the item returns. So an item is processed twice if a
 * session is lost between the work and {@code done}, or if a consumer continues after that loss,
 * see {@link Delivery#isCertain}. Work that must not be done twice needs a check of the item's
 * unique {@link Delivery#name} or of the {@link Delivery#token}, which grows with each consumer of
 * an item. An {@link #offer} is applied exactly once.
 *
 * <p><b>Layout.</b> Same as Curator's DistributedQueue with a lock path: persistent sequential
 * children {@code queue-}, and for each item in progress an ephemeral znode of the same name below
 * the lock path.
 *
 * <p>A consumer lists the queue and the locks once for each connection. Thread-safe. Futures
 * complete, and handlers are called, on the client's thread.
 */
public final class ReliableQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ReliableQueue.class);
  private static final int MAX_ATTEMPTS_AT_ONCE = 20;

  private final ConclaveClient client;
  private final String path;
  private final String lockPath;
  private final OfferBatcher offers;
  private final Journal offerJournal;
  private final ItemNames names;
  private final Deque<CompletableFuture<Delivery>> waiting = new ArrayDeque<>();

  /**
   * Items that this object has locked or tries to lock, each with its session. When that session is
   * lost, the items are free for this object, too.
   */
  private final Map<String, Long> inWork = new HashMap<>();

  private int attempts;
  private int failures;
  private boolean keepsCounter;
  private boolean closed;

  /**
   * @param lockPath the znode of the consumers' locks, the same for all consumers
   */
  public ReliableQueue(ConclaveClient client, String path, String lockPath) {
    this.client = client;
    this.path = path;
    this.lockPath = lockPath;
    this.offerJournal = new Journal(client, path);
    this.offers = new OfferBatcher(client, path, offerJournal);
    this.names =
        new ItemNames(
            client,
            path,
            lockPath,
            new ItemFormat() {},
            () -> attempts > 0 || isInWork() || waiting.stream().anyMatch(call -> !call.isDone()),
            this::takeNext,
            this::failAll);
  }

  /** An item that is locked by this consumer. */
  public final class Delivery {
    private final ConclaveClient bound;
    private final long sessionId;
    private final String name;
    private final long token;
    private final List<byte[]> all;
    private @Nullable CompletableFuture<Boolean> settled;
    private volatile boolean isUnlocked;

    private Delivery(
        ConclaveClient bound, long sessionId, String name, long token, List<byte[]> all) {
      this.bound = bound;
      this.sessionId = sessionId;
      this.name = name;
      this.token = token;
      this.all = all;
    }

    /** The item. */
    public byte[] item() {
      if (all.size() != 1) {
        throw new IllegalStateException(
            name + " has " + all.size() + " items from Curator's putMulti: use items()");
      }
      return all.get(0);
    }

    /** The item, or all of them if Curator has put several into one znode. */
    public List<byte[]> items() {
      return all;
    }

    /** The name of the item's znode, which is unique in this queue. */
    public String name() {
      return name;
    }

    /** The fencing token: greater for each later consumer of this item. */
    public long token() {
      return token;
    }

    /** Whether it is certain now that no other consumer has received the item. */
    public boolean isCertain() {
      return !isUnlocked && bound.certainFor().compareTo(Duration.ZERO) > 0;
    }

    /**
     * Deletes the item.
     *
     * @return false when the session ended or the lock was deleted first; then the item may return
     */
    public CompletableFuture<Boolean> done() {
      return once(() -> remove(transaction -> {}));
    }

    /** Returns the item to its place in the queue. */
    public CompletableFuture<Boolean> release() {
      return once(() -> unlock().handle((gone, failure) -> failure == null));
    }

    /** Releases the item while its handler runs, whose call of {@link #done} then returns false. */
    CompletableFuture<Boolean> abandon() {
      return once(() -> unlock().handle((gone, failure) -> false));
    }

    /** Returns the item to the end of the queue, under another name. */
    public CompletableFuture<Boolean> requeue() {
      String last = Paths.child(path, ItemCodec.PREFIX);
      byte[] data = ItemCodec.encode(all);
      return once(() ->
          CopiedAcl.of(bound, Paths.child(path, name))
              .handle((acl, failure) ->
                  acl == null
                      ? unlock().handle((gone, problem) -> false)
                      : remove(transaction ->
                          transaction.create(last, data, CreateMode.PERSISTENT_SEQUENTIAL, acl)))
              .thenCompose(removed -> removed));
    }

    private synchronized CompletableFuture<Boolean> once(Supplier<CompletableFuture<Boolean>> how) {
      CompletableFuture<Boolean> before = settled;
      if (before != null) {
        return before;
      }
      // Another consumer may have a lock of the same name by now.
      CompletableFuture<Boolean> now =
          isUnlocked ? CompletableFuture.completedFuture(false) : how.get();
      settled = now;
      now.whenComplete((done, failure) -> client.executor().execute(() -> free(name, sessionId)));
      return now;
    }

    /** Once the delivery is settled, the deletion is its own, or its transaction notices it. */
    private synchronized void lockIsDeleted() {
      if (settled == null && !RecipeCalls.hasLostItsSession(client)) {
        LOG.warn("Lost the item {} of {}: its lock was deleted", name, path);
        isUnlocked = true;
      }
    }

    private String lock() {
      return Paths.child(lockPath, name);
    }

    /** After a refusal, which fails the future, the deletion is repeated. */
    private CompletableFuture<Void> unlock() {
      isUnlocked = true;
      return bound
          .deleteSurely(lock(), token)
          .whenComplete((gone, failure) -> {
            if (failure != null && Failure.of(bound, failure) == Failure.REFUSED) {
              Claim.release(bound, lock(), token);
            }
          });
    }

    /** Without a connection, the event of a deleted lock would come after the transaction. */
    private CompletableFuture<Boolean> remove(Consumer<Transaction> more) {
      return client.currentState().isConnected()
          ? remove(more, false)
          : hasLock()
              .thenCompose(
                  has -> has ? remove(more, false) : CompletableFuture.completedFuture(false))
              .exceptionally(this::falseIfEnded);
    }

    private CompletableFuture<Boolean> hasLock() {
      return RecipeCalls.untilAnswered(bound, () -> bound.exists(lock()))
          .thenApply(stat -> stat.isPresent() && stat.get().czxid() == token);
    }

    private boolean falseIfEnded(Throwable failure) {
      if (ConclaveException.causeOf(failure) instanceof SessionEndedException) {
        return false;
      }
      throw new CompletionException(ConclaveException.causeOf(failure));
    }

    /**
     * Deletes the item and its lock in one transaction.
     *
     * @param inDoubt whether the answer to an earlier attempt was lost
     */
    private CompletableFuture<Boolean> remove(Consumer<Transaction> more, boolean inDoubt) {
      Transaction transaction =
          bound
              .transaction()
              .delete(lock(), ConclaveClient.ANY_VERSION)
              .delete(Paths.child(path, name), ConclaveClient.ANY_VERSION);
      more.accept(transaction);
      return transaction
          .commit()
          .handle((outcome, failure) -> removed(more, inDoubt, outcome, failure))
          .thenCompose(next -> next);
    }

    private CompletableFuture<Boolean> removed(
        Consumer<Transaction> more,
        boolean inDoubt,
        @Nullable TransactionOutcome outcome,
        @Nullable Throwable failure) {
      if (outcome instanceof TransactionOutcome.Committed) {
        return CompletableFuture.completedFuture(true);
      }
      Throwable cause = ConclaveException.causeOf(failure);
      if (outcome == null && !RecipeCalls.isPassing(cause)) {
        return cause instanceof SessionEndedException
            ? CompletableFuture.completedFuture(false)
            : CompletableFuture.failedFuture(cause);
      }
      if (outcome != null && !inDoubt) {
        return rolledBack(outcome);
      }
      // Another consumer may have locked the name since, before it noticed that the item is
      // deleted.
      return hasLock()
          .thenCompose(has -> {
            if (!has) {
              // If the item exists, it wasn't the transaction that has deleted the lock.
              return RecipeCalls.untilAnswered(bound, () -> bound.exists(Paths.child(path, name)))
                  .thenApply(Optional::isEmpty);
            }
            return outcome != null ? rolledBack(outcome) : remove(more, true);
          })
          .exceptionally(this::falseIfEnded);
    }

    /** Returns the item. Fails, unless another client has deleted the item or its lock. */
    private CompletableFuture<Boolean> rolledBack(TransactionOutcome outcome) {
      return unlock()
          .handle((gone, failure) -> {
            if (!outcome.was(Refusal.NO_NODE)) {
              outcome.orThrow();
            }
            return false;
          });
    }
  }

  /** Adds an item at the end; completes when it is stored. */
  public CompletableFuture<Void> offer(byte[] item) {
    return offers.add(ItemCodec.PREFIX, ItemCodec.encode(List.of(item)));
  }

  /**
   * Takes an item that no other consumer has in progress, or waits for one until the future is
   * cancelled.
   */
  public CompletableFuture<Delivery> take() {
    CompletableFuture<Delivery> future = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        future,
        () -> {
          if (closed) {
            future.completeExceptionally(isClosed());
            return;
          }
          waiting.add(future);
          names.use();
          takeNext();
        });
    return future;
  }

  private static Throwable isClosed() {
    return new IllegalStateException("the queue is closed");
  }

  /** {@link #take} as a blocking method. */
  public Delivery takeBlocking() throws InterruptedException {
    return client.blocking().awaitInterruptibly(this::take);
  }

  /**
   * Processes items until the registration is closed; then items in progress are finished. An item
   * whose handler succeeds is done. If it fails, the item returns to the end of the queue. At the
   * limit of {@link Registration#stop}, unfinished items return to their places.
   *
   * @param atOnce how many items may be in progress at a time
   * @param handler must not block
   */
  public Registration consume(
      int atOnce, Function<Delivery, ? extends CompletionStage<?>> handler) {
    return new QueueConsumer(client, this, atOnce, handler).start();
  }

  private boolean isInWork() {
    return inWork.containsValue(client.sessionId());
  }

  String path() {
    return path;
  }

  /** On the client's thread. */
  boolean isOpen() {
    return !closed;
  }

  /**
   * Calls that wait for an item fail. Items in progress stay locked until their consumers finish
   * them or the client is closed.
   */
  public CompletableFuture<Void> close() {
    offers.delayClose();
    CompletableFuture<Void> done = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        done,
        () -> {
          closed = true;
          names.close();
          failAll(isClosed());
          offerJournal.close().whenComplete((removed, failure) -> done.complete(null));
        });
    return done;
  }

  private void failAll(Throwable cause) {
    List<CompletableFuture<Delivery>> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(future -> future.completeExceptionally(cause));
  }

  private void takeNext() {
    waiting.removeIf(CompletableFuture::isDone);
    inWork.values().removeIf(sessionId -> sessionId != client.sessionId());
    while (names.isListed() && attempts < Math.min(waiting.size(), MAX_ATTEMPTS_AT_ONCE)) {
      List<String> free = names.choose(1, name -> !inWork.containsKey(name));
      if (free.isEmpty()) {
        return;
      }
      attempt(client.inThisSession(), free.get(0));
    }
  }

  private void attempt(ConclaveClient bound, String name) {
    long sessionId = bound.sessionId();
    byte[] mark = client.runtime().newUuid().toString().getBytes(StandardCharsets.UTF_8);
    attempts++;
    inWork.put(name, sessionId);
    Claim.make(bound, Paths.child(lockPath, name), mark)
        .thenCompose(token ->
            token.isPresent()
                ? read(bound, sessionId, name, token.get())
                : CompletableFuture.completedFuture(Optional.<Delivery>empty()))
        .whenComplete((delivery, failure) -> {
          attempts--;
          if (delivery == null) {
            inWork.remove(name, sessionId);
            failed(ConclaveException.causeOf(failure));
          } else if (delivery.isEmpty()) {
            // If another consumer has taken the item first, the event of its lock came before
            // the refusal.
            names.missed();
            free(name, sessionId);
          } else {
            names.won();
            failures = 0;
            keepCounter();
            handOut(delivery.get());
            takeNext();
          }
        });
  }

  /** If a lock has created the queue's znode, its deletion would let the items' names repeat. */
  private void keepCounter() {
    if (!keepsCounter) {
      keepsCounter = true;
      RecipeCalls.untilAnswered(client, () -> client.ensurePath(path));
    }
  }

  private CompletableFuture<Optional<Delivery>> read(
      ConclaveClient bound, long sessionId, String name, long token) {
    CompletableFuture<Void> unlocked = Claim.deleted(bound, Paths.child(lockPath, name), token);
    return RetriedReads.node(bound, Paths.child(path, name))
        .whenComplete((found, failure) -> {
          if (failure != null) {
            Claim.release(bound, Paths.child(lockPath, name), token);
          }
        })
        .thenCompose(found -> {
          Node node = found.orElse(null);
          List<byte[]> items = node == null ? null : ItemCodec.decode(node.data());
          Delivery delivery =
              new Delivery(bound, sessionId, name, token, items == null ? List.of() : items);
          if (items != null) {
            unlocked.thenRun(delivery::lockIsDeleted);
            return CompletableFuture.completedFuture(Optional.of(delivery));
          }
          if (node != null) {
            LOG.warn("Ignoring {}: not an item of this queue", Paths.child(path, name));
          }
          names.remove(name);
          return delivery.unlock().thenApply(gone -> Optional.<Delivery>empty());
        });
  }

  private void failed(Throwable cause) {
    switch (Failure.of(client, cause)) {
      case PASSING, SESSION_LOST ->
          RecipeCalls.later(client, ++failures, this::takeNext, client.newFuture());
      case REFUSED, CLIENT_ENDED -> failAll(cause);
    }
  }

  private void handOut(Delivery delivery) {
    while (!waiting.isEmpty() && !RecipeCalls.hasLostItsSession(client)) {
      if (waiting.remove().complete(delivery)) {
        return;
      }
    }
    delivery.release();
  }

  private void free(String name, long sessionId) {
    inWork.remove(name, sessionId);
    takeNext();
  }
}
