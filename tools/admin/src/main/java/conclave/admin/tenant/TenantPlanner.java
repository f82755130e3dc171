package conclave.admin.tenant;

import conclave.admin.activity.ActivityClient;
import conclave.admin.activity.Answer;
import conclave.admin.keys.KeyClient;
import conclave.admin.keys.KeyUsers;
import conclave.admin.member.QueriedServer;
import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.TenantPlan.Step;
import conclave.admin.tenant.TenantStore.Stored;
import conclave.client.BlockingClient;
import conclave.protocol.Acl;
import conclave.protocol.Id;
import conclave.protocol.status.Figure;
import conclave.protocol.status.MemberState.Protected;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.report.Api;
import conclave.report.SizeList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the wanted tenants with the ensemble, and makes one plan. It writes nothing. */
public final class TenantPlanner {
  private static final Acl CALLER = new Acl(Acl.ALL, new Id("auth", ""));

  private final TenantPlan plan = new TenantPlan();
  private final TenantStore store;
  private final SortedMap<String, Stored> stored;
  private final List<QueriedServer> members;
  private final ActivityClient activity;
  private final PathAccess paths;
  private final KeyAccess keys;
  private @Nullable TenantUsage usage;

  /**
   * @param members as a status has found them
   */
  public TenantPlanner(TreeSession session, List<QueriedServer> members, ActivityClient activity) {
    this.store = new TenantStore(session);
    this.stored = store.read();
    this.members = members;
    this.activity = activity;
    Set<Protected> protections =
        Stream.of(Protected.values())
            .filter(each -> members.stream().anyMatch(member -> member.state().protects(each)))
            .collect(Collectors.toSet());
    BlockingClient client = session.client().blocking();
    List<Acl> administrators =
        protections.contains(Protected.ROOT)
            ? session.topAcl()
            : activity.target().hasCredentials() && PathAccess.accepts(client, CALLER)
                ? List.of(CALLER)
                : List.of();
    this.paths = new PathAccess(client, administrators, protections, plan);
    KeyUsers users = new KeyUsers(KeyClient.of(activity.target()));
    this.keys = new KeyAccess(users, protections.contains(Protected.KEYS), plan);
  }

  /** Returns the plan that creates or changes these tenants, and leaves all others. */
  public TenantPlan apply(List<TenantSpec> wanted) {
    Map<String, TenantSpec> all = new TreeMap<>();
    stored.forEach((name, each) -> all.put(name, each.spec()));
    wanted.forEach(tenant -> all.put(tenant.name(), tenant));
    Overlaps.among(all.values()).forEach(plan::refuse);
    if (!plan.obstacles().isEmpty()) {
      if (all.size() > wanted.size()) {
        plan.refuse(
            "Tenants that the file doesn't name stay; \"conclave tenant remove\" removes one.");
      }
      return plan;
    }
    Set<TenantSpec.Grant> recorded = new HashSet<>();
    for (TenantSpec tenant : wanted) {
      recorded.addAll(present(tenant.name()).grants());
      removeAccess(present(tenant.name()), tenant);
    }
    wanted.forEach(tenant -> define(present(tenant.name()), tenant, recorded));
    wanted.stream().filter(KeyAccess::hasRole).findFirst().ifPresent(keys::enableFor);
    warnOfMembers(members).forEach(plan::warn);
    warnOfSum(all.values(), _ -> true, Figure.MAX_TREE_BYTES, "all tenants", "maxTreeBytes");
    warnOfSum(
        all.values(),
        tenant -> tenant.paths().isEmpty(),
        Figure.ETCD_QUOTA_BYTES,
        "the tenants with only keys",
        "etcdQuotaBackendBytes");
    return plan;
  }

  private void warnOfSum(
      Collection<TenantSpec> all,
      Predicate<TenantSpec> counts,
      Figure limit,
      String whose,
      String setting) {
    long sum =
        all.stream().filter(counts).mapToLong(it -> Math.max(0, it.limit(TenantLimit.BYTES))).sum();
    members.stream()
        .mapToLong(member -> member.figure(limit))
        .filter(most -> most > 0 && most < sum)
        .min()
        .ifPresent(most ->
            plan.warn(
                "The bytes of %s add up to %s, but the servers have %s (%s). The large tenants may be refused below their limits."
                    .formatted(
                        whose,
                        LimitText.rounded(TenantLimit.BYTES, sum),
                        LimitText.rounded(TenantLimit.BYTES, most),
                        setting)));
  }

  /** Returns the plan that removes a tenant and its access, and keeps its data. */
  public TenantPlan remove(String name) {
    Stored tenant = TenantStore.named(stored, name);
    removeAccess(tenant.spec(), TenantSpec.empty(name));
    plan.add(new Step(name, "remove the tenant, and keep its data", () -> store.delete(tenant)));
    paths.warnOfRemaining(tenant.spec());
    keys.warnOfRemaining(tenant.spec());
    return plan;
  }

  private TenantSpec present(String name) {
    Stored found = stored.get(name);
    return found == null ? TenantSpec.empty(name) : found.spec();
  }

  private void removeAccess(TenantSpec before, TenantSpec wanted) {
    List<TenantSpec.Grant> ofLostPaths =
        before.grants().stream().filter(grant -> !wanted.paths().contains(grant.path())).toList();
    paths.removals(before.name(), ofLostPaths).forEach(plan::add);
    keys.removals(before, wanted).forEach(plan::add);
  }

  private void define(TenantSpec before, TenantSpec wanted, Set<TenantSpec.Grant> recorded) {
    String name = wanted.name();
    PathAccess.Additions additions = paths.additions(before, wanted, recorded);
    // A login leaves a path after its successor has arrived, so the path is never closed to both.
    List<TenantSpec.Grant> replaced =
        before.grants().stream()
            .filter(
                it -> wanted.paths().contains(it.path()) && !wanted.logins().contains(it.login()))
            .toList();
    List<Step> removals = paths.removals(name, replaced);
    TenantSpec last = wanted.withGrants(additions.grants());
    TenantSpec next =
        removals.isEmpty()
            ? last
            : wanted.withGrants(Stream.concat(last.grants().stream(), replaced.stream()).toList());
    Stored found = stored.get(name);
    if (found == null) {
      List<Acl> acl = paths.administrators().isEmpty() ? Acl.OPEN : paths.administrators();
      if (acl.equals(Acl.OPEN)) {
        plan.warn("You have no login, so every client can read and change the new tenants.");
      }
      plan.add(
          new Step(
              name, "create the tenant" + changes(before, next), () -> store.create(next, acl)));
    } else if (!next.equals(before)) {
      plan.add(
          new Step(
              name,
              "change the tenant" + changes(before, next),
              () -> store.update(next, found.version())));
    }
    additions.steps().forEach(plan::add);
    removals.forEach(plan::add);
    if (found != null && !removals.isEmpty()) {
      int version = found.version() + (next.equals(before) ? 0 : 1);
      plan.add(new Step(name, "record the removal", () -> store.update(last, version)));
    }
    keys.additions(wanted).forEach(plan::add);
    if (!next.equals(before)) {
      warnOfLogins(wanted);
    }
    checkUse(before, wanted);
  }

  /** Each API has logins of its own, also for one certificate. */
  private void warnOfLogins(TenantSpec tenant) {
    if (!tenant.logins().isEmpty()
        && !tenant.paths().isEmpty()
        && Logins.forZnodes(tenant).isEmpty()) {
      plan.warn(
          tenant.name() + " has paths, but only logins for etcd. Add one such as x509:CN=NAME.");
    }
    if (!tenant.prefixes().isEmpty()
        && Logins.forKeys(tenant).isEmpty()
        && !tenant.logins().isEmpty()
        && keys.admitsOnlyRoot()) {
      plan.warn(tenant.name() + " has prefixes, but no login for them. Add etcd:USER.");
    }
  }

  private static String changes(TenantSpec before, TenantSpec next) {
    List<String> changes = new ArrayList<>();
    compare(before.logins(), next.logins(), Logins::shown, changes);
    compare(before.paths(), next.paths(), path -> path, changes);
    compare(before.prefixes(), next.prefixes(), prefix -> "keys " + prefix, changes);
    for (TenantLimit limit : TenantLimit.values()) {
      if (before.limit(limit) != next.limit(limit)) {
        String was =
            before.limit(limit) < 0
                ? ""
                : " (was " + LimitText.exact(limit, before.limit(limit)) + ")";
        changes.add(
            limit.key()
                + "="
                + (next.limit(limit) < 0 ? "none" : LimitText.exact(limit, next.limit(limit)))
                + was);
      }
    }
    return changes.isEmpty() ? "" : ": " + String.join(", ", changes);
  }

  private static void compare(
      List<String> before, List<String> next, UnaryOperator<String> shown, List<String> changes) {
    next.stream().filter(it -> !before.contains(it)).map(shown).forEach(changes::add);
    before.stream()
        .filter(it -> !next.contains(it))
        .forEach(it -> changes.add("no longer " + shown.apply(it)));
  }

  /** A limit that stays as it is passes, so that a file can be applied while a tenant is full. */
  private void checkUse(TenantSpec before, TenantSpec wanted) {
    boolean grows =
        !before.paths().containsAll(wanted.paths())
            || !before.prefixes().containsAll(wanted.prefixes());
    List<SizeList.Size> sizes = null;
    for (TenantLimit limit : wanted.limits().keySet()) {
      boolean isLower = Long.compareUnsigned(wanted.limit(limit), before.limit(limit)) < 0;
      if (TenantLimit.OF_CLIENTS.contains(limit)) {
        if (isLower && stored.containsKey(wanted.name())) {
          refuseBelow(wanted, limit, ofClients().used(wanted.name(), limit).orElse(0));
        }
      } else if (isLower || grows) {
        sizes = sizes == null ? sizesOf(wanted) : sizes;
        long used =
            sizes.stream()
                .mapToLong(it -> limit == TenantLimit.BYTES ? it.bytes() : it.count())
                .sum();
        refuseBelow(wanted, limit, used);
      }
    }
  }

  private TenantUsage ofClients() {
    if (usage == null) {
      usage = TenantUsage.of(activity.tenants());
    }
    return usage;
  }

  private void refuseBelow(TenantSpec tenant, TenantLimit limit, long used) {
    if (used > tenant.limit(limit)) {
      plan.refuse(
          "%s has %s=%s, but uses %s. Raise that limit; \"conclave tenant set\" sets a lower one on purpose."
              .formatted(
                  tenant.name(),
                  limit.key(),
                  LimitText.exact(limit, tenant.limit(limit)),
                  LimitText.rounded(limit, used)));
    }
  }

  private List<SizeList.Size> sizesOf(TenantSpec tenant) {
    List<Answer<SizeList>> answers =
        Stream.concat(
                tenant.paths().stream().map(path -> activity.sizes(Api.ZNODES, path, 1, 1)),
                tenant.prefixes().stream().map(prefix -> activity.sizes(Api.KEYS, prefix, 1, 1)))
            .toList();
    answers.stream()
        .map(Answer::gap)
        .filter(Objects::nonNull)
        .forEach(gap -> plan.warn("The limits weren't compared with the present sizes. " + gap));
    return answers.stream().flatMap(answer -> answer.items(SizeList::sizes).limit(1)).toList();
  }

  /** Returns a sentence for each member that stores tenants without enforcing them. */
  public static List<String> warnOfMembers(List<QueriedServer> members) {
    return members.stream()
        .filter(member -> member.isServing() && member.figure(Figure.TENANT_COUNT) < 0)
        .map(member ->
            "%s runs %s, which doesn't enforce tenants. Its own clients have no limits, and while it leads, no tenant has a limit on bytes or entries."
                .formatted(
                    member.address(), member.isConclave() ? "an older Conclave" : "ZooKeeper"))
        .toList();
  }
}
