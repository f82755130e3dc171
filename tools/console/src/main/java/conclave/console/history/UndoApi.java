package conclave.console.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import conclave.admin.subtree.Acls;
import conclave.admin.subtree.Action;
import conclave.admin.subtree.Change;
import conclave.admin.subtree.Findings;
import conclave.admin.subtree.Plan;
import conclave.admin.subtree.PlanWriter;
import conclave.admin.subtree.TreePaths;
import conclave.admin.subtree.Znode;
import conclave.admin.text.Moment;
import conclave.console.access.GuardedClient;
import conclave.console.access.Identities;
import conclave.console.access.Visitors;
import conclave.console.web.Call;
import conclave.console.web.CallMemory;
import conclave.console.web.Kind;
import conclave.console.web.Limits;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.web.Tokens;
import conclave.console.znodes.VisitorSession;
import conclave.console.znodes.WithdrawalCheck;
import conclave.console.znodes.ZnodeJson;
import conclave.history.Archive;
import conclave.history.Changes;
import conclave.history.HistoryException;
import conclave.history.PastSubtree;
import conclave.history.RecursiveDeletions;
import conclave.history.UndoPlan;
import conclave.http.Page;
import conclave.protocol.Acl;
import conclave.protocol.Paths;
import conclave.protocol.Stat;
import conclave.report.json.Inline;
import conclave.state.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Plans and executes an undo. With {@code If-Match}, it writes only the plan that was shown. */
public record UndoApi(Past past, Visitors visitors, WithdrawalCheck withdrawals) {
  /**
   * @param version identifies what the step replaces and what it writes
   */
  record Step(String action, String path, String version, @Nullable AclChange acls) {
    Step(String action, String path, String version) {
      this(action, path, version, null);
    }

    private ShownStep json() {
      return new ShownStep(action, path, acls);
    }
  }

  record AclChange(List<ZnodeJson.AclEntry> currentAcl, List<ZnodeJson.AclEntry> acl) {}

  private record ShownStep(String action, String path, @Inline @Nullable AclChange acls) {}

  public void addTo(Router router) {
    past.add(
        router,
        "planUndo",
        (call, archive, client) -> {
          List<String> notes = new ArrayList<>();
          try (Plan plan = plan(call, archive, VisitorSession.of(visitors, call), notes)) {
            return page(steps(call, plan), skipped(plan), 0, notes);
          }
        });
    past.add(router, "undo", (call, archive, client) -> undo(call, archive));
  }

  private static PastSubtree subtree(Call call, Archive archive, List<String> notes)
      throws HistoryException {
    StateMachine state = archive.stateAt(Moment.parse(call.query().text("to")));
    if (call.query().has("deletedUpTo")) {
      return PastSubtree.asDeleted(
          archive, state, call.query().hex("deletedUpTo"), call.path(), call.memory());
    }
    RecursiveDeletions.warningAt(archive, call.path(), state.lastAppliedZxid())
        .ifPresent(notes::add);
    return PastSubtree.of(state, call.path(), call.memory());
  }

  private Plan plan(Call call, Archive archive, VisitorSession session, List<String> notes)
      throws HistoryException {
    String top = call.path();
    GuardedClient client = session.guarded();
    Plan plan;
    try (PastSubtree then = subtree(call, archive, notes)) {
      int live = Problem.tolerating(client.descendants(top), Kind.NO_NODE).join().orElse(0);
      if (Math.max(live, then.znodes().count()) > Limits.SUBTREE_ZNODES) {
        throw Kind.TOO_LARGE.because(
            "The console undoes at most " + Limits.SUBTREE_ZNODES + " znodes. Use conclave undo.");
      }
      plan = UndoPlan.prepare(archive, then, session.withUncheckedReads(), false);
    }
    try {
      requirePermission(archive, client, top, plan);
      withdrawals.require(call, plan, notes::add);
      return plan;
    } catch (HistoryException | RuntimeException e) {
      plan.close();
      throw e;
    }
  }

  /** The plan is read without the guard, so every step is checked before it is shown. */
  private static void requirePermission(
      Archive archive, GuardedClient client, String top, Plan plan) throws HistoryException {
    Identities ids = client.identities().join();
    if (ids.isSuper()) {
      return;
    }
    AclHistory acls = new AclHistory(ids, path -> false, (header, change) -> {});
    Changes.ofZnodes(
        archive, path -> TreePaths.contains(top, path) || TreePaths.contains(path, top), acls);
    if (!isPermitted(client, acls, top, plan)) {
      throw Kind.FORBIDDEN.because(
          "An ACL in " + top + " doesn't permit this undo. Log in as the super user.");
    }
  }

  private static boolean isPermitted(GuardedClient client, AclHistory acls, String top, Plan plan) {
    Identities ids = client.identities().join();
    Map<String, List<Acl>> known = new HashMap<>();
    Map<String, Boolean> listable = new HashMap<>();
    // Within the subtree, a writer with ADMIN grants itself the other permissions for a while.
    BiPredicate<String, Integer> permits =
        (path, permission) ->
            ids.isGranted(
                known.computeIfAbsent(
                    path, live -> client.nearestExisting(live).thenCompose(client::acl).join()),
                permission | (TreePaths.contains(top, path) ? Acl.ADMIN : 0));
    for (Change change : plan) {
      String path = change.path();
      if (acls.wasBelowClosed(path, 0)) {
        throw Kind.FORBIDDEN.because(
            "This undo could reveal znodes whose ancestor was closed to you at some time. Log in as the super user.");
      }
      listable.computeIfAbsent(
          Paths.parent(path), parent -> client.requireListable(Paths.ROOT, path).join());
      for (Action action : change.actions()) {
        boolean mayWrite =
            switch (action) {
              case CREATE -> permits.test(Paths.parent(path), Acl.CREATE);
              case DELETE -> permits.test(Paths.parent(path), Acl.DELETE);
              case SET_ACL ->
                  permits.test(path, Acl.ADMIN)
                      || Acls.isUnfinished(change.currentAcl(), change.wanted().acl());
              case SET_DATA -> permits.test(path, Acl.WRITE);
              case SET_COUNTER -> permits.test(path, Acl.CREATE);
            };
        if (!mayWrite || !acls.wasReadable(path, change.wanted().acl(), 0)) {
          return false;
        }
        if (action == Action.CREATE || action == Action.SET_ACL) {
          known.put(path, Acl.OPEN);
        }
      }
    }
    CurrentAccess access = new CurrentAccess(client);
    return skipped(plan).keySet().stream().allMatch(path -> access.isReadable(path).join());
  }

  private Page undo(Call call, Archive archive) throws HistoryException {
    VisitorSession session = VisitorSession.of(visitors, call);
    List<String> notes = new ArrayList<>();
    try (Plan plan = plan(call, archive, session, notes)) {
      List<Step> steps = steps(call, plan);
      requireAsShown(call, steps);
      Map<String, String> skipped = skipped(plan);
      PlanWriter writer =
          new PlanWriter(
              session.forUndoTo(call.query().text("to")),
              plan,
              PlanWriter.Mode.COMPARE_AND_CONTINUE,
              PlanWriter.MOST_COUNTER_STEPS,
              skipped::putIfAbsent);
      try {
        writer.write();
      } catch (RuntimeException e) {
        throw Problem.of(e).after(writer.written());
      }
      return page(steps, skipped, writer.written(), notes);
    }
  }

  private static Map<String, String> skipped(Plan plan) {
    Map<String, String> skipped = new TreeMap<>();
    plan.skipped().forEach(finding -> skipped.put(finding.path(), finding.reason()));
    return skipped;
  }

  private static List<Step> steps(Call call, Plan plan) {
    List<Step> steps = new ArrayList<>();
    for (Change change : plan) {
      for (Action action : change.steps()) {
        String version = version(change.current()) + version(change.wanted());
        call.memory().reserve(CallMemory.bytesOf(List.of(change.path(), version)));
        AclChange details =
            action == Action.SET_ACL && steps.size() < Limits.PAGE_ITEMS
                ? new AclChange(
                    ZnodeJson.acl(Acls.withoutHashes(change.currentAcl())),
                    ZnodeJson.acl(Acls.withoutHashes(change.wanted().acl())))
                : null;
        steps.add(new Step(Replies.word(action), change.path(), version, details));
      }
    }
    return steps;
  }

  private static String version(@Nullable Znode znode) {
    Stat stat = znode == null ? null : znode.stat();
    return stat == null ? "" : stat.mzxid() + "-" + stat.aversion() + " ";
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

  private record Shown(
      List<String> notes,
      String etag,
      int total,
      int written,
      List<ShownStep> steps,
      List<Findings.Finding> skipped) {}

  static Page page(List<Step> steps, Map<String, String> skipped, int written, List<String> notes) {
    return Replies.ok(
        new Shown(
            notes,
            tag(steps),
            steps.size(),
            written,
            steps.stream().limit(Limits.PAGE_ITEMS).map(Step::json).toList(),
            skipped.entrySet().stream()
                .limit(Limits.PAGE_ITEMS)
                .map(each -> new Findings.Finding(each.getKey(), each.getValue()))
                .toList()));
  }
}
