package conclave.state;

import conclave.keyspace.Keyspace;
import conclave.protocol.tenant.TenantLimit;
import conclave.protocol.tenant.TenantSpec;
import conclave.state.TenantTable.Tenant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the limits of tenants on bytes and entries, on the server that prepares transactions.
 *
 * <p>A transaction is judged as a whole, so one that frees as much as it adds always passes. Beyond
 * a limit, a tenant can add only what it needs for an election, as in a full tree.
 */
final class TenantSpace {
  /** A lower limit has the reserve of this one, or it would have no room for a lock. */
  private static final long LEAST_SCALE_BYTES = 256 << 10;

  /** Converts entries for {@link Growth#passes}. */
  private static final long ENTRY_BYTES = 1024;

  private final TenantTable tenants;
  private final Tree tree;
  private final Overlay overlay;
  private final Supplier<Keyspace> pendingKeys;
  private final Notices notices;

  /** The size of the largest tenant or of all data without one, and the writes until a recount. */
  private long largestBytes;

  private @Nullable String largest;
  private int writesToRecount;

  TenantSpace(
      TenantTable tenants,
      Tree tree,
      Overlay overlay,
      Supplier<Keyspace> pendingKeys,
      Notices notices) {
    this.tenants = tenants;
    this.tree = tree;
    this.overlay = overlay;
    this.pendingKeys = pendingKeys;
    this.notices = notices;
  }

  /** Returns a tenant's size after the znodes in flight, with the keys of a keyspace. */
  private Use useOf(Tenant tenant, Keyspace keys) {
    return tenants.useOf(tenant, keys).plus(overlay.tenantUse.of(tenant.spec().name()));
  }

  /** Judges the overlay's current change. Returns the first refused path, or null. */
  @Nullable String refusedPath(Caller caller) {
    if (overlay.tenantUse.current().isEmpty()) {
      return null;
    }
    Map<String, Use> sums = new HashMap<>();
    overlay.tenantUse.current().forEach(each -> sums.merge(each.account(), each.use(), Use::plus));
    Map<String, Use> totals = new HashMap<>();
    for (InFlightUse.Change change : overlay.tenantUse.current()) {
      Tenant tenant = tenants.named(change.account());
      Use sum = sums.getOrDefault(change.account(), Use.NONE);
      boolean addsBytes =
          change.use().bytes() > 0
              && sum.bytes() > 0
              && tenant.spec().limit(TenantLimit.BYTES) >= 0;
      boolean addsEntry =
          change.use().entries() > 0
              && sum.entries() > 0
              && tenant.spec().limit(TenantLimit.ENTRIES) >= 0;
      if (addsBytes || addsEntry) {
        Use total = totals.computeIfAbsent(change.account(), _ -> useOf(tenant, pendingKeys.get()));
        if (addsBytes && refuses(tenant.spec(), TenantLimit.BYTES, total.bytes(), change, caller)
            || addsEntry
                && refuses(tenant.spec(), TenantLimit.ENTRIES, total.entries(), change, caller)) {
          return change.path();
        }
      }
    }
    return null;
  }

  private boolean refuses(
      TenantSpec tenant, TenantLimit limit, long total, InFlightUse.Change change, Caller caller) {
    long most = tenant.limit(limit);
    if (total <= most) {
      return false;
    }
    long unit = limit == TenantLimit.BYTES ? 1 : ENTRY_BYTES;
    ZnodeSet owned = tree.ephemeralsOf(caller.sessionId());
    long ofSession =
        limit == TenantLimit.BYTES
            ? overlay.ephemeralMemoryOf(caller.sessionId())
            : 1 + (owned == null ? 0 : owned.size());
    long excessBytes = (total - most) * unit;
    long scaleBytes = Math.max(most * unit, LEAST_SCALE_BYTES);
    long moreBytes = change.use().bytes();
    return !change
            .growth()
            .passes(moreBytes, scaleBytes, excessBytes, excessBytes, ofSession * unit)
        && exceeds(tenant, limit, total);
  }

  /** Whether a change of keys takes a tenant beyond a limit, or further beyond it. */
  boolean refusesKeys(String name, Keyspace before, Keyspace next) {
    Tenant tenant = tenants.named(name);
    TenantSpec spec = tenant.spec();
    Use total = useOf(tenant, next);
    if (!isOver(spec, TenantLimit.BYTES, total.bytes())
        && !isOver(spec, TenantLimit.ENTRIES, total.entries())) {
      return false;
    }
    Use more = total.minus(useOf(tenant, before));
    return more.bytes() > 0 && exceeds(spec, TenantLimit.BYTES, total.bytes())
        || more.entries() > 0 && exceeds(spec, TenantLimit.ENTRIES, total.entries());
  }

  private static boolean isOver(TenantSpec tenant, TenantLimit limit, long total) {
    return tenant.limit(limit) >= 0 && total > tenant.limit(limit);
  }

  private boolean exceeds(TenantSpec tenant, TenantLimit limit, long total) {
    boolean isOver = isOver(tenant, limit, total);
    if (isOver) {
      notices.tenantRefused(tenant.name(), limit, total, tenant.limit(limit));
    }
    return isOver;
  }

  /**
   * Whether a tenant may use the whole reserve of a full tree: it has a limit on bytes, and isn't
   * the largest. All data without a tenant competes as one.
   */
  boolean hasReserve(@Nullable String name) {
    if (name == null || tenants.named(name).spec().limit(TenantLimit.BYTES) < 0) {
      return false;
    }
    Keyspace keys = pendingKeys.get();
    if (--writesToRecount < 0) {
      findLargest(keys);
    }
    return !name.equals(largest) && useOf(tenants.named(name), keys).bytes() < largestBytes;
  }

  /** Whether the last quarter of the reserve is kept for {@link #hasReserve}. */
  boolean anyHasBytes() {
    return tenants.all().stream().anyMatch(each -> each.spec().limit(TenantLimit.BYTES) >= 0);
  }

  /** The tree has space, so the next time that it is full has another cause. */
  void forgetLargest() {
    writesToRecount = 0;
  }

  /** Runs once for as many writes as there are tenants, so that a write's cost stays constant. */
  private void findLargest(Keyspace keys) {
    long restBytes = tree.memoryBytes() + keys.sizeBytes();
    largestBytes = 0;
    for (Tenant tenant : tenants.all()) {
      long bytes = tenants.useOf(tenant, keys).bytes();
      restBytes -= bytes;
      if (bytes >= largestBytes) {
        largestBytes = bytes;
        largest = tenant.spec().name();
      }
    }
    if (restBytes > largestBytes) {
      largestBytes = restBytes;
      largest = null;
    }
    writesToRecount = tenants.all().size();
  }

  long moreIndexBytesFor(String path, byte @Nullable [] data) {
    return tenants.moreBytesFor(path, data);
  }
}
