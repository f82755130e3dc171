package conclave.console.ensemble;

import conclave.admin.keys.KeyException;
import conclave.admin.subtree.TreeSession;
import conclave.admin.tenant.LimitText;
import conclave.admin.tenant.TenantListing;
import conclave.admin.tenant.TenantStore;
import conclave.admin.tenant.TenantStore.Stored;
import conclave.admin.tenant.TenantUsage;
import conclave.console.access.Identities;
import conclave.console.access.Overseers;
import conclave.console.web.Call;
import conclave.console.web.Fields;
import conclave.console.web.Kind;
import conclave.console.web.Problem;
import conclave.console.web.Replies;
import conclave.console.web.Router;
import conclave.console.znodes.VisitorSession;
import conclave.http.Page;
import conclave.protocol.Id;
import conclave.protocol.tenant.TenantLimit;
import conclave.report.json.Inline;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Lists the defined tenants, and changes their limits. The ACLs of their znodes decide about both,
 * as for {@code conclave tenant}. Only administrators see the use.
 */
public final class TenantApi {
  private final Overseers overseers;
  private final TenantMeter meter;

  public TenantApi(Overseers overseers, Members members) {
    this.overseers = overseers;
    this.meter = new TenantMeter(members);
  }

  public void addTo(Router router) {
    router.scanning("listTenants", this::list);
    router.blocking("readTenant", this::read);
    router.blocking("setTenantLimits", this::setLimits);
    router.blocking("matchConsole", this::matchConsole);
  }

  private record Match(boolean isConsole) {}

  private Page matchConsole(Call call) {
    Identities ids = overseers.visitors().client(call).identities().join();
    return Replies.ok(
        new Match(
            call.exchange().request().parameters("login").stream()
                .map(login -> login.split(":", 2))
                .anyMatch(id -> id.length == 2 && ids.limitsConsole(new Id(id[0], id[1])))));
  }

  private record Listed(List<Tenant> tenants, List<String> gaps) {}

  private record Tenant(
      String name,
      String etag,
      List<String> logins,
      List<String> paths,
      List<String> openPaths,
      List<String> prefixes,
      List<Limit> limits) {}

  private record Limit(
      @Inline TenantListing.Use use, @Nullable String usedText, @Nullable String limitText) {}

  private Page list(Call call) {
    TreeSession session = VisitorSession.of(overseers.visitors(), call);
    return Replies.ok(listed(call, session, new TenantStore(session).read().values()));
  }

  private Page read(Call call) {
    TreeSession session = VisitorSession.of(overseers.visitors(), call);
    Stored stored = named(call, new TenantStore(session));
    return Replies.ok(listed(call, session, List.of(stored)).tenants().getFirst());
  }

  private Listed listed(Call call, TreeSession session, Collection<Stored> tenants) {
    TenantMeter.Reading reading = tenants.isEmpty() ? TenantMeter.Reading.NONE : measure(call);
    return new Listed(
        tenants.stream().map(each -> json(each, reading.usage(), session)).toList(),
        reading.gaps());
  }

  private TenantMeter.Reading measure(Call call) {
    try {
      overseers.require(call);
    } catch (Problem | KeyException e) {
      // A tenant's limit can delay the check at etcd's port, and must remain removable.
      return new TenantMeter.Reading(
          TenantMeter.Reading.NONE.usage(), List.of(String.valueOf(e.getMessage())));
    }
    return meter.read(own -> overseers.withPasswords(call, own));
  }

  private static Tenant json(Stored stored, TenantUsage usage, TreeSession session) {
    TenantListing tenant = TenantListing.of(stored.spec(), usage, session);
    return new Tenant(
        tenant.name(),
        Integer.toString(stored.version()),
        tenant.logins(),
        tenant.paths(),
        tenant.openPaths(),
        tenant.prefixes(),
        tenant.limits().stream().map(TenantApi::json).toList());
  }

  private static Limit json(TenantListing.Use use) {
    TenantLimit limit = LimitText.limit(use.name());
    Long used = use.used();
    Long most = use.limit();
    return new Limit(
        use,
        used == null ? null : LimitText.rounded(limit, used),
        most == null ? null : LimitText.exact(limit, most));
  }

  private Page setLimits(Call call) {
    Map<TenantLimit, OptionalLong> changes = changes(call.json());
    TenantStore store = new TenantStore(VisitorSession.of(overseers.visitors(), call).forWriting());
    Stored stored = named(call, store);
    if (!call.accepts(Integer.toString(stored.version()))) {
      throw Kind.CHANGED.because(
          "The tenant " + stored.spec().name() + " has changed since you read it.");
    }
    store.setLimits(stored, changes);
    return Replies.NO_CONTENT;
  }

  private static Map<TenantLimit, OptionalLong> changes(Fields body) {
    Map<TenantLimit, OptionalLong> changes = new EnumMap<>(TenantLimit.class);
    for (String name : body.names()) {
      TenantLimit limit = LimitText.limit(name);
      String text = Objects.toString(body.members().get(name), "none");
      changes.put(
          limit,
          text.equals("none")
              ? OptionalLong.empty()
              : OptionalLong.of(LimitText.parse(limit, text)));
    }
    return changes;
  }

  private static Stored named(Call call, TenantStore store) {
    String name = call.uncheckedPath().substring(1);
    Stored stored = store.read().get(name);
    if (stored == null) {
      throw Kind.NOT_FOUND.because("There is no tenant \"" + name + "\".");
    }
    return stored;
  }
}
