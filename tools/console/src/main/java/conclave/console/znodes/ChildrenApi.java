package conclave.console.znodes;

import conclave.client.ChildPage;
import conclave.console.access.GuardedClient;
import conclave.console.access.Visitors;
import conclave.console.format.NameOrder;
import conclave.console.format.TextMatch;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Continuations;
import conclave.console.web.Continuations.Read;
import conclave.console.web.Limits;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.http.Page;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists children in sorted pages, which it cuts from a {@link NameWindow}. */
public final class ChildrenApi {
  private record Listing(String path, long pzxid, String part, NameWindow window) {}

  private final Visitors visitors;

  /**
   * The last window of a list that has several pages, so that each page needn't fetch and sort it.
   */
  private SoftReference<@Nullable Listing> lastLong = new SoftReference<>(null);

  /** The windows of listings in progress, which continue although the children change. */
  private final Continuations<NameWindow> listings = new Continuations<>();

  private record Cursor(String path, long czxid, String part, NameOrder order, String after) {}

  public ChildrenApi(Visitors visitors) {
    this.visitors = visitors;
  }

  public void addTo(Router router) {
    router.blocking("listChildren", this::list);
  }

  private record Children(List<Child> children, long total, long offset, @Nullable String next) {}

  private Page list(Call call) {
    String path = call.path();
    GuardedClient client = ZnodeApi.forRead(visitors, call).join();
    String after = call.query().text("after", "");
    String part = call.query().text("contains", "");
    NameOrder order = call.query().choice("order", NameOrder.LEXICAL);
    Stat stat = client.stat(path).join();
    Read<NameWindow> read = listings.take(new Cursor(path, stat.czxid(), part, order, after));
    // The last page has all new children, for clients that ask for the names after the last one.
    if (read == null
        || ZnodeApi.isLinearizable(call)
        || read.value().indexAfter(after) + call.limit() >= read.value().names().size()) {
      read =
          new Read<>(
              window(client, stat, new Cursor(path, stat.czxid(), part, order, after), call));
    }
    NameWindow window = read.value();
    List<String> names = window.names();
    int from = window.indexAfter(after);
    int to = Math.min(names.size(), from + call.limit());
    call.memory()
        .reserve(CallMemory.JSON_COPIES * CallMemory.bytesOfPaths(path, names.subList(from, to)));
    var children = names.subList(from, to).stream().map(name -> child(client, path, name)).toList();
    String next = window.offset() + to < window.total() ? names.get(to - 1) : null;
    if (next != null && stat.numChildren() > Limits.PAGE_ITEMS) {
      listings.put(new Cursor(path, stat.czxid(), part, order, next), read);
    }
    return Replies.ok(
        new Children(
            children.stream().map(CompletableFuture::join).toList(),
            window.total(),
            window.offset() + from,
            next));
  }

  private record Child(String name, ZnodeJson.@Nullable ShownStat stat) {}

  private static CompletableFuture<Child> child(GuardedClient client, String parent, String name) {
    return GuardedClient.ifVisible(client.stat(Paths.child(parent, name)))
        .thenApply(stat -> new Child(name, ZnodeJson.stat(stat.orElse(null))));
  }

  private NameWindow window(GuardedClient client, Stat stat, Cursor at, Call call) {
    Predicate<String> wanted = at.part.isEmpty() ? name -> true : new TextMatch(at.part)::isIn;
    if (stat.numChildren() <= Limits.PAGE_ITEMS) {
      return NameWindow.read(
          client.firstPage(at.path, NameWindow.PAGE).join(),
          at.order,
          at.after,
          wanted,
          call.memory());
    }
    // One at a time, which bounds the memory for long lists.
    synchronized (this) {
      Listing known = lastLong.get();
      if (known == null
          || !known.path().equals(at.path)
          || known.pzxid() != stat.pzxid()
          || !known.part().equals(at.part)
          || known.window().order() != at.order
          || !known.window().covers(at.after, call.limit())) {
        ChildPage first = client.firstPage(at.path, NameWindow.PAGE).join();
        known =
            new Listing(
                at.path,
                first.stat().pzxid(),
                at.part,
                NameWindow.read(first, at.order, at.after, wanted, call.memory()));
        lastLong = new SoftReference<>(known);
      }
      return known.window();
    }
  }
}
