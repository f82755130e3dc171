package conclave.admin;

import java.util.Collection;
import java.util.List;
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

  private static void start(Runnable query) {
    Thread thread = new Thread(query, "conclave-status");
    thread.setDaemon(true);
    thread.start();
  }
}
