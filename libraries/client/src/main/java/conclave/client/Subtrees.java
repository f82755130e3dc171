package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Operations on a path and its descendants that need several requests. */
final class Subtrees {
  private static final int PAGE_CHILDREN = 1000;

  /** What {@link #ensure} creates. */
  enum Kind {
    PERSISTENT,
    DISPOSABLE,
    CONTAINER,
    CONTAINER_IN_DISPOSABLE;

    boolean isContainer() {
      return this == CONTAINER || this == CONTAINER_IN_DISPOSABLE;
    }

    Kind ofParents() {
      return this == DISPOSABLE || this == CONTAINER_IN_DISPOSABLE ? DISPOSABLE : PERSISTENT;
    }
  }

  private Subtrees() {}

  /**
   * Repeats a creation after its parents were created.
   *
   * @param failures how often in a row the parent was missing
   */
  static CompletableFuture<Outcome<Created>> createWithParents(
      ConclaveClient client,
      String path,
      Function<ConclaveClient, CompletableFuture<Outcome<Created>>> create,
      int failures) {
    return create
        .apply(client)
        .thenCompose(outcome ->
            outcome.was(Refusal.NO_NODE) && failures < Backoff.MOST_ATTEMPTS
                ? ensureParent(client, path)
                    .thenCompose(made -> Backoff.pause(client, failures))
                    .thenCompose(paused -> createWithParents(client, path, create, failures + 1))
                : CompletableFuture.completedFuture(outcome));
  }

  private static CompletableFuture<Void> ensureParent(ConclaveClient client, String path) {
    if (path.equals(Paths.ROOT)) {
      // The chroot itself is created.
      return ensure(client.outsideChroot(), Paths.parent(client.chroot()), Kind.PERSISTENT, 0);
    }
    // The path of a sequential znode may end with a slash.
    int slash = path.lastIndexOf('/');
    String parent = slash == 0 ? Paths.ROOT : path.substring(0, slash);
    return ensure(client, parent, Kind.PERSISTENT, 0);
  }

  /** Begins with the znode itself, since usually only that is missing. */
  static CompletableFuture<Void> ensure(ConclaveClient client, String path, Kind kind) {
    return ensure(client.withOneDeadline(), path, kind, 0);
  }

  /**
   * @param failures how often in a row a parent was missing again
   */
  private static CompletableFuture<Void> ensure(
      ConclaveClient client, String path, Kind kind, int failures) {
    if (path.equals(Paths.ROOT)) {
      return client.chroot().isEmpty()
          ? CompletableFuture.completedFuture(null)
          : ensure(client.outsideChroot(), client.chroot(), Kind.PERSISTENT, failures);
    }
    return client
        .exists(path)
        .thenCompose(stat ->
            stat.isPresent()
                ? keep(client, path, kind, stat.get(), failures)
                : make(client, path, kind, failures))
        .thenApply(made -> null);
  }

  /** Keeps the leader from deleting a lock's parent that is wanted as a persistent znode. */
  private static CompletionStage<@Nullable Void> keep(
      ConclaveClient client, String path, Kind kind, Stat stat, int failures) {
    boolean isUnchanged = stat.version() == 0 && stat.aversion() == 0 && stat.dataLength() == 0;
    if (kind != Kind.PERSISTENT || !isUnchanged) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .getAcl(path)
        .thenCompose(acl ->
            Acl.hasDisposable(acl.value().orElse(List.of()))
                ? client
                    .setAcl(path, Acl.permanent(acl.orThrow()), 0)
                    .thenApply(set -> set.was(Refusal.NO_NODE))
                : CompletableFuture.completedFuture(acl.was(Refusal.NO_NODE)))
        .exceptionallyCompose(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          // A client without the permission still has the znode that it has asked for.
          return cause instanceof RefusedException || cause instanceof ConnectionLostException
              ? CompletableFuture.completedFuture(cause instanceof ConnectionLostException)
              : CompletableFuture.failedFuture(cause);
        })
        .thenCompose(isInDoubt ->
            isInDoubt
                ? ensureAgain(client, path, kind, failures)
                : CompletableFuture.<Void>completedFuture(null));
  }

  private static CompletableFuture<Void> ensureAgain(
      ConclaveClient client, String path, Kind kind, int failures) {
    return Backoff.pause(client, failures + 1)
        .thenCompose(paused -> ensure(client, path, kind, failures + 1));
  }

  private static CompletionStage<@Nullable Void> make(
      ConclaveClient client, String path, Kind kind, int failures) {
    List<Acl> acl = new ArrayList<>(client.defaultAcl());
    if (kind == Kind.DISPOSABLE) {
      acl.add(Acl.disposable(client.chroot() + path));
    }
    return client
        .create(path, null, kind.isContainer() ? CreateMode.CONTAINER : CreateMode.PERSISTENT, acl)
        .handle((outcome, failure) -> {
          if (outcome != null) {
            if (outcome.was(Refusal.NODE_EXISTS)
                && kind == Kind.PERSISTENT
                && failures < Backoff.MOST_ATTEMPTS) {
              // A lock may have created it meanwhile.
              return ensure(client, path, kind, failures + 1);
            }
            String parent = Paths.parent(path);
            return outcome.was(Refusal.NO_NODE) && failures < Backoff.MOST_ATTEMPTS
                ? ensure(client, parent, kind.ofParents(), 0)
                    .thenCompose(made -> Backoff.pause(client, failures))
                    .thenCompose(paused -> ensure(client, path, kind, failures + 1))
                : done(outcome);
          }
          Throwable cause = ConclaveException.causeOf(failure);
          if (cause instanceof ConnectionLostException) {
            // The reply is lost, but the next attempt checks whether the znode exists.
            return ensureAgain(client, path, kind, failures);
          }
          boolean noContainers =
              cause instanceof RefusedException refused
                  && refused.error() == ErrorCode.UNIMPLEMENTED;
          if (kind.isContainer() && noContainers) {
            return ensure(client, path, Kind.PERSISTENT, 0);
          }
          return CompletableFuture.<Void>failedFuture(cause);
        })
        .thenCompose(next -> next);
  }

  private static CompletableFuture<Void> done(Outcome<Created> outcome) {
    outcome.orNullIf(Refusal.NODE_EXISTS);
    return CompletableFuture.completedFuture(null);
  }

  static CompletableFuture<Void> deleteSurely(ConclaveClient client, String path) {
    return deleteSurely(client.inThisSession(), path, 1);
  }

  private static CompletableFuture<Void> deleteSurely(
      ConclaveClient bound, String path, int attempt) {
    CompletableFuture<Void> deleted =
        bound
            .delete(path, ConclaveClient.ANY_VERSION)
            .thenApply(outcome -> outcome.orNullIf(Refusal.NO_NODE));
    return orAgain(bound, attempt, deleted, () -> deleteSurely(bound, path, attempt + 1));
  }

  static CompletableFuture<Void> deleteSurely(ConclaveClient client, String path, long czxid) {
    return deleteSurely(client.inThisSession(), path, czxid, 1);
  }

  /** Compares the znode before each attempt, and deletes only the version that was compared. */
  private static CompletableFuture<Void> deleteSurely(
      ConclaveClient bound, String path, long czxid, int attempt) {
    // The server may lag behind the latest change.
    CompletableFuture<Void> deleted =
        bound
            .sync(path)
            .thenCombine(bound.exists(path), (synced, stat) -> stat)
            .thenCompose(stat ->
                stat.isPresent() && stat.get().czxid() == czxid
                    ? deleteVersion(bound, path, czxid, stat.get().version(), attempt)
                    : CompletableFuture.<Void>completedFuture(null));
    return orAgain(bound, attempt, deleted, () -> deleteSurely(bound, path, czxid, attempt + 1));
  }

  private static CompletableFuture<Void> deleteVersion(
      ConclaveClient bound, String path, long czxid, int version, int attempt) {
    return bound
        .delete(path, version)
        .thenCompose(outcome -> {
          if (outcome.was(Refusal.BAD_VERSION)) {
            return deleteSurely(bound, path, czxid, attempt);
          }
          outcome.orNullIf(Refusal.NO_NODE);
          return CompletableFuture.<Void>completedFuture(null);
        });
  }

  private static CompletableFuture<Void> orAgain(
      ConclaveClient client,
      int attempt,
      CompletableFuture<Void> tried,
      Supplier<CompletableFuture<Void>> again) {
    return tried.exceptionallyCompose(failure -> {
      Throwable cause = ConclaveException.causeOf(failure);
      return Backoff.helps(cause)
          ? Backoff.pause(client, attempt).thenCompose(paused -> again.get())
          : CompletableFuture.failedFuture(cause);
    });
  }

  static CompletableFuture<Void> delete(ConclaveClient client, String path) {
    return delete(client.withOneDeadline(), path, 0, 0);
  }

  /**
   * Continues as long as other clients create children, since each of them has made progress. The
   * pause comes before the children are listed, so that few new ones appear before the parent is
   * deleted.
   *
   * @param conflicts how often in a row the znode had children
   * @param emptyLists the number of consecutive empty lists of children, although the server
   *     reports that the znode has some
   */
  private static CompletableFuture<Void> delete(
      ConclaveClient client, String path, int conflicts, int emptyLists) {
    return client
        .delete(path, ConclaveClient.ANY_VERSION)
        .thenCompose(outcome -> {
          if (!outcome.was(Refusal.NOT_EMPTY)) {
            outcome.orNullIf(Refusal.NO_NODE);
            return CompletableFuture.<Void>completedFuture(null);
          }
          Duration pause =
              emptyLists == 0
                  ? Backoff.afterConflict(client.runtime(), conflicts + 1)
                  : Backoff.after(client.runtime(), emptyLists);
          return Backoff.pause(client, pause)
              .thenCompose(paused -> client.getChildrenPage(path, "", PAGE_CHILDREN, false))
              .thenCompose(children -> {
                List<String> names = children.value().map(ChildPage::names).orElse(List.of());
                int empty = names.isEmpty() ? emptyLists + 1 : 0;
                return deletePages(client, path, children)
                    .thenCompose(gone -> delete(client, path, conflicts + 1, empty));
              });
        });
  }

  private static CompletableFuture<Void> deletePages(
      ConclaveClient client, String parent, Outcome<ChildPage> first) {
    ChildPage page = first.orNullIf(Refusal.NO_NODE);
    if (page == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> deleted = deleteAll(client, parent, page.names());
    return page.hasMore()
        ? deleted
            .thenCompose(done -> page.next())
            .thenCompose(next -> deletePages(client, parent, next))
        : deleted;
  }

  private static CompletableFuture<Void> deleteAll(
      ConclaveClient client, String parent, List<String> names) {
    return CompletableFuture.allOf(
        names.stream()
            .map(name -> delete(client, Paths.child(parent, name), 0, 0))
            .toArray(CompletableFuture<?>[]::new));
  }
}
