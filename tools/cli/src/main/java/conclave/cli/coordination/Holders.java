package conclave.cli.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.cli.common.VisibleText;
import conclave.client.Children;
import conclave.client.ConclaveClient;
import conclave.client.Node;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.recipes.Contender;
import conclave.report.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The holders of a lock, or the leader of an election.
 *
 * @param waiting the number of other contenders
 */
record Holders(String path, List<Holder> each, int waiting) {
  private record ShownHolder(
      String name, String znode, String session, String fencingToken, long sinceMs) {}

  /** A holder with its self-chosen name. */
  record Holder(String znode, String name, Stat stat) {
    private static Holder of(String znode, Node node) {
      byte[] data = node.data();
      return new Holder(znode, data == null ? "" : new String(data, UTF_8), node.stat());
    }

    String text() {
      return (name.isEmpty() ? "an unnamed client" : VisibleText.inLine(name))
          + ", session "
          + session()
          + ", since "
          + Instant.ofEpochMilli(stat.ctimeMs());
    }

    private String session() {
      return "0x" + Long.toHexString(stat.ephemeralOwner());
    }

    private ShownHolder json() {
      return new ShownHolder(name, znode, session(), Long.toString(stat.czxid()), stat.ctimeMs());
    }
  }

  /** Reads the contenders below a path, in the order of their requests. */
  static CompletableFuture<List<Contender>> contenders(ConclaveClient client, String path) {
    return client
        .getChildren(path)
        .thenApply(read -> Contender.inOrder(read.value().map(Children::names).orElse(List.of())));
  }

  static CompletableFuture<Holders> at(ConclaveClient client, String path) {
    return contenders(client, path).thenCompose(all -> among(client, path, all));
  }

  private static CompletableFuture<Holders> among(
      ConclaveClient client, String path, List<Contender> all) {
    List<CompletableFuture<Optional<Holder>>> reads =
        Contender.holders(all).stream().map(each -> read(client, path, each.znode())).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenCompose(done -> {
          List<Holder> found = reads.stream().flatMap(read -> read.join().stream()).toList();
          // If the holders have left meanwhile, the next contender holds the lock.
          return found.isEmpty() && !reads.isEmpty()
              ? at(client, path)
              : CompletableFuture.completedFuture(
                  new Holders(path, found, all.size() - reads.size()));
        });
  }

  private static CompletableFuture<Optional<Holder>> read(
      ConclaveClient client, String path, String znode) {
    return client
        .getData(Paths.child(path, znode))
        .thenApply(read -> read.value().map(node -> Holder.of(znode, node)));
  }

  private record Shown(String path, List<ShownHolder> holders, long waiting) {}

  String json() {
    return Json.line(new Shown(path, each.stream().map(Holder::json).toList(), waiting));
  }
}
