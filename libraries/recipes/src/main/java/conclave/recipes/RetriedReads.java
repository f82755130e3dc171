package conclave.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.client.ChildPage;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.client.Refusal;
import conclave.client.Registration;
import conclave.protocol.Paths;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads that are repeated until the server answers. A znode that doesn't exist is empty. */
final class RetriedReads {
  private static final int SAMPLE_SIZE = 20;

  private RetriedReads() {}

  static CompletableFuture<Optional<Node>> node(ConclaveClient client, String path) {
    return RecipeCalls.untilAnswered(client, () -> client.getData(path))
        .thenApply(outcome -> Optional.ofNullable(outcome.orNullIf(Refusal.NO_NODE)));
  }

  /**
   * Completes with the first result that isn't empty for a state of the znode, even if connections
   * or sessions are lost. Fails when the client ends, or if {@code wanted} throws.
   */
  static <T> CompletableFuture<T> first(
      ConclaveClient client, String path, Function<Optional<Node>, Optional<T>> wanted) {
    CompletableFuture<T> result = client.newFuture();
    Registration watch =
        client
            .watch(path)
            .forEach(
                found -> {
                  try {
                    wanted.apply(found).ifPresent(result::complete);
                  } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                  }
                },
                result::completeExceptionally);
    Registration end = client.onEnd(result::completeExceptionally);
    result.whenComplete((done, failure) -> {
      watch.close();
      end.close();
    });
    return result;
  }

  static CompletableFuture<Boolean> gone(ConclaveClient client, String path) {
    return first(client, path, found -> found.isEmpty() ? Optional.of(true) : Optional.empty());
  }

  /**
   * Reports the znode's state and every later one until it is closed. A refusal is logged, and the
   * read repeated.
   */
  static Registration follow(
      ConclaveClient client, String path, Consumer<Optional<Node>> listener) {
    return new Following(client, path, listener).start();
  }

  private static final class Following implements Registration {
    private final ConclaveClient client;
    private final String path;
    private final Consumer<Optional<Node>> listener;
    private final Retries retries;
    private volatile Registration watch = () -> {};
    private volatile boolean closed;

    Following(ConclaveClient client, String path, Consumer<Optional<Node>> listener) {
      this.client = client;
      this.path = path;
      this.listener = listener;
      this.retries = new Retries(client, "a listener of " + path);
    }

    Following start() {
      if (!closed) {
        watch =
            client
                .watch(path)
                .forEach(
                    found -> {
                      retries.succeeded();
                      listener.accept(found);
                    },
                    failure -> retries.later(failure, this::start));
      }
      if (closed) {
        watch.close();
      }
      return this;
    }

    @Override
    public void close() {
      closed = true;
      watch.close();
    }
  }

  static CompletableFuture<List<String>> names(ConclaveClient client, String path) {
    return RecipeCalls.untilAnswered(client, () -> client.getChildren(path))
        .thenApply(outcome -> Optional.ofNullable(outcome.orNullIf(Refusal.NO_NODE)))
        .thenApply(found -> found.map(Children::names).orElse(List.of()));
  }

  static CompletableFuture<Map<String, Node>> nodes(
      ConclaveClient client, String parent, Collection<String> names) {
    Map<String, CompletableFuture<Optional<Node>>> reads = new LinkedHashMap<>();
    names.forEach(name -> reads.put(name, node(client, Paths.child(parent, name))));
    return CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> {
          Map<String, Node> found = new LinkedHashMap<>();
          reads.forEach((name, read) -> read.join().ifPresent(node -> found.put(name, node)));
          return found;
        });
  }

  static CompletableFuture<Map<String, Node>> children(ConclaveClient client, String parent) {
    return names(client, parent).thenCompose(names -> nodes(client, parent, names));
  }

  /**
   * Returns a sample of the children's names, which is empty in nine of ten calls. Used to delete
   * znodes that other clients have left behind: the cost doesn't depend on the number of children,
   * and more are deleted than created.
   */
  static CompletableFuture<List<String>> sample(ConclaveClient client, String path) {
    return client.runtime().random().nextInt(10) > 0
        ? CompletableFuture.completedFuture(List.of())
        // Pages are in the order of a hash. The first one continues the last.
        : page(client, path, client.runtime().newUuid().toString())
            .thenCompose(some ->
                some.size() == SAMPLE_SIZE
                    ? CompletableFuture.completedFuture(some)
                    : page(client, path, "")
                        .thenApply(first ->
                            Stream.concat(some.stream(), first.stream())
                                .distinct()
                                .limit(SAMPLE_SIZE)
                                .toList()));
  }

  private static CompletableFuture<List<String>> page(
      ConclaveClient client, String path, String after) {
    return RecipeCalls.untilAnswered(
            client, () -> client.getChildrenPage(path, after, SAMPLE_SIZE, false))
        .thenApply(outcome -> outcome.value().map(ChildPage::names).orElse(List.of()));
  }

  static byte[] data(Node node) {
    byte[] data = node.data();
    return data == null ? new byte[0] : data;
  }

  static String text(Node node) {
    return new String(data(node), UTF_8);
  }
}
