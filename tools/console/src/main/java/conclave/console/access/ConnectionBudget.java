package conclave.console.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.http.SocketShare;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Keeps visitors from filling the servers' {@code maxClientCnxns}, which would also shut out the
 * console's monitoring. After a failure all connections can move to one server, so their total must
 * fit into one server's limit. Thread-safe.
 */
public final class ConnectionBudget {
  /** For the anonymous visitors' client, and for the console's own concurrent queries. */
  private static final int RESERVED = 6;

  /** So many connections fit into any reasonable limit, and need no check if it is unknown. */
  private static final int UNCHECKED = 4;

  /** What the servers reveal about their limit. */
  public interface Servers {
    /** Returns {@code maxClientCnxns}, which is 0 without a limit; empty if it is unknown. */
    CompletableFuture<Optional<Integer>> limit();

    /** Returns the servers that close a further connection of the console without an answer. */
    CompletableFuture<Set<String>> refusing();
  }

  private final Servers servers;
  private final SocketShare sockets;
  private final AtomicInteger open = new AtomicInteger();

  ConnectionBudget(Servers servers, SocketShare sockets) {
    this.sockets = sockets;
    this.servers = servers;
  }

  /** Connects if the budget permits it. The client counts until its session ends. */
  CompletableFuture<GuardedClient> admit(Supplier<CompletableFuture<GuardedClient>> connect) {
    if (!sockets.take()) {
      return CompletableFuture.failedFuture(
          Kind.LIMIT.because(
              "The server's limit for open files (ulimit -n) allows no further connection."));
    }
    int count = open.incrementAndGet();
    return servers
        .limit()
        .thenCompose(limit ->
            limit.isPresent() ? within(limit.get(), count, connect) : unlessLast(count, connect))
        .whenComplete((client, failure) -> {
          if (failure == null) {
            client.unguarded().onEnd(ended -> release());
          } else {
            release();
          }
        });
  }

  private void release() {
    open.decrementAndGet();
    sockets.release();
  }

  private static CompletableFuture<GuardedClient> within(
      int limit, int count, Supplier<CompletableFuture<GuardedClient>> connect) {
    int most = Math.max(limit - RESERVED, (limit + 1) / 2);
    if (limit > 0 && count > most) {
      throw refusal(most);
    }
    return connect.get();
  }

  /**
   * Gives up a connection that has taken a server's last place. A server that refused before may be
   * starting, or behind a proxy and down, so it doesn't count.
   */
  private CompletableFuture<GuardedClient> unlessLast(
      int count, Supplier<CompletableFuture<GuardedClient>> connect) {
    if (count <= UNCHECKED) {
      return connect.get();
    }
    return servers
        .refusing()
        .thenCompose(
            before -> connect.get().thenCompose(client -> keepUnlessFull(client, before, count)));
  }

  private CompletableFuture<GuardedClient> keepUnlessFull(
      GuardedClient client, Set<String> before, int count) {
    return servers
        .refusing()
        .thenCompose(after ->
            before.containsAll(after)
                ? completedFuture(client)
                : client
                    .unguarded()
                    .closeAsync()
                    .handle((closed, failure) -> {
                      throw refusal(count - 1);
                    }));
  }

  private static Problem refusal(int connections) {
    return Kind.LIMIT.because(
        "Sessions and users of the console have "
            + connections
            + " connections, and its monitoring needs the rest. Raise the servers' maxClientCnxns.");
  }
}
