package conclave.client;

import conclave.protocol.Acl;
import conclave.protocol.CreateMode;
import conclave.protocol.Paths;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A creation that happens exactly once. After a lost answer it looks for the znode, by the mark in
 * its name, before it creates another one.
 */
final class GuardedCreate {
  private final ConclaveClient client;
  private final String parent;
  private final String mark;

  /** The path without the number of a sequential znode. */
  private final String path;

  private final byte @Nullable [] data;
  private final CreateMode mode;
  private final List<Acl> acl;

  GuardedCreate(
      ConclaveClient client, String path, byte @Nullable [] data, CreateMode mode, List<Acl> acl) {
    // An ephemeral creation must not continue in the next session, where the search would find
    // the old znode, which is about to be deleted.
    ConclaveClient limited = client.withOneDeadline();
    this.client = mode.isEphemeral() ? limited.inThisSession() : limited;
    this.mark = "_c_" + client.runtime().newUuid() + "-";
    int slash = path.lastIndexOf('/');
    this.parent = slash <= 0 ? Paths.ROOT : path.substring(0, slash);
    this.path = Paths.child(parent, mark + path.substring(slash + 1));
    this.data = data;
    this.mode = mode;
    this.acl = acl;
  }

  CompletableFuture<Outcome<Created>> run() {
    return run(1);
  }

  private CompletableFuture<Outcome<Created>> run(int attempt) {
    return client
        .create(path, data, mode, acl)
        .exceptionallyCompose(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          return mayHaveBeenDone(cause)
              ? lookAfter(cause, attempt)
              : CompletableFuture.failedFuture(cause);
        });
  }

  private boolean mayHaveBeenDone(Throwable cause) {
    return cause instanceof TooLargeException
        || cause instanceof ConnectionLostException
        // An ephemeral znode has ended with its session.
        || cause instanceof SessionEndedException && !mode.isEphemeral() && !client.isEnded();
  }

  /** The reply is lost, but the znode may have been created. */
  private CompletionStage<Outcome<Created>> lookAfter(Throwable lost, int attempt) {
    return findSurely(lost, 1)
        .thenCompose(found -> {
          if (found.isPresent()) {
            return CompletableFuture.completedFuture(new Outcome.Done<>(found.get()));
          }
          return lost instanceof TooLargeException
              ? CompletableFuture.failedFuture(lost)
              // The server may have closed the connection because of this request.
              : Backoff.pause(client, attempt - 1).thenCompose(paused -> run(attempt + 1));
        });
  }

  /**
   * Repeats the search until it has an answer. If it failed instead, the caller would try again
   * with another mark, and the first znode would have no owner.
   */
  private CompletableFuture<Optional<Created>> findSurely(Throwable lost, int attempt) {
    return find()
        .exceptionallyCompose(failure -> {
          Throwable cause = ConclaveException.causeOf(failure);
          if (Backoff.helps(cause) && !(cause instanceof DeadlineException)) {
            return Backoff.pause(client, attempt)
                .thenCompose(paused -> findSurely(lost, attempt + 1));
          }
          if (cause instanceof SessionEndedException) {
            return CompletableFuture.failedFuture(cause);
          }
          // Only the first failure says that the znode may have been created.
          lost.addSuppressed(cause);
          return CompletableFuture.failedFuture(lost);
        });
  }

  /** Looks for the mark. The server may lag behind the one that has created the znode. */
  private CompletableFuture<Optional<Created>> find() {
    CompletableFuture<Void> synced = client.sync(parent);
    if (!mode.isSequential()) {
      return synced.thenCompose(done -> stat(path));
    }
    return synced
        .thenCompose(done -> client.getChildren(parent))
        .thenCompose(children ->
            children.value().map(Children::names).orElse(List.of()).stream()
                .filter(child -> child.startsWith(mark))
                .findFirst()
                .map(child -> stat(Paths.child(parent, child)))
                .orElse(CompletableFuture.completedFuture(Optional.empty())));
  }

  private CompletableFuture<Optional<Created>> stat(String path) {
    return client.exists(path).thenApply(stat -> stat.map(there -> new Created(path, there)));
  }
}
