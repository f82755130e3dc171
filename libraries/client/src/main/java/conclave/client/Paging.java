package conclave.client;

import conclave.protocol.ChildOrder;
import conclave.protocol.Paths;
import conclave.protocol.Reply;
import conclave.protocol.Request;
import conclave.protocol.Stat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the pages of one list, or cuts them from the whole list of a server that has no pages. */
record Paging(ConclaveClient client, String path, int limit, boolean withStat) {
  Paging {
    if (limit < 1) {
      throw new IllegalArgumentException("limit=" + limit + ", but must be at least 1");
    }
  }

  CompletableFuture<Outcome<ChildPage>> read(String after, OneShotWatch.@Nullable Event event) {
    Request request =
        new Request.GetChildrenPage(client.onServer(path), event != null, after, limit, withStat);
    return Steps.ifDone(
        client.submit(client.reads().read(request, event, Reply.class, reply -> reply)),
        reply -> pageOf(reply, after));
  }

  private CompletableFuture<ChildPage> pageOf(Reply reply, String after) {
    if (reply instanceof Reply.OfPage page) {
      return CompletableFuture.completedFuture(
          new ChildPage(page, () -> read(page.names().get(page.names().size() - 1), null)));
    }
    Reply.OfNamesAndStat all = (Reply.OfNamesAndStat) reply;
    return cut(
        all.names().stream()
            .filter(name -> ChildOrder.compare(name, after) > 0)
            .sorted(ChildOrder::compare)
            .toList(),
        all.stat());
  }

  private CompletableFuture<ChildPage> cut(List<String> remaining, Stat parent) {
    List<String> names = remaining.subList(0, Math.min(limit, remaining.size()));
    List<String> rest = remaining.subList(names.size(), remaining.size());
    // Derived from a future of the client, which refuses to block its thread.
    return Backoff.pause(client, 0)
        .thenCompose(begun ->
            Steps.readEach(
                withStat ? names : List.of(),
                name -> Steps.ifPermitted(client.exists(Paths.child(path, name)))))
        .thenApply(stats ->
            new ChildPage(
                new Reply.OfPage(names, stats, parent, !rest.isEmpty()),
                () -> cut(rest, parent).thenApply(Outcome.Done::new)));
  }
}
