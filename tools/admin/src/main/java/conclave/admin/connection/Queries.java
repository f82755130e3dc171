package conclave.admin.connection;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs blocking queries side by side, so that a hanging server doesn't delay the others. */
public final class Queries {
  private Queries() {}

  /** Returns the answers in the order of the servers. */
  public static <S, A> List<A> askAll(Collection<S> servers, Function<S, A> query) {
    List<CompletableFuture<A>> answers =
        servers.stream()
            .map(server -> CompletableFuture.supplyAsync(() -> query.apply(server), Queries::start))
            .toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  /** Returns the first answer that arrives, and doesn't wait for the other servers. */
  public static <S, A> Optional<A> first(Collection<S> servers, Function<S, Optional<A>> query) {
    CompletableFuture<Optional<A>> first = new CompletableFuture<>();
    CompletableFuture<?>[] all =
        servers.stream()
            .map(server -> CompletableFuture.supplyAsync(() -> query.apply(server), Queries::start))
            .map(answer -> answer.thenApply(found -> found.isPresent() && first.complete(found)))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(all)
        .whenComplete((none, failure) -> {
          if (failure == null) {
            first.complete(Optional.empty());
          } else {
            first.completeExceptionally(failure);
          }
        });
    return first.join();
  }

  private static void start(Runnable query) {
    Thread thread = new Thread(query, "conclave-status");
    thread.setDaemon(true);
    try {
      thread.start();
    } catch (OutOfMemoryError noThread) {
      query.run();
    }
  }
}
