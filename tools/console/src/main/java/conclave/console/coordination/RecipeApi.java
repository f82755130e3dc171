package conclave.console.coordination;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import conclave.admin.subtree.TreeWalk;
import conclave.admin.text.DataJson;
import conclave.client.Node;
import conclave.console.access.GuardedClient;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.znodes.TreeSearch;
import conclave.console.znodes.VisitorSession;
import conclave.console.znodes.ZnodeJson;
import conclave.http.Page;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.recipes.Contender;
import conclave.recipes.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds and describes the locks, elections, queues, services and groups in the tree. */
public record RecipeApi(Visitors visitors) {
  private static final int ENTRIES_IN_SEARCH = 20;
  private static final int LONGEST_LABEL = 200;
  private static final int MOST_READ_BYTES = 32 << 10;

  private record Child(String name, Stat stat, String text) {}

  public void addTo(Router router) {
    router.scanning("findRecipes", this::find);
    List.of("readLock", "readElection", "readService")
        .forEach(operation -> router.blocking(operation, this::read));
  }

  private Page read(Call call) {
    GuardedClient client = visitors.client(call);
    client.sync().join();
    List<String> names =
        Problem.tolerating(client.children(call.path(), call.memory()), Kind.NO_NODE)
            .join()
            .orElse(List.of());
    return Replies.json(
        200, describe(client, call.memory(), call.path(), names, Limits.PAGE_ITEMS));
  }

  private Page find(Call call) {
    VisitorSession session = VisitorSession.of(visitors, call);
    try (TreeWalk<Stat> walk = TreeWalk.ofStats(session, call.path())) {
      return find(call, session.guarded(), walk);
    }
  }

  private Page find(Call call, GuardedClient client, TreeWalk<Stat> walk) {
    Map<String, List<String>> found = new LinkedHashMap<>();
    String next =
        TreeSearch.visitForAWhile(
            call,
            walk,
            visit -> {
              Stat stat = visit.value();
              if (Layout.of(visit.children()) != null) {
                call.memory().reserve(CallMemory.bytesOf(visit.children()));
                // Pages don't show one moment.
                found.put(
                    visit.path(),
                    visit.isWide()
                        ? GuardedClient.ifVisible(client.children(visit.path(), call.memory()))
                            .join()
                            .orElse(List.of())
                        : visit.children());
              } else if (stat != null
                  && stat.ephemeralOwner() != 0
                  && !found.containsKey(Paths.parent(visit.path()))) {
                GuardedClient.ifVisible(client.children(Paths.parent(visit.path()), call.memory()))
                    .join()
                    .ifPresent(siblings -> found.put(Paths.parent(visit.path()), siblings));
              }
              if (Layout.of(visit.children()) == Layout.QUEUE) {
                walk.skipChildren();
              }
              return found.size() < Limits.SEARCH_HITS;
            });
    return Replies.object(
        "recipes",
        found.entrySet().stream()
            .map(
                each ->
                    describe(
                        client, call.memory(), each.getKey(), each.getValue(), ENTRIES_IN_SEARCH))
            .toList(),
        "next",
        next);
  }

  private static Object describe(
      GuardedClient client, CallMemory memory, String path, List<String> names, int limit) {
    try (CallMemory children = memory.part()) {
      Object recipe = describeLayout(client, children, path, names, limit);
      memory.reserve(
          CallMemory.JSON_COPIES
              * CallMemory.bytesOf(names.subList(0, Math.min(limit, names.size()))));
      return recipe;
    }
  }

  private static Object describeLayout(
      GuardedClient client, CallMemory memory, String path, List<String> names, int limit) {
    Layout layout = Layout.of(names);
    if (layout == null) {
      return describeGroup(client, memory, path, names, limit);
    }
    List<String> inOrder = layout.inOrder(names);
    Set<String> holders =
        Contender.holders(Contender.inOrder(inOrder)).stream()
            .map(Contender::znode)
            .collect(Collectors.toSet());
    return Json.object(
        "kind",
        Replies.word(layout),
        "path",
        path,
        "total",
        inOrder.size(),
        "entries",
        read(client, memory, path, inOrder, limit).stream()
            .map(child -> entry(child, holders.contains(child.name())))
            .toList());
  }

  /** Children beyond the first page count as members without being read. */
  private static Object describeGroup(
      GuardedClient client, CallMemory memory, String path, List<String> names, int limit) {
    List<Child> members =
        read(client, memory, path, names.stream().sorted().toList(), Limits.PAGE_ITEMS).stream()
            .filter(child -> child.stat().ephemeralOwner() != 0 || instance(child) != null)
            .toList();
    String kind = members.stream().anyMatch(child -> instance(child) != null) ? "service" : "group";
    return Json.object(
        "kind",
        kind,
        "path",
        path,
        "total",
        members.size() + Math.max(0, names.size() - Limits.PAGE_ITEMS),
        "entries",
        members.stream().limit(limit).map(child -> entry(child, false)).toList());
  }

  private static List<Child> read(
      GuardedClient client, CallMemory memory, String parent, List<String> names, int limit) {
    var reads =
        names.stream()
            .limit(limit)
            .map(name -> GuardedClient.ifVisible(child(client, memory, Paths.child(parent, name))))
            .toList();
    return reads.stream().flatMap(read -> read.join().stream()).toList();
  }

  private static CompletableFuture<Child> child(
      GuardedClient client, CallMemory memory, String path) {
    return client
        .stat(path)
        .thenCompose(
            stat -> {
              if (stat.dataLength() == 0 || stat.dataLength() > MOST_READ_BYTES) {
                return completedFuture(new Node(null, stat));
              }
              memory.reserve(2L * stat.dataLength());
              return client.node(path);
            })
        .thenApply(
            node ->
                new Child(
                    Paths.name(path),
                    node.stat(),
                    requireNonNullElse(
                        DataJson.text(requireNonNullElse(node.data(), new byte[0])), "")));
  }

  private static Object entry(Child child, boolean holds) {
    String text = child.text();
    return Json.object(
        "name",
        child.name(),
        "holds",
        holds,
        "label",
        text.length() > LONGEST_LABEL ? text.substring(0, LONGEST_LABEL) + "…" : text,
        "session",
        ZnodeJson.owner(child.stat()),
        "fencingToken",
        Long.toString(child.stat().czxid()),
        "sinceMs",
        child.stat().ctimeMs(),
        "instance",
        instance(child));
  }

  /** Returns the JSON of Curator's service discovery, or null. */
  private static @Nullable Object instance(Child child) {
    try {
      return child.text().contains("\"serviceType\"") ? Json.parseObject(child.text()) : null;
    } catch (IllegalArgumentException notJson) {
      return null;
    }
  }
}
