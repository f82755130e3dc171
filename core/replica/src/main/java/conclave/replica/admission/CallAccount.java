package conclave.replica.admission;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One user of one connection to etcd's port, and its tenant. Belongs to the event loop. */
public final class CallAccount {
  /** Bounds the memory of a connection. */
  private static final int MAX_KEY_BYTES = 512;

  private final CallAdmission admission;
  private final String address;
  private final String user;
  private Tenant tenant;
  private int watchers;

  /** The first key that the client has used since tenants have prefixes. */
  private byte @Nullable [] firstKey;

  CallAccount(CallAdmission admission, String address, String user) {
    this.admission = admission;
    this.address = address;
    this.user = user;
    this.tenant = connect();
  }

  private Tenant connect() {
    TenantRules rules = admission.tenants.rules();
    String ofKey = firstKey == null ? null : rules.quotas().tenantOfKey(firstKey);
    return admission.tenants.connected(
        rules.nameOfEtcdClient(address, user, ofKey), admission.loop().nowNanos());
  }

  Tenant tenant() {
    return tenant;
  }

  /** Whether the tenant may depend on the next key, which {@link #usesKey} should report. */
  public boolean awaitsKey() {
    return firstKey == null && !admission.tenants.rules().quotas().tenantsByPrefix().isEmpty();
  }

  public void usesKey(byte[] key) {
    firstKey = Arrays.copyOf(key, Math.min(key.length, MAX_KEY_BYTES));
    updateTenant();
  }

  /** The quotas or the first key have changed, and with them possibly the tenant. */
  void updateTenant() {
    Tenant before = tenant;
    tenant = connect();
    tenant.addKeyWatchers(watchers);
    before.addKeyWatchers(-watchers);
    admission.tenants.disconnected(before);
  }

  /** Begins a call. */
  public CallTicket newCall() {
    admission.updateQuotas();
    return new CallTicket(admission, this);
  }

  /** Returns whether the tenant's quota refuses another watcher, and counts that refusal. */
  public boolean refusesWatcher() {
    return admission.server.refusalByWatches(tenant) != null;
  }

  public void addWatchers(int change) {
    watchers += change;
    tenant.addKeyWatchers(change);
  }

  public void sent(int bytes) {
    tenant.sent(bytes, admission.loop().nowNanos());
  }

  /** The connection has ended. */
  public void close() {
    if (admission.accounts.remove(this)) {
      admission.tenants.disconnected(tenant);
    }
  }
}
