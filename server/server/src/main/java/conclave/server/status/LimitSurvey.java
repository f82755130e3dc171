package conclave.server.status;

import conclave.keyspace.KeyEscapes;
import conclave.protocol.Paths;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.replica.admission.TenantUsage;
import conclave.report.Api;
import conclave.server.activity.Growth;
import conclave.server.activity.Size;
import conclave.server.admin.ServerView;
import conclave.server.capacity.Disclosure;
import conclave.server.capacity.LimitKey;
import conclave.server.capacity.LimitKey.Owner;
import conclave.server.capacity.LimitReport;
import conclave.server.capacity.LimitTracker;
import conclave.server.capacity.LimitTracker.Reading;
import conclave.server.capacity.Place;
import conclave.server.loop.DataSizes;
import conclave.server.loop.SharedTree;
import conclave.state.ClientQuota;
import conclave.state.StateMachine;
import conclave.state.TenantUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the limits of the tree, the keys, tenants and quotas. Belongs to the activity thread. */
final class LimitSurvey {
  /** Reading more quotas at once would hold the tree's lock for too long. */
  private static final int QUOTAS_AT_ONCE = 100;

  private final ServerView view;
  private final SharedTree tree;
  private final Disclosure withoutLogin;
  private final LimitTracker tracker;
  private Map<String, TenantUsage> clientsBefore = Map.of();

  LimitSurvey(ServerView view, SharedTree tree, Disclosure withoutLogin) {
    this.view = view;
    this.tree = tree;
    this.withoutLogin = withoutLogin;
    this.tracker = new LimitTracker(view.metrics().refusals(), this::sizes);
  }

  private List<Size> sizes(Place place) {
    DataSizes sizes = new DataSizes(tree);
    return place.api() == Api.KEYS
        ? sizes.ofKeys(KeyEscapes.parse(place.path()), Growth.SURVEY)
        : sizes.ofZnodes(place.path(), Growth.SURVEY, _ -> true);
  }

  /** A member that doesn't serve reports nothing, because its data is outdated or loading. */
  LimitReport read() {
    if (!view.isServing()) {
      return LimitReport.NONE;
    }
    List<Reading> all = new ArrayList<>();
    List<Place> znodes = List.of(new Place(Api.ZNODES, Paths.ROOT));
    List<Place> keys = List.of(new Place(Api.KEYS, ""));
    all.add(new Reading(LimitKey.TREE, view.treeBytes(), view.treeLimitBytes(), znodes));
    all.add(new Reading(LimitKey.KEYS, tree.keyspace().sizeBytes(), view.keyLimitBytes(), keys));
    view.tenantSizes().forEach(tenant -> addSizes(all, tenant));
    Map<String, TenantUsage> clients = view.tenants();
    tree.clientQuotas().byName().forEach((name, quota) -> addClients(all, name, quota, clients));
    clientsBefore = clients;
    List<LimitKey> ignored = addQuotas(all);
    return new LimitReport(tracker.update(all, view.uptimeMs()), ignored, withoutLogin);
  }

  private static void addSizes(List<Reading> all, TenantUse each) {
    TenantSpec tenant = each.tenant();
    List<Place> places =
        Stream.concat(
                tenant.paths().stream().map(path -> new Place(Api.ZNODES, path)),
                tenant.prefixes().stream().map(prefix -> new Place(Api.KEYS, prefix)))
            .toList();
    for (TenantLimit limit : List.of(TenantLimit.BYTES, TenantLimit.ENTRIES)) {
      long used = limit == TenantLimit.BYTES ? each.use().bytes() : each.use().entries();
      LimitKey key = new LimitKey(Owner.TENANT, tenant.name(), limit.key());
      all.add(new Reading(key, used, tenant.limit(limit), places));
    }
  }

  private void addClients(
      List<Reading> all, String name, ClientQuota quota, Map<String, TenantUsage> clients) {
    Owner owner = TenantSpec.isName(name) ? Owner.TENANT : Owner.CLIENT_QUOTA;
    TenantUsage use = clients.getOrDefault(name, TenantUsage.NONE);
    if (quota.equals(ClientQuota.NONE)
        || owner == Owner.CLIENT_QUOTA && !clients.containsKey(name)) {
      return;
    }
    for (TenantLimit limit : TenantLimit.OF_CLIENTS) {
      long used =
          switch (limit) {
            case SESSIONS -> use.sessions();
            case WATCHES -> use.watches();
            case EPHEMERALS -> use.ephemerals();
            default -> -1;
          };
      addIfLimited(all, new LimitKey(owner, name, limit.key()), used, quota.limit(limit));
    }
    LimitKey key = new LimitKey(owner, name, LimitKey.CLIENTS);
    all.add(new Reading(key, -1, -1, List.of()));
    TenantUsage before = clientsBefore.getOrDefault(name, TenantUsage.NONE);
    view.metrics().refusals().add(key, use.refusals() - before.refusals());
  }

  /** Returns the quotas whose hard limits aren't enforced. */
  private List<LimitKey> addQuotas(List<Reading> all) {
    List<LimitKey> ignored = new ArrayList<>();
    List<String> paths = tree.look(StateMachine::quotaPaths).stream().sorted().toList();
    for (int from = 0; from < paths.size(); from += QUOTAS_AT_ONCE) {
      List<String> some = paths.subList(from, Math.min(paths.size(), from + QUOTAS_AT_ONCE));
      tree.look(state -> state.quotasAt(some))
          .forEach((path, use) -> {
            addIfLimited(
                all, new LimitKey(Owner.QUOTA, path, "count"), use.count(), use.countLimit());
            addIfLimited(
                all, new LimitKey(Owner.QUOTA, path, "bytes"), use.bytes(), use.bytesLimit());
            if (use.isIgnored()) {
              ignored.add(new LimitKey(Owner.QUOTA, path, ""));
            }
          });
    }
    return ignored;
  }

  private static void addIfLimited(List<Reading> all, LimitKey key, long used, long most) {
    if (most >= 0) {
      all.add(new Reading(key, used, most, List.of()));
    }
  }
}
