package conclave.client;

import conclave.protocol.Reply;
import conclave.protocol.ReplyHeader;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Several reads in one request, created by {@link ConclaveClient#readBatch}. Each has its own
 * outcome. Needs ZooKeeper 3.6. A batch with {@code exists} or with watches is sent as single reads
 * to a server that lacks these; the tree may then change between them.
 *
 * <p>Not thread-safe. Can be {@linkplain #send sent} once.
 */
public final class ReadBatch {
  private final ConclaveClient client;
  private final List<PendingRequest<?>> parts = new ArrayList<>();
  private boolean sent;

  ReadBatch(ConclaveClient client) {
    this.client = client;
  }

  public CompletableFuture<Outcome<Node>> getData(String path) {
    return add(client.reads().data(path));
  }

  /** Reads the names of the children, without the znode's metadata. */
  public CompletableFuture<Outcome<List<String>>> getChildren(String path) {
    return add(client.reads().names(path));
  }

  /** Like {@link ConclaveClient#exists}. */
  public CompletableFuture<Optional<Stat>> exists(String path) {
    return add(client.reads().stat(path));
  }

  /** Like {@link ConclaveClient#existsAndWatch}. */
  public CompletableFuture<Watched<Optional<Stat>>> existsAndWatch(String path) {
    return add(client.reads().watchedStat(path));
  }

  /** Like {@link ConclaveClient#getDataAndWatch}. */
  public CompletableFuture<Outcome<Watched<Node>>> getDataAndWatch(String path) {
    return add(client.reads().watchedData(path));
  }

  /** Like {@link ConclaveClient#getChildrenAndWatch}. */
  public CompletableFuture<Outcome<Watched<Children>>> getChildrenAndWatch(String path) {
    return add(client.reads().watchedChildren(path));
  }

  private <T> CompletableFuture<T> add(PendingRequest<T> part) {
    parts.add(part);
    return part.future();
  }

  /** Sends the batch. Completes when all reads are answered. If it fails, all have failed. */
  public CompletableFuture<Void> send() {
    if (sent) {
      throw new IllegalStateException("the batch has already been sent");
    }
    sent = true;
    if (parts.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<PendingRequest<?>> all = List.copyOf(parts);
    Request request =
        new Request.MultiRead(all.stream().<Request>map(PendingRequest::request).toList());
    return client
        .submit(
            client.pending(request, 0, null, null, answer -> complete(request, all, answer), all))
        .thenCompose(answered -> answered)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            all.forEach(
                part -> part.future().completeExceptionally(ConclaveException.causeOf(failure)));
          }
        });
  }

  private CompletableFuture<Void> complete(
      Request request, List<PendingRequest<?>> all, PendingRequest.Answer answer) {
    // Without results, the session has sent each read alone.
    if (client.body(request, answer, Reply.class).orThrow() instanceof Reply.OfMulti multi) {
      for (int i = 0; i < all.size(); i++) {
        Reply.OpResult result = multi.results().get(i);
        all.get(i)
            .answered(
                new ReplyHeader(0, answer.header().zxid(), result.error().code()), result.reply());
      }
    }
    return CompletableFuture.allOf(
        all.stream()
            .map(part -> part.future().handle((result, failure) -> true))
            .toArray(CompletableFuture<?>[]::new));
  }
}
