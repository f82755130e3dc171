package conclave.console.znodes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.client.ConclaveClient;
import conclave.console.access.GuardedClient;
import conclave.console.access.GuardedWriter;
import conclave.console.access.Visitors;
import conclave.console.access.Write;
import conclave.console.format.TextMatch;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.SearchResult;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.ErrorCode;
import conclave.protocol.Paths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Searches, counts and deletes subtrees. */
public final class SubtreeApi {
  private final Visitors visitors;

  public SubtreeApi(Visitors visitors) {
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.scanning("searchZnodes", this::search);
    router.scanning("deleteSubtree", this::delete);
    router.blocking(
        "countSubtree", call -> Replies.object("count", count(visitors.client(call), call.path())));
  }

  private static int count(GuardedClient client, String path) {
    return client.descendants(path).join() + 1;
  }

  private Page search(Call call) {
    TextMatch match = new TextMatch(call.query().text("text"));
    boolean readsData = call.isSet("values");
    boolean isPath = match.wanted().contains("/");
    GuardedClient client = visitors.client(call);
    TreeWalk<Boolean> walk =
        new TreeWalk<>(
            client,
            call.memory(),
            call.path(),
            call.query().text("after", ""),
            (path, children) ->
                readsData && children.stat().dataLength() > 0
                    ? client.node(path).thenApply(node -> match.isInData(node.data()))
                    : completedFuture(false));
    SearchResult result = new SearchResult(call.memory());
    return result.page(
        walk.visitForAWhile(
            visit -> {
              if (visit.value() == null && !visit.path().equals(Paths.KEYS)) {
                result.countUnreadable();
              }
              result.add(
                  visit.path(),
                  match.isIn(isPath ? visit.path() : Paths.name(visit.path())),
                  Boolean.TRUE.equals(visit.value()));
              return !result.isFull();
            }));
  }

  private Page delete(Call call) {
    String top = call.path();
    call.refuseIfMatch();
    if (List.of(Paths.ROOT, Paths.ZOOKEEPER, Paths.QUOTA).contains(top)) {
      throw Kind.BAD_REQUEST.because(top + " can't be deleted.");
    }
    GuardedClient client = visitors.client(call);
    GuardedWriter writer = client.writer();
    if (count(client, top) > Limits.SUBTREE_ZNODES) {
      throw Kind.TOO_LARGE.because(
          "A request deletes at most "
              + Limits.SUBTREE_ZNODES
              + " znodes. Use conclave delete -r.");
    }
    List<Write> writes = deletions(call, client, top);
    int count = writes.size();
    if (call.query().number("count", count, 0, Integer.MAX_VALUE) != count) {
      throw Kind.CHANGED.because(top + " has " + count + " znodes, not the expected number.");
    }
    writer.commitInBatches(writes);
    return Replies.object("count", count);
  }

  /** Returns the deletions, children first. Fails if an ACL would stop them halfway. */
  private static List<Write> deletions(Call call, GuardedClient client, String top) {
    requireDeletion(client, Paths.parent(top)).join();
    TreeWalk<Boolean> walk =
        new TreeWalk<>(
            client,
            call.memory(),
            top,
            "",
            (path, children) ->
                children.names().isEmpty() ? completedFuture(true) : requireDeletion(client, path));
    List<Write> writes = new ArrayList<>();
    for (var visit = walk.next(); visit != null; visit = walk.next()) {
      if (visit.value() == null) {
        throw Problem.of(ErrorCode.NO_AUTH, visit.path());
      }
      call.memory().reserve(2 * CallMemory.bytesOf(visit.path()));
      writes.add(new Write.Delete(visit.path(), ConclaveClient.ANY_VERSION));
    }
    Collections.reverse(writes);
    return writes;
  }

  private static CompletableFuture<Boolean> requireDeletion(GuardedClient client, String parent) {
    return client.requireAhead(parent, List.of(Acl.DELETE));
  }
}
