package conclave.recipes;

import conclave.client.ConclaveClient;
import conclave.client.ConclaveException;
import conclave.client.WatchEvent;
import conclave.protocol.EventType;
import java.util.concurrent.CompletableFuture;

/** Waits in one session until a znode does not exist. */
final class DeletionWait implements Attempt<Boolean> {
  private final ConclaveClient session;
  private final String path;
  private final boolean waits;
  private final CompletableFuture<Boolean> gone = new CompletableFuture<>();
  private final Watching watching =
      new Watching(failure -> gone.completeExceptionally(ConclaveException.causeOf(failure)));

  DeletionWait(ConclaveClient client, String path, boolean waits) {
    this.session = RecipeCalls.inOneSession(client);
    this.path = path;
    this.waits = waits;
  }

  /**
   * Starts to wait after a sync, to see a znode that another client has just created at another
   * server.
   *
   * @param waits false to give up when the znode exists
   */
  static DeletionWait awaitSynced(ConclaveClient client, String path, boolean waits) {
    DeletionWait gone = new DeletionWait(client, path, waits);
    gone.watching.read(
        client, () -> gone.session.sync(path).thenApply(synced -> true), synced -> gone.look());
    return gone;
  }

  void look() {
    // exists() would leave a watch if there is no znode.
    watching.read(
        session,
        () -> session.getDataAndWatch(path),
        read -> {
          if (read.value().isEmpty()) {
            gone.complete(true);
          } else {
            watching.await(read.value().get(), this::changed);
            if (!waits) {
              watching.close();
              gone.completeExceptionally(new SetbackException(Setback.WOULD_WAIT));
            }
          }
        });
  }

  private void changed(WatchEvent event) {
    if (event.type() == EventType.NODE_DELETED) {
      gone.complete(true);
    } else {
      look();
    }
  }

  @Override
  public CompletableFuture<Boolean> granted() {
    return gone;
  }

  @Override
  public CompletableFuture<Void> leave() {
    watching.close();
    return CompletableFuture.completedFuture(null);
  }
}
