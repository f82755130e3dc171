package conclave.console.history;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.console.access.GuardedClient;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.protocol.Paths;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Checks paths against the present ACLs, for one request. Asks once for each parent. */
final class CurrentAccess {
  private final GuardedClient client;

  /** False if the parent or an ancestor is missing; fails if one is closed. */
  private final Map<String, CompletableFuture<Boolean>> byParent = new HashMap<>();

  CurrentAccess(GuardedClient client) {
    this.client = client;
  }

  /** Checks paths concurrently, and returns those that are readable. Blocks. */
  Set<String> readableOf(Stream<String> paths) {
    Map<String, CompletableFuture<Boolean>> checks = new HashMap<>();
    // Parents come first, so that their children can use their results.
    paths.distinct().sorted().forEach(path -> checks.put(path, isReadable(path)));
    checks.values().removeIf(check -> !check.join());
    return checks.keySet();
  }

  /** Whether the visitor may read the znode and list its ancestors, as far as these exist. */
  CompletableFuture<Boolean> isReadable(String path) {
    var readable =
        requireListable(path)
            .thenCompose(exists ->
                exists
                    ? Problem.tolerating(client.stat(path), Kind.NO_NODE).thenApply(stat -> true)
                    : completedFuture(true));
    return Problem.tolerating(readable, Kind.FORBIDDEN).thenApply(Optional::isPresent);
  }

  private CompletableFuture<Boolean> requireListable(String path) {
    if (path.equals(Paths.ROOT)) {
      return completedFuture(true);
    }
    String parent = Paths.parent(path);
    var above = parent.equals(Paths.ROOT) ? null : byParent.get(Paths.parent(parent));
    return byParent.computeIfAbsent(
        parent,
        unknown ->
            above == null
                ? client.requireListable(Paths.ROOT, path)
                : above.thenCompose(
                    exists -> exists ? client.requireListable(parent, path) : above));
  }
}
