package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.Created;
import conclave.client.Node;
import conclave.client.Outcome;
import conclave.client.Refusal;
import conclave.protocol.CreateMode;
import conclave.protocol.EventType;
import conclave.protocol.Paths;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** An ephemeral znode at a fixed path. The session that has created it is the owner. */
final class Claim {
  private Claim() {}

  /**
   * Creates the znode.
   *
   * @param bound a client {@linkplain ConclaveClient#inThisSession in its session}; the future
   *     fails when that session ends
   * @param data identifies the znode when the answer to its creation is lost
   * @param makeParent called when the parent is missing
   * @return the creating transaction as a fencing token; empty when another session has the znode
   */
  static CompletableFuture<Optional<Long>> make(
      ConclaveClient bound,
      String path,
      byte[] data,
      Supplier<CompletableFuture<Void>> makeParent) {
    AtomicBoolean inDoubt = new AtomicBoolean();
    return RecipeCalls.untilAnswered(
        bound,
        () -> {
          boolean mayBeOwn = inDoubt.getAndSet(true);
          return create(bound, path, data)
              .thenCompose(outcome ->
                  outcome.was(Refusal.NO_NODE)
                      ? makeParent.get().thenCompose(made -> create(bound, path, data))
                      : CompletableFuture.completedFuture(outcome))
              .thenCompose(outcome ->
                  outcome.orNullIf(Refusal.NODE_EXISTS) == null && mayBeOwn
                      ? find(bound, path, data)
                      : CompletableFuture.completedFuture(
                          outcome.value().map(made -> made.stat().czxid())));
        });
  }

  /** Creates the znode, and missing parents as persistent znodes. */
  static CompletableFuture<Optional<Long>> make(ConclaveClient bound, String path, byte[] data) {
    return make(bound, path, data, () -> bound.ensurePath(Paths.parent(path)));
  }

  /**
   * Deletes the znode. A refusal is logged, and the deletion repeated until the server allows it.
   *
   * @param token from {@link #make}
   * @return completes when the znode is deleted or its session has ended
   */
  static CompletableFuture<Void> release(ConclaveClient bound, String path, long token) {
    CompletableFuture<Void> gone = bound.newFuture();
    release(bound, path, token, gone, new Retries(bound, "the deletion of " + path));
    return gone;
  }

  private static void release(
      ConclaveClient bound,
      String path,
      long token,
      CompletableFuture<Void> gone,
      Retries retries) {
    bound
        .deleteSurely(path, token)
        .whenComplete((deleted, failure) -> {
          if (failure != null && Failure.of(bound, failure) == Failure.REFUSED) {
            retries.later(failure, () -> release(bound, path, token, gone, retries));
          } else {
            gone.complete(null);
          }
        });
  }

  /**
   * Completes when the znode is deleted. Fails when its session ends, or if it can't be read.
   *
   * @param token from {@link #make}
   */
  static CompletableFuture<Void> deleted(ConclaveClient bound, String path, long token) {
    return RecipeCalls.untilAnswered(bound, () -> bound.getDataAndWatch(path))
        .thenCompose(read ->
            read.value().isPresent() && read.orThrow().value().stat().czxid() == token
                ? read.orThrow()
                    .event()
                    .thenCompose(event ->
                        event.type() == EventType.NODE_DELETED
                            ? CompletableFuture.<Void>completedFuture(null)
                            : deleted(bound, path, token))
                : CompletableFuture.<Void>completedFuture(null));
  }

  private static CompletableFuture<Outcome<Created>> create(
      ConclaveClient bound, String path, byte[] data) {
    return bound.create(path, data, CreateMode.EPHEMERAL);
  }

  /** The transaction that created the znode, if this session created it with this data. */
  static CompletableFuture<Optional<Long>> find(ConclaveClient bound, String path, byte[] data) {
    return bound
        .getData(path)
        .thenApply(outcome -> Optional.ofNullable(outcome.orNullIf(Refusal.NO_NODE)))
        .thenApply(
            found -> found.filter(node -> isOwn(bound, node, data)).map(n -> n.stat().czxid()));
  }

  static boolean isOwn(ConclaveClient bound, Node node, byte[] data) {
    return Arrays.equals(node.data(), data) && node.stat().ephemeralOwner() == bound.sessionId();
  }
}
