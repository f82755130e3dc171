package conclave.client;

import conclave.protocol.ChildFilter;
import conclave.protocol.ChildOrder;
import conclave.protocol.OpCode;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * ClickHouse Keeper's lists, from {@link ConclaveClient#listings}. Each is one request and shows
 * one moment. With a server that lacks them, the client reads each znode instead: the tree may
 * change meanwhile, and later requests may complete first.
 */
public final class Listings {
  private final ConclaveClient client;

  Listings(ConclaveClient client) {
    this.client = client;
  }

  /** Reads the names of the children of one kind. */
  public CompletableFuture<Outcome<Children>> children(String path, ChildFilter filter) {
    return Steps.ifDone(
        list(path, filter, false),
        reply -> {
          if (reply instanceof Reply.OfChildren listed) {
            return CompletableFuture.completedFuture(new Children(listed.names(), listed.stat()));
          }
          Reply.OfNamesAndStat all = (Reply.OfNamesAndStat) reply;
          if (filter == ChildFilter.ALL) {
            return CompletableFuture.completedFuture(new Children(all.names(), all.stat()));
          }
          return Steps.readEach(
                  all.names(),
                  name ->
                      client
                          .exists(Paths.child(path, name))
                          .thenApply(
                              found -> found.filter(stat -> filter.accepts(stat.ephemeralOwner()))))
              .thenApply(stats -> new Children(List.copyOf(stats.keySet()), all.stat()));
        });
  }

  /**
   * Reads the children of one kind with their data, by name. Needs READ permission for each of
   * them.
   */
  public CompletableFuture<Outcome<Map<String, Node>>> childrenWithData(
      String path, ChildFilter filter) {
    return Steps.ifDone(
        list(path, filter, true),
        reply ->
            reply instanceof Reply.OfChildren listed
                ? CompletableFuture.completedFuture(nodesOf(listed))
                : Steps.readEach(
                    ((Reply.OfNamesAndStat) reply).names(),
                    name -> find(Paths.child(path, name), filter)));
  }

  private CompletableFuture<Optional<Node>> find(String path, ChildFilter filter) {
    return client
        .getData(path)
        .thenApply(
            found -> found.value().filter(node -> filter.accepts(node.stat().ephemeralOwner())));
  }

  private static Map<String, Node> nodesOf(Reply.OfChildren listed) {
    Map<String, Node> nodes = new LinkedHashMap<>();
    for (int i = 0; i < listed.names().size(); i++) {
      nodes.put(listed.names().get(i), new Node(listed.data().get(i), listed.stats().get(i)));
    }
    return nodes;
  }

  private CompletableFuture<Outcome<Reply>> list(
      String path, ChildFilter filter, boolean withData) {
    return client.ask(
        new Request.FilteredList(
            OpCode.LIST_WITH_DATA, client.onServer(path), false, filter, withData, withData),
        Reply.class,
        reply -> reply);
  }

  /**
   * Reads the paths of up to {@code limit} znodes below a znode, breadth first. Leaves out a znode
   * that the client may not read, with its descendants.
   */
  public CompletableFuture<Outcome<List<String>>> descendants(String path, int limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit=" + limit + ", but must not be negative");
    }
    return Steps.ifDone(
        client.ask(
            new Request.ListRecursive(client.onServer(path), limit), Reply.class, reply -> reply),
        reply ->
            reply instanceof Reply.OfNames listed
                ? CompletableFuture.completedFuture(
                    listed.names().stream().map(client::toClient).toList())
                : descend(
                    new ArrayList<>(),
                    new ArrayDeque<>(pathsOf(path, ((Reply.OfNamesAndStat) reply).names())),
                    limit));
  }

  private CompletableFuture<List<String>> descend(
      List<String> found, Deque<String> unread, int limit) {
    List<String> next = new ArrayList<>();
    while (!unread.isEmpty() && found.size() + next.size() < limit) {
      next.add(unread.remove());
    }
    if (next.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    return Steps.readEach(
            next, path -> Steps.ifPermitted(client.getChildren(path).thenApply(Outcome::value)))
        .thenCompose(lists -> {
          found.addAll(lists.keySet());
          lists.forEach((path, children) -> unread.addAll(pathsOf(path, children.names())));
          return descend(found, unread, limit);
        });
  }

  private static List<String> pathsOf(String parent, List<String> names) {
    return names.stream()
        .sorted(ChildOrder::compare)
        .map(name -> Paths.child(parent, name))
        .toList();
  }
}
