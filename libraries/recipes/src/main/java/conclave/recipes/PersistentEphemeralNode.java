package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.client.SessionEvent;
import conclave.client.SessionState;
import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An ephemeral znode that exists until its owner closes it: it is created again in every new
 * session and when another client deletes it. Curator's {@code PersistentNode} does the same.
 *
 * <p>If another session has a znode at that path, such as the same process before its restart, this
 * one waits for the end of that session. A znode from an earlier session of this client is deleted.
 * Confined to the client's thread, unless a method says otherwise.
 */
final class PersistentEphemeralNode {
  /**
   * The existing znode.
   *
   * @param czxid the transaction that created it: greater for each later znode at this path
   */
  record Existing(long sessionId, long czxid) {}

  private record Write(int revision, CompletableFuture<Void> done) {}

  private final ConclaveClient client;
  private final List<Acl> acl;
  private final String path;
  private final Runnable onChange;
  private final Retries retries;
  private final Watching watching = new Watching(failure -> {});
  private final CompletableFuture<Void> first;
  private final CompletableFuture<Void> gone;

  /** Sessions whose znode at this path may still exist. */
  private final Set<Long> ownSessions = new HashSet<>();

  private final List<Write> writes = new ArrayList<>();

  private volatile @Nullable Existing existing;
  private byte @Nullable [] data;
  private int revision;

  /** The revision at the server; -1 while that isn't known. */
  private int serverRevision = -1;

  private @Nullable Registration session;
  private boolean checking;
  private boolean again;
  private boolean closed;

  /**
   * @param onChange runs on the client's thread when the znode begins or ceases to exist
   * @param acl of the znode and its missing parents
   */
  PersistentEphemeralNode(
      ConclaveClient client,
      String path,
      byte @Nullable [] data,
      List<Acl> acl,
      Runnable onChange) {
    this.acl = acl;
    this.client = client;
    this.path = path;
    this.data = data;
    this.onChange = onChange;
    this.retries = new Retries(client, "the znode " + path);
    this.first = client.newFuture();
    this.gone = client.newFuture();
  }

  /** Completes when the znode exists for the first time; fails with the first refusal. */
  CompletableFuture<Void> start() {
    client.executor().execute(() -> session = client.onSession(this::sessionChanged));
    return first.copy();
  }

  /** The znode; null while it does not exist, as far as is known. From any thread. */
  @Nullable Existing existing() {
    return existing;
  }

  /** Changes the data, now and in later sessions; completes when the server has it. */
  CompletableFuture<Void> setData(byte @Nullable [] next) {
    CompletableFuture<Void> done = client.newFuture();
    client
        .executor()
        .execute(() -> {
          if (closed) {
            done.completeExceptionally(givenUp());
            return;
          }
          data = next;
          revision++;
          writes.add(new Write(revision, done));
          check();
        });
    return done;
  }

  private IllegalStateException givenUp() {
    return new IllegalStateException(path + " is closed");
  }

  /** Deletes the znode; completes when it is deleted or its session has ended. */
  CompletableFuture<Void> close() {
    client
        .executor()
        .execute(() -> {
          if (closed) {
            return;
          }
          closed = true;
          RecipeCalls.close(session);
          retries.cancel();
          watching.close();
          existing = null;
          failAll(givenUp());
          if (!checking) {
            remove();
          }
        });
    return gone.copy();
  }

  private void failAll(Throwable cause) {
    first.completeExceptionally(cause);
    writes.forEach(write -> write.done().completeExceptionally(cause));
    writes.clear();
  }

  private void sessionChanged(SessionEvent event) {
    if (event.state() == SessionState.CONNECTED || client.isEnded()) {
      // After the client's end, the request of this check fails, and so do all waiting calls.
      check();
    }
    if (event.state() == SessionState.LOST || client.isEnded()) {
      existsNoMore();
    }
  }

  private void check() {
    if (checking) {
      again = true;
    } else if (!closed) {
      checking = true;
      again = false;
      retries.cancel();
      ConclaveClient bound = RecipeCalls.inOneSession(client);
      readStat(bound).thenCompose(seen -> actOn(bound, seen)).whenComplete(this::checked);
    }
  }

  private CompletableFuture<Optional<Stat>> readStat(ConclaveClient bound) {
    if (watching.isWaiting()) {
      return bound.exists(path);
    }
    return bound
        .existsAndWatch(path)
        .thenApply(found -> {
          watching.await(found, event -> check());
          return found.value();
        });
  }

  private CompletableFuture<Void> actOn(ConclaveClient bound, Optional<Stat> seen) {
    if (closed) {
      return CompletableFuture.completedFuture(null);
    }
    if (seen.isPresent() && seen.get().ephemeralOwner() == bound.sessionId()) {
      return updateData(bound, seen.get());
    }
    existsNoMore();
    if (seen.isEmpty()) {
      return make(bound);
    }
    if (ownSessions.contains(seen.get().ephemeralOwner())) {
      return bound.deleteSurely(path, seen.get().czxid()).thenCompose(gone -> make(bound));
    }
    // The znode belongs to another client. The watch reports its deletion.
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> make(ConclaveClient bound) {
    int made = revision;
    ownSessions.add(bound.sessionId());
    return RecipeCalls.below(
            bound,
            () -> bound.create(path, data, CreateMode.EPHEMERAL, acl),
            outcome -> outcome.was(Refusal.NO_NODE),
            () ->
                acl.equals(client.defaultAcl())
                    ? bound.ensureContainer(Paths.parent(path))
                    : createParent(bound, path, CreateMode.CONTAINER))
        .thenCompose(outcome -> {
          if (outcome.was(Refusal.NODE_EXISTS)) {
            again = true;
            return CompletableFuture.completedFuture(null);
          }
          serverRevision = made;
          return updateData(bound, outcome.orThrow().stat());
        });
  }

  private CompletableFuture<Void> updateData(ConclaveClient bound, Stat stat) {
    int written = revision;
    if (serverRevision == written) {
      existsNow(bound, stat);
      return CompletableFuture.completedFuture(null);
    }
    return bound
        .setData(path, data, stat.version())
        .thenAccept(outcome -> {
          if (outcome.was(Refusal.BAD_VERSION) || outcome.orNullIf(Refusal.NO_NODE) == null) {
            again = true;
          } else {
            serverRevision = written;
            existsNow(bound, stat);
          }
        });
  }

  private void existsNow(ConclaveClient bound, Stat stat) {
    if (closed) {
      return;
    }
    Existing before = existing;
    Existing now = new Existing(bound.sessionId(), stat.czxid());
    existing = now;
    retries.succeeded();
    ownSessions.retainAll(Set.of(bound.sessionId()));
    writes.removeIf(write -> write.revision() <= serverRevision && write.done().complete(null));
    if (!now.equals(before)) {
      onChange.run();
    }
    first.complete(null);
  }

  private void existsNoMore() {
    if (existing != null) {
      existing = null;
      onChange.run();
    }
  }

  private void checked(@Nullable Void nothing, @Nullable Throwable failure) {
    checking = false;
    if (closed) {
      remove();
      return;
    }
    if (failure == null) {
      if (again) {
        retries.later(this::check);
      }
      return;
    }
    // The request may have been executed. The next check finds the znode, and writes the data
    // again.
    serverRevision = -1;
    Throwable cause = ConclaveException.causeOf(failure);
    if (Failure.of(client, cause) == Failure.REFUSED) {
      first.completeExceptionally(cause);
    }
    if (!retries.later(cause, this::check)) {
      failAll(cause);
    }
  }

  private void remove() {
    ConclaveClient bound = client.inThisSession();
    RecipeCalls.untilAnswered(bound, () -> bound.exists(path))
        .thenCompose(found ->
            found.isPresent() && ownSessions.contains(found.get().ephemeralOwner())
                ? bound.deleteSurely(path, found.get().czxid())
                : CompletableFuture.<Void>completedFuture(null))
        .whenComplete((done, failure) -> {
          Failure kind = failure == null ? null : Failure.of(client, failure);
          if (kind == null || kind == Failure.CLIENT_ENDED) {
            gone.complete(null);
          } else {
            if (kind == Failure.REFUSED) {
              gone.completeExceptionally(ConclaveException.causeOf(failure));
            }
            retries.later(failure, this::remove);
          }
        });
  }

  /** Creates the missing ancestors with the ACL, because an open parent permits any deletion. */
  private CompletableFuture<Void> createParent(
      ConclaveClient bound, String child, CreateMode mode) {
    String parent = Paths.parent(child);
    if (parent.equals(Paths.ROOT)) {
      return bound.ensurePath(parent);
    }
    return RecipeCalls.below(
            bound,
            () -> bound.create(parent, null, mode, acl),
            outcome -> outcome.was(Refusal.NO_NODE),
            () -> createParent(bound, parent, CreateMode.PERSISTENT))
        .thenAccept(outcome -> {});
  }
}
