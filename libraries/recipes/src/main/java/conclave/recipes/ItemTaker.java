package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.Transaction;
import conclave.client.TransactionOutcome;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes items out of a queue: the client that deletes an item's znode has the item. One transaction
 * deletes items for all waiting calls.
 *
 * <p>A call that is cancelled or times out while its item is being deleted still receives the item
 * if possible. Otherwise the item's znode is created again with the same name, and so at the same
 * place in the queue.
 *
 * <p>Calls may come from any thread. The rest belongs to the client's thread.
 */
final class ItemTaker {
  private static final Logger LOG = LoggerFactory.getLogger(ItemTaker.class);
  private static final int MAX_BATCH = 50;

  /** The condition under which a call ends without an item. */
  private enum WaitPolicy {
    NO_LIMIT,
    /** The call ends when there is no item that may be taken. */
    UNTIL_EMPTY,
    /** The call ends immediately, unless its item is being deleted. */
    TIMED_OUT
  }

  private static final class Call {
    /** The caller's future: if it doesn't take the item, the item is put back. */
    final CompletableFuture<?> future;

    final Predicate<byte[]> give;
    final Runnable giveNothing;
    WaitPolicy waitPolicy = WaitPolicy.NO_LIMIT;

    Call(CompletableFuture<?> future, Predicate<byte[]> give, Runnable giveNothing) {
      this.future = future;
      this.give = give;
      this.giveNothing = giveNothing;
    }
  }

  /**
   * An item's znode. Curator's putMulti puts several items into one.
   *
   * @param wanted how many of its items are taken
   */
  private record Found(String name, int version, List<Acl> acl, List<byte[]> items, int wanted) {
    Found wanting(int count) {
      return new Found(name, version, acl, items, Math.min(count, items.size()));
    }

    Found withAcl(List<Acl> its) {
      return new Found(name, version, its, items, wanted);
    }

    List<byte[]> rest() {
      return items.subList(wanted, items.size());
    }
  }

  private final ConclaveClient client;
  private final ItemFormat format;
  private final Journal journal;
  private final OfferBatcher offers;
  private final ItemNames names;
  private final Deque<Call> waiting = new ArrayDeque<>();
  private final Deque<CompletableFuture<Optional<byte[]>>> peeking = new ArrayDeque<>();

  /** Calls whose items are being deleted. */
  private final Deque<Call> served = new ArrayDeque<>();

  /** Completes when no item is being taken or put back. */
  private CompletableFuture<?> settled = CompletableFuture.completedFuture(null);

  private boolean busy;
  private boolean closed;
  private int failures;

  /**
   * @param offers returns an item to the queue if its old name can't be used
   */
  ItemTaker(
      ConclaveClient client, String path, ItemFormat format, Journal journal, OfferBatcher offers) {
    this.client = client;
    this.format = format;
    this.journal = journal;
    this.offers = offers;
    this.names =
        new ItemNames(client, path, null, format, this::isBusy, this::takeNext, this::failAll);
  }

  private boolean isBusy() {
    return busy || !peeking.isEmpty() || waiting.stream().anyMatch(call -> !call.future.isDone());
  }

  CompletableFuture<byte[]> take() {
    CompletableFuture<byte[]> future = client.newFuture();
    submit(new Call(future, future::complete, () -> {}));
    return future;
  }

  CompletableFuture<Optional<byte[]>> poll() {
    CompletableFuture<Optional<byte[]>> future = client.newFuture();
    pollFor(future);
    return future;
  }

  CompletableFuture<Optional<byte[]>> poll(Duration atMost) {
    CompletableFuture<Optional<byte[]>> future = client.newFuture();
    Call call = RecipeCalls.isZero(atMost) ? pollFor(future) : submit(optional(future));
    CompletableFuture<Boolean> over = client.newFuture();
    future.whenComplete((item, failure) -> over.cancel(false));
    RecipeCalls.limit(client, over, atMost, true);
    over.thenRun(() -> giveUp(call));
    return future;
  }

  private Call pollFor(CompletableFuture<Optional<byte[]>> future) {
    Call call = submit(optional(future));
    sync(
        future,
        () -> {
          if (call.waitPolicy == WaitPolicy.NO_LIMIT) {
            call.waitPolicy = WaitPolicy.UNTIL_EMPTY;
            takeNext();
          }
        });
    return call;
  }

  /** Continues a call when the list has all items that were offered before it. */
  private void sync(CompletableFuture<?> call, Runnable next) {
    RecipeCalls.onClientThread(
        client,
        call,
        () ->
            RecipeCalls.whenConnected(
                client,
                call,
                () -> {
                  CompletableFuture<Void> synced =
                      RecipeCalls.untilAnswered(client, () -> client.sync(names.path()));
                  call.whenComplete((item, failure) -> synced.cancel(false));
                  synced.whenComplete((done, failure) -> {
                    if (failure == null) {
                      next.run();
                    } else {
                      call.completeExceptionally(ConclaveException.causeOf(failure));
                    }
                  });
                }));
  }

  private static Call optional(CompletableFuture<Optional<byte[]>> future) {
    return new Call(
        future,
        item -> future.complete(Optional.of(item)),
        () -> future.complete(Optional.empty()));
  }

  private Call submit(Call call) {
    RecipeCalls.onClientThread(
        client,
        call.future,
        () -> {
          if (closed) {
            call.future.completeExceptionally(isClosed());
            return;
          }
          waiting.add(call);
          RecipeCalls.whenConnected(client, call.future, this::use);
        });
    return call;
  }

  private void use() {
    if (!closed) {
      names.use();
      takeNext();
    }
  }

  /** Ends a call that has timed out, unless its item is being deleted. */
  private void giveUp(Call call) {
    call.waitPolicy = WaitPolicy.TIMED_OUT;
    if (!served.contains(call)) {
      call.giveNothing.run();
      return;
    }
    // Without a connection the answer may take any time. If the item was deleted, it is put back.
    Registration session =
        client.onSession(event -> {
          if (!event.state().isConnected()) {
            call.giveNothing.run();
          }
        });
    call.future.whenComplete((item, failure) -> session.close());
  }

  CompletableFuture<Optional<byte[]>> peek() {
    CompletableFuture<Optional<byte[]>> future = client.newFuture();
    sync(
        future,
        () -> {
          peeking.add(future);
          names.use();
          takeNext();
        });
    return future;
  }

  private void peekNext(CompletableFuture<Optional<byte[]>> future) {
    List<String> first = names.first();
    if (first.isEmpty()) {
      future.complete(Optional.empty());
      return;
    }
    RecipeCalls.untilAnswered(client, () -> find(first.get(0)))
        .whenComplete((found, failure) -> {
          if (failure != null) {
            future.completeExceptionally(ConclaveException.causeOf(failure));
          } else if (found.isPresent()) {
            future.complete(Optional.of(found.get().items().get(0)));
          } else {
            peekNext(future);
          }
        });
  }

  /** Fails the waiting calls; completes when no item is being taken or put back. */
  CompletableFuture<Void> close() {
    CompletableFuture<Void> done = client.newFuture();
    RecipeCalls.onClientThread(
        client,
        done,
        () -> {
          closed = true;
          names.close();
          failAll(isClosed());
          settled.whenComplete((nothing, failure) -> done.complete(null));
        });
    return done;
  }

  private static Throwable isClosed() {
    return new IllegalStateException("the queue is closed");
  }

  private void failAll(Throwable cause) {
    List<Call> all = new ArrayList<>(waiting);
    all.addAll(served);
    waiting.clear();
    all.forEach(call -> call.future.completeExceptionally(cause));
    while (!peeking.isEmpty()) {
      peeking.remove().completeExceptionally(cause);
    }
  }

  private void takeNext() {
    if (!names.isListed()) {
      return;
    }
    while (!peeking.isEmpty()) {
      peekNext(peeking.remove());
    }
    waiting.removeIf(call -> call.future.isDone());
    if (busy || waiting.isEmpty()) {
      return;
    }
    List<String> chosen = names.choose(Math.min(waiting.size(), MAX_BATCH), name -> true);
    if (chosen.isEmpty()) {
      List<Call> content =
          waiting.stream().filter(call -> call.waitPolicy == WaitPolicy.UNTIL_EMPTY).toList();
      waiting.removeAll(content);
      content.forEach(call -> call.giveNothing.run());
      return;
    }
    busy = true;
    settled =
        read(chosen)
            .thenCompose(found -> {
              CompletableFuture<?> removed = remove(found);
              // A call may be cancelled meanwhile, and then its item must be put back.
              client.delayClose(removed);
              return removed;
            })
            .handle((done, failure) -> {
              busy = false;
              if (failure == null) {
                failures = 0;
                takeNext();
              } else if (RecipeCalls.isPassing(ConclaveException.causeOf(failure))) {
                RecipeCalls.later(client, ++failures, this::takeNext, client.newFuture());
              } else {
                failAll(ConclaveException.causeOf(failure));
              }
              return null;
            });
  }

  private CompletableFuture<List<Found>> read(List<String> chosen) {
    List<CompletableFuture<Optional<Found>>> reads =
        chosen.stream().map(this::findWithAcl).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all -> reads.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList());
  }

  /** The ACL is for {@link #putBack}, and can't be read after the deletion. */
  private CompletableFuture<Optional<Found>> findWithAcl(String name) {
    return CopiedAcl.of(client, names.pathOf(name))
        .thenCombine(find(name), (acl, found) -> found.map(item -> item.withAcl(acl)));
  }

  /** Reads an item's znode; empty when it is deleted or has no item in it. */
  private CompletableFuture<Optional<Found>> find(String name) {
    return client
        .getData(names.pathOf(name))
        .thenApply(outcome -> {
          Node node = outcome.orNullIf(Refusal.NO_NODE);
          List<byte[]> items = node == null ? null : format.decode(node.data());
          if (node != null && items != null && !items.isEmpty()) {
            return Optional.of(
                new Found(name, node.stat().version(), client.defaultAcl(), items, items.size()));
          }
          if (node == null) {
            names.missed();
          } else {
            LOG.warn("Ignoring {}: not an item of this queue", names.pathOf(name));
          }
          names.remove(name);
          return Optional.empty();
        });
  }

  private CompletableFuture<?> remove(List<Found> found) {
    waiting.removeIf(call -> call.future.isDone());
    List<Found> taken = new ArrayList<>();
    for (Found item : found) {
      if (!waiting.isEmpty()) {
        Found wanted = item.wanting(waiting.size());
        taken.add(wanted);
        for (int i = 0; i < wanted.wanted(); i++) {
          served.add(waiting.remove());
        }
      }
    }
    if (taken.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    boolean mayBeSent = !client.isEnded();
    return journal
        .make(transaction -> taken.forEach(item -> addRemoval(transaction, item)))
        .handle((outcome, failure) -> {
          if (outcome instanceof TransactionOutcome.Committed) {
            return handOut(taken);
          }
          takeBackCalls();
          if (outcome instanceof TransactionOutcome.RolledBack refused) {
            List<Found> rest = new ArrayList<>(found);
            rest.remove(refused(taken.get(refused.index()), refused));
            return remove(rest);
          }
          if (mayBeSent && client.isEnded()) {
            LOG.warn(
                "The items {} of {} may be lost: the client has ended while it was taking them",
                taken.stream().map(Found::name).toList(),
                names.path());
          }
          return CompletableFuture.failedFuture(ConclaveException.causeOf(failure));
        })
        .thenCompose(next -> next);
  }

  private void addRemoval(Transaction transaction, Found item) {
    String path = names.pathOf(item.name());
    if (item.rest().isEmpty()) {
      transaction.delete(path, item.version());
    } else {
      transaction.setData(path, format.encode(item.rest()), item.version());
    }
  }

  /** The calls wait again, before later ones, unless they have timed out. */
  private void takeBackCalls() {
    while (!served.isEmpty()) {
      Call call = served.removeLast();
      if (call.waitPolicy == WaitPolicy.TIMED_OUT) {
        call.giveNothing.run();
      } else {
        waiting.addFirst(call);
      }
    }
  }

  private Found refused(Found lost, TransactionOutcome.RolledBack refused) {
    names.missed();
    if (refused.because(Refusal.NOT_EMPTY)) {
      LOG.warn("Ignoring {}: an item can't have children", refused.path());
    } else if (refused.because(Refusal.BAD_VERSION)) {
      return lost;
    } else if (!refused.because(Refusal.NO_NODE)) {
      refused.orThrow();
    }
    names.remove(lost.name());
    return lost;
  }

  private CompletableFuture<?> handOut(List<Found> taken) {
    List<Call> calls = List.copyOf(served);
    served.clear();
    List<CompletableFuture<?>> putBack = new ArrayList<>();
    int next = 0;
    for (Found item : taken) {
      names.won();
      names.remove(item.name());
      for (byte[] data : item.items().subList(0, item.wanted())) {
        if (!calls.get(next++).give.test(data)) {
          putBack.add(putBack(item.name(), item.acl(), data));
        }
      }
    }
    return CompletableFuture.allOf(putBack.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> putBack(String name, List<Acl> acl, byte[] item) {
    byte[] data = format.encode(List.of(item));
    return journal
        .make(
            transaction -> transaction.create(names.pathOf(name), data, CreateMode.PERSISTENT, acl))
        .thenCompose(outcome ->
            outcome.isCommitted()
                ? CompletableFuture.<Void>completedFuture(null)
                // Other items of its znode are still there, or the queue was deleted.
                : offers.add(format.prefix(name), data, acl))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOG.error("The item {} is lost: cannot return it to the queue", name, failure);
          }
        });
  }
}
