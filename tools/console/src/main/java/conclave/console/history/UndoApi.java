package conclave.console.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.text.Moment;
import conclave.console.access.GuardedClient;
import conclave.console.access.Identities;
import conclave.console.web.Call;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.Tokens;
import conclave.history.Archive;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.history.Subtree;
import conclave.history.UndoPlan;
import conclave.history.UndoWriter;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.recipes.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Plans and executes an undo. With {@code If-Match}, it writes only the plan that was shown. */
public record UndoApi(Past past) {
  /**
   * @param version identifies what the step replaces and what it writes
   */
  record Step(String action, String path, String version) {}

  public void addTo(Router router) {
    past.add(
        router,
        "planUndo",
        (call, archive, client) -> {
          UndoPlan plan = plan(call, archive, client);
          return page(steps(plan), plan.skipped(), 0);
        });
    past.add(router, "undo", UndoApi::undoZnodes);
  }

  private static UndoPlan plan(Call call, Archive archive, GuardedClient client)
      throws HistoryException {
    String top = call.path();
    var then = Subtree.withAncestors(archive.stateAt(Moment.parse(call.query().text("to"))), top);
    int live = Problem.tolerating(client.descendants(top), Kind.NO_NODE).join().orElse(0);
    if (Math.max(live, then.size()) > Limits.SUBTREE_ZNODES) {
      throw Kind.TOO_LARGE.because(
          "The console undoes at most " + Limits.SUBTREE_ZNODES + " znodes. Use conclave undo.");
    }
    UndoPlan plan = UndoPlan.prepare(archive, then, top, client.unguarded(), false);
    Identities ids = client.identities().join();
    if (!ids.isSuper()) {
      AclHistory acls = new AclHistory(ids, (header, change) -> {});
      Changes.ofZnodes(
          archive, path -> Subtree.contains(top, path) || Subtree.contains(path, top), acls);
      if (!isPermitted(client, acls, plan)) {
        throw Kind.FORBIDDEN.because(
            "An ACL in " + top + " doesn't permit this undo. Log in as the super user.");
      }
    }
    return plan;
  }

  /**
   * The plan is read and written without the guard, so every step is checked before it is shown.
   */
  private static boolean isPermitted(GuardedClient client, AclHistory acls, UndoPlan plan) {
    Identities ids = client.identities().join();
    Map<String, List<Acl>> planned = new HashMap<>();
    BiPredicate<String, Integer> permits =
        (path, permission) ->
            ids.isGranted(
                planned.computeIfAbsent(
                    path, live -> client.nearestExisting(live).thenCompose(client::acl).join()),
                permission);
    for (UndoPlan.Step step : plan.steps()) {
      String parent = Paths.parent(step.path());
      boolean mayWrite =
          switch (step.action()) {
            case CREATE -> permits.test(parent, Acl.CREATE);
            case DELETE -> permits.test(parent, Acl.DELETE);
            case SET_ACL -> permits.test(step.path(), Acl.ADMIN);
            case SET_DATA -> permits.test(step.path(), Acl.WRITE);
          };
      if (!mayWrite || !acls.wasReadable(step.path(), step.wanted().acl())) {
        return false;
      }
      planned.put(step.path(), step.wanted().acl());
    }
    return plan.skipped().keySet().stream()
        .allMatch(path -> AclHistory.isReadableNow(client, path));
  }

  private static Page undoZnodes(Call call, Archive archive, GuardedClient client)
      throws HistoryException {
    UndoPlan plan = plan(call, archive, client);
    requireAsShown(call, steps(plan));
    Map<String, String> skipped = new TreeMap<>(plan.skipped());
    UndoWriter writer = new UndoWriter(client.unguarded(), skipped);
    try {
      writer.write(plan, progress -> {});
    } catch (CompletionException e) {
      throw Problem.ofWrite(e).after(writer.written());
    }
    return page(steps(plan), skipped, writer.written());
  }

  private static List<Step> steps(UndoPlan plan) {
    return plan.steps().stream()
        .map(
            step ->
                new Step(
                    Replies.word(step.action()),
                    step.path(),
                    version(step.current()) + version(step.wanted())))
        .toList();
  }

  private static String version(Subtree.@Nullable Znode znode) {
    return znode == null ? "" : znode.stat().mzxid() + "-" + znode.stat().aversion() + " ";
  }

  private static String tag(List<Step> steps) {
    return steps.stream()
        .map(Step::toString)
        .reduce("empty", (hash, step) -> Tokens.hash("SHA-256", (hash + step).getBytes(UTF_8)))
        .replace('/', '_');
  }

  static void requireAsShown(Call call, List<Step> steps) {
    if (!call.accepts(tag(steps))) {
      throw Kind.CHANGED.because("The plan has changed since you read it.");
    }
  }

  static Page page(List<Step> steps, Map<String, String> skipped, int written) {
    return Replies.object(
        "etag",
        tag(steps),
        "total",
        steps.size(),
        "written",
        written,
        "steps",
        steps.stream()
            .limit(Limits.PAGE_ITEMS)
            .map(step -> Json.object("action", step.action(), "path", step.path()))
            .toList(),
        "skipped",
        skipped.entrySet().stream()
            .limit(Limits.PAGE_ITEMS)
            .map(each -> Json.object("path", each.getKey(), "reason", each.getValue()))
            .toList());
  }
}
